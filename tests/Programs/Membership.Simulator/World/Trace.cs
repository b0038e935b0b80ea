using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Membership.Simulator.World;

/// <summary>The readable story of a run, and a hash of its traffic. Two runs with the same hash had the same messages at the same times.</summary>
/// <param name="time">The clock.</param>
/// <param name="output">Receives the lines; null to compute only the hash.</param>
internal sealed class Trace(VirtualTime time, TextWriter? output)
{
    private const ulong Prime = 1_099_511_628_211;

    public ulong Hash { get; private set; }

    /// <summary>True when lines are written. A caller on a hot path checks this before it builds a line.</summary>
    public bool IsOn => output is not null;

    /// <summary>Counts the kinds of things that happened, to show what the runs reached.</summary>
    public SortedDictionary<string, long> Counts { get; } = new(StringComparer.Ordinal);

    /// <summary>The log of all replicas; null when it is not kept.</summary>
    public List<LogLine>? Log { get; set; }

    public void Count(string kind) => Counts[kind] = Counts.GetValueOrDefault(kind) + 1;

    public void AddToHash(long value) => Hash = (((Hash ^ (ulong)time.Now.Ticks) * Prime) ^ (ulong)value) * Prime;

    public void Write(string who, string text) => output?.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{time.Now.TotalSeconds,9:F4} {who,-8} {text}"));

    /// <summary>Writes no further lines.</summary>
    public void End() => output = null;

    /// <summary>Returns the loggers of a replica.</summary>
    public ILoggerFactory LoggersOf(string who) => new Logger(this, who);

    private sealed class Logger(Trace trace, string who) : ILoggerFactory, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => (trace.IsOn || trace.Log is not null) && logLevel >= LogLevel.Information;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel)) return;
            var line = new LogLine(who, logLevel, eventId.Id, formatter(state, exception), exception);
            trace.Log?.Add(line);
            trace.Write(who, $"{line.Message} {exception?.Message}");
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}

/// <summary>An event in the log of a replica.</summary>
internal sealed record LogLine(string Replica, LogLevel Level, int Id, string Message, Exception? Exception);
