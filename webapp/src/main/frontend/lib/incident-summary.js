// What the incident page opens with, and its merged rows. Pure.

import { bytes, duration, ended, millis } from "./format.js";
import { actsIn, replayProgress, running, waits } from "./incidents.js";

/**
 * Merges each run of waiting phases into one row, which lists every reason once, the current one first.
 * @returns the phases, each with `reasons`
 */
export function mergedPhases(phases) {
  const rows = [];
  for (const phase of phases) {
    const last = rows.at(-1);
    if (last?.phase === phase.phase) last.reasons = [phase.reason, ...last.reasons.filter((reason) => reason !== phase.reason)];
    else rows.push({ ...phase, reasons: [phase.reason] });
  }
  return rows;
}

/** Keeps the first of the events with the same type and reason, and adds their `count`. */
export function mergedEvents(events) {
  const rows = new Map();
  for (const event of events) {
    const key = `${event.type} ${event.reason}`;
    const row = rows.get(key) ?? { ...event, count: 0 };
    rows.set(key, { ...row, count: row.count + 1 });
  }
  return [...rows.values()];
}

/** Prefers the confirmed evidence to the first symptom. */
export function cause({ phases }, events) {
  const confirmed = events.find(({ type }) => type === "incident.confirmed")?.payload.evidence;
  const first = phases[0];
  return first?.phase === "ORDERED" ? `Requested: ${ended(first.reason)}` : ended(confirmed ?? first?.reason ?? "Unknown");
}

/** An outage that relapsed has several periods. The time between them does not count. */
function periodsOf({ phases }) {
  const starts = phases.filter(({ phase }) => phase === "SUSPECTED" || phase === "QUIESCED");
  const relapses = phases.filter(({ phase }, at) => at > 0 && phase === "SUSPECTED");
  return { starts, count: relapses.length + 1, earlierMs: relapses.reduce((sum, relapse, at) => sum + phases[phases.indexOf(relapse) - 1].elapsed_ms - starts[at].elapsed_ms, 0) };
}

/** The outage as clients saw it, or else as the servers did; null if it was not measured. */
export function outageMs(incident) {
  const lastMs = incident.client_outage_ms > 0 ? incident.client_outage_ms : (incident.rto_ms ?? null);
  return lastMs === null ? null : periodsOf(incident).earlierMs + lastMs;
}

/** Describes how long clients could not write. */
export function outage(incident, now) {
  const { client_outage_ms: clientMs, rto_ms: rtoMs, ended_at: endedAt } = incident;
  const { starts, count, earlierMs } = periodsOf(incident);
  if (incident.false_alarm) return "None. The primary kept running.";
  if (starts.length === 0 && rtoMs === null) return "None. Writes were not stopped.";
  const periods = count > 1 ? `, in ${count} periods` : "";
  if (clientMs > 0) return `${millis(outageMs(incident))} until the client address accepted writes again${periods}.`;
  if (rtoMs !== null) return `${millis(outageMs(incident))} without writes${periods}.`;
  const lastMs = Math.max(0, (endedAt ? Date.parse(endedAt) : now) - Date.parse(starts.at(-1).at));
  return `Up to ${duration(earlierMs + lastMs)}${endedAt ? "" : " so far"}${periods}.`;
}

/** Explains an outage that began while another instance, or none, was the leader. */
export function takeover(events) {
  const waitedMs = events.find(({ type }) => type === "incident.confirmed")?.payload.takeover_ms;
  return waitedMs > 0 && ` The leader instance changed meanwhile, and the new one took over after ${millis(waitedMs)}.`;
}

/** Describes the part of the outage that WAL replay took. */
export const replayWait = ({ waiting, waited_ms: waited, backlog_bytes: backlog }) => `About ${duration(waited)}${waiting ? " so far" : ""}, for a backlog of at least ${bytes(backlog)}.`;

/** @param reports the lost-transactions reports of the former primaries */
export function loss({ new_primary: promoted, rpo_bytes: missing, loss_excluded: excluded, loss_unverified: unverified, loss_unreviewed: due, loss_review: review, loss_limit_bytes: limit }, reports) {
  if (unverified) return "Not yet ruled out. The former primary may have kept running, and its WAL has not been inspected.";
  const counted = reports.filter((report) => !report.loss_excluded);
  if (counted.length > 0) return counted.map(({ summary, node }) => `${summary} on ${node}.`).join(" ");
  if (!promoted) return "None. No standby was promoted.";
  if (excluded === false && limit) return `Not counted. At most ${bytes(limit)} of acknowledged WAL is lost.`;
  if (missing > 0) return `Not counted. ${promoted} lacked at least ${bytes(missing)} of WAL.`;
  if (excluded === false || due || review) return "Unknown. A loss cannot be ruled out.";
  return missing === 0 ? "None." : "Not recorded.";
}

/** Returns the latest report on who has returned. The events are sorted newest first. */
export const dependentReport = (events) => events.find(({ type }) => type === "cluster.dependents_checked");

/**
 * Returns null if the next action is to fix the cluster's problem.
 * @param problem whether the incident awaits the recovery from such a problem
 */
export function nextAction(incident, now, dependents = [], problem = false) {
  const delay = actsIn(incident, now);
  if (running(incident) && delay !== null) return `None. The failover starts in ${duration(delay)}, unless the primary returns.`;
  if (waits(incident, now)) return `An operator must act: ${ended(incident.phases.at(-1).reason)}`;
  const replay = replayProgress(incident, now);
  if (replay) return `None. The promotion waits for replay: ${replay}.`;
  if (running(incident)) return "None yet. Failover Dashboard is handling the incident.";
  const outcomes = new Set(dependents.map(({ outcome }) => outcome));
  if (outcomes.has("LOCKED_OUT")) return `Add the locked-out application to pg_hba.conf on ${incident.new_primary}, and reload.`;
  if (incident.loss_unreviewed) return "Check what was lost, and record the review below.";
  if (incident.loss_unverified && !problem) return `Let ${incident.old_primary} rejoin, so that its WAL is inspected. If it will not return, delete it.`;
  if (outcomes.has("NOT_RETURNED")) return "Check the dependents that have not returned. A finished batch job needs no action.";
  if (outcomes.has("WAITING") && !incident.awaiting_protection) return "Check that the remaining dependents return.";
  if (!incident.awaiting_protection) return "None.";
  return problem ? null : "None yet. The cluster is recovering.";
}
