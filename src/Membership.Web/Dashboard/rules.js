// The peer rules as a matrix and as a list. The server says which tags see each other.
import { count, make, plural, redraw, setText } from "./rows.js";
import { dataTable, dropdown, filterBar, note, pill, showOptions, tagLink, tagName } from "./tables.js";

// The rules can name 512 tags, and nobody can read a matrix of that size.
const axisMax = 24;

export const rulesOf = network => network.peerRules ?? ["*:*"];

export function rulesPanel({ network, query }) {
  const side = tag => [tagLink(network, tag.tag), ` ${plural(tag.active, "active member")}`];
  const focus = dropdown("tag", "Tag");
  const filters = filterBar(query, focus);
  const notice = make("p", { className: "notice" });
  const matrix = make("div", { className: "card matrix", role: "region", "aria-label": "Peer rule matrix", tabindex: 0 });
  const legend = make("p", { className: "hint legend" });
  const unused = make("p", { className: "hint unused" });
  const list = dataTable("Peer rules", [
    { id: "name", title: "Rule", cell: rule => [make("code", { text: rule.text })] },
    { id: "first", title: "Connects", cell: rule => side(rule.sides[0]) },
    { id: "second", title: "With", cell: rule => side(rule.sides[1]) },
    { id: "status", title: "Warning", cell: rule => [rule.sides.some(tag => tag.connected === 0) && pill("Unused", "warn")] },
  ], rule => rule.text);
  return {
    elements: [notice, filters.element, matrix, legend, unused, list.element],
    show(summary, { tag: selected }) {
      const texts = rulesOf(summary.network);
      const tags = new Map(summary.tags.map(tag => [tag.tag, tag]));
      const all = texts.map(text => ({ text, sides: text.split(":").map(tag => tags.get(tag)) }));
      const rules = all.filter(rule => !selected || rule.sides.some(({ tag }) => tag === selected || tag === "*"));
      const inRules = new Set(all.flatMap(rule => rule.sides));
      const inView = new Set(rules.flatMap(rule => rule.sides));
      const axis = [...new Set([tags.get(selected), ...summary.tags.filter(tag => inView.has(tag))])].filter(Boolean);
      const others = summary.tags.filter(tag => tag.tag !== "*" && !inRules.has(tag));

      setText(notice, noticeOf(texts));
      showOptions(focus, [["", "All tags"], ...[...tags.keys()].filter(tag => tag !== "*").map(tag => [tag, tag])], selected);
      filters.show(plural(rules.length, "rule"));
      matrix.hidden = legend.hidden = rules.length === 0;
      redraw(matrix, createMatrix(network, axis.slice(0, axisMax), new Set(texts)));
      setText(legend, "A filled cell is a rule between the active members of two tags, in both directions. A check mark follows from a rule for everyone (*)."
        + " A member with several tags has the peers of all of them."
        + (summary.statuses.overdue > 0 ? " Members that are not renewing are not counted, but stay peers until they expire." : "")
        + (axis.length > axisMax ? ` Showing ${axisMax} of ${axis.length} tags. Select a tag to narrow the matrix.` : ""));
      unused.hidden = others.length === 0 || texts.includes("*:*");
      redraw(unused, "Tags that no rule names: ", ...others.slice(0, axisMax).map(({ tag }) => tagLink(network, tag)), others.length > axisMax && " and more");
      list.show(rules, selected ? "No rule applies to this tag." : "No peer rules.");
    },
  };
}

function noticeOf(rules) {
  if (rules.length === 0) return "This network has no rules, so no member has a peer.";
  if (!rules.includes("*:*")) return "";
  if (rules.length === 1) return "Full mesh: the default rule *:* connects all active members.";
  return "The rule *:* connects everyone, so the other rules have no effect.";
}

function createMatrix(network, axis, rules) {
  const header = (tag, scope) => make("th", { scope }, tagLink(network, tag.tag), note(`${count(tag.active)} active`));
  return make("table", {},
    make("thead", {}, make("tr", {}, make("td"), ...axis.map(tag => header(tag, "col")))),
    make("tbody", {}, ...axis.map(row => make("tr", {}, header(row, "row"), ...axis.map(column => createCell(row, column, rules))))));
}

function createCell(row, column, rules) {
  const cell = (className, meaning, text) => make("td",
    { className, "data-pair": `${row.tag}:${column.tag}`, title: `${tagName(row.tag)} and ${tagName(column.tag)}: ${meaning}` },
    make("span", { className: "unseen", text: `${meaning} ` }), make("span", { className: "mark", text }));
  if (!row.sees.includes("*") && !row.sees.includes(column.tag)) return cell("apart", "no rule", "");
  if (!rules.has([row.tag, column.tag].sort().join(":"))) return cell("implied", "peers by a rule for everyone", "✓");
  return cell(row.connected === 0 || column.connected === 0 ? "direct idle" : "direct", "peers", `${count(row.active)} ↔ ${count(column.active)}`);
}
