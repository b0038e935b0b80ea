// Draws the last two minutes of three figures. The history begins when the page is opened.
import { byId, count, keep, make, setText } from "./rows.js";

const span = 120000;
const gapMax = 5000;
const [width, height] = [240, 40];
const charts = [
  { key: "rate", title: "Writes", unit: "per second" },
  { key: "latency", title: "Linearizable read latency", unit: "ms" },
  { key: "lag", title: "Maximum replication lag", unit: "entries" },
];
let samples = [];

export function showCharts(view) {
  const last = samples.at(-1);
  if (last && view.time <= last.time) samples = [];
  const lags = view.replicas.filter(replica => replica.figures).map(replica => replica.figures.lag);
  samples = [...samples.filter(sample => view.time - sample.time <= span), {
    time: view.time,
    revision: view.revision,
    rate: last?.revision > 0 && view.time > last.time ? Math.max(0, 1000 * (view.revision - last.revision) / (view.time - last.time)) : null,
    latency: view.readMs,
    lag: lags.length > 0 ? Math.max(...lags) : null,
  }];
  keep(byId("charts"), charts, chart => chart.key, createChart, draw);
}

function createChart({ title }) {
  const [picture, line] = ["svg", "path"].map(tag => document.createElementNS("http://www.w3.org/2000/svg", tag));
  for (const [name, value] of Object.entries({ viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: "none", "aria-hidden": true })) picture.setAttribute(name, value);
  picture.append(line);
  return make("div", {}, make("dt", { text: title }), make("dd", {}, make("b"), " ", make("span", { className: "soft" }), picture));
}

function draw(element, { key, unit }) {
  const now = samples.at(-1);
  const top = Math.max(0, ...samples.map(sample => sample[key] ?? 0));
  const say = value => count(Number(value.toFixed(value < 10 ? 1 : 0)));
  setText(element.querySelector("b"), now[key] === null ? "–" : `${say(now[key])} ${unit}`);
  setText(element.querySelector(".soft"), `peak ${say(top)} in 2 min`);

  // The line has a gap where a value is missing.
  element.querySelector("path").setAttribute("d", samples.map((sample, at) => {
    if (sample[key] === null) return "";
    const before = samples[at - 1];
    const continues = before && before[key] !== null && sample.time - before.time <= gapMax;
    return `${continues ? "L" : "M"}${width * (1 - (now.time - sample.time) / span)} ${height - 2 - (height - 4) * sample[key] / (top || 1)}h0`;
  }).join(""));
}
