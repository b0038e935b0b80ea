// The join keys, pending requests and removals of a network.
import { nodeLink, removalLink } from "./routes.js";
import { ask, count, make, named, plural } from "./rows.js";
import { capitalized, dataTable, date, filterBar, note, offsetOf, pager, pill, searchBox, seconds, soft, tagLink } from "./tables.js";

const hint = (text, command) => make("p", { className: "hint" }, `${text} `, make("code", { text: command }), ".");

export function keysPanel({ network }) {
  const table = dataTable("Join keys", [
    { id: "name", title: "Join key", cell: key => [make("b", { text: key.label || "Unlabelled" }), " ", soft(`#${key.id}`)] },
    { id: "admits", title: "Admits", cell: admissionOf },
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

export function requestsPanel({ network }) {
  const table = dataTable("Pending requests", [
    { id: "name", title: "Node", cell: request => [nodeLink(request.node, request.name)] },
    { id: "date", title: "Requested", cell: request => [date(request.createdAt)] },
    { id: "status", title: "Status", cell: () => [pill("Pending", "warn")] },
  ], request => request.node);
  return {
    elements: [hint("These nodes have asked to join. Approve or decline them with", "membership join-request"), table.element],
    load: (query, signal) => ask(`api/networks/${network}/joins`, {}, signal),
    show: (summary, query, { requests }) => table.show(requests, "No requests are waiting for approval."),
  };
}

export function removalsPanel({ network, query }) {
  const filters = filterBar(query, searchBox("Search by name, #id, cause or public key"));
  const pages = pager();
  const table = dataTable("Removals", [
    { id: "name", title: "Node", cell: nodeOf },
    { id: "status", title: "Cause", cell: causeOf },
    { id: "date", title: "Date", cell: removal => [removal.removedAt ? date(removal.removedAt) : soft("Unknown")] },
    { id: "keys", title: "Rejected by join keys", cell: removal => [removal.keys.map(key => named(key.id, key.label)).join(", ") || soft("None")] },
    { id: "audit", title: "Removed by", cell: removal => [removalLink(removal, "Audit record")] },
    { id: "key", title: "Public key", cell: removal => [make("code", { text: removal.publicKey })] },
  ], removal => removal.publicKey);
  return {
    elements: [
      hint("A removal blocks a machine from re-enrolling with the join keys it has used, and plans from readmitting it. Lift one with", "membership removal lift"),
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

// A deregistered node has no name, and no record to link to.
function nodeOf({ node, name }) {
  if (node === null) return [soft("Unknown")];
  return [name ? nodeLink(node, name) : `Node #${node}`];
}

const causeTones = { kicked: "bad", deregistered: "bad", removed: "bad", suspended: "warn" };

const causeOf = ({ cause, refusedFrom }) => [pill(capitalized(cause), causeTones[cause]), refusedFrom && make("small", {}, "expires ", date(refusedFrom))];
