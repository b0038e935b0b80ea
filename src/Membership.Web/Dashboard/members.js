// The member table, and one member with its peers.
import { auditUrl, networkUrl, nodeUrl } from "./routes.js";
import { ask, count, make, moment, plural, redraw } from "./rows.js";
import {
  capitalized, dataTable, date, dropdown, facts, filterBar, note, offsetOf, pager, pill, searchBox, seconds, showOptions, soft, statusName, tagLink,
} from "./tables.js";

const nameOf = member => member.name ?? `Node ${member.node}`;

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

const statusOf = ({ member, lapsesAt, renewedAt }) => [
  member.awaitsApproval && pill("Awaits approval", "warn"),
  member.isSuspended && (!member.awaitsApproval || member.isNodeSuspended) && pill("Suspended", "warn"),
  !member.isSuspended && !lapsesAt && pill("Active", "good"),
  member.isNodeSuspended && note("in all networks"),
  lapsesAt && pill("Not renewing", "bad"),
  lapsesAt && note(renewedAt ? "last renewed" : "no renewal recorded"),
  renewedAt && note(moment(renewedAt)),
];

function columnsOf({ network, member: subject }) {
  const urlOf = node => network === 0 ? nodeUrl(node) : networkUrl(network, `members/${node}`);
  const linkTo = ({ member }) => [make("a", { href: urlOf(member.node), text: nameOf(member) }), " ", soft(`#${member.node}`)];
  return [
    { id: "name", title: "Name", sortable: true, cell: linkTo },
    network !== 0 && { id: "role", title: "Role", sortable: true, cell: roleOf },
    network !== 0 && { id: "tags", title: "Tags", cell: ({ member }) => member.tags.map(tag => tagLink(network, tag)) },
    { id: "numbers", title: "Numbers", sortable: true, cell: numbersOf },
    { id: "expiry", title: "Expiry", sortable: true, cell: expiryOf },
    subject
      ? { id: "rules", title: "Connected by", cell: ({ rules }) => rules.map(text => make("code", { className: "rule", text })) }
      : { id: "status", title: "Status", sortable: true, cell: statusOf },
  ].filter(Boolean);
}

export function membersPanel(route) {
  const tags = dropdown("tag", "Tag");
  const statuses = dropdown("status", "Status");
  const filters = filterBar(route.query, searchBox("Search by name, #id, tag or number"), tags, statuses);
  const table = dataTable(route.member ? "Peers" : "Members", columnsOf(route), row => row.member.node);
  const pages = pager();
  const profile = make("div", { className: "profile" });
  const list = make("div", { className: "members" }, filters.element, table.element, pages.element);
  let rows = [];
  tags.hidden = route.network === 0;

  // The counts are those of the whole network, so they would mislead in a list of peers.
  const counted = (label, members) => route.member ? label : `${label} (${count(members)})`;
  return {
    elements: [profile, list],
    load(query, signal, isLive) {
      const anchorIndex = table.firstVisible();
      const anchor = isLive && anchorIndex > 0 ? rows[anchorIndex]?.position : null;
      const parameters = { ...query, offset: offsetOf(query), descending: Boolean(query.descending), peersOf: route.member, anchor, anchorIndex };
      if (!isLive) rows = [];
      return ask(`api/networks/${route.network}/member-table`, parameters, signal);
    },
    show(summary, query, { table: page, subject }) {
      const tagOptions = summary.tags.filter(({ tag }) => tag !== "*").map(({ tag, members }) => [tag, counted(tag, members)]);
      const statusOptions = Object.entries(summary.statuses).map(([status, members]) => [status, counted(capitalized(statusName(status)), members)]);
      showOptions(tags, [["", "All tags"], ...tagOptions], query.tag);
      showOptions(statuses, [["", "Any status"], ...statusOptions], query.status);
      filters.show(plural(page.total, route.member ? "peer" : "member"));
      rows = page.items;
      table.show(rows, explainEmpty(query, subject), query);
      pages.show(page);
      if (!route.member) return;
      list.hidden = !subject;
      redraw(profile, ...subject ? describe(route.network, subject) : [describeAbsent(route)]);
    },
  };
}

function explainEmpty(query, subject) {
  if (subject?.member.awaitsApproval) return "This member awaits approval, so it has no peers.";
  if (subject?.member.isSuspended) return "This member is suspended, so it has no peers.";
  if (query.status === "overdue" && !query.search && !query.tag) return "Every machine with a lease has renewed within half its lifetime.";
  if (query.search || query.tag || query.status) return "No members match these filters.";
  return subject ? "No rule connects this member to another active member." : "This network has no members.";
}

function describe(network, row) {
  const { member } = row;
  const setBy = setter => setter && note(`set by ${setter.replace("_", " ")}`);
  return [
    make("div", { className: "heading" },
      make("h3", {}, nameOf(member), " ", soft(`#${member.node}`)),
      make("a", { href: nodeUrl(member.node), text: "Public key and other networks" })),
    facts([
      ["Status", ...statusOf(row)],
      ["Role", ...roleOf(row), member.taskExec && note("task exec")],
      ["Tags", ...member.tags.map(tag => tagLink(network, tag)), setBy(member.tagsSetBy)],
      ["Numbers", ...numbersOf(row)],
      ["Expiry", ...expiryOf(row), setBy(member.expirySetBy)],
      ["Joined", date(member.joinedAt)],
      ["Node address", make("code", { text: member.address })],
    ]),
    make("h3", { text: "Peers in this network" }),
  ];
}

const describeAbsent = ({ network, member }) => make("p", { className: "card empty" },
  `Node #${member} is not a member of this network. `,
  make("a", { href: networkUrl(network, "removals", { search: `#${member}` }), text: "Look for its removal" }),
  " or ",
  make("a", { href: auditUrl({ network, node: member }), text: "its audit records" }),
  ".");
