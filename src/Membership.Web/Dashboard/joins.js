// The join keys, pending requests and removals of a network.
import { claimed, command } from "./machines.js";
import { memberUrl, nodeUrl, removalLink } from "./routes.js";
import { ask, count, make, named, plural } from "./rows.js";
import { capitalized, dataTable, date, filterBar, note, offsetOf, pager, pill, searchBox, seconds, soft, tagLink } from "./tables.js";

const hint = (text, command) => make("p", { className: "hint" }, `${text} `, make("code", { text: command }), ".");

export function keysPanel({ network }) {
  const table = dataTable("Join keys", [
    { id: "name", title: "Join key", cell: key => [make("b", { text: key.label || "Unlabelled" }), " ", soft(`#${key.id}`)] },
    { id: "admits", title: "Admits", cell: admissionOf },
    { id: "external", title: "External id", cell: key => [key.externalId] },
    { id: "tags", title: "Tags", cell: key => key.tags.map(tag => tagLink(network, tag)) },
    { id: "uses", title: "Uses", cell: key => [key.uses > 0 ? `${count(key.used)} of ${count(key.uses)}` : `${count(key.used)}, no limit`] },
    { id: "expiry", title: "Expiry", cell: key => [key.expiresAt ? date(key.expiresAt) : soft("Never")] },
    { id: "status", title: "Status", cell: statusOf },
  ], key => key.id);
  return {
    elements: [hint("A join key admits machines under any join rule. Its secret is never shown here. Manage keys with", "membership join-key"), table.element],
    load: (query, signal) => ask(`api/networks/${network}/joins`, {}, signal),
    show: (summary, query, { keys }) => table.show(keys, "This network has no join keys."),
  };
}

const admissionOf = key => [
  key.enrols ? "New and registered nodes" : "Registered nodes",
  key.requiresApproval && note("requires approval"),
  key.memberLifetimeS > 0 && note(`membership expires after ${seconds(key.memberLifetimeS)}`),
  key.nodeLifetimeS > 0 && note(`ephemeral, ${seconds(key.nodeLifetimeS)} lease`),
];

function statusOf(key) {
  if (key.isPaused) return [pill("Paused", "warn"), note("its creator is suspended")];
  if (key.expiresSoon) return [pill("Expires soon", "warn"), note("give new machines another key")];
  return [pill("Active", "good")];
}

const nodeCell = ({ id, name }, href = nodeUrl(id)) => [make("a", { href }, name ?? "Node", " ", soft(`#${id}`))];

export function requestsPanel({ network, query }) {
  const filters = filterBar(query, searchBox("Claimed name, id, external id or key"));
  const pages = pager();
  const linkTo = member => [...nodeCell({ id: member.node }, memberUrl(network, member.node)), make("small", {}, date(member.joinedAt))];
  const machines = dataTable("Machines waiting for approval", [
    { id: "name", title: "Node", cell: linkTo },
    { id: "claim", title: "Claimed name", cell: ({ approval }) => approval.claimedName ? [claimed(approval.claimedName), note("unverified")] : [] },
    { id: "fingerprint", title: "Key fingerprint", cell: ({ approval }) => [make("code", { text: approval.fingerprint })] },
    { id: "join-key", title: "Join key", cell: admittedBy },
    { id: "removal", title: "Earlier removal", cell: ({ approval }) => earlierRemoval(approval.earlierRemoval) },
    { id: "command", title: "To approve", cell: member => [command(`member approve ${network} ${member.node}`)] },
  ], member => member.node);
  const requests = dataTable("Join requests", [
    { id: "name", title: "Node", cell: request => nodeCell(request.node) },
    { id: "external", title: "External id", cell: request => [request.node.externalId] },
    { id: "date", title: "Requested", cell: request => [date(request.createdAt)] },
    { id: "status", title: "Status", cell: () => [pill("Pending", "warn")] },
  ], request => request.node.id);
  return {
    elements: [
      make("div", { className: "waiting" },
        make("h3", { text: "Machines waiting for approval" }),
        hint("A machine can claim any name, so compare its fingerprint with the one that its agent prints. Decline it with", "membership member kick"),
        filters.element, machines.element, pages.element),
      make("div", { className: "join-requests" },
        make("h3", { text: "Join requests" }),
        hint("These registered nodes have asked to join. Approve or decline them with", "membership join-request"),
        requests.element),
    ],
    load: (current, signal) => Promise.all([
      ask(`api/networks/${network}/member-table`, { status: "waiting", search: current.search, offset: offsetOf(current) }, signal),
      ask(`api/networks/${network}/joins`, {}, signal),
    ]),
    show(summary, { search }, [{ table: page }, joins]) {
      filters.element.hidden = page.total === 0 && !search;
      filters.show(plural(page.total, "machine"));
      machines.show(page.items.map(row => row.member), search ? "No waiting machine matches this search." : "No machines are waiting for approval.");
      pages.show(page);
      requests.show(joins.requests, "No node has asked to join.");
    },
  };
}

const admittedBy = ({ approval: { joinKey }, externalId }) => [
  joinKey ? make("bdi", { text: joinKey.label || "Unlabelled" }) : soft("Unknown"),
  joinKey && soft(` #${joinKey.id}`),
  externalId && note(`external id ${externalId}`),
];

function earlierRemoval(removal) {
  if (!removal) return [soft("None")];
  const when = removal.removedAt ? date(removal.removedAt) : "date unknown";
  return [pill(capitalized(removal.cause), "bad"), make("small", {}, when)];
}

export function removalsPanel({ network, query }) {
  const filters = filterBar(query, searchBox("Name, id, external id, cause or key"));
  const pages = pager();
  const table = dataTable("Removals", [
    { id: "name", title: "Node", cell: ({ node }) => node ? nodeCell(node) : [soft("Unknown")] },
    { id: "external", title: "External id", cell: ({ node }) => [node?.externalId] },
    { id: "status", title: "Cause", cell: causeOf },
    { id: "date", title: "Date", cell: removal => [removal.removedAt ? date(removal.removedAt) : soft("Unknown")] },
    { id: "keys", title: "Rejected by join keys", cell: removal => [removal.keys.map(key => named(key.id, key.label)).join(", ") || soft("None")] },
    { id: "audit", title: "Removed by", cell: removal => [removalLink(removal, "Audit record")] },
    { id: "key", title: "Public key", cell: removal => [make("code", { text: removal.publicKey })] },
  ], removal => removal.publicKey);
  return {
    elements: [
      hint("A removal blocks a machine from re-enrolling with the join keys it has used, and plans from readmitting it. Lift one with",
        "membership removal lift"),
      filters.element, table.element, pages.element,
    ],
    load: (current, signal) => ask(`api/networks/${network}/removals`, { search: current.search, offset: offsetOf(current) }, signal),
    show(summary, { search }, page) {
      filters.show(plural(page.total, "removal"));
      table.show(page.items, search ? "No removals match this search." : "This network has no removals.");
      pages.show(page);
    },
  };
}

const causeTones = { kicked: "bad", deregistered: "bad", removed: "bad", suspended: "warn" };

const causeOf = ({ cause, refusedFrom }) => [pill(capitalized(cause), causeTones[cause]), refusedFrom && make("small", {}, "expires ", date(refusedFrom))];
