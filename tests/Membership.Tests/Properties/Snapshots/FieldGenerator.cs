using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Membership.Audit;
using Membership.Serialization;
using Membership.State;

namespace Membership.Tests.Properties.Snapshots;

/// <summary>Generates a record of any type by reflection, with a value in every field, including internal and private ones.</summary>
/// <param name="choose">Returns the number that determines the value at a path. 0 gives the empty value, which many formats omit.</param>
internal sealed class FieldGenerator(Func<string, ulong> choose)
{
    // The state computes these fields, so records do not store them. A session's outcomes are separate records.
    private static readonly HashSet<string> Derived =
    [
        "Network.OpenedRevision", "StoredOutcome.Hash", "Session.Outcomes", "Session.Weight", "Session.CountedWeight", "Session.Bytes", "Session.CountedBytes",
        "Session.IndexEntry", "Session.IsInUse",
    ];

    private static readonly HashSet<string> OptionalExpiries =
        ["StoredNodeExpiry.Fixed", "StoredNodeExpiry.Renewed", "JoinKeyRow.End", "UsedJoinKey.End", "Removal.MemberEnd", "Removal.NodeEnd", "KeptExpiry.End"];

    private static readonly FieldGenerator Empty = new(_ => 0);

    public object? Create(Type type, string path) => MakeStorable(CreateAny(type, path));

    // Restricts the fields whose type allows more values than the state can hold.
    private static object? MakeStorable(object? value) => value switch
    {
        StateHeader header => header with { StateVersion = MembershipState.NewestVersion, ClusterId = IdOf(header.ClusterId) },
        ListedReader reader => reader with { Id = IdOf(reader.Id), Address = $"{reader.Address}:1" },
        Member { Role: Role.None } member => member with { Role = Role.Member },
        PreAssignment { Role: Role.None } assignment => assignment with { Role = Role.Member },
        ActorKind.System => ActorKind.Key,
        JoinKeyRow key when key.RequiresApproval || key.ExternalId.Length > 0 => key with { Enrols = true, TokenSetter = default },
        JoinKeyRow { Enrols: true } key => key with { TokenSetter = default },
        JoinKeyRow key => key with { NodeLifetimeS = 0 },
        ValueDeclaration { Writers: > ValueAccess.Holder } declaration => declaration with { Writers = ValueAccess.Holder },
        TagPair pair => new TagPair(pair.First, pair.Second),
        PeerRules rules => new PeerRules(rules.Pairs),

        // A place has 48 bits. The factor turns 1 into member 1 of network 1. The highest node ids are placeholders, which no state holds.
        ValueKey key => key with { Place = unchecked(key.Place * 0x1_0000_0001) & 0xFFFF_7FFF_FFFF },

        // Storing these values deletes the record.
        ValueDeclaration { IsDefault: true } declaration => declaration with { Quiet = true },
        StoredNodeExpiry expiry when expiry == StoredNodeExpiry.None => expiry with { Fixed = 0 },
        _ => value,
    };

    private static string IdOf(string text) => $"id{string.Concat(text.Where(char.IsAsciiDigit))}";

    private static byte[] BytesOf(ulong number) => SHA256.HashData(BitConverter.GetBytes(number));

    private static object? CreateScalar(Type type, ulong number) => Type.GetTypeCode(type) switch
    {
        _ when type.IsEnum => Enum.GetValues(type).GetValue((int)(number % (ulong)Enum.GetValues(type).Length)),
        TypeCode.Boolean => number % 2 == 1,
        TypeCode.String => number == 0 ? "" : $"Aü{number}",
        TypeCode.Byte => (byte)number,
        TypeCode.UInt16 or TypeCode.Int32 => Convert.ChangeType((ushort)number, type, CultureInfo.InvariantCulture),
        TypeCode.UInt32 => (uint)number,
        TypeCode.Int64 => (long)(number % FieldReader.TimeMax),
        TypeCode.UInt64 => number,
        _ => throw new NotSupportedException($"Add {type} to {nameof(FieldGenerator)}."),
    };

    private object? CreateAny(Type type, string path)
    {
        if (Type.GetTypeCode(type) != TypeCode.Object) return CreateScalar(type, choose(path));
        if (type == typeof(byte[])) return choose(path) switch { 0 => [], 1 => "1"u8.ToArray(), var number => BytesOf(number) };
        if (type == typeof(ReadOnlyMemory<byte>)) return new ReadOnlyMemory<byte>(BytesOf(choose(path)));
        if (type == typeof(TokenMac)) return new TokenMac(BytesOf(choose(path)));
        if (type == typeof(AuditHash)) return new AuditHash(BytesOf(choose(path)));
        if (type.Name == typeof(ImmutableArray<>).Name) return CreateList(type, path);
        return CreateRecord(type, path);
    }

    private object CreateList(Type type, string path)
    {
        var list = type.GetField(nameof(ImmutableArray<>.Empty))!.GetValue(null)!;
        for (var i = 0UL; i < choose(path) % 4; i++)
            list = type.GetMethod(nameof(ImmutableArray<>.Add))!.Invoke(list, [Create(type.GenericTypeArguments[0], $"{path}[{i}]")])!;
        return list;
    }

    private object CreateRecord(Type type, string path)
    {
        // These types pack several values into one field, which only their constructor can set.
        var isPacked = type == typeof(SessionKey) || type == typeof(ValueRow);
        var record = isPacked ? Construct(type, path) : RuntimeHelpers.GetUninitializedObject(type);
        foreach (var (name, info) in StateFields.Of(type))
        {
            if (Derived.Contains(name) || name is "SessionKey._key" or "SessionKey.Caller" or "ValueRow._packed") continue;
            info.SetValue(record, CreateField(name, info.FieldType, $"{path} {name}"));
        }

        return record;
    }

    private object Construct(Type type, string path)
    {
        var constructor = type.GetConstructors().Single();
        return constructor.Invoke([.. constructor.GetParameters().Select(parameter => Create(parameter.ParameterType, $"{path} {parameter.Name}"))]);
    }

    private object? CreateField(string name, Type type, string path)
    {
        var (number, optional) = (choose(path), Nullable.GetUnderlyingType(type));
        if (OptionalExpiries.Contains(name) && number % 3 == 2) return ExpiryTables.Never;
        if (number != 0) return Create(optional ?? type, path);
        if (optional is not null || name is "Network.Rules" or "StoredOutcome.Transaction") return null;
        return type == typeof(PeerRules) ? PeerRules.Everybody : Empty.Create(type, path);
    }
}
