using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Membership.Server.Hosting;

/// <summary>The content and the format of the log.</summary>
/// <param name="Level">The lowest logged level; null for the level in the section, or <see cref="LogLevel.Information"/>.</param>
/// <param name="IsJson">Whether each line is a JSON object.</param>
/// <param name="Section">The framework's own log settings.</param>
internal sealed record LogPlan(LogLevel? Level, bool IsJson, IConfiguration Section)
{
    private const string Time = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

    /// <summary>Creates the plan from the settings.</summary>
    /// <exception cref="FormatException">A setting is wrong; the message names it.</exception>
    public static LogPlan Make(IConfiguration settings) => new(
        ReplicaSettings.Choose<LogLevel?>(
            settings,
            "log-level",
            null,
            ("trace", LogLevel.Trace),
            ("debug", LogLevel.Debug),
            ("information", LogLevel.Information),
            ("warning", LogLevel.Warning),
            ("error", LogLevel.Error),
            ("critical", LogLevel.Critical)),
        ReplicaSettings.Choose(settings, "log-format", false, ("text", false), ("json", true)),
        settings.GetSection(SettingNames.Logging));

    /// <summary>Logs to the console.</summary>
    public void AddTo(ILoggingBuilder logging)
    {
        // This program reports servers and failed starts itself, in fewer words than the framework.
        var least = Level > LogLevel.Warning ? Level.Value : LogLevel.Warning;
        logging.AddFilter("Microsoft", least).AddFilter("Microsoft.Extensions.Hosting", LogLevel.None);

        // The framework logs each rejected signature in this category, so anyone could fill the log.
        logging.AddFilter("Membership.Web.Authentication", Level < LogLevel.Information ? Level.Value : least);
        logging.AddConfiguration(Section);
        if (Level is { } level) logging.AddFilter(category: null, level);

        // When the reader of the output stalls, lines are dropped and counted. Otherwise each request that logs would hang.
        logging.AddConsole(console => console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite);
        if (IsJson) logging.AddJsonConsole(console => (console.TimestampFormat, console.UseUtcTimestamp) = (Time, true));
        else logging.AddSimpleConsole(console => (console.TimestampFormat, console.UseUtcTimestamp, console.SingleLine) = (Time + " ", true, true));
    }
}
