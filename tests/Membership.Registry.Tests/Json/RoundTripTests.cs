using System.Reflection;
using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Json;
using Membership.Protocol.Signing;
using Membership.Queries;
using Microsoft.AspNetCore.Mvc.ModelBinding;
using Microsoft.Extensions.Configuration;

namespace Membership.Registry.Tests.Json;

/// <summary>Every public argument type comes back whole from JSON and from configuration, or reading it throws.</summary>
public sealed class RoundTripTests
{
    private static readonly Type[] Apis = [typeof(IMembership), typeof(MembershipPlans), typeof(Transaction), typeof(MembershipClient), typeof(PeerList)];

    // These hold keys, certificates or callbacks, and are no data.
    private static readonly Type[] Services = [typeof(NodeKey), typeof(ClientIdentity), typeof(ClientTls), typeof(MembershipClientOptions)];

    private static readonly JsonSerializerOptions Plain = new(JsonSerializerDefaults.Web);
    private static readonly JsonSerializerOptions Converting = new(Plain) { Converters = { new MembershipJsonConverter() } };

    [Fact]
    public void No_argument_type_loses_data()
    {
        var types = FindTypes();
        Assert.Superset(new HashSet<Type> { typeof(Expiry), typeof(NewJoinKey), typeof(MemberDescription), typeof(NetworkRef) }, types);
        Assert.All(types, type => Assert.NotEmpty(Specimen.AllOf(type)));
        var losses = types.SelectMany(type => Specimen.AllOf(type).SelectMany(value => FindLosses(type, value))).ToList();
        Assert.True(losses is [], string.Join('\n', losses));
    }

    [Theory]
    [InlineData(typeof(PeerRules), false)]
    [InlineData(typeof(ValueContent), false)]
    [InlineData(typeof(PageCursor), true)]
    public void A_controller_infers_the_body_only_for_types_that_do_not_bind_from_strings(Type type, bool isFromBody) =>
        Assert.Equal(isFromBody, new EmptyModelMetadataProvider().GetMetadataForType(type).IsComplexType);

    // Version 1.0.0 writes a cursor as an empty object, and can read only objects.
    [Fact]
    public void A_cursor_stays_an_object()
    {
        Assert.Equal([1], Assert.IsType<ListPage<int>>(JsonSerializer.Deserialize<ListPage<int>>("""{"items":[1],"next":{}}""", Plain)).Items.ToArray());
        Assert.StartsWith("{", JsonSerializer.Serialize(new PageCursor("[7]"), Converting), StringComparison.Ordinal);
        Assert.Equal(default, JsonSerializer.Deserialize<PageCursor>(JsonSerializer.Serialize(default(PageCursor), Plain), Plain));
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<PageCursor>("""{"json":"7,\"limit\":1"}""", Plain));
    }

    [Fact]
    public void An_exported_guest_keeps_its_expiry()
    {
        MemberDescription guest = new(new(7)) { Expiry = DateTimeOffset.FromUnixTimeSeconds(2_000_000_000) };
        var json = JsonSerializer.Serialize(guest, Converting);
        Assert.Contains("""{"seconds":2000000000,"isDate":true}""", json, StringComparison.Ordinal);
        Assert.Equal(guest, JsonSerializer.Deserialize<MemberDescription>(json, Converting));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"isDate":true}""")]
    [InlineData("""{"seconds":0,"isDate":true}""")]
    [InlineData("""{"seconds":-1}""")]
    [InlineData("""{"seconds":60,"is_date":true}""")]
    [InlineData("\"7.00:00:00\"")]
    [InlineData("60")]
    public void An_unreadable_expiry_is_rejected(string json) => Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Expiry>(json, Plain));

    [Theory]
    [InlineData("7.00:00:00", 604_800L)]
    [InlineData("2033-05-18T03:33:20Z", 2_000_000_000L)]
    [InlineData("never", 0L)]
    [InlineData("7", null)]
    [InlineData("soon", null)]
    public void Configuration_has_a_duration_or_a_date(string text, long? seconds)
    {
        var settings = new ConfigurationBuilder().AddInMemoryCollection([new("Expiry", text)]).Build();
        if (seconds is null) Assert.Throws<InvalidOperationException>(settings.Get<NewJoinKey>);
        else Assert.Equal(seconds, settings.Get<NewJoinKey>()!.Expiry.Seconds);
    }

    private static HashSet<Type> FindTypes()
    {
        HashSet<Type> found = [];
        var methods = Apis.SelectMany(api => api.GetMethods().Concat<MethodBase>(api.GetConstructors()));
        foreach (var parameter in methods.SelectMany(method => method.GetParameters())) Add(parameter.ParameterType);
        Add(typeof(Actor));
        return found;

        void Add(Type type)
        {
            type = Nullable.GetUnderlyingType(type) ?? type;
            if (Specimen.ItemTypeOf(type) is { } item) Add(item);
            var isOwn = type.Assembly.GetName().Name!.StartsWith(nameof(Membership), StringComparison.Ordinal);
            if (!isOwn || type.IsArray || type.IsAbstract || type.IsGenericParameter || Services.Contains(type) || !found.Add(type)) return;
            foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)) Add(property.PropertyType);
        }
    }

    private static IEnumerable<string> FindLosses(Type type, object value)
    {
        (string Way, Func<object?> Read)[] ways =
        [
            ("plain JSON", () => JsonSerializer.Deserialize(JsonSerializer.Serialize(value, type, Plain), type, Plain)),
            ("converted JSON", () => JsonSerializer.Deserialize(JsonSerializer.Serialize(value, type, Converting), type, Converting)),
            ("configuration", () => Bind(type, value)),
        ];
        var written = Specimen.Describe(value);
        foreach (var (way, read) in ways)
        {
            object? copy = null;
            var error = Record.Exception(() => copy = read());
            if (error is null && Specimen.Describe(copy) != written) yield return $"{type.Name} as {way}: {written} became {Specimen.Describe(copy)}";
        }
    }

    // A type that rejects its JSON has no form in a settings file either.
    private static object? Bind(Type type, object value)
    {
        var json = JsonSerializer.Serialize(value, type, Plain);
        _ = JsonSerializer.Deserialize(json, type, Plain);
        if (value is ValueContent content) json = JsonSerializer.Serialize(Encoding.UTF8.GetString(content.Bytes.Span));
        using var file = new MemoryStream(Encoding.UTF8.GetBytes($$"""{"value":{{json}}}"""));
        return new ConfigurationBuilder().AddJsonStream(file).Build().GetSection("value").Get(type);
    }
}
