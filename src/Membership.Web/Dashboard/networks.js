// Lists the networks and the pending invites on the overview. Lists are loaded in parts.
import { networkUrl } from "./routes.js";
import { ask, byId, count, duration, keep, labelOf, make, named, setText } from "./rows.js";

const pageSize = 50;

// A list that is loaded in parts. A refresh loads all visible parts again.
class PagedList {
  #wanted = pageSize;
  #turn = 0;

  constructor({ path, parameters, show, more, none }) {
    Object.assign(this, { path, parameters, show, more, none });
    more.addEventListener("click", () => this.grow());
  }

  // Only the answer to the last call is used, so that a slow answer never replaces a newer one.
  async refresh() {
    const turn = ++this.#turn;
    const page = await this.#load(turn, this.#wanted);
    if (turn === this.#turn) this.#take(page.items, page.next);
  }

  grow() {
    this.#wanted += pageSize;
    return this.refresh();
  }

  // An answer searches a limited number of networks, so a rare item takes several requests.
  async #load(turn, wanted) {
    let after = null;
    const items = [];
    do {
      const page = await ask(this.path, { ...this.parameters(), after, limit: wanted - items.length });
      items.push(...page.items);
      after = page.next;
    } while (after !== null && items.length < wanted && turn === this.#turn);
    return { items, next: after };
  }

  #take(items, next) {
    this.show(items);
    this.more.hidden = next === null;
    this.none.hidden = items.length > 0;
  }
}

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

export const refreshLists = () => Promise.all([networks.refresh(), invites.refresh()]);

function showNetworks(items) {
  byId("networks-first").hidden = items.length !== 1 || items[0].id !== 0 || byId("network-search").elements.search.value !== "";
  keep(byId("network-list"), items, network => network.id, createNetwork, showNetwork);
}

const createNetwork = network => make("li", {}, make("a", { href: networkUrl(network.id) },
  ...["name", "pill info", "facts"].map(className => make("span", { className }))));

function showNetwork(element, network) {
  setText(element.querySelector(".name"), network.name);
  element.querySelector(".pill").hidden = network.waiting === 0;
  setText(element.querySelector(".pill"), network.waiting > 0 ? `${count(network.waiting)} waiting` : "");
  const noun = `${network.id === 0 ? "node" : "member"}${network.members === 1 && network.membersMax <= 1 ? "" : "s"}`;
  const used = `${count(network.members)}${network.membersMax > 0 ? ` of ${count(network.membersMax)}` : ""} ${noun}`;
  const facts = [
    `#${network.id}`, network.joinRule, used,
    network.enterprise && "enterprise", network.isManaged && "managed", network.hasExprPolicy && "expression policy",
    network.peerRules && "peer rules",
  ];
  setText(element.querySelector(".facts"), facts.filter(Boolean).join(" · "));
}

function showInvites(body, items) {
  keep(body, items, invite => `${invite.network}.${invite.target.id}`,
    () => make("tr", {}, ...[1, 2, 3].map(() => make("td", { className: "name" })), make("td")),
    (row, invite) => {
      setText(row.children[0], named(invite.network, invite.name));
      setText(row.children[1], labelOf(invite.target));
      setText(row.children[2], labelOf(invite.inviter));
      setText(row.lastElementChild, duration(invite.left));
    });
}
