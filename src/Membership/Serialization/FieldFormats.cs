namespace Membership.Serialization;

/// <summary>The serialized form of enumerations, scopes, verifiers and rules, which entries and records share.</summary>
internal static class FieldFormats
{
    public static Role ReadRole(ref FieldReader r)
    {
        var role = (Role)r.ReadByte();
        return role is Role.Member or Role.Admin or Role.Owner ? role : throw new FormatViolationException("role");
    }

    public static Role ReadRoleOrNone(ref FieldReader r)
    {
        var role = (Role)r.ReadByte();
        return role <= Role.Owner ? role : throw new FormatViolationException("role");
    }

    public static JoinRule ReadJoinRule(ref FieldReader r)
    {
        var rule = (JoinRule)r.ReadByte();
        return rule is >= JoinRule.Open and <= JoinRule.Approval ? rule : throw new FormatViolationException("join rule");
    }

    /// <summary>Reads the result of a check that ran before the proposal: <see cref="Code.Ok"/> or one of the given codes.</summary>
    public static Code ReadVerdict(ref FieldReader r, Code first, Code second = Code.Ok)
    {
        var verdict = (Code)r.ReadUInt16();
        return verdict == Code.Ok || verdict == first || verdict == second
            ? verdict
            : throw new FormatViolationException("verdict");
    }

    /// <summary>Writes an expiry as two fields.</summary>
    public static void Write(ref FieldWriter w, Expiry expiry)
    {
        w.Write(expiry.Seconds);
        w.Write(expiry.IsDate);
    }

    public static Expiry ReadExpiry(ref FieldReader r) =>
        r.ReadInt64() is >= 0 and var seconds ? new(seconds, r.ReadBoolean()) : throw new FormatViolationException("expiry");

    /// <summary>Writes a scope as two fields: the network and the node.</summary>
    public static void Write(ref FieldWriter w, Scope scope)
    {
        if (scope.Network is { } network) w.Write(network);
        else w.WriteNil();
        w.Write(scope.Node);
    }

    public static Scope ReadScope(ref FieldReader r) => new(r.TryReadNil() ? null : r.ReadNetworkId(), r.ReadOptionalNodeId());

    /// <summary>Reads the header of an array that may have one more field since a state version. Returns true when it has that field.</summary>
    public static bool ReadArrayHeaderOfOneMore(this ref FieldReader r, int required, uint since) =>
        r.ReadArrayHeaderOfOneMore(required) && (r.StateVersion < since ? throw new FormatViolationException("wrong number of fields") : true);

    public static void Write(ref FieldWriter w, ValueDeclaration declaration)
    {
        w.WriteArrayHeader(declaration.Scopes == ScopeKinds.Any ? 6 : 7);
        w.Write(declaration.Name);
        w.Write(declaration.Unique);
        w.Write((byte)declaration.Readers);
        w.Write((byte)declaration.Writers);
        w.Write(declaration.MaxBytes);
        w.Write(declaration.Quiet);
        if (declaration.Scopes != ScopeKinds.Any) w.Write((byte)declaration.Scopes);
    }

    public static ValueDeclaration ReadDeclaration(ref FieldReader r)
    {
        var hasScopes = r.ReadArrayHeaderOfOneMore(6, since: StateVersions.Room);
        var declaration = new ValueDeclaration(r.ReadText())
        {
            Unique = r.ReadBoolean(),
            Readers = (ValueAccess)r.ReadByte(),
            Writers = (ValueAccess)r.ReadByte(),
            MaxBytes = r.ReadUInt32(),
            Quiet = r.ReadBoolean(),
            Scopes = hasScopes ? (ScopeKinds)r.ReadByte() : ScopeKinds.Any,
        };
        var readersMax = r.StateVersion < StateVersions.Peers ? ValueAccess.Viewers : ValueAccess.Peers;
        return declaration is { Writers: <= ValueAccess.Holder, Scopes: <= ScopeKinds.All } && declaration.Readers <= readersMax
            ? declaration
            : throw new FormatViolationException("access");
    }

    public static void Write(ref FieldWriter w, TokenVerifier? verifier)
    {
        if (verifier is not { } present)
        {
            w.WriteNil();
            return;
        }

        w.WriteArrayHeader(2);
        w.Write(present.Salt);
        w.Write(present.Mac);
    }

    public static TokenVerifier? ReadOptionalVerifier(ref FieldReader r)
    {
        if (r.TryReadNil()) return null;
        r.ReadArrayHeaderOf(2);
        return new(r.ReadSalt(), r.ReadTokenMac());
    }

    public static void Write(ref FieldWriter w, RuleSet? rules)
    {
        if (rules is null)
        {
            w.WriteNil();
            return;
        }

        w.WriteArrayHeader(9);
        w.Write(rules.Links);
        w.Write(rules.Cycle.Text);
        w.Write(rules.Cycle.Nanoseconds);
        w.Write(rules.Prune);
        w.Write(rules.Fill);
        w.Write((byte)rules.PruneBy);
        w.Write((byte)rules.FillHow);
        w.Write(rules.Grace?.Text);
        if (rules.Grace is { } grace) w.Write(grace.Nanoseconds);
        else w.WriteNil();
    }

    public static RuleSet? ReadOptionalRuleSet(ref FieldReader r)
    {
        if (r.TryReadNil()) return null;
        r.ReadArrayHeaderOf(9);
        var links = r.ReadUInt32();
        var cycle = new RuleDuration(r.ReadText(), r.ReadInt64());
        var prune = r.ReadUInt32();
        var fill = r.ReadUInt32();
        var pruneBy = (PruneBy)r.ReadByte();
        var fillHow = (FillHow)r.ReadByte();
        var graceText = r.ReadOptionalText();
        RuleDuration? grace = null;
        if (graceText is not null) grace = new(graceText, r.ReadInt64());
        else if (!r.TryReadNil()) throw new FormatViolationException("grace");
        return new(links, cycle, prune, fill, pruneBy, fillHow, grace);
    }
}
