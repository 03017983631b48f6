// The members of a highly available installation.

import { h } from "../lib/dom.js";
import { bytes, duration } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask } from "../lib/links.js";
import { table } from "./what-if.js";

const ROLES = {
  PRIMARY: { word: "Primary", icon: "healthy", tone: "good" },
  STANDBY: { word: "Standby", icon: "healthy", tone: "good" },
  CATCHING_UP: { word: "Catching up", icon: "lagging", tone: "warning" },
  WAITING: { word: "Waiting", icon: "starting", tone: "warning" },
  FAILED: { word: "Failed", icon: "down", tone: "failed" },
  UNRESPONSIVE: { word: "Unresponsive", icon: "down", tone: "failed" },
};

const POLL_MS = 5_000;

/** Calls back with the group, as long as the installation is one. */
export function watchGroup(changed, isFrozen) {
  const poll = async () => {
    // After a failure, the last status stays. The page reports a lost connection.
    const { group } = isFrozen() ? {} : await ask("/group").catch(() => ({}));
    if (group) changed(group);
    if (group !== null) setTimeout(() => requestAnimationFrame(poll), POLL_MS);
  };
  poll();
}

export function members({ group }) {
  if (!group) {
    return [h("p", { class: "nothing", "data-key": "none" }, "This installation is not a group. Unless you replicate its control database yourself, failover depends on one host. To use three, run ", h("code", null, "failover group create"), ".")];
  }
  const errors = group.members.filter(({ error }) => error).map(({ name, error }) => `${name}: ${error}`);
  return [
    h("p", { class: group.tolerant ? null : "doubt", "data-key": "summary" }, group.summary),
    table("Members", ["Member", "Region", "Address", "Control database", "Voter", "Lag", "Free space", "Test commit", "Version"], group.members.map(row)),
    ...[...group.warnings, ...errors].map((text) => h("p", { class: "doubt", "data-key": text }, text)),
  ];
}

const row = ({ name, region, address, role, voter, lag_bytes: lag, free_bytes: free, commit_millis: commit, version }) =>
  h(
    "tr",
    { "data-key": name, "data-member": name },
    h("th", { scope: "row" }, name),
    h("td", { "data-label": "Region" }, region),
    h("td", { "data-label": "Address", "data-wide": true }, address),
    h("td", { "data-label": "Control database", "data-wide": true }, badge(ROLES[role])),
    h("td", { "data-label": "Voter" }, voter ? "yes" : "not yet"),
    h("td", { "data-label": "Lag" }, lag === null ? "–" : bytes(lag)),
    h("td", { "data-label": "Free space" }, free === null ? "–" : bytes(free)),
    h("td", { "data-label": "Test commit" }, commit === null ? "–" : duration(commit)),
    h("td", { "data-label": "Version" }, version || "–"),
  );
