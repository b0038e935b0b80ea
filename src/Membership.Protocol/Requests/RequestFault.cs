using System.ComponentModel;

namespace Membership.Protocol.Requests;

/// <summary>The reason why a request is refused before its credentials are checked.</summary>
/// <param name="Code">
/// <see cref="Code.InvalidJson"/>, <see cref="Code.UnknownCommand"/>, <see cref="Code.InvalidArgument"/> or
/// <see cref="Code.Backbone"/>.
/// </param>
/// <param name="Field">The name of the invalid field; null unless the code is <see cref="Code.InvalidArgument"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct RequestFault(Code Code, string? Field = null)
{
    /// <summary>
    /// True when the connection must be closed after the error. This is necessary after invalid JSON, because the bytes that follow cannot be trusted.
    /// </summary>
    public bool EndsConnection => Code == Code.InvalidJson;

    /// <summary>Explains what is wrong with <see cref="Field"/>; null for the usual text.</summary>
    internal string? Problem { get; init; }

    /// <summary>The index of the step of a transaction that has the fault; null when no step has it.</summary>
    internal int? Step { get; init; }

    /// <summary>The index of the condition of a transaction that has the fault; null when no condition has it.</summary>
    internal int? Condition { get; init; }

    internal static RequestFault Argument(string field) => new(Code.InvalidArgument, field);
}
