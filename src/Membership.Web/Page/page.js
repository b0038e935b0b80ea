// Polls the replica for events, and passes them on. A stream would keep one of the six HTTP/1.1 connections that all tabs of a browser share.
import { byId, setText } from "./rows.js";
import { showCluster } from "./cluster.js";
import { refreshNodes } from "./nodes.js";
import { resetRecords, searchAudit, showEvents, showGone } from "./records.js";
import { concernsView, isViewBehind, navigate, refresh } from "./views.js";

const pollPause = 500;
const pollTimeout = 15000;
const silenceMax = 5000;

// Behind a load balancer, each poll can reach another replica.
const runs = new Map();
let cluster = null;
let status = null;
let lastSeen = null;
let lastStatus = 0;
let askedAt = null;
let hasFailed = false;

function poll() {
  const feed = new EventSource(lastSeen === null ? "api/feed?poll=true" : `api/feed?poll=true&after=${lastSeen}`);
  const timeout = setTimeout(finish, pollTimeout);
  askedAt = Date.now();
  on("source", source => {
    if (startOverIfRestarted(source)) finish();
  });
  on("cluster", takeStatus);
  on("events", ({ events }) => {
    showEvents(events);
    if (events.some(concernsView)) refresh();
  });
  on("gone", gone => {
    showGone(gone);
    refresh();
  });

  // The browser also reports the normal end of a response as an error.
  feed.addEventListener("error", finish);

  function on(type, take) {
    feed.addEventListener(type, message => {
      if (message.lastEventId !== "") lastSeen = Number(message.lastEventId);
      if (isLost()) refresh();
      askedAt = null;
      hasFailed = false;
      take(JSON.parse(message.data));
    });
  }

  function finish() {
    feed.close();
    clearTimeout(timeout);
    setTimeout(poll, pollPause);
    hasFailed = askedAt !== null;
    showLink();
  }
}

// A replica that has restarted may be empty or restored. Its revision does not show that, because it can already have passed the last one seen.
function startOverIfRestarted(source) {
  const isOtherCluster = cluster !== null && cluster !== source.cluster;
  const isOtherRun = runs.has(source.replica) && runs.get(source.replica) !== source.run;
  cluster = source.cluster;
  runs.set(source.replica, source.run);
  if (!isOtherCluster && !isOtherRun) return false;
  lastSeen = null;
  lastStatus = 0;
  status = null;
  resetRecords();
  refreshNodes();
  refresh();
  return true;
}

function takeStatus(view) {
  const isKnown = view.self === status?.self ? view.time === status.time : view.time <= status?.time && hasStatus();
  if (isKnown) return;
  status = view;
  lastStatus = Date.now();
  showCluster(view);
}

const isLost = () => hasFailed || (askedAt !== null && Date.now() - askedAt >= silenceMax);

const hasStatus = () => Date.now() - lastStatus < silenceMax;

function judgeLink() {
  if (isLost()) return ["lost", "This replica is unreachable. The data is stale. Retrying …"];
  if (!hasStatus()) return ["waiting", "Connecting …"];
  if (status.readMs === null || status.counts === null) return ["behind", "This replica cannot confirm its data, which may be stale."];
  if (isViewBehind()) return ["behind", "This view is out of date. Updating …"];
  return ["live", "Live"];
}

function showLink() {
  const [state, text] = judgeLink();
  byId("link").dataset.state = state;
  setText(byId("link"), text);
  if (hasStatus()) return;
  byId("verdict").dataset.state = "unknown";
  setText(byId("verdict"), "State unknown");
}

setInterval(showLink, 1000);
document.addEventListener("visibilitychange", showLink);

// Quiet values and passing time change a view without an event.
setInterval(() => isLost() || refresh(), 30000);
poll();
navigate();
searchAudit();
