using System.Collections.Immutable;

namespace Membership.Protocol.Requests;

/// <summary>Cuts the texts and lists of a mutation just beyond their limits. The state machine still rejects them, and the log does not get the rest.</summary>
/// <remarks>Source: reference/mutations.md.</remarks>
internal static class Oversize
{
    private static Limits Limits => Limits.Production;

    // No name, tag, description or external id may be longer.
    private static int TextMax => Math.Max(Limits.ExternalIdBytesMax, Limits.PolicyDescriptionBytesMax);

    /// <summary>Returns the mutation itself when nothing is too long.</summary>
    public static Mutation Cut(Mutation mutation) => mutation switch
    {
        RegisterNode m when IsLong(m.ExternalId) => m with { ExternalId = Cut(m.ExternalId!) },
        SetExternalId m when IsLong(m.ExternalId) => m with { ExternalId = Cut(m.ExternalId) },
        CreateNetwork m when IsLong(m.Name) || m.ExprPolicy.Length > Limits.ExprPolicyBytesMax =>
            m with { Name = Cut(m.Name), ExprPolicy = Cut(m.ExprPolicy, Limits.ExprPolicyBytesMax) },
        RenameNetwork m when IsLong(m.Name) => m with { Name = Cut(m.Name) },
        SetNetworkPolicy m when IsLong(m.Description) || m.AllowedPorts?.Length > Limits.PolicyPortsMax => m with
        {
            Description = m.Description is { } text ? Cut(text) : null,
            AllowedPorts = m.AllowedPorts is { } ports ? [.. ports.Take(Limits.PolicyPortsMax + 1)] : null,
        },
        SetRbacPreassignments m when m.Roles.Length > Limits.PreAssignmentsMax || m.Roles.Any(static role => IsLong(role.ExternalId)) => m with { Roles = Cut(m.Roles) },
        SetMemberTags m when AreLong(m.Tags) => m with { Tags = Cut(m.Tags) },
        AddMemberTags m when AreLong(m.Tags) => m with { Tags = Cut(m.Tags) },
        RemoveMemberTags m when AreLong(m.Tags) => m with { Tags = Cut(m.Tags) },
        CreateJoinKey m when AreLong(m.Tags) => m with { Tags = Cut(m.Tags) },
        SetPeerRules m when m.Rules.Pairs.Any(static pair => IsLong(pair.First) || IsLong(pair.Second)) =>
            m with { Rules = new(m.Rules.Pairs.Select(static pair => new TagPair(Cut(pair.First), Cut(pair.Second)))) },
        DeclareValue m when IsLong(m.Declaration.Name) => m with { Declaration = m.Declaration with { Name = Cut(m.Declaration.Name) } },
        RemoveValue m when IsLong(m.Name) => m with { Name = Cut(m.Name) },
        AllocateValue m when IsLong(m.Name) => m with { Name = Cut(m.Name) },
        SetValue m when IsLong(m.Name) || m.Content.Bytes.Length > Limits.ValueBytesMax =>
            m with { Name = Cut(m.Name), Content = m.Content with { Bytes = Cut(m.Content.Bytes, Limits.ValueBytesMax) } },
        _ => mutation,
    };

    private static bool IsLong(string? text) => text?.Length > TextMax;

    private static bool AreLong(ImmutableArray<string> tags) => tags.Length > Limits.TagsMax || tags.Any(IsLong);

    // Half a surrogate pair would make the text malformed, which has another code.
    private static string Cut(string text) => text.Length <= TextMax + 1 ? text : text[..(TextMax + (char.IsHighSurrogate(text[TextMax]) ? 2 : 1))];

    private static ReadOnlyMemory<byte> Cut(ReadOnlyMemory<byte> bytes, int max) => bytes[..Math.Min(bytes.Length, max + 1)];

    private static ImmutableArray<string> Cut(ImmutableArray<string> tags) => [.. tags.Take(Limits.TagsMax + 1).Select(Cut)];

    // The checks end at the first external id that is too long.
    private static ImmutableArray<PreAssignment> Cut(ImmutableArray<PreAssignment> roles)
    {
        var count = Math.Min(roles.TakeWhile(static role => !IsLong(role.ExternalId)).Count(), Limits.PreAssignmentsMax) + 1;
        return [.. roles.Take(count).Select(static role => role with { ExternalId = Cut(role.ExternalId) })];
    }
}
