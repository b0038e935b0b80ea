using Xunit;

namespace Membership.Tests.Values;

/// <summary>Compares the names and texts of the codes with the words that stock clients search for.</summary>
public sealed class CodeTextTests
{
    // The name, and the words that the text must contain because existing clients match on them.
    private const string Specified = """
        invalid_frame: invalid
        invalid_json: invalid
        unknown_command: invalid
        invalid_argument: invalid
        backbone: cannot
        signature_required: signature required
        signature_invalid: signature invalid
        legacy_disabled: signature required
        unknown_signer: signature, not found
        wrong_cluster: invalid
        request_expired: expired
        request_from_future: invalid
        request_id_reused: already
        request_settled: already
        too_many_unsettled: too many
        too_many_sessions: too many
        tls_required: required
        stale_credential: expired
        admin_required: required, invalid
        admin_token_invalid: invalid, required
        admin_disabled: cannot
        not_authorized: cannot
        network_not_found: not found
        node_not_found: not found
        not_a_member: not a member
        role_required: required
        enterprise_required: enterprise feature
        key_invalid: invalid
        key_in_use: already
        too_many_nodes: too many
        external_id_invalid: too long
        rules_invalid: invalid
        expr_policy_invalid: invalid, required
        name_invalid: invalid, required, too long
        name_reserved: cannot
        name_taken: already exists
        join_rule_invalid: invalid
        token_required: required
        join_token_invalid: invalid token
        invite_only: required
        already_member: already
        network_full: cannot, membership limit reached
        id_space_exhausted: cannot
        cannot_disable: cannot
        cannot_leave: cannot
        policy_invalid: invalid port, too long, too many
        max_members_below_count: cannot
        too_many_preassignments: too many
        invalid_role: invalid
        cannot_kick_owner: cannot
        cannot_kick_admin: cannot
        cannot_change_owner: cannot
        already_admin: already
        already_plain_member: already a member
        already_owner: already
        too_many_tags: too many
        tag_invalid: invalid
        self_invite: cannot invite yourself
        not_invite_network: cannot
        inbox_full: too many
        too_many_invites: too many
        invite_not_found: not found or expired
        answer_too_large: too long
        audit_truncated: not found
        condition_failed:
        value_not_found: not found
        value_name_invalid: invalid
        value_invalid: invalid
        value_too_large:
        value_taken:
        too_many_values: too many
        values_full:
        value_name_in_use:
        value_not_unique:
        read_only: cannot
        expiry_invalid: invalid
        join_key_not_found: not found
        too_many_join_keys: too many
        not_approval_network: cannot
        join_request_not_found: not found or expired
        too_many_join_requests: too many
        too_many_memberships: too many
        suspended: cannot
        range_full: cannot
        approval_pending: cannot
        member_name_invalid: required
        member_name_taken: already
        replica_not_found: not found
        replica_in_use: already
        replica_not_ready: cannot
        change_in_progress: cannot
        too_many_voters: too many
        last_voter: cannot
        not_caught_up: cannot
        too_many_readers: too many
        not_leader:
        unavailable:
        overloaded:
        rate_limited:
        outcome_unknown:
        state_full:
        """;

    private static readonly (string Name, string[] Words)[] Rows =
    [
        .. Specified.Split('\n').Select(line => line.Split(':')).Select(parts => (
            parts[0],
            parts[1].Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))),
    ];

    public static TheoryData<string> Names => [.. Rows.Select(row => row.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_specified_code_exists_and_its_text_contains_the_words(string name)
    {
        var words = Rows.Single(row => row.Name == name).Words;
        var codes = Enum.GetValues<Code>().Where(code => code.ToName() == name).ToList();
        Assert.NotEmpty(codes);
        Assert.All(codes, code => Assert.All(words, word => Assert.Contains(word, code.ToText(), StringComparison.Ordinal)));
    }

    [Fact]
    public void Every_code_is_in_the_specification()
    {
        var names = Rows.Select(row => row.Name).ToHashSet();
        foreach (var code in Enum.GetValues<Code>().Where(code => code != Code.Ok))
        {
            Assert.Contains(code.ToName(), names);
            Assert.NotEqual("", code.ToText());
        }
    }

    [Fact]
    public void Names_are_unique_except_not_a_member()
    {
        var twice = Enum.GetValues<Code>().GroupBy(code => code.ToName()).Where(group => group.Count() > 1);
        Assert.Equal([Code.NotAMember, Code.ActorNotAMember], Assert.Single(twice).Order());
        Assert.Equal(Code.NotAMember.ToText(), Code.ActorNotAMember.ToText());
    }

    // A text never repeats input of the caller.
    [Fact]
    public void Texts_have_no_placeholders() =>
        Assert.All(Enum.GetValues<Code>(), code => Assert.False(code.ToText().AsSpan().ContainsAny("{}%\n\"")));

    [Fact]
    public void An_undefined_code_has_a_name()
    {
        Assert.Equal("unknown_code", ((Code)9999).ToName());
        Assert.Equal("unknown code", ((Code)9999).ToText());
    }
}
