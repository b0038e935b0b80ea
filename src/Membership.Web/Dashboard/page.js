// Polls the replica for events, and passes them on. A stream would keep one of the six HTTP/1.1 connections that all tabs of a browser share.
import { addressOf, byId, setText } from "./rows.js";
import { showCluster, showUnknown } from "./cluster.js";
import { resetRecords, searchAudit, showEvents, showGone } from "./records.js";
import { concernsView, isViewBehind, navigate, refresh } from "./views.js";

const pollPause = 500;
const pollTimeout = 15000;
const promptDelay = 2000;
const silenceMax = 5000;
const refreshPause = 5000;

// Behind a load balancer, each poll can reach another replica.
const runs = new Map();
let cluster = null;
let status = null;
let lastSeen = null;
let lastStatus = 0;
let askedAt = null;
let hasFailed = false;
let isSignedOut = false;

function poll() {
  const feed = new EventSource(addressOf(lastSeen === null ? "api/feed?poll=true" : `api/feed?poll=true&after=${lastSeen}`));
  const timeout = setTimeout(finish, pollTimeout);
  const promptCheck = setTimeout(checkPrompt, promptDelay);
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
      isSignedOut = false;
      take(JSON.parse(message.data));
    });
  }

  // The request stays open during a password prompt, so the page resumes when the operator enters a valid token.
  async function checkPrompt() {
    const isWaiting = () => feed.readyState === EventSource.CONNECTING;
    if (!isWaiting() || !await isRejected() || !isWaiting()) return;
    clearTimeout(timeout);
    isSignedOut = true;
    showLink();
  }

  async function finish() {
    feed.close();
    clearTimeout(timeout);
    clearTimeout(promptCheck);
    hasFailed = askedAt !== null;
    if (hasFailed) {
      lastStatus = 0;
      isSignedOut = await isRejected();
    }
    showLink();

    // Each further request would count as a guess of the token.
    if (!isSignedOut) setTimeout(poll, pollPause);
  }
}

// An event stream does not tell why it failed. A host with its own login redirects instead of rejecting.
async function isRejected() {
  let own = await probe("same-origin");
  if (own.name === "TimeoutError") {
    // The browser holds a rejected request while it prompts for a password. It never prompts for a request without credentials.
    if ((await probe("omit")).status !== 401) return false;

    // The replica responds now, but it may have been stalled during the first probe.
    own = await probe("same-origin");
  }
  return own.name === "TimeoutError" || own.status === 401 || own.status === 403 || own.type === "opaqueredirect";
}

const probe = credentials => fetch(addressOf("page.svg"), { credentials, redirect: "manual", signal: AbortSignal.timeout(1000) }).catch(problem => problem);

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

const isLost = () => isSignedOut || hasFailed || (askedAt !== null && Date.now() - askedAt >= silenceMax);

const hasStatus = () => Date.now() - lastStatus < silenceMax;

function judgeLink() {
  if (isSignedOut) return ["lost", "Your token or login has been revoked. The data is stale. Reload to sign in again."];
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
  if (isLost() || !hasStatus()) showUnknown();
}

setInterval(showLink, 1000);
document.addEventListener("visibilitychange", showLink);

// Sticky table headings and scroll targets stay below the header, whose height depends on the screen.
const header = document.querySelector("header");
new ResizeObserver(() => document.documentElement.style.setProperty("--header", `${header.offsetHeight}px`)).observe(header);

// Renewals, quiet values and passing time change a view without an event.
setInterval(() => isLost() || refresh(), refreshPause);
poll();
searchAudit();
navigate();
