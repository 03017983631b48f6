// Node predicates used to offer actions. Pure.

export const maintained = ({ state }) => state === "MAINTENANCE";

/** Returns whether the server is down and must be started. */
export const stopped = ({ state }) => state === "DOWN";

/** Preselects a node for the maintenance dialog: the named one, or else one that is in maintenance. */
export const toMaintain = ({ nodes }, named) => nodes.find(({ name }) => name === named) ?? nodes.find(maintained) ?? nodes[0];

/**
 * Returns the next step for a node whose data differs from the primary's, or null for other maintenance.
 * Ending its maintenance would let a failover promote that data.
 */
export function heldNodeAdvice({ cluster, node, by }) {
  if (by?.kind !== "rule") return null;
  if (by.name === "restore-cluster") return `Inspect ${node}, then run failover restore-cluster ${cluster} with --accept or --cancel.`;
  return by.name === "awaiting-rebuild" ? `The maintenance ends when ${node} is rebuilt.` : null;
}
