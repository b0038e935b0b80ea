namespace Membership.Server.Settings;

/// <summary>One setting of the server.</summary>
/// <param name="Name">The name on the command line, without the dashes.</param>
/// <param name="Value">The word for its value in the help, such as FILE; null for a flag.</param>
/// <param name="Meaning">The text of the help and of the manual.</param>
/// <param name="Option">The option of a host that the setting sets; null for none.</param>
internal sealed record Setting(string Name, string? Value, string Meaning, string? Option = null)
{
    /// <summary>True when the setting is on or off.</summary>
    public bool IsFlag => Value is null;

    /// <summary>True when the setting names a file.</summary>
    public bool IsFile => Value is "FILE";

    /// <summary>True when the replica would use plain text without the setting.</summary>
    public bool IsOfTls => Name.Contains("tls-", StringComparison.Ordinal);

    /// <summary>The setting as users type it.</summary>
    public string Usage => $"--{Name} {Value}".TrimEnd();
}
