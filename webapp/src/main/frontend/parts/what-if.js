// Predicted decisions for the failure of a primary or a region.

import { readable } from "../frame/times.js";
import { h, show } from "../lib/dom.js";
import { bytes, duration, since } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, clusterPath, regionPath } from "../lib/links.js";
import { candidate, list } from "./decisions.js";

/** Predictions change with every write; this interval keeps them readable. */
const PERIOD_MS = 5_000;

const OUTCOME = {
  FAIL_OVER: ["Fails over", "healthy", "good"],
  SWITCH_OVER: ["Switches over", "healthy", "good"],
  REFUSE: ["Action required", "rejecting", "warning"],
  ASK_WITNESSES: ["Checks with standbys", "unknown", "warning"],
  WATCH: ["Keeps monitoring", "unknown", "warning"],
  NOTHING: ["Nothing to do", "healthy", "good"],
  ADOPT: ["Adopts the new primary", "healthy", "good"],
  FENCE: ["Fences", "fenced", "warning"],
};

const MANAGED = { word: "Left to its manager", icon: "unknown", tone: "idle" };
const PROMOTIONS = {
  ATTEMPTED: { word: "Attempted, may fail", icon: "warning", tone: "warning" },
  ON_APPROVAL: { word: "On approval", icon: "warning", tone: "warning" },
};

/** A refusal that expires is shown as a delay. */
export const outcomeLook = ({ outcome }, actsIn) => {
  if (actsIn) return { word: `Fails over after ${duration(Math.ceil(actsIn / 1000) * 1000)}`, icon: "starting", tone: "warning" };
  const [word, icon, tone] = OUTCOME[outcome] ?? [outcome, "unknown", "unknown"];
  return { word, icon, tone };
};

/** Polls an endpoint and renders the response with its age. */
export class WhatIf {
  #path;
  #holder;
  #describe;
  #answer = null;

