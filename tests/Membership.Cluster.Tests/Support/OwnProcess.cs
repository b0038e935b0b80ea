using System.Diagnostics;
using System.Reflection;
using Xunit;

namespace Membership.Cluster.Tests.Support;

/// <summary>Runs a static method of the tests in a new process, where no other test has left tasks, replicas or threads.</summary>
internal static class OwnProcess
{
    /// <summary>The first argument of such a process.</summary>
    public const string Argument = "run";

    /// <summary>Fails when the method throws.</summary>
    public static async Task RunAsync(Func<Task> method)
    {
        string[] arguments = [typeof(OwnProcess).Assembly.Location, Argument, method.Method.DeclaringType!.FullName!, method.Method.Name];
        using var process = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        var failure = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, failure);
    }

    /// <summary>Calls the method in the new process, and returns the exit code.</summary>
    public static async Task<int> CallAsync(string type, string method)
    {
        var failure = await Record.ExceptionAsync(Type.GetType(type)!.GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!.CreateDelegate<Func<Task>>());
        Console.WriteLine(failure);
        return failure is null ? 0 : 1;
    }
}
