// Node predicates used to offer actions. Pure.

export const maintained = ({ state }) => state === "MAINTENANCE";

/** Returns whether the server is down and must be started. */
export const stopped = ({ state }) => state === "DOWN";

/** Preselects a node for the maintenance dialog: the named one, or else one that is in maintenance. */
export const toMaintain = ({ nodes }, named) => nodes.find(({ name }) => name === named) ?? nodes.find(maintained) ?? nodes[0];
