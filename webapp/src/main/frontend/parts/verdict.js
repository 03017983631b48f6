// The cluster's failover verdict, its problems and the recommended action.

import { readable } from "../frame/times.js";
import { h } from "../lib/dom.js";
import { duration, ended } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { actionLink } from "./action-link.js";
import { copyable } from "./statement.js";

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
  return state === "READY" ? readyLook(attention, unverified.length) : (LOOKS[state] ?? LOOKS.CHECKING);
}

/** Returns the verdict from the summary in the live state. */
export function protectionLook({ readiness, paused, diagnosis }) {
  if (readiness?.watched_only || diagnosis.kind === "FOLLOWING") return LOOKS.MONITOR_ONLY;
  if (!readiness) return LOOKS.CHECKING;
  return paused || !readiness.now ? LOOKS.NOT_READY : readyLook(readiness.needs_somebody, readiness.unverified);
}

function readyLook(attention, unverified) {
  if (attention) return { word: "Ready for failover, with warnings", icon: "warning", tone: "warning" };
  return unverified > 0 ? { word: "Ready for failover, not fully verified", icon: "unknown", tone: "idle" } : LOOKS.READY;
}

const seconds = (ms) => duration(Math.ceil(ms / 1000) * 1000);

/**
 * Renders the verdict. The recommendation follows the first problem, so that both fit on a phone's first screen.
 * @param item the readiness response, or null while it loads
 * @param ageMs the time since the item was received
 * @param problems the result of problemsOf
 */
export function verdict(cluster, item, ageMs, [first, ...others]) {
  const action = first?.action && actionLink(cluster, first.action, first.key === "unverified" || first.action.secondary ? "button" : "button strong");
  const advice = first ? first.advice : item?.verdict.state === "READY" && "No action is needed.";
  const summary = item ? state(item, ageMs) : [];
  const recommendation = [
    first && (first.forecast || !item?.verdict.reason.includes(first.cause)) && problem(first),
    (advice || action) && h("div", { class: "next-step", "data-key": "next" }, action, advice && h("p", null, readable(advice)), first?.statement && copyable(first.statement, first.node)),
  ];
  // A green verdict must not be the headline while data is lost, a job has failed or the network is degraded.
  const problemLeads = item?.verdict.state === "READY" && (first?.look?.tone === "failed" || first?.key === "degradation");
  const isLoss = ({ key }) => key === "data-loss";
  const rest = [...others.filter(isLoss).map((loss) => problem(loss, actionLink(cluster, loss.action, null))), ...others.filter((other) => !isLoss(other)).flatMap((other) => [problem(other), fix(other)])];
  return [...(problemLeads ? [...recommendation, ...summary] : [...summary, ...recommendation]), ...rest].filter(Boolean);
}

function state(item, ageMs) {
  const { state: name, reason, acts_in_ms: delay } = item.verdict;
  return [
    h("p", { class: "state", "data-key": "state", "data-verdict": name, role: "status" }, badge(verdictLook(item))),
    name === "WAITING" && h("p", { "data-key": "countdown", role: "timer" }, h("b", null, delay > ageMs ? `Automatic failover in ${seconds(delay - ageMs)}` : "Automatic failover is due")),
    h("p", { "data-key": "reason", class: "reason" }, /^[a-z]/.test(reason) && "Reason: ", readable(ended(reason)), name === "READY" && delay > 0 && ` The policy would delay the failover by ${seconds(delay)}.`),
  ];
}

const problem = ({ key, look, cause, forecast }, link) => look && h("p", { class: "cause", "data-key": key }, badge(look), " ", readable(ended(cause)), forecast && [" ", h("b", null, forecast)], link && [" ", link]);

/** Collapsed, so that the page recommends one action at a time. */
const fix = ({ key, advice, statement, node }) =>
  statement && h("details", { class: "fix", "data-key": `fix ${key}` }, h("summary", null, "How to fix it"), h("p", { class: "quiet" }, readable(advice)), copyable(statement, node));
