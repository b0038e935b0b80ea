// Maps the URL fragment to a view. Only the fragment changes, so relative requests keep working under any path prefix.
import { labelOf, make, named } from "./rows.js";

export function readRoute() {
  const [path, ...query] = location.hash.split("?");
  const [, network, tab = "members", member] = path.match(/^#\/networks\/(\d{1,9})(?:\/([a-z]+)(?:\/(\d{1,9}))?)?\/?$/) ?? [];
  const [, node] = path.match(/^#\/nodes\/(\d+)$/) ?? [];
  return { path, network: network && Number(network), tab, member, node, query: Object.fromEntries(new URLSearchParams(query.join("?"))) };
}

function withQuery(path, query) {
  const text = new URLSearchParams(Object.entries(query).filter(([, value]) => value)).toString();
  return text ? `${path}?${text}` : path;
}

export const networkUrl = (id, tab = "", query = {}) => withQuery(`#/networks/${id}${tab && `/${tab}`}`, query);

export const nodeUrl = id => `#/nodes/${id}`;

export const nodeSearchUrl = search => withQuery("#nodes", { search });

export const auditUrl = filters => withQuery("#audit", filters);

// A removal from before state version 12 may not know its revision.
export const removalLink = ({ node, revision }, text) => make("a", { href: auditUrl({ node: node?.id, revision }), text });

export const nodeLink = node => make("a", { href: nodeUrl(node.id), text: labelOf(node) });

export const memberUrl = (network, id) => network === 0 ? nodeUrl(id) : networkUrl(network, `members/${id}`);

export const memberLink = (network, node) => make("a", { href: memberUrl(network, node.id), text: labelOf(node) });

export const networkLink = (id, name, tab, query) => make("a", { href: networkUrl(id, tab, query), text: named(id, name) });

// Changes filters without a new history entry, so that Back leaves the view instead of undoing keystrokes.
export function replaceQuery(changes) {
  const { path, query } = readRoute();
  const url = withQuery(path, { ...query, ...changes });
  if (url !== location.hash) history.replaceState(history.state, "", url);
}

export function changeQuery(changes) {
  replaceQuery({ offset: 0, ...changes });
  dispatchEvent(new Event("querychange"));
}
