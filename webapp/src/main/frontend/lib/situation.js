// Ranks a cluster's problems and chooses one recommended action. Pure.
// An action has a label ("word") and opens a dialog ("does"), a tab, an inventory page or an incident.

import { firstDeed } from "./deeds.js";
import { bytes, plural } from "./format.js";
import { isOpen } from "./incidents.js";
import { lagAmount, lagLook, lagNeedsAttention, lagStatement, walRemovalIsUrgent, walRemovalOf } from "./lag.js";
import { heldNodeAdvice, maintained } from "./nodes.js";
import { clusterTone, diagnosisLook, NETWORK_DEGRADED, nodeLook } from "./words.js";

export const SHOW_CHECKS = { tab: "readiness", word: "Show the checks" };
const SHOW_REPLICATION = { tab: "replication", word: "Show replication" };
export const JOB_KINDS = { RESTART: "Rolling restart", REBUILD: "Rebuild", RESTORE: "Restore", ACCEPT_RESTORE: "Restore acceptance", CONFIGURE: "Configuration change", ROTATE_PASSWORDS: "Password rotation" };

/** Whether only the command line can continue the job, because it uses the user's own SSH access. */
export const needsClient = (steps) => steps.some(({ action }) => action === "PATCH" || action === "CHANGE_NODES");

/** Returns the action that fixes a readiness finding, or null if the fix is on the server. */
export const fixFor = ({ fix, node }) =>
  ({
    COMMIT_ALONE: { does: "commit-alone", node, word: "Commit without a standby …" },
    REJOIN: { does: "rejoin", node, word: "Retry now …" },
    REBUILD: { does: "rebuild", node, word: `Rebuild ${node} …` },
    REWIND: { does: "rewind", node, word: `Rewind ${node} …` },
    TAKE_OVER: { does: "take-over", node, word: "Take over …" },
    SWITCH_OVER: { does: "switchover", node, word: `Switch over to ${node} …` },
    // Dismissing and accepting repair nothing, so they must not look like the recommendation.
    DISMISS_GAP: { does: "dismiss-archive-gap", word: "Dismiss the gap …", secondary: true },
    ACCEPT_NO_ARCHIVING: { does: "accept-no-archiving", word: "Accept the change …", secondary: true },
    SHOW_DEPENDENTS: { tab: "clients", word: "Show the dependents" },
    ADD_STANDBY: { inventory: "/standby", word: "Add a standby" },
    EDIT_NODE: { inventory: `/nodes/${encodeURIComponent(node)}`, word: `Update the password of ${node} …` },
    EDIT_CLUSTER: { inventory: "", word: "Change it in the inventory …" },
  })[fix] ?? null;

/** Returns the clusters that need an operator. Those that cannot take writes or have lost data come first. */
export function needingAttention(clusters, incidents) {
  const namesWith = (test) => new Set(incidents.filter(test).map(({ cluster }) => cluster));
  const [open, lossy] = [namesWith(isOpen), namesWith((incident) => incident.loss_unreviewed)];
  const rank = (cluster) => (clusterTone(cluster) === "failed" ? 0 : lossy.has(cluster.name) ? 1 : 2);
  return clusters
    .filter((cluster) => clusterTone(cluster) !== "good" || open.has(cluster.name) || cluster.nodes.some(lagNeedsAttention) || (cluster.readiness?.needs_somebody && !cluster.readiness.watched_only))
    .sort((a, b) => rank(a) - rank(b));
}

/**
 * Returns a cluster's problems, most urgent first. The first one's advice and action are the recommendation.
 * @param item the readiness response, or null while it loads
 * @param jobs the latest maintenance job of each kind
 * @param suspended the paused clusters and the nodes in maintenance
 * @returns [{ key, look, cause, forecast, advice, statement, node, action }]; look and cause are absent if the verdict already states them
 */
