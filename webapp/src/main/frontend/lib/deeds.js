// What can be done to a cluster: one table for its page, the search, and whoever comes there from an incident. Pure.

import { maintained } from "./nodes.js";

/**
 * Each by what its dialog is called, which ?do= opens on the cluster's page: its button's words, how the search tells of
 * it, and where it could help; everywhere without that.
 */
const DEEDS = {
  switchover: { word: "Switch over …", named: (name) => `Switchover of ${name}`, detail: "make a standby the primary" },
  failover: { word: "Fail over …", named: (name) => `Failover of ${name}`, detail: "replace a primary that is gone" },
  adopt: { word: "Name the primary …", named: (name) => `Name the primary of ${name}`, detail: "where several take writes", helps: ({ nodes }) => nodes.some(({ state }) => state === "STRAY") },
  "commit-alone": { word: "Go on without a standby …", named: (name) => `Let ${name} go on without a standby`, detail: "commits wait for nobody then", helps: ({ diagnosis }) => diagnosis.kind === "COMMITS_STALLED" },
  set: { word: "Switch over later …", named: (name) => `Set a switchover of ${name}`, detail: "begun by itself at that time" },
  drill: { word: "Drill …", named: (name) => `Drill of ${name}`, detail: "there and back", helps: (cluster, policy) => policy?.drills_allowed === true },
  pause: { word: ({ paused }) => `${paused ? "Resume" : "Pause"} automatic actions …`, named: (name, paused) => `${paused ? "Resume" : "Pause"} ${name}`, detail: "its automatic actions", title: "Stops every automatic action; the cluster is still watched" },
  maintenance: { word: "Maintenance …", named: (name) => `Maintenance in ${name}`, detail: "keep hands off one of its nodes", title: "Keeps hands off one node; it is still watched" },
};

/**
 * What could be done about a cluster as it is.
 *
 * @param policy what its owner allows; null where the page does not know it
 * @returns [{ does, word, title }]
 */
export const deeds = (cluster, policy = null) =>
  Object.entries(DEEDS)
    .filter(([, { helps }]) => helps?.(cluster, policy) ?? true)
    .map(([does, { word, title }]) => ({ does, word: typeof word === "string" ? word : word(cluster), title }));

/** What to do first about a cluster that does not go on by itself: whatever is refused before that was done stands below. */
export function firstDeed(cluster) {
  const { paused, nodes, primary, diagnosis } = cluster;
  if (paused) return { does: "pause", word: "Resume automatic actions …" };
  if (nodes.some((node) => node.name === primary && maintained(node))) return { does: "maintenance", word: "End its maintenance …", node: primary };
  const does = diagnosis.kind === "COMMITS_STALLED" ? "commit-alone" : DEEDS.adopt.helps(cluster) ? "adopt" : "failover";
  return { does, word: DEEDS[does].word };
}

/**
 * A cluster's actions as things to be found by name.
 *
 * @param to tells the address of a cluster's page
 * @returns [{ kind, name, detail, to }]
 */
export const deedsOf = (cluster, to) =>
  deeds(cluster).map(({ does }) => ({ kind: "action", name: DEEDS[does].named(cluster.name, cluster.paused), detail: `${DEEDS[does].detail}; asks first`, to: `${to(cluster.name)}?do=${does}` }));
