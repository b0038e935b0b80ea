// Receives events from the replica, and passes them on.
import { byId, setText } from "./rows.js";
import { showCluster } from "./cluster.js";
import { searchAudit, showEvents, showGone } from "./records.js";
import { concernsView, navigate, refresh } from "./views.js";

const silenceMax = 5000;
let lastSeen = null;
let lastHeard = 0;
let lastStatus = 0;
let stream = null;

function listen() {
  stream?.close();
  stream = new EventSource(lastSeen === null ? "api/feed" : `api/feed?after=${lastSeen}`);
  stream.addEventListener("cluster", message => {
    heard(message);
    lastStatus = Date.now();
    showCluster(JSON.parse(message.data));
  });
  stream.addEventListener("events", message => {
    const events = JSON.parse(message.data).events.filter(event => lastSeen === null || event.revision > lastSeen);
    heard(message);
    showEvents(events);
    if (events.some(concernsView)) refresh();
  });
  stream.addEventListener("gone", message => {
    heard(message);
    showGone(JSON.parse(message.data));
    refresh();
  });
}

function heard(message) {
  if (message.lastEventId !== "") lastSeen = Number(message.lastEventId);
  if (byId("link").dataset.state !== "live") refresh();
  lastHeard = Date.now();
  show("live", "Live");
}

// A browser reconnects by itself after a disconnect, but not after a refusal. A replica may also hang.
setInterval(() => {
  if (Date.now() - lastStatus >= silenceMax) {
    byId("verdict").dataset.state = "unknown";
    setText(byId("verdict"), "State unknown");
  }
  if (Date.now() - lastHeard < silenceMax) return;
  show("lost", "This replica is unreachable. The data is stale. Retrying …");
  if (stream.readyState === EventSource.CLOSED) listen();
}, 1000);

function show(state, text) {
  byId("link").dataset.state = state;
  setText(byId("link"), text);
}

// Quiet values and passing time change a view without an event.
setInterval(() => byId("link").dataset.state === "live" && refresh(), 30000);
listen();
navigate();
searchAudit();
