// What the program would do if the primary, or a whole region, were lost now: it asks the same rules that decide.

import { h, show } from "../lib/dom.js";
import { bytes, duration, ended, since } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, clusterPath, regionPath } from "../lib/links.js";
import { diagnosisLook } from "../lib/words.js";
import { candidate, list } from "./decisions.js";

/** What would happen changes with every byte that is written; people read slower. */
const PERIOD_MS = 5_000;

const OUTCOME = {
  FAIL_OVER: ["Fails over", "healthy", "good"],
  SWITCH_OVER: ["Switches over", "healthy", "good"],
  REFUSE: ["Needs an operator", "rejecting", "warning"],
  ASK_WITNESSES: ["Asks the standbys first", "unknown", "warning"],
  WATCH: ["Only watches", "unknown", "warning"],
  NOTHING: ["Nothing to do", "healthy", "good"],
  ADOPT: ["Adopts the new primary", "healthy", "good"],
  FENCE: ["Fences", "fenced", "warning"],
};

/** What passes by itself needs nobody. */
export const outcomeLook = ({ outcome }, actsIn) => {
  if (actsIn) return { word: `Would fail over by itself in ${duration(Math.ceil(actsIn / 1000) * 1000)}`, icon: "starting", tone: "warning" };
  const [word, icon, tone] = OUTCOME[outcome] ?? [outcome, "unknown", "unknown"];
  return { word, icon, tone };
};

/** Asks again and again, and draws the answer; what is drawn says how old it is. */
export class WhatIf {
  #path;
  #holder;
  #describe;
  #answer = null;

