// The building blocks of the network view: tables, filters and badges.
import { changeQuery, networkUrl, replaceQuery } from "./routes.js";
import { count, duration, keep, make, moment, redraw, setText } from "./rows.js";

const typingPause = 150;

export const soft = text => make("span", { className: "soft", text });

export const note = text => make("small", { text });

export const pill = (text, tone = "soft") => make("span", { className: `pill ${tone}`, text });

export const capitalized = text => text.charAt(0).toUpperCase() + text.slice(1);

export const date = time => make("time", { datetime: new Date(time).toISOString(), title: new Date(time), text: moment(time).slice(0, -3) });

export const seconds = value => duration(value * 1000);

export const statusName = status => status === "overdue" ? "not renewing" : status;

export const tagName = tag => tag === "*" ? "Everyone" : tag;

export function tagLink(network, tag) {
  if (tag === "*") return make("a", { className: "tag", href: networkUrl(network), text: tagName(tag) });
  const hue = [...tag].reduce((hash, letter) => (hash * 31 + letter.charCodeAt(0)) % 9973, 0) % 7;
  return make("a", { className: `tag hue-${hue}`, href: networkUrl(network, "members", { tag }), text: tag });
}

export const facts = parts => make("dl", { className: "card details" },
  ...parts.filter(Boolean).map(([name, ...value]) => make("div", {}, make("dt", { text: name }), make("dd", {}, ...value.filter(Boolean)))));

// A column is { id, title, cell, sortable }. `cell` returns the content for one item.
// The explicit roles keep the table's semantics on phones, where CSS turns the rows into cards.
export function dataTable(caption, columns, keyOf) {
  const body = make("tbody");
  const headers = columns.map(createHeader);
  const table = make("table", { className: "data", role: "table", "aria-label": caption }, make("thead", {}, make("tr", { role: "row" }, ...headers)), body);
  const empty = make("p", { className: "empty" });
  const createRow = () => make("tr", { role: "row" }, ...columns.map(({ id, title }) => make("td", { role: "cell", "data-column": id, "data-label": title })));
  const omitted = new Set();
  const showRow = (row, item) => columns.forEach((column, at) => {
    row.children[at].hidden = omitted.has(column.id);
    redraw(row.children[at], ...column.cell(item));
  });
  return {
    element: make("div", { className: "card" }, table, empty),
    showColumn(id, isShown) {
      if (isShown) omitted.delete(id);
      else omitted.add(id);
    },
    firstVisible: () => [...body.children].findIndex(row => row.getBoundingClientRect().top >= 0),
    show(items, emptyText, { sort = "name", descending } = {}) {
      keep(body, items, keyOf, createRow, showRow);
      table.hidden = items.length === 0;
      empty.hidden = items.length > 0;
      setText(empty, emptyText);
      columns.forEach((column, at) => {
        headers[at].hidden = omitted.has(column.id);
        if (column.sortable && column.id === sort) headers[at].setAttribute("aria-sort", descending ? "descending" : "ascending");
        else headers[at].removeAttribute("aria-sort");
      });
    },
  };
}

function createHeader({ id, title, sortable }) {
  const header = make("th", { role: "columnheader", scope: "col", "data-column": id }, sortable ? make("button", { type: "button", text: title }) : title);
  if (sortable) header.addEventListener("click", () => changeQuery({ sort: id, descending: header.getAttribute("aria-sort") === "ascending" }));
  return header;
}

export const numberIn = text => /^\d{1,9}$/.test(text) ? text : null;

export const offsetOf = query => numberIn(query.offset) ?? 0;

export function pager() {
  const range = soft("");
  const buttons = ["First", "Previous", "Next", "Last"].map(text => make("button", { type: "button", text }));
  const element = make("nav", { className: "pager", "aria-label": "Pages" }, range, ...buttons);
  for (const button of buttons) {
    button.addEventListener("click", () => {
      if (button.getAttribute("aria-disabled") === "true") return;
      changeQuery({ offset: Number(button.value) });
      element.parentElement.scrollIntoView();
    });
  }
  return {
    element,
    show({ items, total, offset, pageSize }) {
      const end = offset + items.length;
      const forward = end === total ? [offset, offset] : [end, Math.floor((total - 1) / pageSize) * pageSize];
      replaceQuery({ offset });
      element.hidden = items.length === total;
      setText(range, `${count(offset + 1)}–${count(end)} of ${count(total)}`);
      [0, Math.max(0, offset - pageSize), ...forward].forEach((target, at) => {
        buttons[at].value = target;
        buttons[at].setAttribute("aria-disabled", target === offset);
      });
    },
  };
}

export const searchBox = placeholder =>
  make("input", { name: "search", type: "search", "aria-label": "Search", placeholder, maxlength: 256, autocomplete: "off", spellcheck: false });

export const dropdown = (name, label) => make("select", { name, "aria-label": label });

// Options are [value, label]. A selection that no longer exists stays listed, so that the control explains the empty table.
export function showOptions(select, options, selected = "") {
  const all = options.some(([value]) => value === selected) ? options : [...options, [selected, selected]];
  keep(select, all, ([value]) => value, ([value]) => make("option", { value }), (option, [, label]) => setText(option, label));
  if (select.value !== selected) select.value = selected;
}

// Mirrors each control in the query parameter of the same name.
export function filterBar(query, ...controls) {
  const result = make("span", { className: "result soft", role: "status" });
  const clear = make("button", { type: "button", text: "Clear filters" });
  const element = make("form", { className: "filters", role: "search" }, ...controls, clear, result);
  let timer;
  function apply() {
    clearTimeout(timer);
    if (element.isConnected) changeQuery(Object.fromEntries(new FormData(element)));
  }
  for (const control of controls) control.value = query[control.name] ?? "";
  element.addEventListener("submit", event => event.preventDefault());
  element.addEventListener("input", event => {
    clearTimeout(timer);
    if (event.target.type === "search") timer = setTimeout(apply, typingPause);
    else apply();
  });
  clear.addEventListener("click", () => {
    for (const control of controls) control.value = "";
    controls[0].focus();
    apply();
  });
  return {
    element,
    show(text) {
      setText(result, text);
      clear.hidden = controls.every(control => control.value === "");
    },
  };
}
