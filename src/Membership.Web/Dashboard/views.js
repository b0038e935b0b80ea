// Switches between the overview and a network, and keeps the visible one up to date.
import { refreshConflicts } from "./addresses.js";
import { closeNetwork, loadNetwork, openNetwork } from "./network.js";
import { refreshLists } from "./networks.js";
import { findNodes, refreshNodes } from "./nodes.js";
import { searchAudit } from "./records.js";
import { readRoute } from "./routes.js";
import { byId } from "./rows.js";

const pauseMin = 1000;
const pauseMax = 30000;
const pausePerLoadTime = 10;
const delayMax = 5000;
const scrollPositions = new Map();
let network;
let entry = null;
let userLoad = null;
let isRefreshing = false;
let isStale = false;
let hasFailed = false;
let lastLoadTime = 0;

// The times of the oldest change that no load has requested yet, and of the oldest one that a running load will show.
let waitingSince = Infinity;
let loadingSince = Infinity;

export const isViewBehind = () => hasFailed || Date.now() - Math.min(waitingSince, loadingSince) >= delayMax;

const loadOverview = () => Promise.all([refreshLists(), refreshNodes(), refreshConflicts()]).then(() => true, () => false);

async function load(isLive) {
  loadingSince = Math.min(loadingSince, waitingSince, Date.now());
  waitingSince = Infinity;
  const succeeded = await (network === undefined ? loadOverview() : loadNetwork({ isLive }));
  loadingSince = Infinity;
  hasFailed = !succeeded;
  return succeeded;
}

// An event without a network is about a node, which may be a member. A registration alone changes only the backbone.
export function concernsView({ action, attributes }) {
  if (network === undefined) return true;
  if (action === "node.registered") return network === 0;
  return (attributes.network_id ?? network) === network;
}

// Reloads at most once per second however many events arrive, less often if the server stays slow, and never in a background tab.
export async function refresh() {
  isStale = true;
  waitingSince = Math.min(waitingSince, Date.now());
  if (isRefreshing) return;
  isRefreshing = true;
  try {
    while (isStale && !document.hidden) {
      while (userLoad) await userLoad;
      isStale = false;
      const started = performance.now();
      const succeeded = await load(true);
      if (!succeeded) isStale ||= byId("link").dataset.state !== "lost";

      // One slow load may have met a stall that is over, so the faster of the last two sets the pace.
      const loadTime = succeeded ? performance.now() - started : 0;
      const pause = Math.min(pauseMax, pausePerLoadTime * Math.min(loadTime, lastLoadTime));
      lastLoadTime = loadTime;
      await new Promise(resolve => setTimeout(resolve, Math.max(pauseMin, pause)));
    }
  } finally {
    isRefreshing = false;
  }
}

async function loadForUser() {
  const mine = load(false).finally(() => {
    if (userLoad === mine) userLoad = null;
  });
  userLoad = mine;
  if (!await mine) refresh();
}

export async function navigate() {
  const route = readRoute();
  const isFirst = entry === null;
  const isOverview = route.network === undefined;
  if (network !== undefined) scrollPositions.set(entry, scrollY);

  // The browser would restore a network's scroll position before its rows have loaded, so each history entry gets an id to do that here.
  if (!history.state) history.replaceState(Math.random(), "");
  history.scrollRestoration = isOverview ? "auto" : "manual";
  const mine = entry = history.state;
  network = route.network;
  byId("overview").hidden = !isOverview;
  byId("network").hidden = isOverview;
  if (isOverview) showOverview(route);
  else openNetwork(route);
  if (!isOverview && !isFirst && !byId("tabs").contains(document.activeElement)) byId("network").focus({ preventScroll: true });

  await loadForUser();
  if (!isOverview && mine === entry) scrollTo(0, scrollPositions.get(entry) ?? 0);
}

function showOverview({ path, node, query }) {
  closeNetwork();
  if (node || path === "#nodes") findNodes(node ? `#${node}` : query.search ?? "");
  if (path === "#audit" && Object.keys(query).length > 0) searchAudit(query);
  const section = byId(node ? "nodes" : path.slice(1));
  section?.focus();
  section?.scrollIntoView();
}

addEventListener("hashchange", navigate);
addEventListener("querychange", loadForUser);
document.addEventListener("visibilitychange", () => isStale && refresh());
document.querySelector(".skip").addEventListener("click", event => {
  event.preventDefault();
  byId(network === undefined ? "cluster" : "network").focus();
});
