using MessagePack;

namespace HostPackages;

[MessagePackObject]
public sealed record Team([property: Key(0)] uint Network, [property: Key(1)] string Name);
