using System.CommandLine;
using Membership.Cli.Infrastructure;

namespace Membership.Cli.Connections;

/// <summary>Arguments and options that several commands have.</summary>
internal static class Arguments
{
    public const string ExpiryForms = "a time such as 8h or 30d, a date in UTC such as 2030-12-31 or 2030-12-31T18:00, or never";
    public const string PublicKeyForm = "a public key (32 bytes in base64)";

    public static Argument<IdOrName<NetworkId>> Network() => new("NETWORK")
    {
        Description = IdOrName.NetworkForms,

        // Without this name, the help would ask the registry and list the completions.
        HelpName = "NETWORK",
        CustomParser = Parsing.Of<IdOrName<NetworkId>>(IdOrName.ParseNetwork, IdOrName.NetworkForms),
        CompletionSources = { NameLookup.CompleteNetwork },
    };

    public static Argument<IdOrName<NodeId>> Node(string name = "NODE", string description = IdOrName.NodeForms) => new(name)
    {
        Description = description,
        CustomParser = Parsing.Of<IdOrName<NodeId>>(IdOrName.ParseNode, IdOrName.NodeForms),
    };

    public static Option<IdOrName<NodeId>> NodeOption(string name, string description, bool isRequired = false) => new(name)
    {
        Description = description,
        HelpName = "NODE",
        Required = isRequired,
        CustomParser = Parsing.Of<IdOrName<NodeId>>(IdOrName.ParseNode, IdOrName.NodeForms),
    };

    public static Option<IdOrName<NetworkId>> NetworkFilter(string description = "only this network (id or name)") => new("--network")
    {
        Description = description,
        HelpName = "NETWORK",
        CompletionSources = { NameLookup.CompleteNetwork },
        CustomParser = Parsing.Of<IdOrName<NetworkId>>(IdOrName.ParseNetwork, IdOrName.NetworkForms),
    };

    public static Option<IdOrName<NodeId>> NodeFilter() => NodeOption("--about", "only about this node");

    public static Option<PublicKey?> PublicKey(string description) => new("--public-key")
    {
        Description = description,
        HelpName = "BASE64",
        CustomParser = Parsing.Of<PublicKey?>(word => Membership.PublicKey.TryParse(word, out var key) ? key : null, PublicKeyForm),
    };

    public static Option<DateTimeOffset?> NotSeenSince() => new("--not-seen-since")
    {
        Description = "only machines that were last seen before this: a time ago such as 30d, or a date in UTC",
        HelpName = "TIME",
        CustomParser = Parsing.OfTime(Parsing.Moment, "a time such as 30d, or a date in UTC such as 2030-12-31"),
    };

    public static Argument<Expiry> End() => new("END")
    {
        Description = ExpiryForms,
        CustomParser = result => Parsing.OfTime(Parsing.Expiry, ExpiryForms)(result) ?? default,
    };

    public static Argument<bool> OnOff(string description) => Choice("on|off", description, "on", "off");

    /// <summary>Returns an argument with two allowed words: the first means true, the second false.</summary>
    public static Argument<bool> Choice(string name, string description, string yes, string no) => new(name)
    {
        Description = description,
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = Parsing.Of<bool>(word => word == yes ? true : word == no ? false : null, $"{yes} or {no}"),
    };

    public static Option<ulong?> Revision(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "REVISION",
        CustomParser = Parsing.Of<ulong?>(word => Parsing.Number<ulong>(word), "a revision (0 or more)"),
    };
}
