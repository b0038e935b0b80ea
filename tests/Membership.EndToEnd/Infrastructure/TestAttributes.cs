using System.Runtime.CompilerServices;
using Xunit;

namespace Membership.EndToEnd.Infrastructure;

/// <summary>Names a command that the test runs successfully, as a table and as JSON.</summary>
/// <param name="path">The words of the command, such as <c>network rename</c>.</param>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class RunsCommandAttribute(string path) : Attribute
{
    public string Path => path;
}

/// <summary>A test that sends an interrupt or a hang-up to a process. It is skipped on a system that cannot restore these signals.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SignalFactAttribute : FactAttribute
{
    public SignalFactAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber)
    {
        if (Signals.Restore.Count == 0) Skip = "This system has no 'env --default-signal', so a process started in the background would ignore signals.";
    }
}