export function problemsOf(cluster, item, incidents, jobs = [], suspended = []) {
  const [urgent, important] = [true, false].map((isUrgent) => item?.findings.filter(({ attention }) => attention?.urgent === isUrgent) ?? []);
  const currentOutage = outage(cluster, item);
  const explained = new Set([...urgent.map(({ node }) => node), currentOutage && cluster.primary]);
  const unhealthy = cluster.nodes.filter((node) => !["good", "primary"].includes(nodeLook(node.state).tone));
  const lagging = cluster.nodes.filter((node) => node.lag_analysis && !maintained(node));
  const losses = incidents.filter((incident) => incident.cluster === cluster.name && incident.loss_unreviewed);
  return [
    currentOutage,
    ...urgent.map((finding) => fromFinding(finding, finding.attention.heading)),
    cluster.degradation && fromDegradation(cluster),
    ...jobs.filter(({ state, ended_at: ended }) => !ended || state === "FAILED").map(fromJob),
    cluster.paused && { key: "paused", advice: "Resume automatic actions when your work is done.", action: firstDeed(cluster) },
    ...unhealthy.filter((node) => !explained.has(node.name) && !lagging.includes(node)).map((node) => fromNode(node, suspended.find((each) => each.cluster === cluster.name && each.node === node.name))).map((problem) => withWalRemoval(problem, item)),
    ...lagging.filter(lagNeedsAttention).map(fromLag).map((problem) => withWalRemoval(problem, item)),
    item?.verdict.state === "NOT_READY" && notReady(item, unhealthy),
    losses.length > 0 && dataLoss(losses),
    ...important.map((finding) => fromFinding(finding, finding.attention.heading)),
    item?.verdict.state === "READY" && urgent.length + important.length === 0 && caveat(item),
    ...lagging.filter((node) => !lagNeedsAttention(node)).map(fromLag).map((problem) => withWalRemoval(problem, item)),
  ].filter(Boolean);
}

function outage(cluster, item) {
  const { kind, evidence } = cluster.diagnosis;
  const state = item?.verdict.state;
  if (state === "IN_PROGRESS") return { key: "outage", advice: "Wait for the role change to finish." };
  if (["HEALTHY", "DEGRADED", "FOLLOWING"].includes(kind)) return null;
  const problem = { key: "outage", look: diagnosisLook(kind), cause: evidence };
  if (state === "WAITING") return { ...problem, advice: "Wait for the automatic failover, or start it now.", action: { does: "failover", word: "Fail over now" } };
  if (!["ACTION_REQUIRED", "UNCONFIRMED"].includes(state)) return problem;
  const { proposal } = item.verdict;
  if (proposal) return { ...problem, advice: approvalAdvice(proposal), action: { does: "failover", word: `Approve failover to ${proposal.target} …` } };
  const action = firstDeed(cluster);
  const advice = {
    failover: "Restore the primary, or review the risk and fail over.",
    "commit-alone": "Restore a standby, or accept commits that only the primary holds.",
    adopt: "Choose the node whose data you want to keep.",
  }[action.does];
  return { ...problem, advice, action };
}

const approvalAdvice = ({ writes_wait: waits }) => `Restore the primary, or review the risk and approve.${waits ? ` Afterward, ${waits}.` : ""}`;

function fromFinding(finding, word) {
  const { check, node, dependent, severity, consequence, remedy, statement } = finding;
  return {
    key: `${check} ${dependent ?? node}`,
    look: { word, icon: "warning", tone: severity === "HOLDS_WRITES_UP" ? "failed" : "warning" },
    cause: node && !consequence.includes(node) ? `${node}: ${consequence}` : consequence,
    advice: remedy,
    statement,
    node,
    action: fixFor(finding) ?? SHOW_CHECKS,
  };
}

function fromDegradation({ degradation: { location, cause, effect, action, evacuate: recommended }, primary, nodes }) {
  const [region] = location.regions;
  const evacuate = recommended && nodes.some((node) => node.name === primary && node.region === region);
  return { key: "degradation", look: NETWORK_DEGRADED, cause, forecast: effect, advice: action, action: evacuate ? { evacuate: region, word: `Evacuate ${region} …` } : SHOW_REPLICATION };
}

