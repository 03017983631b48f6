// Cluster actions, shared by the cluster page, search and incident banners. Pure.

import { maintained } from "./nodes.js";

/**
 * Actions by dialog name (the ?do= parameter): button label, search entry, and an optional condition for offering it.
 */
const DEEDS = {
  switchover: { word: "Switch over …", named: (name) => `Switchover of ${name}`, detail: "promote a standby without data loss" },
  failover: { word: "Fail over …", named: (name) => `Failover of ${name}`, detail: "replace a failed primary" },
  adopt: { word: "Designate primary …", named: (name) => `Designate the primary of ${name}`, detail: "when several nodes accept writes", helps: ({ nodes }) => nodes.some(({ state }) => state === "STRAY") },
  "commit-alone": { word: "Commit without a standby …", named: (name) => `Let ${name} commit without a standby`, detail: "turns off synchronous replication", helps: ({ diagnosis }) => diagnosis.kind === "COMMITS_STALLED" },
  set: { word: "Schedule switchover …", named: (name) => `Schedule a switchover of ${name}`, detail: "starts automatically at a set time" },
  drill: { word: "Drill …", named: (name) => `Drill of ${name}`, detail: "switch over and back", helps: (cluster, policy) => policy?.drills_allowed === true },
  pause: { word: ({ paused }) => `${paused ? "Resume" : "Pause"} automatic actions …`, named: (name, paused) => `${paused ? "Resume" : "Pause"} ${name}`, detail: "automatic actions", title: "Stops all automatic actions. Monitoring continues" },
  maintenance: { word: "Maintenance …", named: (name) => `Maintenance in ${name}`, detail: "exclude a node from automatic actions", title: "Excludes one node from automatic actions. Monitoring continues" },
};

/**
 * Lists the actions available for a cluster.
 * @param policy the cluster's policy, or null if unknown
 * @returns [{ does, word, title }]
 */
export const deeds = (cluster, policy = null) =>
  Object.entries(DEEDS)
    .filter(([, { helps }]) => helps?.(cluster, policy) ?? true)
    .map(([does, { word, title }]) => ({ does, word: typeof word === "string" ? word : word(cluster), title }));

/** Returns the first action to take on a blocked cluster. Prerequisites such as resuming come first. */
export function firstDeed(cluster) {
  const { paused, nodes, primary, diagnosis } = cluster;
  if (paused) return { does: "pause", word: "Resume automatic actions …" };
  if (nodes.some((node) => node.name === primary && maintained(node))) return { does: "maintenance", word: "End maintenance …", node: primary };
  const does = diagnosis.kind === "COMMITS_STALLED" ? "commit-alone" : DEEDS.adopt.helps(cluster) ? "adopt" : "failover";
  return { does, word: DEEDS[does].word };
}

/**
 * Returns a cluster's actions as search entries.
 * @param to returns the URL of a cluster's page
 * @returns [{ kind, name, detail, to }]
 */
export const deedsOf = (cluster, to) =>
  deeds(cluster).map(({ does }) => ({ kind: "action", name: DEEDS[does].named(cluster.name, cluster.paused), detail: `${DEEDS[does].detail}; requires confirmation`, to: `${to(cluster.name)}?do=${does}` }));
