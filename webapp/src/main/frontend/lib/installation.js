// Problems of Failover Dashboard itself and of the network, for the overview. Pure.

import { plural } from "./format.js";
import { running } from "./incidents.js";
import { stateOf } from "./network.js";

const PROBLEM = { icon: "warning", tone: "warning" };

/**
 * @param group the response of GET /group; null unless the installation is a group
 * @param network the links, and the network faults without a location
 * @returns [{ key, name, look, cause, action: { word, to } }]
 */
export function installationProblems({ observers, incidents }, group, { links, unlocated }) {
  const lost = observers.filter((observer) => observer.lost).map(({ name }) => name);
  // A located fault has an incident banner.
  const degraded = incidents.some((incident) => running(incident) && incident.degradation) ? [] : links.filter((link) => stateOf(link) === "DEGRADED");
  const ownCause = group && !group.tolerant ? group.summary : lost.length > 0 && `Instance ${lost.join(", ")} ${lost.length > 1 ? "do" : "does"} not respond.`;
  const networkCause = unlocated.map(({ cause, effect, action }) => `${cause} ${effect} ${action}`).join(" ") || (degraded.length > 0 && `${plural(degraded.length, "link")} between regions ${degraded.length > 1 ? "are" : "is"} degraded.`);
  return [
    ownCause && { key: "own hosts", name: "Failover Dashboard", look: PROBLEM, cause: ownCause, action: group ? { word: "Show the members", to: "/readiness#group-title" } : { word: "Show the instances" } },
    networkCause && { key: "own network", name: "Network", look: PROBLEM, cause: networkCause, action: { word: "Show the links" } },
  ].filter(Boolean);
}
