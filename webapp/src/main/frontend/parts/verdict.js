// The cluster's failover verdict, with a countdown while a failover is delayed.

import { h } from "../lib/dom.js";
import { duration, ended } from "../lib/format.js";
import { badge } from "../lib/icons.js";

const LOOKS = {
  CHECKING: { word: "Checking", icon: "unknown", tone: "unknown" },
  MONITOR_ONLY: { word: "Monitored only", icon: "search", tone: "idle" },
  READY: { word: "Ready for failover", icon: "healthy", tone: "good" },
  NOT_READY: { word: "Not ready for failover", icon: "rejecting", tone: "warning" },
  UNCONFIRMED: { word: "Primary failure not confirmed", icon: "warning", tone: "warning" },
  WAITING: { word: "Waiting for the primary to return", icon: "starting", tone: "warning" },
  IN_PROGRESS: { word: "Role change in progress", icon: "starting", tone: "primary" },
  ACTION_REQUIRED: { word: "Action required", icon: "rejecting", tone: "failed" },
};

/** Returns the badge for an item of the readiness API. */
export function verdictLook({ verdict: { state }, needs_somebody: attention, unverified = [] }) {
  if (state === "READY" && attention) return { word: "Ready for failover, with warnings", icon: "warning", tone: "warning" };
  if (state === "READY" && unverified.length > 0) return { word: "Ready for failover, not fully verified", icon: "unknown", tone: "idle" };
  return LOOKS[state] ?? LOOKS.CHECKING;
}

const seconds = (ms) => duration(Math.ceil(ms / 1000) * 1000);

/**
 * Renders the verdict.
 * @param ageMs the time since the item was received
 * @param action the first step for an operator, { does, word, node }; null if the user may not operate the cluster
 */
export function verdict(item, ageMs, action) {
  const { state, reason, acts_in_ms: delay } = item.verdict;
  const waiting = state === "WAITING";
  const offered = action && (waiting ? { does: "failover", word: "Fail over now" } : ["ACTION_REQUIRED", "UNCONFIRMED"].includes(state) && action);
  return [
    h("p", { "data-key": "state", "data-verdict": state, role: "status" }, badge(verdictLook(item))),
    waiting && h("p", { "data-key": "countdown", role: "timer" }, h("b", null, delay > ageMs ? `Automatic failover in ${seconds(delay - ageMs)}` : "Automatic failover is due")),
    offered && h("button", { type: "button", class: "button danger", "data-key": "action", "data-do": offered.does, "data-node": offered.node }, offered.word),
    h("p", { "data-key": "reason", class: "reason" }, /^[a-z]/.test(reason) && "Reason: ", ended(reason), state === "READY" && delay > 0 && ` The policy would delay the failover by ${seconds(delay)}.`),
  ].filter(Boolean);
}
