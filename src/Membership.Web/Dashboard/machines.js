// What every list says about a machine: its name, IP address, external id, status and last renewal.
import { make } from "./rows.js";
import { capitalized, date, note, pill } from "./tables.js";

const tones = { active: "good", waiting: "info", enrolling: "info", suspended: "warn" };

// A node has a name and an address in each of its networks, and they are usually the same.
export const distinct = (memberships, field) => [...new Set(memberships.map(({ member }) => member[field]).filter(Boolean))];

export const ipAddress = text => make("code", { className: "ip", text });

// A long email address wraps at its @.
export const externalId = text => text?.split(/(?=@)/).flatMap((part, at) => at === 0 ? [part] : [make("wbr"), part]) ?? [];

export const lastSeen = time => time && date(time);

export const statusPill = status => pill(capitalized(status), tones[status]);

// The machine chooses this text, so it is isolated from its surroundings and never looks like a name.
export const claimed = text => make("q", { className: "claim" }, make("bdi", { text }));

export const claimNote = ({ approval }) => approval?.claimedName && make("small", {}, "claims ", claimed(approval.claimedName), " (unverified)");

export const command = text => make("code", { className: "command", text: `membership ${text}` });

// A node has the status of its memberships, so a note names their networks.
function scopeNote(status, isNodeSuspended, memberships) {
  if (isNodeSuspended) return note("in all networks");
  const networks = memberships.filter(({ member }) => member.status === status).map(({ networkName }) => networkName);
  return status !== "active" && networks.length > 0 && note(`in ${networks.join(", ")}`);
}

export const statusMarks = ({ status, isNodeSuspended }, memberships, isOverdue) => [
  (status !== "active" || !isOverdue) && statusPill(status),
  scopeNote(status, isNodeSuspended, memberships),
  isOverdue && pill("Not renewing", "bad"),
];
