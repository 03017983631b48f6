// Label, icon and tone of each state. Red ("failed") is reserved for failures; unknown and stale have their own
// tones.

import { duration } from "./format.js";
import { actsIn, running, waits } from "./incidents.js";

const NODE = {
  PRIMARY: ["Primary", "primary", "primary"],
  STREAMING: ["Streaming", "streaming", "good"],
  LAGGING: ["Lagging", "lagging", "warning"],
  DISCONNECTED: ["Disconnected", "disconnected", "warning"],
  STRAY: ["Unexpected primary", "warning", "failed"],
  FENCED: ["Fenced", "fenced", "warning"],
  STARTING: ["Starting", "starting", "warning"],
  REJECTING: ["Rejecting", "rejecting", "warning"],
  UNREACHABLE: ["Unreachable", "disconnected", "warning"],
  DOWN: ["Down", "down", "failed"],
  STALE: ["Stale", "stale", "stale"],
  UNKNOWN: ["Unknown", "unknown", "unknown"],
  MAINTENANCE: ["Maintenance", "maintenance", "idle"],
};

/** What one instance has observed. It explains the state of the service, and does not replace it. */
const DIAGNOSIS = {
  HEALTHY: ["Healthy", "healthy", "good"],
  DEGRADED: ["Degraded", "warning", "warning"],
  COMMITS_STALLED: ["Commits stalled", "rejecting", "failed"],
  WRITES_STALLED: ["Writes stalled", "rejecting", "failed"],
  PRIMARY_SUSPECTED: ["Primary failure suspected", "unknown", "warning"],
  PRIMARY_UNREACHABLE: ["Primary unreachable", "disconnected", "warning"],
  PRIMARY_REJECTING: ["Primary rejects connections", "rejecting", "warning"],
  PRIMARY_DEAD: ["Primary down", "down", "failed"],
  NO_PRIMARY: ["No primary", "down", "failed"],
  FOLLOWING: ["Standby cluster", "streaming", "good"],
  TWO_PRIMARIES: ["Two primaries", "down", "failed"],
  UNKNOWN: ["Unknown", "unknown", "unknown"],
};

const INCIDENT = {
  RUNNING: ["Active", "warning", "failed"],
  RESOLVED: ["Resolved", "healthy", "good"],
  RECOVERED: ["Recovered", "healthy", "good"],
  BLOCKED: ["Action required", "rejecting", "failed"],
  RESTORED: ["Aborted", "warning", "warning"],
  CLOSED: ["Cluster deleted", "empty", "idle"],
};

const PHASE = {
  SUSPECTED: "Suspected",
  CONFIRMED: "Confirmed",
  ORDERED: "Requested",
  QUIESCED: "Writes stopped",
  NOT_FENCED: "Not fenced",
  AWAITING_STANDBY: "Awaiting a standby",
  RESTORED: "Restored",
  FENCED: "Fenced",
  PROMOTED: "Promoted",
  WRITABLE: "Writable",
  PUBLISHED: "Routing updated",
  STREAMING_AGAIN: "Streaming again",
  REJOINED: "Rejoined",
  RECOVERED: "Recovered",
  // For a delay or for an operator; the incident's badge says which.
  BLOCKED: "Waiting",
  CLOSED: "Closed",
};

const FAILOVER = ["SUSPECTED", "CONFIRMED", "FENCED", "PROMOTED", "WRITABLE", "PUBLISHED", "STREAMING_AGAIN", "REJOINED"];
const SWITCHOVER = ["ORDERED", "QUIESCED", "PROMOTED", "WRITABLE", "PUBLISHED", "STREAMING_AGAIN"];

/** The phases that are still to come, in their order; none before it is known whether anything will be done. */
export function ahead(incident) {
  const reached = new Set(incident.phases.map(({ phase }) => phase));
  if (!running(incident) || !["CONFIRMED", "PROMOTED", "ORDERED"].some((phase) => reached.has(phase))) return [];
  return (reached.has("ORDERED") ? SWITCHOVER : FAILOVER).filter((phase) => !reached.has(phase));
}

/** Tones, most urgent first. */
export const SEVERITY = ["failed", "unknown", "stale", "warning", "idle", "primary", "good"];

const look = (table, key) => {
  const [word, icon, tone] = table[key] ?? [key, "unknown", "unknown"];
  return { word, icon, tone };
};

export const nodeLook = (state) => look(NODE, state);
export const diagnosisLook = (kind) => look(DIAGNOSIS, kind);

