// Shows new events and the audit trail.
import { auditUrl } from "./routes.js";
import { ask, byId, clock, keep, make, moment, plural, redraw, setText } from "./rows.js";

const eventsMax = 200;
let paused = false;
let waiting = [];
let dropped = 0;

export function showEvents(events) {
  show(events.map(event => createRecord(event, clock)));
}

export function showGone({ from, to }) {
  const isFirst = byId("event-list").children.length + waiting.length === 0;
  const text = isFirst ? `The list begins after revision ${to}. The audit trail has earlier changes.` : `Revisions ${from} to ${to} are skipped.`;
  show([make("li", { className: isFirst ? "soft" : "warn", text })]);
}

// One place in the list stays free for the note about the dropped entries.
function show(elements) {
  if (!paused) return add(elements);
  waiting.push(...elements);
  dropped += waiting.splice(0, waiting.length - (eventsMax - 1)).length;
}

byId("pause").addEventListener("click", () => {
  paused = !paused;
  byId("pause").setAttribute("aria-pressed", paused);
  if (paused) return;
  const text = `At least ${plural(dropped, "earlier event")} from the pause cannot be shown. The audit trail has them.`;
  add(dropped > 0 ? [make("li", { className: "warn", text }), ...waiting] : waiting);
  [waiting, dropped] = [[], 0];
});

function add(elements) {
  const list = byId("event-list");
  list.prepend(...elements.reverse());
  while (list.children.length > eventsMax) list.lastElementChild.remove();
  byId("events-none").hidden = list.children.length > 0;
}

function textOf(key, value) {
  if (key === "expires_at") return value > 0 ? moment(value * 1000) : "never";
  if (value === 0 && ["old_owner", "new_owner", "creator_node_id"].includes(key)) return "registry";
  if (Array.isArray(value)) return `[${value.join(", ")}]`;
  return value === "" ? '""' : value;
}

// The actions whose attributes alone would not say what happened.
const sentences = {
  "address_range.set": ({ range }) => range === "none" ? "Machines now get no IP addresses." : `Machines now get their IP addresses from ${range}.`,
  "member.renamed": ({ target_node_id: node, name }) => `Node #${node} got the name ${name}.`,
  "enrolment.finished": ({ target_node_id: node }) => `The enrolment steps of node #${node} are done, so it gets its peers.`,
  "member.suspension_set": ({ target_node_id: node, awaits_approval: waits }) => waits && `Node #${node} is waiting for approval.`,
};

function createRecord(record, timeOf) {
  const nameOf = key => record.names[key] ? ` (${record.names[key]})` : "";
  const attributes = Object.entries(record.attributes)
    .map(([key, value]) => `${key} ${textOf(key, value)}${nameOf(key)}`);
  const role = record.actor.startsWith(record.actorRole) ? "" : ` as ${record.actorRole}`;
  const sentence = sentences[record.action]?.(record.attributes);
  return make("li", { className: "fresh" },
    make("time", { text: timeOf(record.time), datetime: new Date(record.time).toISOString() }),
    make("b", { text: record.action }), ` by ${record.actor}${nameOf("actor")}${role}, revision ${record.revision}`,
    sentence ? make("span", { className: "sentence", text: sentence }) : "",
    make("span", { className: "attributes", text: attributes.join(" · ") }));
}

// The audit trail.

const pageSize = 50;
const textFilters = ["network", "node", "revision", "action", "actor"];
let parameters = {};
let isResolved = false;
let found = [];
let next = null;
let turn = 0;

for (const action of [
  "node.registered", "node.deregistered", "node.key_rotated", "identity.external_id_set", "task_exec.changed", "network.created", "network.deleted",
  "network.renamed", "network.enterprise_changed", "network.join_rule_changed", "network.admin_token_changed", "network.policy_changed",
  "network.expr_policy_set", "network.expr_policy_cleared", "rbac.preassignments_set", "network.joined", "network.left", "network.owner_changed",
  "member.kicked", "member.promoted", "member.demoted", "network.ownership_transferred", "member_tags.changed", "invite.created",
  "invite.responded", "invite.revoked", "invite.expired", "cluster.time_corrected", "value.declared", "member.expiry_set", "node.expiry_set",
  "node.ephemeral_set", "join_key.created", "join_key.removed", "join_request.created", "join_request.removed", "signing_key.rotated",
  "removal.lifted", "request.recorded", "network.peer_rules_changed", "member.suspension_set", "node.suspension_set",
  "cluster.held_records_changed", "address_range.set", "member.renamed", "enrolment.finished",
]) byId("actions").append(make("option", { value: action }));

