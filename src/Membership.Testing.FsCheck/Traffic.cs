using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>
/// Generates what surrounds the commands in a real log: entries with several requests, request ids, retries, upgrades, new terms and an unsteady clock.
/// </summary>
internal static class Traffic
{
    /// <summary>The client that sends most requests.</summary>
    public const int MainClient = 1;

    public static Gen<Command> Next(Picker pick) => Gen.Choose(0, 99).SelectMany(roll =>
        pick.State.Version < MembershipState.NewestVersion && roll >= 100 - pick.Subject.Upgrades
            ? Gen.Choose((int)pick.State.Version + 1, (int)MembershipState.NewestVersion).Select(Command (version) => new Upgrade((uint)version))
            : roll < 75 && pick.History.Steps is [.., { Entry: not null }] ? ClockGenerators.Drift(pick) : Entry(pick));

    private static Gen<Command> Entry(Picker pick) => Gen.Choose(0, 99).SelectMany(roll => roll switch
    {
        < 3 => Gen.Constant<Command>(new BeginTerm(pick.History.Term + 1)),
        < 8 => Gen.Constant<Command>(new Tick()),
        < 54 => Sent(pick, 0).Select(Command (request) => request),
        _ => Gen.Choose(2, 5).SelectMany(count => Gen.CollectToArray(Enumerable.Range(0, count).Select(at => Sent(pick, at))))
            .Select(Command (requests) => new Batch([.. requests])),
    });

    // Each mutation raises the revision, so the revision and the position in the entry give a new id.
    private static Gen<Request> Sent(Picker pick, int position) => Gen.Choose(0, 99).SelectMany(roll => roll switch
    {
        < 6 when Earlier(pick).Any() => Retry(pick),
        < 9 when Earlier(pick).Any() =>
            from first in Gen.Elements(Earlier(pick))
            from other in Content(pick)
            select other with { Sender = first.Request.Sender, Version = null, Client = first.Request.Client, Id = first.Request.Id, HasKey = first.Request.HasKey },
        < 21 => Content(pick).SelectMany(_ => Gen.Choose(1, 30), (request, key) => request with { Client = MainClient, Id = key, HasKey = true })
            .SelectMany(request => Signed(pick, request)),
        _ =>
            from request in Content(pick)
            from client in Prefer(70, [MainClient], () => Gen.Choose(2, 5))
            from id in Prefer(99, [(int)pick.State.Revision + position + 1], () => Gen.Constant(0))
            from settled in Settled(id)
            from signed in Signed(pick, request with { Client = client, Id = id, Settled = settled })
            select signed,
    });

    /// <summary>The first requests create some nodes and networks.</summary>
    private static Gen<Request> Content(Picker pick) =>
        from roll in Gen.Choose(0, 199)
        from command in roll switch
        {
            0 => Gen.Constant<Command>(Request.CorrectTime() with { IsUnreadable = true }),
            < 3 when pick.Subject.Undecodable is [_, ..] undecodable => Gen.Elements(undecodable).SelectMany(pick.Send),
            < 160 when pick.State.NodeCount < 4 => NodeGenerators.Register(pick),
            < 120 when pick.State.NetworkCount < 2 => NetworkGenerators.Create(pick),
            _ => pick.Subject.Draw(pick),
        }
        from request in Maybe((Request)command, 3, Field.Reason("ticket 7"), Field.Reason("größe"), Field.Reason("a\nb"), Field.Person("zoë"))
        select request;

    /// <summary>A retry usually has the credential of the first attempt. With an idempotency key, it may have another time.</summary>
    private static Gen<Request> Retry(Picker pick) =>
        from first in Gen.Elements(Earlier(pick))
        from isSame in Mostly
        let request = first.Request with { Version = isSame && Senders.HasVersion(first.Request.Sender) ? first.Actor.Version : null }
        from retry in request.HasKey ? Gen.OneOf(Gen.Constant(request), Signed(pick, request)) : Gen.Constant(request)
        select retry;

    private static IEnumerable<(Request Request, Actor Actor)> Earlier(Picker pick) =>
        pick.History.Steps.TakeLast(30).SelectMany(step => step.Command.Requests.Zip(step.Proposals, (request, sent) => (request, sent.Actor)));

    // A value that is not lower than the id is invalid.
    private static Gen<int?> Settled(int id) => Gen.Choose(0, 99).SelectMany(roll => roll switch
    {
        < 1 => Gen.Elements<int?>(id, id + 1),
        _ when roll < 30 || id == 0 => Gen.Constant<int?>(null),
        < 75 => Gen.Constant<int?>(id - 1),
        _ => Gen.Choose(2, 20).Select(int? (lag) => Math.Max(0, id - lag)),
    });

    /// <summary>Nodes and keys usually sign their requests, and admins rarely give a time.</summary>
    private static Gen<Request> Signed(Picker pick, Request request) =>
        from isSigned in Chance(request.Sender.Split(' ')[0] is Request.Admin or Senders.OtherAdmin or Senders.NetworkAdmin ? 10 : 75)
        from now in Gen.Elements(pick.History.Clock, Math.Max(pick.History.Clock, pick.State.ClusterTime))
        from roll in Gen.Choose(0, 99)
        from age in roll switch { < 60 => Gen.Choose(0, 3), < 90 => Gen.Choose(4, 40), < 98 => Gen.Elements(120, 121, -60, -61, -66), _ => Gen.Choose(41, 130) }
        select request with { Issued = isSigned ? Math.Max(0, ((now - History.Start) / 1000) - age) : null };
}
