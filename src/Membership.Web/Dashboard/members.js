// The member table, and one member with its peers.
import { conflictNotice } from "./addresses.js";
import { claimNote, distinct, externalId, ipAddress, lastSeen, statusMarks } from "./machines.js";
import { auditUrl, memberLink, memberUrl, networkUrl, nodeUrl } from "./routes.js";
import { ask, count, make, plural, redraw } from "./rows.js";
import {
  capitalized, dataTable, date, dropdown, facts, filterBar, note, numberIn, offsetOf, pager, pill, searchBox, seconds, showOptions, soft, statusName,
  tagLink,
} from "./tables.js";

const unseenPeriods = [3600, 86400, 7 * 86400, 30 * 86400, 90 * 86400];

const nonPeerReasons = {
  self: "it is this member itself",
  isolated: "this member has no peers",
  waiting: "it is waiting for approval",
  enrolling: "a host has yet to run its enrolment steps",
  suspended: "it is suspended",
  collision: "this machine has its IP address for another node",
  rules: "no peer rule connects their tags",
};

// A row of the backbone has its names and addresses in its memberships.
const valuesOf = (row, field) => distinct([row, ...row.memberships], field);

const nameOf = row => valuesOf(row, "name").join(", ") || "Node";

const addressesOf = row => valuesOf(row, "ipAddress").map(ipAddress);

const roleOf = ({ member }) => [member.role === "member" ? soft("Member") : make("b", { text: capitalized(member.role) })];

const numbersOf = ({ numbers }) => numbers.map(({ name, number, isOfNode }) => make("span", { className: "number" },
  soft(isOfNode ? `${name} (node) ` : `${name} `),
  number === null ? pill("Invalid", "bad") : make("code", { text: number })));

function expiryOf({ fixedExpiry, lifetimeS, lapsesAt }) {
  if (lifetimeS === 0) return [fixedExpiry ? date(fixedExpiry) : soft("Never")];
  const lease = `${seconds(lifetimeS)} lease`;
  if (lapsesAt) return [date(Math.min(lapsesAt, fixedExpiry ?? Infinity)), note(lease)];
  return fixedExpiry ? [date(fixedExpiry), note(lease)] : [lease];
}

const statusOf = ({ member, memberships, lapsesAt }) => statusMarks(member, memberships, lapsesAt !== null);

function columnsOf({ network, member: subject }) {
  const linkTo = row => [
    make("a", { href: memberUrl(network, row.member.node) }, nameOf(row), " ", soft(`#${row.member.node}`)),
    [row, ...row.memberships].map(({ member }) => claimNote(member)).find(Boolean),
  ];
  const rulesOf = ({ rules }) => rules.map(text => make("code", { className: "rule", text }));
  return [
    { id: "name", title: "Name", sortable: true, cell: linkTo },
    { id: "address", title: "IP address", sortable: true, cell: addressesOf },
    { id: "external", title: "External id", sortable: true, cell: ({ member }) => externalId(member.externalId) },
    network !== 0 && !subject && { id: "role", title: "Role", sortable: true, cell: roleOf },
    network !== 0 && { id: "tags", title: "Tags", cell: ({ member }) => member.tags.map(tag => tagLink(network, tag)) },
    subject && { id: "rules", title: "Connected by", cell: rulesOf },
    { id: "numbers", title: "Numbers", sortable: true, cell: numbersOf },
    !subject && { id: "expiry", title: "Expiry", sortable: true, cell: expiryOf },
    { id: "seen", title: "Last seen", sortable: true, cell: ({ member }) => [lastSeen(member.lastSeen)] },
    { id: "status", title: "Status", sortable: true, cell: statusOf },
  ].filter(Boolean);
}