  constructor(path, holder, describe) {
    this.#path = path;
    this.#holder = holder;
    this.#describe = describe;
    this.#ask();
    setInterval(() => document.hidden || document.body.classList.contains("frozen") || this.#ask(), PERIOD_MS);
  }

  get answer() {
    return this.#answer;
  }

  /** Now, after somebody changed what it tells. */
  again() {
    return this.#ask();
  }

  async #ask() {
    try {
      this.#answer = await ask(this.#path);
      show(this.#holder, this.#describe(this.#answer), h("p", { class: "quiet asked", "data-key": "asked" }, "asked ", since(new Date().toISOString(), Date.now())));
    } catch (refusal) {
      show(this.#holder, h("p", { class: "nothing", "data-key": "refused" }, refusal.message));
    }
  }
}

/** One cluster's explanation, as a part of its page. */
export function explained({ decision, estimate, why_first: why, acts_in_ms: actsIn, writes_wait: waits }) {
  return [
    h("p", { "data-key": "outcome", class: "outcome", "data-outcome": decision.outcome }, badge(outcomeLook(decision, actsIn)), " ", headline(decision)),
    h("p", { "data-key": "reason" }, ended(decision.reason), h("span", { class: "quiet" }, " Rule ", h("code", null, decision.rule), ".")),
    waits && h("p", { class: "doubt", "data-key": "writes-wait" }, `No write would be confirmed then: ${waits}.`),
    h("dl", { class: "risk", "data-key": "risk" }, risk(decision), takes(estimate)),
    ...(list("Blocked by", decision.vetoes, veto) || []),
    ...(list("Candidates, the best first", decision.candidates, candidate) || []),
    why && h("p", { class: "quiet", "data-key": "why-first" }, h("b", null, decision.would_promote), ` goes first. ${why}`),
    ...(list("Votes", decision.votes, ({ observer, diagnosis }) => [h("b", null, observer), ` would say ${diagnosisLook(diagnosis).word.toLowerCase()}`]) || []),
  ];
}

const headline = ({ would_promote: node }) => (node ? h("b", null, `${node} would be promoted`) : h("b", null, "nobody would be promoted"));

/** Nothing known to be missing is no proof that nothing is. */
export function lost(atRisk, excluded) {
  if (atRisk === null) return "–";
  if (atRisk > 0) return `${bytes(atRisk)} or more`;
  return excluded === false ? "not known" : bytes(0);
}

const risk = ({ bytes_at_risk: atRisk, loss_excluded: excluded, loss }) =>
  h("div", { title: loss }, h("dt", null, "At risk"), (atRisk !== 0 || excluded === false) && h("dd", { class: atRisk === null ? null : "doubt" }, lost(atRisk, excluded)), loss && h("dd", { class: "quiet" }, loss));

const takes = ({ duration_ms: ms, reason }) =>
  h("div", null, h("dt", null, "Would take"), h("dd", null, ms === null ? "unknown" : duration(ms)), h("dd", { class: "quiet" }, reason));

export const veto = ({ guard, reason, override }) => [h("code", null, guard), ` ${reason}`, override && h("span", { class: "quiet" }, ` ${override}`)];

const table = (label, columns, rows) =>
  h(
    "div",
    { class: "scroll", "data-key": "table", tabindex: "0", role: "group", "aria-label": label },
    h("table", null, h("thead", null, h("tr", null, columns.map((name) => h("th", { scope: "col" }, name)))), h("tbody", null, rows)),
  );

/** Which parts of this program would be lost with a region, and what that means. */
export function partsThere({ observers, observers_elsewhere: elsewhere, observers_unplaced: unplaced, control_database: control, redis }) {
  return [
    observers.length > 0 && [`${observers.length > 1 ? "Observers" : "Observer"} ${observers.map(({ name }) => name).join(", ")}`, withoutThem(observers, elsewhere, unplaced, control)],
    control && ["The control database", "without it no failover begins"],
    redis && ["Redis", "without it each observer shows only what it sees itself"],
  ].filter(Boolean);
}

function withoutThem(observers, elsewhere, unplaced, control) {
  if (elsewhere === 0) {
    return unplaced > 0
      ? `unknown where the others run (${unplaced}): were they here too, nobody would replace a lost primary`
      : "no other one runs elsewhere, so nobody would replace a lost primary";
  }
  if (control) return "the others only watch, for want of the control database";
  return observers.some(({ leads }) => leads) ? "another one leads a few seconds later, if it reaches the control database" : "the others go on";
}

/** All clusters of a region, each in a row; those that would need somebody first. */
export function dark({ clusters, program }) {
  const parts = partsThere(program);
  return [
    parts.length > 0 && h("p", { "data-key": "lost-with-it" }, "Parts of this program stand here too:"),
    parts.length > 0 && h("ul", { "data-key": "parts", id: "parts-there" }, parts.map(([part, means]) => h("li", { "data-key": part }, h("b", null, part), `: ${means}.`))),
    ...darkClusters(clusters),
  ];
}

function darkClusters(clusters) {
  if (clusters.length === 0) return [h("p", { class: "nothing", "data-key": "none" }, "Nothing would change: no cluster has a node here.")];
  const alone = ({ loses_primary: primary, decision, acts_in_ms: actsIn, writes_wait: waits }) => Number(!waits && (!primary || decision.outcome === "FAIL_OVER" || Boolean(actsIn)));
  return [table("What would be done about each cluster", ["Cluster", "Loses", "Outcome", "Promoted", "At risk", "Blocked by"], [...clusters].sort((a, b) => alone(a) - alone(b)).map(row))];
}

const NAMED = 5;

/** All regions with primaries, each in a row. */
export function losses({ items }) {
  if (items.length === 0) return [h("p", { class: "nothing", "data-key": "none" }, "No primary stands in any region.")];
  return [table("What the loss of each region would mean", ["Region", "Primaries", "Replaced", "Need somebody"], items.map(loss))];
}

const loss = ({ region, losing, replaced, need_somebody: stuck }) =>
  h(
    "tr",
    { "data-key": region, "data-region": region, class: stuck.length > 0 ? "row-warning" : null },
    h("th", { scope: "row" }, h("a", { href: regionPath(region) }, region)),
    h("td", { "data-label": "Primaries" }, String(losing)),
    h("td", { "data-label": "Replaced" }, String(replaced)),
    h("td", { "data-label": "Need somebody", "data-wide": true, class: "wraps" }, stuck.length === 0 ? "none" : stuck.slice(0, NAMED).join(", ") + (stuck.length > NAMED ? ` and ${stuck.length - NAMED} more` : "")),
  );

const row = ({ cluster, loses_primary: primary, decision, acts_in_ms: actsIn, writes_wait: waits }) =>
  h(
    "tr",
    { "data-key": cluster, "data-cluster": cluster, "data-outcome": decision.outcome },
    h("th", { scope: "row" }, h("a", { href: clusterPath(cluster) }, cluster)),
    h("td", { "data-label": "Loses" }, primary ? "its primary" : "a standby"),
    h("td", { "data-label": "Outcome", "data-wide": true, title: waits ?? decision.reason }, badge(outcomeLook(decision, actsIn)), waits && [" ", badge({ word: "Confirms no write", icon: "rejecting", tone: "warning" })]),
    h("td", { "data-label": "Promoted", "data-wide": true }, decision.would_promote ?? "nobody"),
    h("td", { "data-label": "At risk", title: decision.loss ?? "" }, lost(decision.bytes_at_risk, decision.loss_excluded)),
    h("td", { "data-label": "Blocked by", "data-wide": true }, decision.vetoes.length === 0 ? "nothing" : decision.vetoes.map(({ guard }) => guard).join(", ")),
  );
