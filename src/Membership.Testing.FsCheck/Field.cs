using System.Reflection;

namespace Membership.Testing.FsCheck;

/// <summary>An optional field of a request, as text and as a function that sets it in the mutation. The shrinker removes such fields.</summary>
internal sealed record Field(string Text, Func<Mutation, Lookup, Mutation> Set)
{
    public static Field AllowReturn { get; } = Of<DeregisterNode>("allow_return", m => m with { AllowReturn = true });

    public static Field Of<T>(string text, Func<T, T> set)
        where T : Mutation => new(text, (mutation, _) => set((T)mutation));

    public static Field Reason(string reason) => Of<Mutation>($"reason={Quote(reason)}", mutation => mutation with { AuditReason = reason });

    public static Field Person(string person) => Of<Mutation>($"person={Quote(person)}", mutation => mutation with { OnBehalfOf = person });

    public static Field HostName(string name) => Of<EnrolNode>($"host_name={Quote(name)}", mutation => mutation with { HostName = name });

    /// <summary>The field <c>node_id</c> of a command that requires a role.</summary>
    public static Field Claim(string node) => new($"node_id={node}", (mutation, ids) => With(mutation, nameof(KickMember.Node), ids.Node(node)));

    /// <summary>The fault that a replica has found in a key or document before the proposal.</summary>
    public static Field Verdict(Code code) => new($"verdict={code.ToName()}", (mutation, _) => With(mutation, nameof(RegisterNode.Verdict), code));

    /// <summary>Returns any text as one word of a scenario.</summary>
    public static string Quote(string text) =>
        text.Length > 8 && !text.AsSpan().ContainsAnyExcept(text[0]) ? $"{Quote(text[..1])}*{text.Length}"
        : text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || "-_.{}".Contains(c, StringComparison.Ordinal)) ? text
        : $"\"{string.Concat(text.Select(c => char.IsControl(c) ? $"\\u{(int)c:x4}" : $"{c}"))}\"";

    // Many mutations have these properties, but no common type declares them.
    private static Mutation With(Mutation mutation, string property, object value)
    {
        var copy = mutation with { };
        copy.GetType().GetProperty(property, BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)!.SetValue(copy, value);
        return copy;
    }
}
