// Shows networks with their members, and pending invites. Lists are loaded in parts.
import { ask, byId, count, duration, keep, listOf, make, moment, named, setText, tableOf, usage } from "./rows.js";

const pageSize = 50;

// A list that is loaded in parts. A refresh loads all visible parts again.
class PagedList {
  #items = [];
  #next = null;
  #turn = 0;

  constructor({ path, parameters, show, more, none }) {
    Object.assign(this, { path, parameters, show, more, none });
    more.addEventListener("click", () => this.grow());
  }

  // Only the answer to the last call is used, so that a slow answer never replaces a newer one.
  async refresh() {
    const turn = ++this.#turn;
    const wanted = Math.max(pageSize, Math.min(this.#items.length, 200));
    const page = await this.#load(turn, null, wanted);
    if (turn === this.#turn) this.#take(page.items, page.next);
  }

  async grow() {
    const turn = ++this.#turn;
    const page = await this.#load(turn, this.#next, pageSize);
    if (turn === this.#turn) this.#take([...this.#items, ...page.items], page.next);
  }

  // An answer searches a limited number of networks, so a rare item takes several requests.
  async #load(turn, after, wanted) {
    const items = [];
    do {
      const page = await ask(this.path, { ...this.parameters(), after, limit: wanted - items.length });
      items.push(...page.items);
      after = page.next;
    } while (after !== null && items.length < wanted && turn === this.#turn);
    return { items, next: after };
  }

  #take(items, next) {
    [this.#items, this.#next] = [items, next];
    this.show(items);
    this.more.hidden = next === null;
    this.none.hidden = items.length > 0;
  }
}

// The lists of each open network.
const members = new Map();

const networks = new PagedList({
  path: "api/networks",
  parameters: () => ({ search: byId("network-search").elements.search.value }),
  show: showNetworks,
  more: byId("networks-more"),
  none: byId("networks-none"),
});

const invites = new PagedList({
  path: "api/invites",
  parameters: () => ({}),
  show: items => showInvites(byId("invite-list"), items),
  more: byId("invites-more"),
  none: byId("invites-none"),
});

byId("network-search").addEventListener("submit", event => event.preventDefault());
byId("network-search").addEventListener("input", () => networks.refresh());

export const refreshLists = () => Promise.all([networks.refresh(), invites.refresh(), ...[...members.values()].flat().map(list => list.refresh())]);

function showNetworks(items) {
  byId("networks-first").hidden = items.length !== 1 || items[0].id !== 0 || byId("network-search").elements.search.value !== "";
  keep(byId("network-list"), items, network => network.id, createNetwork, showNetwork);
  for (const id of members.keys()) {
    if (!document.querySelector(`#network-list [data-key="${id}"] details[open]`)) members.delete(id);
  }
}

function createNetwork(network) {
  const inside = make("div");
  const details = make("details", {}, make("summary", {}, make("span", { className: "name" }), make("span", { className: "facts" })), inside);
  details.addEventListener("toggle", () => details.open ? open(network.id, inside) : close(network.id, inside));
  return make("li", {}, details);
}

function showNetwork(element, network) {
  setText(element.querySelector(".name"), network.name);
  const noun = `${network.id === 0 ? "node" : "member"}${network.members === 1 && network.membersMax <= 1 ? "" : "s"}`;
  const used = `${count(network.members)}${network.membersMax > 0 ? ` of ${count(network.membersMax)}` : ""} ${noun}`;
  const facts = [
    `#${network.id}`, network.joinRule, used,
    network.enterprise && "enterprise", network.isManaged && "managed", network.hasExprPolicy && "expression policy",
    network.peerRules && "peer rules",
  ];
  setText(element.querySelector(".facts"), facts.filter(Boolean).join(" · "));
  const about = element.querySelector(".about");
  if (about) showAbout(about, network);
  element.network = network;
}

function showAbout(about, network) {
  const said = JSON.stringify(network);
  if (about.dataset.said === said) return;
  about.dataset.said = said;
  const parts = [
    ["Members", usage("Members used", network.members, network.membersMax, network.membersMax > 0 ? "" : "(no limit set)")],
    ["Ports", [...usage("Ports used", network.ports.length, network.portsMax), make("span", { className: "soft", text: network.ports.join(", ") })]],
    ["Created", [moment(network.createdAt)]],
    ["Description", [network.description || "none"]],
    ...network.peerRules ? [["Peer rules", [network.peerRules.join(", ") || "no pair, so no member has a peer"]]] : [],
    ...network.joinTokenSetBy ? [["Join token", [`set by node ${network.joinTokenSetBy}`]]] : [],
    ...network.adminTokenSetBy ? [["Admin token", [`set by node ${network.adminTokenSetBy}`]]] : [],
  ];
  about.replaceChildren(...parts.map(([name, value]) => make("div", {}, make("dt", { text: name }), make("dd", {}, ...value))));
}

function open(id, inside) {
  const [body, invited] = [make("tbody"), make("tbody")];
  const more = make("button", { type: "button", text: "More members" });
  const none = make("p", { className: "none", text: "The network has no members, because all have left or none has registered yet." });
  const about = make("dl", { className: "counts about" });
  inside.replaceChildren(about, tableOf("Members", ["Node", "Role", "Tags", "Joined"], body), none, more);
  showAbout(about, inside.closest("li").network);
  const list = new PagedList({ path: `api/networks/${id}/members`, parameters: () => ({}), show: items => showMembers(body, items), more, none });
  const lists = id === 0 ? [list] : [list, joinsOf(id, inside.appendChild(make("div", { className: "joins" })))];
  members.set(id, lists);
  for (const one of lists) one.refresh();
}

// The join keys, the join requests and the removals of a network.
const joinsOf = (id, element) => ({
  async refresh() {
    const { keys, requests, removals, hasMoreRemovals } = await ask(`api/networks/${id}/joins`);
    const said = JSON.stringify([keys, requests, removals, hasMoreRemovals]);
    if (element.dataset.said === said) return;
    element.dataset.said = said;
    element.replaceChildren(
      listOf("Join keys", ["Join key", "Used", "Members get", "Ends"], keys.map(cellsOfKey), "The network has no join key."),
      listOf("Join requests", ["Asks to join", "Since"], requests.map(one => [named(one.node, one.name), moment(one.createdAt)]), "No node waits for approval."),
      listOf("Removals", ["Removed machine", "Cause"], removals.map(one => [one.publicKey, one.cause]), "The network has no removal."),
      ...hasMoreRemovals ? [make("p", { className: "soft", text: `These are the first removals. “membership removal list ${id}” shows all.` })] : []);
  },
});

const cellsOfKey = key => [
  named(key.id, key.label),
  key.uses > 0 ? `${count(key.used)} of ${count(key.uses)}` : count(key.used),
  [key.enrols && "enrolment", ...key.tags, key.memberLifetimeS > 0 && duration(key.memberLifetimeS * 1000)].filter(Boolean).join(", ") || "–",
  key.expiresAt ? moment(key.expiresAt) : "never",
];

function close(id, inside) {
  members.delete(id);
  inside.replaceChildren();
}

function showMembers(body, items) {
  keep(body, items, member => member.node, () => make("tr", {}, make("td"), make("td"), make("td"), make("td")), (row, member) => {
    const said = JSON.stringify(member);
    if (row.dataset.said === said) return;
    row.dataset.said = said;
    const [node, role, tags, joined] = row.children;
    setText(node, named(member.node, member.name));
    node.className = "name";
    node.title = member.address;
    role.textContent = [member.role, member.taskExec && "task exec"].filter(Boolean).join(", ") || "–";
    role.className = member.role === "owner" ? "good" : "";
    if (member.isSuspended) role.append(make("div", { className: "warn", text: member.isNodeSuspended ? "suspended in all networks" : "suspended" }));
    tags.replaceChildren(...member.tags.map(text => make("span", { className: "tag", text })), ...member.tags.length > 0 ? usedOf(member) : ["–"]);
    if (member.tagsSetBy) tags.append(make("div", { className: "soft", text: `set by ${member.tagsSetBy}` }));
    joined.textContent = moment(member.joinedAt);
    if (member.expiresAt) joined.append(make("div", { className: "warn", text: `ends ${moment(member.expiresAt)}` }));
    if (member.expirySetBy) joined.append(make("div", { className: "soft", text: `expiry set by ${member.expirySetBy}` }));
  });
}

const usedOf = member => [make("span", { className: "soft", text: ` ${member.tags.length} of ${member.tagsMax}` })];

function showInvites(body, items) {
  keep(body, items, invite => `${invite.network}.${invite.target}`,
    () => make("tr", {}, ...[1, 2, 3].map(() => make("td", { className: "name" })), make("td")),
    (row, invite) => {
      setText(row.children[0], named(invite.network, invite.name));
      setText(row.children[1], named(invite.target, invite.targetName));
      setText(row.children[2], named(invite.inviter, invite.inviterName));
      setText(row.lastElementChild, duration(invite.left));
    });
}