function fromJob({ id, kind, state, detail, steps }) {
  const problem = { key: id, cause: detail };
  if (state === "FAILED") {
    const look = { word: `${JOB_KINDS[kind]} failed`, icon: "down", tone: "failed" };
    if (needsClient(steps)) return { ...problem, look, advice: "Fix the cause, then repeat the command in a terminal, or cancel the job." };
    return { ...problem, look, advice: "Fix the cause, then resume the job.", action: { does: "resume-job", node: id, word: "Resume job …" } };
  }
  const step = Math.min(steps.length, steps.filter((each) => each.state === "COMPLETED").length + 1);
  return { ...problem, look: { word: `${JOB_KINDS[kind]}, step ${step} of ${steps.length}`, icon: "starting", tone: "primary" }, advice: "Wait for the job to finish." };
}

function fromNode(node, suspension) {
  const { name, state, detail } = node;
  const problem = { key: `node ${name}`, node: name, look: nodeLook(state), cause: detail ? `${name}: ${detail}` : name };
  const heldAdvice = suspension && heldNodeAdvice(suspension);
  if (heldAdvice) return { ...problem, advice: heldAdvice };
  if (maintained(node)) return { ...problem, advice: "End the maintenance when your work is done.", action: { does: "maintenance", node: name, word: "End maintenance …" } };
  const advice = { DOWN: `Check the host of ${name}, and start PostgreSQL.`, FENCED: `${name} must rejoin as a standby.` }[state] ?? `Check the server log of ${name}.`;
  return { ...problem, advice, action: SHOW_REPLICATION };
}

function fromLag(node) {
  const { name, lag_analysis: analysis } = node;
  return {
    key: `lag ${name}`,
    look: lagLook(analysis),
    cause: `${lagAmount(node)} ${analysis.summary}`,
    forecast: analysis.forecast,
    advice: analysis.remedy,
    statement: lagStatement(analysis),
    node: name,
    action: SHOW_REPLICATION,
  };
}

function withWalRemoval(problem, item) {
  const removal = walRemovalOf(item, problem.node);
  if (!removal || !walRemovalIsUrgent(removal)) return problem;
  const look = removal.state === "RETAINED" ? problem.look : { ...problem.look, word: `${problem.look.word}, WAL at risk`, tone: "failed" };
  return { ...problem, look, forecast: [problem.forecast, removal.summary].filter(Boolean).join(" ") };
}

function notReady({ verdict, findings }, unhealthy) {
  const stated = findings.find(({ consequence }) => verdict.reason.includes(consequence));
  // A standby that looks healthy can still be the reason that there is no candidate.
  const hidden = findings.find(({ node, severity }) => node && ["FORBIDS_BOTH", "FORBIDS_FAILOVER"].includes(severity) && !unhealthy.some(({ name }) => name === node));
  const isSpecific = stated && (stated.node || fixFor(stated));
  if (hidden && !isSpecific) return fromFinding(hidden, "Blocks promotion");
  return { key: "not-ready", advice: stated?.remedy, action: (stated && fixFor(stated)) ?? SHOW_CHECKS };
}

function dataLoss([{ id, old_primary: from, new_primary: to, rpo_bytes: lost, lost_transactions: transactions, loss_limit_bytes: limit }, ...earlier]) {
  const amount = transactions > 0 ? plural(transactions, "transaction") : lost > 0 && `${bytes(lost)} of WAL`;
  const effect = amount ? `lost at least ${amount}` : "may have lost acknowledged commits";
  return {
    key: "data-loss",
    look: { word: amount ? "Data lost" : "Possible data loss", icon: "warning", tone: "failed" },
    cause: `The failover from ${from} to ${to} ${effect}.${limit ? ` At most ${bytes(limit)} of acknowledged WAL is lost.` : ""}${earlier.length > 0 ? ` Earlier losses to review: ${earlier.length}.` : ""}`,
    advice: "Check the lost transactions, and record your review.",
    action: { incident: id, word: "Review data loss" },
  };
}

function caveat({ needs_somebody: attention, findings, unverified = [] }) {
  if (attention && findings.length > 0) return fromFinding(findings[0], "Warning");
  return unverified.length > 0 && { key: "unverified", advice: `${unverified[0].node ? `${unverified[0].node}: ` : ""}${unverified[0].consequence}`, action: SHOW_CHECKS };
}
