// Shows what is wrong with the machines' IP addresses, and how to fix it.
import { command, ipAddress } from "./machines.js";
import { memberLink } from "./routes.js";
import { ask, byId, make, named, redraw } from "./rows.js";
import { capitalized } from "./tables.js";

const notice = (...parts) => make("li", { className: "notice" }, ...parts);

export function showAddressAdvice({ counts, replicas }) {
  const range = counts?.range;
  const advices = new Set(replicas.map(replica => replica.addressAdvice).filter(Boolean));
  const hostsWith = advice => replicas.filter(replica => replica.addressAdvice === advice).map(({ id }) => `replica ${id}`).join(", ");
  redraw(byId("address-advice"),
    range && range.used >= range.capacity && notice(
      make("b", { text: `The address range ${range.cidr} is full.` }),
      " A new machine shares an address with one in another network, or gets none. Choose a larger range: ", command("address-range set CIDR")),
    ...[...advices].map(advice => notice(make("b", { text: `${capitalized(hostsWith(advice))}:` }), ` ${advice}.`)));
}

export const conflictNotice = ({ machine, network, networkName, peer, ipAddress: address, valueName }) => notice(
  make("b", { text: "Address conflict: " }), memberLink(network, machine), " does not get its peer ", memberLink(network, peer),
  ` in ${named(network, networkName)}, because it has `, ipAddress(address), " for another node. Give the peer a new address: ",
  command(`value remove ${valueName} --network ${network} --of ${peer.id}`));

export async function refreshConflicts() {
  redraw(byId("address-conflicts"), ...(await ask("api/address-conflicts")).map(conflictNotice));
}
