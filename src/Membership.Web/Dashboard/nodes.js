// Finds a node by its id, name, IP address, external id or key, and shows its networks and invites.
import { claimNote, distinct, externalId, ipAddress, statusMarks, statusPill } from "./machines.js";
import { auditUrl, networkLink, nodeLink, nodeSearchUrl, removalLink } from "./routes.js";
import { ask, byId, count, duration, labelOf, listOf, make, moment, named, plural, redraw, setText } from "./rows.js";
import { facts, note, soft } from "./tables.js";

const form = byId("node-search");
const invitation = byId("node-result").textContent;
let search = "";
let turn = 0;

export function findNodes(text) {
  search = form.elements.wanted.value = text;
}

form.addEventListener("submit", event => {
  event.preventDefault();
  const url = nodeSearchUrl(form.elements.wanted.value.trim());
  if (url === location.hash) dispatchEvent(new Event("querychange"));
  else location.hash = url;
});

export async function refreshNodes() {
  const mine = ++turn;
  try {
    const found = await ask("api/nodes", { search });
    if (mine !== turn) return;
    redraw(byId("node-list"), ...found.items.map(createNode), ...found.former.map(createFormer));
    showCount("overdue", found.overdue, "not renewing");
    showCount("waiting", found.waiting, "waiting for approval");
    setText(byId("node-result"), search === "" ? invitation : describeResult(found));
  } catch (problem) {
    if (mine === turn) setText(byId("node-result"), `Request failed: ${problem.message}.`);
    throw problem;
  }
}

function showCount(id, machines, state) {
  byId(id).hidden = machines === 0;
  setText(byId(id), `${plural(machines, "machine")} ${state}`);
}

function describeResult({ items, former, hasMore }) {
  const total = items.length + former.length;
  if (total === 0) return "No node has this id, name, IP address, external id or public key. The search needs an exact match.";
  return `${plural(total, "node")}${hasMore ? ", and there are more" : ""}.`;
}

function createNode(node) {
  const networks = node.networks.map(({ network, networkName, member }) => [
    make("span", {}, networkLink(network, networkName, `members/${node.id}`), note([member.role, ...member.tags].join(", "))),
    member.name ?? (claimNote(member) || "–"),
    member.ipAddress ? ipAddress(member.ipAddress) : "–",
    statusPill(member.status),
  ]);
  const invites = node.invites.map(one => [named(one.network, one.name), labelOf(one.inviter), duration(one.left)]);
  const requests = node.requests.map(one => [named(one.network, one.networkName), moment(one.createdAt)]);
  return make("li", {},
    make("h3", {}, distinct(node.networks, "name").slice(0, 3).join(", ") || "Node", " ", soft(`#${node.id}`)),
    facts([
      ["Status", ...statusMarks(node, node.networks, node.isOverdue)],
      ["External id", ...externalId(node.externalId)],
      ["Last seen", node.lastSeen ? moment(node.lastSeen) : soft("Not recorded")],
    ]),
    listOf("Networks of the node", ["Member of", "Name", "IP address", "Status"], networks, "The node is not a member of any network."),
    ...node.networkCount > networks.length ? [make("p", { className: "soft", text: `These are the first of ${count(node.networkCount)} networks.` })] : [],
    ...removalsOf(node),
    make("p", { className: "soft", text: `Key ${node.keyVersion}: ${node.publicKey}` }),
    make("p", { className: "soft" }, "Fingerprint ", make("code", { text: node.fingerprint })),
    make("p", { className: "soft", text: `Registered ${moment(node.registeredAt)}${endOf(node)}` }),
    listOf("Invites of the node", ["Invited to", "By", "Time left"], invites, "No pending invites."),
    listOf("Join requests of the node", ["Requested to join", "Since"], requests, "No pending join requests."));
}

function createFormer(node) {
  const names = node.names.map(one => [one.name, networkLink(one.network, one.networkName)]);
  const departure = node.deregisteredAt ? `The node was deregistered at ${moment(node.deregisteredAt)}. ` : "The node is deregistered. ";
  return make("li", { className: "former" },
    make("h3", {}, node.isRegistered ? "Node" : "Deregistered node", " ", soft(`#${node.id}`)),
    make("p", {},
      ...node.isRegistered ? ["Node ", nodeLink({ id: node.id }), " no longer has this name. "] : [departure],
      make("a", { href: auditUrl({ node: node.id }), text: "Audit records" })),
    listOf("Former names of the node", ["Was named", "In"], names, "The audit trail has no name for it."),
    ...removalsOf(node));
}

function removalsOf({ removals }) {
  const rows = removals.map(one => [
    networkLink(one.network, one.networkName, "removals", { search: one.publicKey }),
    removalLink(one, one.cause),
    one.removedAt ? moment(one.removedAt) : "unknown",
  ]);
  return rows.length > 0 ? [listOf("Removals of the node", ["Removed from", "Cause", "Date"], rows)] : [];
}

const endOf = node => (node.lifetimeS > 0 ? ` · ephemeral, ${duration(node.lifetimeS * 1000)} lease` : "")
  + (node.lifetimeSetBy ? ` · lifetime set by ${node.lifetimeSetBy}` : "")
  + (node.expiresAt ? ` · expires ${moment(node.expiresAt)}` : "");