/** No automatic actions run on a paused cluster. */
export const PAUSED = { word: "Paused", icon: "pause", tone: "warning" };
export const NETWORK_DEGRADED = { word: "Network degraded", icon: "warning", tone: "warning" };

const WRITES_WORK = { word: "Writes work", icon: "healthy", tone: "good" };
const WRITES_PARTIAL = { word: "Some clients cannot write", icon: "warning", tone: "failed" };
const WRITES_DOWN = { word: "Writes are down", icon: "down", tone: "failed" };
const WRITES_UNVERIFIED = { word: "Writes are not verified", icon: "unknown", tone: "warning" };
const SERVICE = {
  HEALTHY: WRITES_WORK,
  DEGRADED: WRITES_WORK,
  COMMITS_STALLED: WRITES_DOWN,
  WRITES_STALLED: WRITES_DOWN,
  PRIMARY_DEAD: WRITES_DOWN,
  NO_PRIMARY: WRITES_DOWN,
  FOLLOWING: diagnosisLook("FOLLOWING"),
  TWO_PRIMARIES: { ...WRITES_UNVERIFIED, tone: "failed" },
};

/** Says whether writes work. The command line and the notifications use the same words. */
export function serviceLook({ diagnosis, readiness }) {
  const service = SERVICE[diagnosis.kind] ?? WRITES_UNVERIFIED;
  return service === WRITES_WORK && (readiness?.clients_misrouted || readiness?.clients_locked_out) ? WRITES_PARTIAL : service;
}

/** Ranks a cluster. It is "good" only if its writes, its standbys, its network and a failover all work. */
export function clusterTone(cluster) {
  const { diagnosis, degradation, paused, readiness, primary, nodes = [] } = cluster;
  const { tone } = worst([serviceLook(cluster), diagnosisLook(diagnosis.kind)]);
  if (tone !== "good") return tone;
  if (diagnosis.kind === "FOLLOWING") return degradation ? "warning" : tone;
  const standbys = nodes.filter(({ name }) => name !== primary);
  const allLag = standbys.length > 0 && standbys.every(({ state }) => state === "LAGGING");
  return degradation || paused || allLag || (readiness?.now === false && !readiness.watched_only) ? "warning" : tone;
}

const AWAITING_PROTECTION = { word: "Still open", icon: "warning", tone: "warning" };
const LOSS_UNREVIEWED = { word: "Review data loss", icon: "warning", tone: "failed" };
const LOSS_UNVERIFIED = { word: "Loss not yet ruled out", icon: "warning", tone: "warning" };
const LOSS_REVIEWED = { word: "Loss reviewed", icon: "healthy", tone: "idle" };

/** Returns every status of an incident, most urgent first. It can await both protection and a loss review. */
export function incidentLooks(incident, now) {
  const loss = incident.loss_unreviewed ? [LOSS_UNREVIEWED] : incident.loss_unverified ? [LOSS_UNVERIFIED] : [];
  if (running(incident)) return [stateLook(incident, now), ...loss];
  const pending = incident.awaiting_protection ? [...loss, AWAITING_PROTECTION] : loss;
  if (pending.length > 0) return pending;
  return [incident.loss_review && incident.state === "RESOLVED" ? LOSS_REVIEWED : stateLook(incident, now)];
}

/** Returns an incident's most urgent status. */
export const incidentLook = (incident, now) => incidentLooks(incident, now)[0];

/** A switchover is not a failure, and a temporary block needs no operator. */
function stateLook(incident, now) {
  const { state, planned } = incident;
  if (incident.merged) return { word: "Merged", icon: "empty", tone: "idle" };
  if (incident.degradation && state === "RUNNING") return { word: "Active", icon: "warning", tone: "warning" };
  if (incident.degradation && state === "CLOSED") return { word: "No recovery measured", icon: "unknown", tone: "warning" };
  if (planned && state === "RUNNING") return { word: "Switching over", icon: "starting", tone: "primary" };
  const left = actsIn(incident, now);
  const word = left === 0 ? "Failover starting" : `Automatic failover in ${duration(Math.ceil(left / 1000) * 1000)}`;
  if (left !== null) return { word, icon: "starting", tone: "failed" };
  return look(INCIDENT, waits(incident, now) ? "BLOCKED" : state);
}

export const phaseWord = (phase) => PHASE[phase] ?? phase;

/** Returns the most urgent status. */
export const worst = (looks) =>
  looks.reduce((a, b) => (SEVERITY.indexOf(b.tone) < SEVERITY.indexOf(a.tone) ? b : a));

export const severity = ({ tone }) => SEVERITY.indexOf(tone);