export function membersPanel(route) {
  const tags = dropdown("tag", "Tag");
  const statuses = dropdown("status", "Status");
  const unseen = dropdown("unseenFor", "Last seen");
  const filters = filterBar(route.query, searchBox("Name, IP address, id, external id or tag"), tags, statuses, unseen);
  const nonPeers = make("ul", { className: "non-peers" });
  const table = dataTable(route.member ? "Peers" : "Members", columnsOf(route), row => row.member.node);
  const pages = pager();
  const profile = make("div", { className: "profile" });
  const list = make("div", { className: "members" }, filters.element, nonPeers, table.element, pages.element);
  let rows = [];
  tags.hidden = route.network === 0;

  // The counts are those of the whole network, so they would mislead in a list of peers.
  const counted = (label, members) => route.member ? label : `${label} (${count(members)})`;
  return {
    elements: [profile, list],
    load(query, signal, isLive) {
      const anchorIndex = table.firstVisible();
      const anchor = isLive && anchorIndex > 0 ? rows[anchorIndex]?.position : null;
      const checked = { offset: offsetOf(query), unseenFor: numberIn(query.unseenFor), descending: Boolean(query.descending) };
      const parameters = { ...query, ...checked, peersOf: route.member, anchor, anchorIndex };
      if (!isLive) rows = [];
      return ask(`api/networks/${route.network}/member-table`, parameters, signal);
    },
    needsSummary: false,
    show(summary, query, { table: page, subject, conflicts, ...found }) {
      const tagOptions = (summary?.tags ?? []).filter(({ tag }) => tag !== "*").map(({ tag, members }) => [tag, counted(tag, members)]);
      const statusOptions = Object.entries(summary?.statuses ?? {}).map(([status, members]) => [status, counted(capitalized(statusName(status)), members)]);
      const unseenFor = numberIn(query.unseenFor) ?? "";
      const periods = new Set([...unseenPeriods.map(String), unseenFor].filter(Boolean));
      showOptions(tags, [["", "All tags"], ...tagOptions], query.tag);
      showOptions(statuses, [["", "Any status"], ...statusOptions], query.status);
      showOptions(unseen, [["", "Last seen: any"], ...[...periods].map(period => [period, `Not seen for ${seconds(period)}`])], unseenFor);
      table.showColumn("address", found.hasAddresses);
      table.showColumn("numbers", found.hasNumbers);
      filters.show(plural(page.total, route.member ? "peer" : "member"));
      rows = page.items;
      table.show(rows, explainEmpty(query, subject), query);
      pages.show(page);
      if (!route.member) return;
      list.hidden = !subject;
      redraw(nonPeers, ...found.nonPeers.map(({ node, reason }) =>
        make("li", { className: "notice" }, memberLink(route.network, node), ` is not a peer, because ${nonPeerReasons[reason]}.`)));
      redraw(profile, ...subject ? describe(route.network, subject, conflicts) : [describeAbsent(route)]);
    },
  };
}

function explainEmpty(query, subject) {
  const status = subject?.member.status;
  if (status === "waiting") return "This member is waiting for approval, so it has no peers.";
  if (status === "enrolling") return "This member has no peers until a host has run its enrolment steps. If this lasts, the host's log says why.";
  if (status === "suspended") return "This member is suspended, so it has no peers.";
  const hasOthers = query.search || query.tag || query.unseenFor;
  if (query.status === "overdue" && !hasOthers) return "Every machine with a lease has renewed within half its lifetime.";
  if (query.status || hasOthers) return `No ${subject ? "peers" : "members"} match these filters.`;
  return subject ? "No rule connects this member to another active member." : "This network has no members.";
}

function describe(network, row, conflicts) {
  const { member } = row;
  const request = make("a", { href: networkUrl(network, "requests", { search: `#${member.node}` }), text: "See its request" });
  const setBy = setter => setter && note(`set by ${setter.replace("_", " ")}`);
  return [
    make("div", { className: "heading" },
      make("h3", {}, nameOf(row), " ", soft(`#${member.node}`)),
      make("a", { href: nodeUrl(member.node), text: "Public key and other networks" })),
    facts([
      ["Status", ...statusOf(row), claimNote(member), member.status === "waiting" && make("small", {}, request)],
      ["IP address", ...addressesOf(row)],
      ["External id", ...externalId(member.externalId)],
      ["Last seen", lastSeen(member.lastSeen) || soft("Not recorded")],
      ["Role", ...roleOf(row), member.taskExec && note("task exec")],
      ["Tags", ...member.tags.map(tag => tagLink(network, tag)), setBy(member.tagsSetBy)],
      row.numbers.length > 0 && ["Numbers", ...numbersOf(row)],
      ["Expiry", ...expiryOf(row), setBy(member.expirySetBy)],
      ["Joined", date(member.joinedAt)],
      ["Node address", make("code", { text: member.address })],
    ]),
    make("ul", { className: "conflicts" }, ...conflicts.map(conflictNotice)),
    make("h3", { text: "Peers in this network" }),
  ];
}

const describeAbsent = ({ network, member }) => make("p", { className: "card empty" },
  `Node #${member} is not a member of this network. `,
  make("a", { href: networkUrl(network, "removals", { search: `#${member}` }), text: "Look for its removal" }),
  " or ",
  make("a", { href: auditUrl({ network, node: member }), text: "its audit records" }),
  ".");
