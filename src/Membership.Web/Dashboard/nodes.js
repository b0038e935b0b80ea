// Finds a node by its id, its external id or its key, and shows its networks and invites.
import { networkLink, nodeSearchUrl, removalLink } from "./routes.js";
import { ask, byId, count, duration, listOf, make, moment, named, plural, redraw, setText } from "./rows.js";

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
    const { items, hasMore, overdue } = await ask("api/nodes", { search });
    if (mine !== turn) return;
    redraw(byId("node-list"), ...items.map(createNode));
    byId("overdue").hidden = overdue === 0;
    setText(byId("overdue"), `${plural(overdue, "machine")} not renewing`);
    setText(byId("node-result"), search === "" ? invitation
      : items.length === 0 ? "No node has this id, external id or public key. The search needs an exact match."
      : `${items.length} node${items.length === 1 ? "" : "s"}${hasMore ? ", and there are more" : ""}.`);
  } catch (problem) {
    if (mine === turn) setText(byId("node-result"), `Request failed: ${problem.message}.`);
    throw problem;
  }
}

function createNode(node) {
  const networks = node.networks.map(one =>
    [networkLink(one.network, one.name, `members/${node.id}`), one.isSuspended ? `${one.role}, suspended` : one.role, one.tags.join(", ") || "–"]);
  const removals = node.removals.map(one =>
    [networkLink(one.network, one.networkName, "removals", { search: one.publicKey }), removalLink(one, one.cause), dateOf(one)]);
  const invites = node.invites.map(one => [named(one.network, one.name), named(one.inviter, one.inviterName), duration(one.left)]);
  const requests = node.requests.map(one => [named(one.network, one.networkName), moment(one.createdAt)]);
  return make("li", {},
    make("h3", { text: named(node.id, node.name) }),
    ...node.isSuspended ? [make("p", { className: "warn", text: "The node is suspended in all networks." })] : [],
    make("p", { className: "soft", text: `Key ${node.keyVersion}: ${node.publicKey} · registered ${moment(node.registeredAt)}${endOf(node)}` }),
    listOf("Networks of the node", ["Member of", "Role", "Tags"], networks, "The node is not a member of any network."),
    ...node.networkCount > networks.length ? [make("p", { className: "soft", text: `These are the first of ${count(node.networkCount)} networks.` })] : [],
    ...removals.length > 0 ? [listOf("Removals of the node", ["Removed from", "Cause", "Date"], removals)] : [],
    listOf("Invites of the node", ["Invited to", "By", "Time left"], invites, "No pending invites."),
    listOf("Join requests of the node", ["Requested to join", "Since"], requests, "No pending join requests."));
}

const dateOf = removal => removal.removedAt ? moment(removal.removedAt) : "unknown";

const endOf = node => (node.lifetimeS > 0 ? ` · ephemeral, ${duration(node.lifetimeS * 1000)} lease` : "")
  + (node.renewedAt ? ` · renewed ${moment(node.renewedAt)}` : "")
  + (node.lifetimeSetBy ? ` · lifetime set by ${node.lifetimeSetBy}` : "")
  + (node.expiresAt ? ` · expires ${moment(node.expiresAt)}` : "");