  constructor(path, holder, describe, periodMs = PERIOD_MS) {
    this.#path = path;
    this.#holder = holder;
    this.#describe = describe;
    this.#ask();
    setInterval(() => document.hidden || document.body.classList.contains("frozen") || this.#ask(), periodMs);
  }

  get answer() {
    return this.#answer;
  }

  /** Refreshes at once. */
  again() {
    return this.#ask();
  }

  async #ask() {
    try {
      this.#answer = await ask(this.#path);
      show(this.#holder, this.#describe(this.#answer), h("p", { class: "quiet asked", "data-key": "asked" }, "Updated ", since(new Date().toISOString(), Date.now())));
    } catch (refusal) {
      show(this.#holder, h("p", { class: "nothing", "data-key": "refused" }, refusal.message));
    }
  }
}

/** The details behind the verdict. They have no badge of their own, so that the page gives one answer. */
export function explained({ decision, estimate, why_first: why, acts_in_ms: actsIn, writes_wait: waits }) {
  return [
    h("p", { "data-key": "outcome", class: "outcome", "data-outcome": decision.outcome }, headline(decision), h("span", { class: "quiet" }, " Rule ", h("code", null, decision.rule))),
    waits && h("p", { class: "doubt", "data-key": "writes-wait" }, `Writes would block: ${waits}.`),
    h("dl", { class: "risk", "data-key": "risk" }, risk(decision), takes(estimate)),
    ...(list(actsIn ? "Delayed by" : "Blocked by", decision.vetoes, veto) || []),
    ...(list("Candidates (best first)", decision.candidates, candidate) || []),
    why && h("p", { class: "quiet", "data-key": "why-first" }, h("b", null, decision.would_promote), readable(` ranks first. ${why}`)),
    ...((decision.votes.length > 1 && list("Voting instances", decision.votes, ({ observer }) => observer)) || []),
  ];
}

const headline = ({ would_promote: node }) => h("b", null, node ? `Best candidate: ${node}` : "No standby can be promoted");

/** Nothing known to be missing is no proof that nothing is. */
export function lost(atRisk, excluded, limit) {
  if (atRisk === null) return "–";
  if (limit) return `at most ${bytes(limit)}`;
  if (atRisk > 0) return `${bytes(atRisk)} or more`;
  return excluded === false ? "loss possible" : bytes(0);
}

const risk = ({ bytes_at_risk: atRisk, loss_excluded: excluded, loss_limit_bytes: limit, loss }) =>
  h("div", { title: loss }, h("dt", null, "Data at risk"), (atRisk !== 0 || excluded === false) && h("dd", { class: atRisk === null ? null : "doubt" }, lost(atRisk, excluded, limit)), loss && h("dd", { class: "quiet" }, loss));

const takes = ({ duration_ms: ms, reason }) =>
  h("div", null, h("dt", null, "Estimated duration"), h("dd", null, ms === null ? "unknown" : duration(ms)), h("dd", { class: "quiet" }, reason));

export const veto = ({ guard, reason, override }) => [h("code", null, guard), ...readable(` ${reason}`), override && h("span", { class: "quiet" }, readable(`; ${override}`))];

export const table = (label, columns, rows) =>
  h(
    "div",
    { class: "scroll", "data-key": "table", tabindex: "0", role: "group", "aria-label": label },
    h("table", null, h("thead", null, h("tr", null, columns.map((name) => h("th", { scope: "col" }, name)))), h("tbody", null, rows)),
  );

/** Lists the Failover Dashboard components in a region, with the impact of losing them. */
export function partsThere({ observers, observers_elsewhere: elsewhere, observers_unplaced: unplaced, control_database: control, redis }) {
  return [
    observers.length > 0 && [`${observers.length > 1 ? "Instances" : "Instance"} ${observers.map(({ name }) => name).join(", ")}`, withoutThem(observers, elsewhere, unplaced, control)],
    control && ["The control database", "no failover can start without it"],
    redis && ["Redis", "without it each instance shows only its own view"],
  ].filter(Boolean);
}

function withoutThem(observers, elsewhere, unplaced, control) {
  if (elsewhere === 0) {
    return unplaced > 0
      ? `other instances have no configured region (${unplaced}): if they are also here, no failover would start`
      : "no instance runs in another region, so no failover would start";
  }
  if (control) return "the other instances can only monitor without the control database";
  return observers.some(({ leads }) => leads) ? "another instance becomes the leader within seconds if it can reach the control database" : "the other instances continue";
}

/** All clusters of a region, each in a row; those that would need an operator first. */
export function dark({ clusters, program }) {
  const parts = partsThere(program);
  return [
    parts.length > 0 && h("p", { "data-key": "lost-with-it" }, "These Failover Dashboard components would also fail:"),
    parts.length > 0 && h("ul", { "data-key": "parts", id: "parts-there" }, parts.map(([part, means]) => h("li", { "data-key": part }, h("b", null, part), `: ${means}.`))),
    ...darkClusters(clusters),
  ];
}

function darkClusters(clusters) {
  if (clusters.length === 0) return [h("p", { class: "nothing", "data-key": "none" }, "Nothing would change: no cluster has a node here.")];
  return [table("What would be done about each cluster", ["Cluster", "Loses", "Outcome", "Promoted", "Data at risk", "Blocked by"], [...clusters].sort((a, b) => b.needs_operator - a.needs_operator).map(row))];
}

const NAMED = 5;

/** All regions with primaries, each in a row. */
export function losses({ items }) {
  if (items.length === 0) return [h("p", { class: "nothing", "data-key": "none" }, "No region has a primary.")];
  return [table("What the loss of each region would mean", ["Region", "Primaries", "Automatic failovers", "May need an operator"], items.map(loss))];
}

const loss = ({ region, losing, replaced, need_somebody: stuck }) =>
  h(
    "tr",
    { "data-key": region, "data-region": region, class: stuck.length > 0 ? "row-warning" : null },
    h("th", { scope: "row" }, h("a", { href: regionPath(region) }, region)),
    h("td", { "data-label": "Primaries" }, String(losing)),
    h("td", { "data-label": "Automatic failovers" }, String(replaced)),
    h("td", { "data-label": "May need an operator", "data-wide": true, class: "wraps" }, stuck.length === 0 ? "none" : stuck.slice(0, NAMED).join(", ") + (stuck.length > NAMED ? ` and ${stuck.length - NAMED} more` : "")),
  );

const row = ({ cluster, loses_primary: primary, decision, promotion, acts_in_ms: actsIn, writes_wait: waits, blocked_by: blocker, needs_operator: stuck }) =>
  h(
    "tr",
    { "data-key": cluster, "data-cluster": cluster, "data-outcome": decision.outcome },
    h("th", { scope: "row" }, h("a", { href: clusterPath(cluster) }, cluster)),
    h("td", { "data-label": "Loses" }, primary ? "its primary" : "a standby"),
    h("td", { "data-label": "Outcome", "data-wide": true, title: waits ?? decision.reason }, badge(PROMOTIONS[promotion] ?? (blocker && !stuck ? MANAGED : outcomeLook(decision, actsIn))), waits && [" ", badge({ word: "Writes blocked", icon: "rejecting", tone: "warning" })]),
    h("td", { "data-label": "Promoted", "data-wide": true }, decision.would_promote ?? "none"),
    h("td", { "data-label": "Data at risk", title: decision.loss ?? "" }, lost(decision.bytes_at_risk, decision.loss_excluded, decision.loss_limit_bytes)),
    h("td", { "data-label": "Blocked by", "data-wide": true, class: "wraps" }, blocker ?? "nothing", blocker && primary && decision.vetoes.map(({ guard }) => [" ", h("code", { class: "quiet" }, guard)])),
  );
