// Incident ordering, retention, headlines and impact. Pure.

import { bytes, plural } from "./format.js";

/** An incident that has not ended, whatever it waits for. */
export const running = (incident) => incident.ended_at === null;

/** An incident stays open after its end until the cluster is protected again and any data loss is reviewed. */
export const isOpen = (incident) => running(incident) || incident.awaiting_protection === true || incident.loss_unreviewed === true;

export const KINDS = { FAILOVER: "Failover", STALL: "Write stall", SWITCHOVER: "Switchover", DRILL: "Drill", DEGRADATION: "Degradation" };

/** Returns why a degradation ended without a measured recovery; otherwise null. */
export function unrecoveredReason({ phases }) {
  const reason = phases.find(({ phase }) => phase === "CLOSED")?.reason;
  return reason ? `${reason[0].toUpperCase()}${reason.slice(1)}.` : null;
}

/** Names an incident's kind. An unavailable primary is called a failover only once a standby was promoted. */
export function kindLabel({ kind, new_primary: promoted, false_alarm: falseAlarm }) {
  if (kind !== "FAILOVER" || promoted) return KINDS[kind] ?? kind;
  return falseAlarm ? "False alarm" : "Primary unavailable";
}

/** A failure that is still unconfirmed after this long needs an operator. */
const PROVED_WITHIN_MS = 60_000;

/** Returns whether the incident is waiting for an operator. */
export const waits = (incident, now) => {
  const { state, phases, started_at: begun } = incident;
  const stands = state === "BLOCKED" || (state === "RUNNING" && phases.at(-1)?.phase === "SUSPECTED" && now - Date.parse(begun) >= PROVED_WITHIN_MS);
  return stands && !incident.degradation && actsIn(incident, now) === null;
};

/** Reports come at least every 30 s. An old one must not hide that no instance continues the failover. */
const MAX_REPORT_AGE_MS = 75_000;

/** Returns the remaining WAL and time while a failover waits for replay, and otherwise null. */
export const replayProgress = ({ replay_wait: wait }, now) => (wait?.waiting && now - Date.parse(wait.reported_at) < MAX_REPORT_AGE_MS ? wait.reason : null);

/** Formats the data loss. Zero is shown only if loss was ruled out. */
export function rpo({ new_primary: to, rpo_bytes: lost, loss_excluded: excluded, loss_unverified: unverified, lost_transactions: transactions, loss_limit_bytes: limit }) {
  if (unverified) return "loss not yet ruled out";
  if (transactions > 0) return `at least ${plural(transactions, "transaction")}`;
  if (excluded === false && limit) return `at most ${bytes(limit)}`;
  if (excluded === false) return lost > 0 ? `at least ${bytes(lost)}` : "loss possible";
  return lost === null && to !== null ? "unknown" : bytes(lost);
}

/** Grace period for a due automatic failover to become visible. */
const BEGINS_WITHIN_MS = 5_000;

/** Returns the ms until a blocked failover starts automatically, 0 if it is due, or null if none is planned. */
export function actsIn({ acts_at: at }, now) {
  const left = at ? Date.parse(at) - now : -Infinity;
  return left > -BEGINS_WITHIN_MS ? Math.max(0, left) : null;
}

/**
 * Sorts incidents as blocked, active, ended but open, closed; newest first within each group. UUIDv7 ids sort by time.
 * @param open returns whether an incident is open
 */
export function urgentFirst(incidents, now, open = isOpen) {
  const urgency = (incident) => {
    if (!open(incident)) return 3;
    if (!running(incident)) return 2;
    return waits(incident, now) ? 0 : 1;
  };
  return [...incidents].sort((a, b) => urgency(a) - urgency(b) || (a.id < b.id ? 1 : -1));
}

/** Names the location of a network fault. */
export const locationLabel = ({ scope, regions, name }) => ({ REGION: `Region ${regions[0]}`, LINK: `Link ${regions.join(" ↔ ")}`, NODE: `Node ${name}` })[scope] ?? "The network";

/** Counts new incidents. */
export function begunSince(before, now) {
  const known = new Set(before.map(({ id }) => id));
  return now.filter(({ id }) => !known.has(id)).length;
}

/** Keeps the newest incidents and all open ones. */
export const remembered = (newestFirst, most) => newestFirst.filter((incident, at) => at < most || isOpen(incident));

export const headline = (incident) =>
  incident.degradation ? `${locationLabel(incident.degradation.location)} ${running(incident) ? "is" : "was"} degraded` : `${incident.cluster}: ${course(incident)}`;

/** Says what happened to a cluster's primary. The incident report uses the same words. */
export function course(incident) {
  const { kind, state, old_primary: from, new_primary: to } = incident;
  if (!from) return to ? `no primary → ${to}` : "no primary";
  if (to && to !== from) return `${from} → ${to}`;
  if (incident.planned) return `switchover from ${from}`;
  if (kind === "DRILL") return `simulated failure of primary ${from}`;
  if (incident.false_alarm) return `primary ${from} was suspected of failure, but kept running`;
  if (incident.cause) return `primary ${from} failed${state === "RECOVERED" ? " and recovered" : ""}`;
  if (kind === "STALL") return `writes ${running(incident) ? "are" : "were"} stalled on ${from}`;
  return `primary ${from} ${running(incident) ? "is" : "was"} unavailable to this instance`;
}
