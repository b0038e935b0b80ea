using System.Globalization;
using Membership.Events;
using Membership.State;

namespace Membership.Tests.Golden;

/// <summary>Applies a log, and lists the outcomes, events and digest of each entry. DESIGN.md in this folder describes the format.</summary>
/// <remarks><c>record-log.sh</c> compiles this file against old releases, so it can only use the API of the first one.</remarks>
internal sealed class LogTranscript
{
    public MembershipState State { get; private set; } = Bootstrap([]);

    /// <summary>Returns the lines of a log file, with newly computed results in place of the indented ones.</summary>
    public IEnumerable<string> Replay(IEnumerable<string> lines)
    {
        foreach (var line in lines.Where(line => !line.StartsWith(' ')))
        {
            yield return line;
            var words = line.Split(' ');
            if (words is ["cluster", .. var limits]) State = Bootstrap(limits);
            if (words is not ["entry", var term, var hex]) continue;

            var applied = StateMachine.Apply(State, State.AppliedIndex + 1, long.Parse(term, CultureInfo.InvariantCulture), new(Convert.FromHexString(hex)));
            State = applied.State;
            foreach (var outcome in applied.Outcomes) yield return $"  outcome {TextOf(outcome)}";
            foreach (var happened in applied.Events) yield return $"  event {TextOf(happened)}";
            yield return $"  digest {State.Digest}";
        }
    }

    private static string TextOf(AppliedEvent applied)
    {
        var attributes = applied.Event.ReadAttributes().OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Key}={TextOf(pair.Value)}");
        return $"{applied.Revision} {applied.Event.Action} {string.Join(' ', attributes)}";
    }

    private static string TextOf(Outcome outcome)
    {
        var (node, network, role, number, flag) = outcome.Results;
        return $"{outcome.Revision} {outcome.Code} [{node.Value} {network.Value} {(int)role} {number} {flag}]{(outcome.Repeated ? " repeated" : "")}";
    }

    private static string TextOf(object value) =>
        value is IEnumerable<object> list ? $"[{string.Join(',', list.Select(TextOf))}]" : Uri.EscapeDataString($"{value}");

    private static MembershipState Bootstrap(string[] settings)
    {
        var limits = Limits.Production with { };
        foreach (var parts in settings.Select(setting => setting.Split('=')))
        {
            // A release ignores the limits that were introduced after it.
            var property = typeof(Limits).GetProperty(parts[0]);
            property?.SetValue(limits, Convert.ChangeType(parts[1], property.PropertyType, CultureInfo.InvariantCulture));
        }

        return MembershipState.Founded("scenario", limits);
    }
}
