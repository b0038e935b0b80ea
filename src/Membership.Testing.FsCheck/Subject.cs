using FsCheck;
using FsCheck.Fluent;
using Membership.State;

namespace Membership.Testing.FsCheck;

/// <summary>The settings of the histories about one subject.</summary>
/// <param name="Length">The number of commands after the opening.</param>
/// <param name="Commands">Generates one command.</param>
internal sealed record Subject(int Length, Generator Commands)
{
    /// <summary>The lifetimes of nodes, members and join keys in seconds; 0 for no end. The default ones outlast a run on a test cluster.</summary>
    public uint[] Lifetimes { get; init; } = [0, 3_600, 7_200, 86_400];

    /// <summary>True when ends may be dates.</summary>
    public bool HasDates { get; init; }

    /// <summary>True when conditions may be <c>unchanged</c>. They lose their meaning when other entries take further revisions.</summary>
    public bool ComparesRevisions { get; init; }

    /// <summary>True for invalid fields, unknown ids, all kinds of senders, and the <see cref="Traffic"/> of a real log.</summary>
    public bool HasMistakes { get; init; }

    /// <summary>True for the mutations and fields that only the machine routes propose. A client cannot send them, so no public history has them.</summary>
    public bool HasHosts { get; init; }

    /// <summary>The percentage of commands of the <see cref="Traffic"/> that raise the state version.</summary>
    public int Upgrades { get; init; }

    /// <summary>Requests that the state machine cannot decode. Only the library's own tests can create them.</summary>
    public Request[] Undecodable { get; init; } = [];

    /// <summary>Generates a command that the state version supports. As a mistake, the command can be newer.</summary>
    public Gen<Command> Draw(Picker pick) => pick.State.Version == MembershipState.NewestVersion
        ? Commands(pick)
        : from command in Commands(pick)
          from supported in pick.History.Supports(command) ? Gen.Constant(command) : pick.OrMistake(Gen.Constant(0).SelectMany(_ => Draw(pick)), 8, command)
          select supported;

    /// <summary>Generates the commands after an opening.</summary>
    public Gen<History> After(History opening) => Continue(opening, Length);

    private Gen<History> Continue(History history, int left) => left == 0
        ? Gen.Constant(history)
        : (HasMistakes ? Traffic.Next(new(history, this)) : Draw(new(history, this))).SelectMany(command => Continue(history.Then(command), left - 1));
}
