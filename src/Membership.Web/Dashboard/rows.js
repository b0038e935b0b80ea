// Creates elements and updates lists. Text is only ever set as text, so a name that contains markup stays a name.

export const byId = id => document.getElementById(id);

// Invisible characters, and those that change the reading order, are shown by their codes.
export const plain = text => String(text).replace(/[\p{Cf}\u2028\u2029]/gu, character => `\\u{${character.codePointAt(0).toString(16)}}`);

export function make(tag, options = {}, ...children) {
  const { className, text, ...attributes } = options;
  const element = document.createElement(tag);
  if (className) element.className = className;
  if (text !== undefined) element.textContent = plain(text);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children.map(child => typeof child === "string" ? plain(child) : child));
  return element;
}

// Does not touch an element whose text is unchanged, so that screen readers and the keyboard focus keep their place.
export function setText(element, text) {
  const shown = plain(text);
  if (element.textContent !== shown) element.textContent = shown;
}

// Replaces only the children that differ, so that an update keeps the focus and the text selection elsewhere. Falsy children are skipped.
export function redraw(element, ...children) {
  patch(element, make("div", {}, ...children.filter(Boolean)));
}

function patch(element, wanted) {
  const children = [...wanted.childNodes];
  children.forEach((child, at) => {
    const present = element.childNodes[at];
    if (!present) element.append(child);
    else if (present.isEqualNode(child)) return;
    else if (present.cloneNode().isEqualNode(child.cloneNode())) patch(present, child);
    else present.replaceWith(child);
  });
  while (element.childNodes.length > children.length) element.lastChild.remove();
}

const title = { view: "", cluster: "" };

export function setTitle(parts) {
  Object.assign(title, parts);
  document.title = plain([title.view, title.cluster, "Membership"].filter(Boolean).join(" – "));
}

// Shows items in order. An item that was there before keeps its element. Moving an element would take its focus, so that is given back.
export function keep(list, items, keyOf, create, update = () => {}) {
  const focused = list.contains(document.activeElement) ? document.activeElement : null;
  const known = new Map([...list.children].map(element => [element.dataset.key, element]));
  const wanted = new Set(items.map(item => String(keyOf(item))));
  for (const [key, element] of known) if (!wanted.has(key)) element.remove();
  let at = list.firstElementChild;
  for (const item of items) {
    const key = String(keyOf(item));
    const element = known.get(key) ?? create(item);
    element.dataset.key = key;
    update(element, item);
    if (element === at) at = at.nextElementSibling;
    else list.insertBefore(element, at);
  }
  if (focused !== document.activeElement) focused?.focus({ preventScroll: true });
}

const tableOf = (caption, columns, body) => make("table", {},
  make("caption", { className: "unseen", text: caption }),
  make("thead", {}, make("tr", {}, ...columns.map(text => make("th", { scope: "col", text })))),
  body);

// Returns a table of strings or elements, or the reason why there are no rows.
export const listOf = (caption, columns, rows, none) => rows.length === 0
  ? make("p", { className: "none", text: none })
  : tableOf(caption, columns, make("tbody", {}, ...rows.map(cells => make("tr", {}, ...cells.map(cell => make("td", { className: "name" }, cell))))));

export const named = (id, name) => name ? `${name} #${id}` : `#${id}`;

// The external id says whose machine it is, so it never takes the place of the name.
export const labelOf = ({ id, name, externalId }) => name || !externalId ? named(id, name) : `#${id} (external id ${externalId})`;

// A browser refuses to fetch a relative address if the page's own address has a password.
export const addressOf = path => new URL(path, location.origin + location.pathname);

export async function ask(path, parameters = {}, signal = null) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== null && value !== undefined && value !== ""));
  const answer = await fetch(addressOf(`${path}?${query}`), { signal });
  if (!answer.ok) throw Object.assign(new Error(`${path} returned status ${answer.status}`), { status: answer.status });
  return answer.json();
}

export const count = value => value.toLocaleString("en");

export const plural = (value, noun) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

export const clock = time => new Date(time).toLocaleTimeString("en-GB");

export const moment = time => new Date(time).toLocaleString("sv-SE");

export function duration(ms) {
  const units = [["d", 86400000], ["h", 3600000], ["min", 60000], ["s", 1000]];
  const first = units.findIndex(([, length]) => ms >= length);
  if (first < 0) return "0 s";
  const [name, length] = units[first];
  const next = units[first + 1];
  const rest = next ? Math.floor(ms % length / next[1]) : 0;
  return `${Math.floor(ms / length)} ${name}${rest > 0 ? ` ${rest} ${next[0]}` : ""}`;
}

// Shows a number and its limit; without a limit only the number.
export function usage(label, used, max, noun = "") {
  const words = `${count(used)}${max > 0 ? ` of ${count(max)}` : ""}${noun && ` ${noun}`}`;
  if (max <= 0) return [make("span", { text: words })];
  return [
    make("span", { text: words }),
    make("meter", { min: 0, max, value: used, high: max * 0.9, optimum: 0, "aria-label": label }),
  ];
}
