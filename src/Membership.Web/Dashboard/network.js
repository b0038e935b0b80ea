// The view of one network: its header, its tabs and the panel of the current tab.
// A panel is { elements, load, show }. `load` fetches what the panel needs beyond the network's summary.
// The summary of a large network takes a scan, so a panel with `needsSummary: false` is shown before it arrives.
import { keysPanel, removalsPanel, requestsPanel } from "./joins.js";
import { membersPanel } from "./members.js";
import { networkUrl, nodeLink, readRoute } from "./routes.js";
import { ask, byId, count, keep, make, plural, redraw, setText, setTitle, usage } from "./rows.js";
import { rulesOf, rulesPanel } from "./rules.js";
import { capitalized, date, facts, pill, statusName } from "./tables.js";

const tabs = [
  { id: "members", title: "Members", create: membersPanel, total: ({ network }) => network.members, onBackbone: true },
  { id: "rules", title: "Peer rules", create: rulesPanel, total: ({ network }) => rulesOf(network).length },
  { id: "keys", title: "Join keys", create: keysPanel, total: summary => summary.joinKeys },
  { id: "requests", title: "Requests", create: requestsPanel, total: summary => summary.requests + summary.statuses.waiting },
  { id: "removals", title: "Removals", create: removalsPanel, total: summary => summary.removals },
  { id: "settings", title: "Settings", create: settingsPanel, onBackbone: true },
];

const tabsOf = network => tabs.filter(tab => network !== 0 || tab.onBackbone);

let view = null;
let request = null;

// The last summary of the open network, and the request for the next one. Both outlast a change of the tab or the filters.
let counts = { summary: null, pending: null };

export function openNetwork(route) {
  request?.abort();
  const tab = tabsOf(route.network).find(({ id }) => id === route.tab) ?? tabs[0];
  if (view?.network !== route.network) clear(`Network #${route.network}`);
  view = { network: route.network, tab, panel: tab.create(route) };
  byId("panel").replaceChildren(make("p", { className: "empty", text: "Loading …" }));
}

export function closeNetwork() {
  request?.abort();
  view = null;
  clear("");
}

function clear(title) {
  counts = { summary: null, pending: null };
  for (const id of ["network-badges", "network-description", "network-problem", "tabs", "panel"]) byId(id).replaceChildren();
  setText(byId("network-title"), title);
  setTitle({ view: title });
}

// Returns false if the load failed and is worth retrying. A newer load cancels an older one, so a slow response never replaces a newer one.
export async function loadNetwork({ isLive }) {
  request?.abort();
  request = new AbortController();
  const { signal } = request;
  const { query } = readRoute();
  let url = location.hash;
  try {
    const loading = view.panel.load?.(query, signal, isLive);
    const counting = loadSummary(isLive);

    // A failure is reported below, unless the panel's load has failed first.
    counting.catch(() => {});
    const data = await loading;
    const isReady = counts.summary || view.panel.needsSummary === false;
    if (!isLive && isReady && counts.pending) show(data, false);
    await counting;
    show(data, isLive);
    return true;
  } catch (problem) {
    return signal.aborted || showProblem(problem);
  }

  function show(data, keepsScroll) {
    if (signal.aborted || url !== location.hash) return;
    const restoreScroll = keepsScroll ? anchorScroll() : null;
    if (counts.summary) showHeader(counts.summary);
    view.panel.show(counts.summary, query, data);
    if (!view.panel.elements[0].isConnected) byId("panel").replaceChildren(...view.panel.elements);
    restoreScroll?.();

    // The pager may have corrected the offset.
    url = location.hash;
  }
}

// A search or another page changes no count, so only a live update asks again.
async function loadSummary(isLive) {
  const mine = counts;
  if (!isLive && mine.summary && !mine.pending) return;
  mine.pending ??= ask(`api/networks/${view.network}/summary`).finally(() => mine.pending = null);
  mine.summary = await mine.pending;
}

function showProblem({ status, message }) {
  const isMissing = status === 404;
  if (isMissing) clear("Network not found");
  setText(byId("network-problem"), isMissing ? `Network #${view.network} does not exist.` : `Could not update this view: ${message}. Retrying …`);
  return isMissing;
}

// Keeps the visible rows in place when rows above them come or go. The median ignores a row that was renamed and moved elsewhere.
function anchorScroll() {
  const topOf = row => row.getBoundingClientRect().top;
  const rows = [...byId("panel").querySelectorAll("tr[data-key]")].map(row => ({ row, top: topOf(row) }));
  if (rows.length === 0 || rows[0].top >= 0) return null;
  const visible = rows.filter(({ top }) => top >= 0 && top < innerHeight);
  return () => {
    const shifts = visible.filter(({ row }) => row.isConnected).map(({ row, top }) => topOf(row) - top).sort((one, other) => one - other);
    const shift = shifts[shifts.length >> 1];
    if (shift) scrollBy(0, shift);
  };
}

function showHeader(summary) {
  const { network, statuses } = summary;
  const urlOf = status => networkUrl(network.id, "members", { status, sort: status === "overdue" && "expiry" });
  const shortcut = (status, tone) => statuses[status] > 0
    && make("a", { className: `pill ${tone}`, href: urlOf(status), text: `${count(statuses[status])} ${statusName(status)}` });
  setTitle({ view: `${view.tab.title} – ${network.name}` });
  setText(byId("network-problem"), "");
  setText(byId("network-title"), network.name);
  setText(byId("network-description"), network.id === 0 ? "Every registered node is a member of the backbone." : network.description);
  redraw(byId("network-badges"), pill(`#${network.id}`),
    shortcut("active", "good"), shortcut("waiting", "info"), shortcut("enrolling", "info"), shortcut("overdue", "bad"), shortcut("suspended", "warn"),
    shortcut("expiring", "soft"));
  keep(byId("tabs"), tabsOf(network.id), tab => tab.id,
    tab => make("a", { href: networkUrl(network.id, tab.id) }, `${tab.title} `, make("span", { className: "total" })),
    (link, tab) => {
      link.setAttribute("aria-current", tab === view.tab ? "page" : "false");
      setText(link.lastElementChild, tab.total ? count(tab.total(summary)) : "");
    });
}

function settingsPanel() {
  const element = make("div");
  const yesOrNo = flag => flag ? "Yes" : "No";
  return {
    elements: [element],
    show: ({ network }) => redraw(element, facts([
      ["Join rule", capitalized(network.joinRule)],
      ["Members", ...usage("Members used", network.members, network.membersMax, network.membersMax > 0 ? "" : "(no limit)")],
      ["Allowed ports", network.ports.join(", ") || "None set", make("small", { text: `${network.ports.length} of ${plural(network.portsMax, "port")}` })],
      ["Created", date(network.createdAt)],
      ["Enterprise", yesOrNo(network.enterprise)],
      ["Managed", yesOrNo(network.isManaged)],
      ["Expression policy", yesOrNo(network.hasExprPolicy)],
      network.joinTokenSetBy && ["Join token set by", nodeLink({ id: network.joinTokenSetBy })],
      network.adminTokenSetBy && ["Admin token set by", nodeLink({ id: network.adminTokenSetBy })],
    ])),
  };
}