const form = byId("audit-search");
form.addEventListener("submit", event => {
  event.preventDefault();

  // "Older records" continues this search, whatever is typed afterwards.
  const words = Object.fromEntries(textFilters.map(name => [name, form.elements[name].value.trim().replace(/^#/, "")]));
  parameters = { ...words, since: timeIn("since"), until: timeIn("until") };
  isResolved = false;
  found = [];
  next = null;
  look();
});
byId("audit-more").addEventListener("click", look);

// Filters from a link replace those of the form.
export function searchAudit(filters = null) {
  if (filters) {
    form.reset();
    for (const name of textFilters) form.elements[name].value = filters[name] ?? "";
  }
  form.requestSubmit();
}

export function resetRecords() {
  [waiting, dropped] = [[], 0];
  byId("event-list").replaceChildren();
  byId("events-none").hidden = false;
  byId("audit-list").replaceChildren();
  searchAudit();
}

const timeIn = name => form.elements[name].value ? new Date(form.elements[name].value).getTime() : null;

// Returns the id that a field's name or IP address stands for. If there is not exactly one, it throws an error with the matches.
async function resolveNode(text, withId) {
  if (/^#?\d{0,18}$/.test(text)) return text.replace("#", "");
  const { items, former, hasMore } = await ask("api/nodes", { search: text, network: parameters.network });
  const places = node => node.networks.map(({ networkName, member }) => `${member.name ?? "unnamed"} in ${networkName}`);
  const matches = [
    ...items.map(node => ({ id: node.id, detail: places(node).slice(0, 3).join(", ") || "in no network" })),
    ...former.map(node => ({ id: node.id, detail: node.isRegistered ? "had this name" : "deregistered" })),
  ];
  if (matches.length === 1) return matches[0].id;
  const { since, until, ...words } = parameters;
  const links = matches.map(({ id, detail }) =>
    make("li", {}, make("a", { href: auditUrl({ ...words, ...withId(id) }), text: `Node #${id}` }), ` (${detail})`));
  const several = `${matches.length} nodes${hasMore ? " and more" : ""} match “${text}”. Choose one:`;
  throw Object.assign(new Error(matches.length === 0 ? `No node matches “${text}”.` : several), { links });
}

async function resolveNodes() {
  const node = await resolveNode(parameters.node, id => ({ node: id }));
  const [, caller] = parameters.actor.match(/^node:(.+)$/) ?? [];
  const actor = caller ? `node:${await resolveNode(caller, id => ({ actor: `node:${id}` }))}` : parameters.actor;
  return { ...parameters, node, actor };
}

// An answer searches a limited number of records, so a rare record takes several requests.
async function look() {
  const mine = ++turn;
  const wanted = found.length + pageSize;
  let links = [];
  try {
    const resolved = isResolved ? parameters : await resolveNodes();
    if (mine !== turn) return;
    [parameters, isResolved] = [resolved, true];
    do {
      const page = await ask("api/audit", { ...parameters, before: next, limit: wanted - found.length });
      if (mine !== turn) return;
      [found, next] = [[...found, ...page.items], page.next];
    } while (next !== null && found.length < wanted);
    byId("audit-result").textContent = `${found.length} record${found.length === 1 ? "" : "s"}${next === null ? "" : ", and there are more"}.`;
    const isFiltered = Object.values(parameters).some(Boolean);
    const reason = found.length > 0 ? "" : isFiltered ? "No records match these filters, or the trail no longer has them. " : "Nothing had changed yet. ";
    byId("audit-note").textContent = `${reason}This is the trail at ${clock(Date.now())}. Search again for newer records.`;
  } catch (problem) {
    if (mine !== turn) return;
    links = problem.links ?? [];
    setText(byId("audit-result"), problem.links ? problem.message : `Request failed: ${problem.message}.`);
    setText(byId("audit-note"), "");
  }
  redraw(byId("audit-matches"), ...links);
  keep(byId("audit-list"), found, record => record.key, record => createRecord(record, moment));
  byId("audit-more").hidden = next === null;
}
