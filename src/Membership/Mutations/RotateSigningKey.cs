using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// <c>rotate_signing_key</c>: lets the next key sign the certificates of membership. This key is published already, and the former one stays
/// published for a day.
/// </summary>
/// <param name="Revoke">True to withdraw all former keys at once, which makes their certificates invalid.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RotateSigningKey(bool Revoke) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RotateSigningKey;

    internal override MutationSubject Subject => default;

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(1);
        w.Write(Revoke);
    }

    internal static RotateSigningKey Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(1);
        return new(r.ReadBoolean());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Outcome;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;
        ref var header = ref c.State.Header;

        // Only one former key is published, so a second rotation would make valid certificates invalid.
        if (!Revoke && c.Now < header.FormerSigningKeyUntil) return Code.ChangeInProgress;

        header.SigningKey++;
        header.FormerSigningKeyUntil = Revoke ? 0 : Math.Min(c.Now + (c.Limits.CertificateLifetimeMaxS * 1000L), FieldReader.TimeMax);
        c.Results = new() { KeyId = header.SigningKey };
        c.Emit(new SigningKeyRotated(header.SigningKey, Revoke));
        return Code.Ok;
    }
}
