// Permission checks used only to hide controls. The server enforces access.

import { asOf } from "./past.js";

/**
 * Returns whether the user has one of the roles.
 * @param grants the user's permissions, such as "viewer operator:orders"
 * @param roles the accepted roles
 * @param cluster the cluster name; omit it for the entire installation
 */
export function holdsAny(grants, roles, cluster) {
  return grants
    .split(" ")
    .map((grant) => grant.split(":"))
    .some(([role, where]) => roles.includes(role) && (where === undefined || where === cluster));
}

const mine = () => document.documentElement.dataset.grants ?? "";

/** Returns whether the user may run operations. Historical views are read-only. */
export const mayAct = (cluster) => !asOf() && holdsAny(mine(), ["operator", "admin"], cluster);
/** Returns whether the user may run operations on any cluster. */
export const mayActSomewhere = () => !asOf() && mine().split(" ").some((grant) => ["operator", "admin"].includes(grant.split(":")[0]));
/** Returns whether the user can see all clusters. Fleet-wide requests from other users are denied and audited. */
export const seesAll = () => holdsAny(mine(), ["viewer", "operator", "admin"]);
/** Returns whether the user may edit the inventory. */
export const mayChange = (cluster) => !asOf() && holdsAny(mine(), ["admin"], cluster);
