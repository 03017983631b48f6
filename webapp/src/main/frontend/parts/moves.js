// Region evacuation and failback: dialogs, previews and progress.

import { h } from "../lib/dom.js";
import { duration, millis, plural, stamp } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { rpo } from "../lib/incidents.js";
import { clusterPath, incidentPath, path } from "../lib/links.js";
import { phaseWord } from "../lib/words.js";
import { overrideFields, overrides } from "./overrides.js";
import { Reasoned } from "./reasoned.js";

const MOVE = {
  MOVING: ["In progress", "starting", "primary"],
  HELD: ["Paused", "pause", "idle"],
  DONE: ["Completed", "healthy", "good"],
  LEFT_BEHIND: ["Incomplete", "rejecting", "warning"],
};

const MEMBER = {
  WAITING: ["Queued", "stale", "idle"],
  MOVING: ["Moving", "starting", "primary"],
  MOVED: ["Moved", "healthy", "good"],
  LEFT: ["Not moved", "rejecting", "warning"],
  BLOCKED: ["Action required", "rejecting", "warning"],
  CAME_BACK: ["Accepts writes again", "healthy", "good"],
};

const look = (table, state) => {
  const [word, icon, tone] = table[state] ?? [state, "unknown", "unknown"];
  return { word, icon, tone };
};

export const moveBadge = ({ state }) => badge(look(MOVE, state));
export const movePath = ({ id }) => path(`/moves/${encodeURIComponent(id)}`);
/** A policy starts an automatic evacuation, which leaves the region open. */
const isAutomatic = (kind, by) => kind === "EVACUATE" && by?.kind === "rule";
const TITLES = { EVACUATE: (place) => `Evacuate ${place}`, RETURN: (place) => `Fail back to ${place}`, LOSS: (place) => `Primary failures in ${place}` };
export const moveTitle = ({ kind, drill, place, ordered_by: by }) => `${drill ? "Drill: " : ""}${TITLES[kind](place)}${isAutomatic(kind, by) ? " automatically" : ""}`;

/** Returns the text before and after the start time. */
export const begun = ({ kind, reason, ordered_by: by }) => (kind === "LOSS" ? ["detected ", `: ${reason}`] : ["requested ", ` by ${by.name}: ${reason}`]);

/** Lists the available controls. A region outage has none. */
export function choices({ kind, state, closed, clusters, ordered_by: by }) {
  if (kind === "LOSS") return [];
  // Retry is offered early because other clusters may wait a long time. A primary can also return to an evacuated
  // region.
  const left = clusters.some((each) => each.state === "LEFT") && (closed || kind === "RETURN" || isAutomatic(kind, by));
  const emptied = closed && ["DONE", "LEFT_BEHIND"].includes(state);
  const held = state === "HELD";
  const moving = clusters.some((each) => each.state === "MOVING");
  return [state === "MOVING" && "pause", held && "resume", held && !moving && "end", (left || emptied) && "retry"].filter(Boolean);
}

/** The controls that need a confirmation. */
export const CONSEQUENCES = {
  end: { title: "Stop this operation", does: "Stop", means: "Queued clusters are not moved. Clusters that have moved stay where they are, and a closed region stays closed." },
  retry: { title: "Move the remaining primaries", does: "Start switchovers", means: "Every cluster that was not moved, or whose primary has returned, is switched over. Each switchover interrupts writes briefly. No committed data is lost." },
};

/** Returns whether an outage is ongoing. */
const isOut = ({ rto_ms: rto, writable_at: writable }) => rto !== null && writable === null;

/** Returns whether to keep polling. Clusters can still recover after a region outage's record has ended. */
export const changes = ({ move, outages }) => move.ended_at === null || outages.some(isOut);

/** Polling interval. It is longer for an outage, whose report reads many incidents while the server is busy. */
export const period = ({ move }) => (move.kind === "LOSS" ? 5_000 : 1_000);

/**
 * Returns the latest operation and the latest outage, if still relevant.
 * @param moves newest first
 */
export const current = (moves) =>
  [moves.find(({ kind }) => kind !== "LOSS"), moves.find(({ kind }) => kind === "LOSS")].filter((move) => move && (move.closed || !move.ended_at));

/** Dialog text by operation. */
const ORDERS = {
  evacuate: {
    title: "Evacuate region", does: "Evacuate",
    means: "Switches every primary in this region over to the best standby elsewhere, a few at a time. No committed data is lost. The region is then closed: no node in it is promoted until you fail back.",
    none: "This region has no primaries. It will only be closed to promotions.",
  },
  drill: {
    title: "Evacuation drill", does: "Start drill",
    means: "Switches over every primary in this region whose policy allows drills, a few at a time, then fails back automatically. No committed data is lost. The region is closed to promotions until the failback.",
    none: "This region has no primaries to include in a drill.",
  },
  return: {
    title: "Fail back", does: "Fail back",
    means: "Reopens the region and moves back only the primaries that left it. Each cluster switches over as soon as its former primary has caught up.",
    none: "No primaries need to move. The region will only be reopened.",
  },
};

/** The preview covers every cluster of the region, so it is refreshed less often than others. */
const PREVIEW_REFRESH_MS = 5_000;

export class MoveOrder extends Reasoned {
  #kind;
  #region;
  #together = false;
  #hasBlocked = false;
  #domain = { name: "", regions: 1 };

  /**
   * @param kind "evacuate", "drill" or "return"
   * @param region its code
   */
  constructor(kind, region) {
    super(kind);
    this.#kind = kind;
    this.#region = region;
  }

  get #rest() {
    return `/regions/${encodeURIComponent(this.#region)}/${this.#kind}`;
  }

  /**
   * Opens the dialog.
   * @param together whether to include all regions that were evacuated with this one
   * @param domain the failure domain's name and number of regions
   */
  open(together, domain) {
    this.#together = together;
    this.#domain = domain;
    this.#hasBlocked = false;
    super.open();
  }

  /** Returns the request without its reason. */
  #body() {
    return {
      failure_domain: this.#together || this.value("reach") === "domain" || undefined,
      override: overrides(this, this.value("pause") === "long" && "long-pause"),
    };
  }

  #reach() {
    const { name, regions } = this.#domain;
    return this.#kind !== "return" && regions > 1 && h(
      "div",
      { class: "field wide" },
      h("label", { for: `${this.#kind}-reach` }, "Scope"),
      h("select", { name: "reach", id: `${this.#kind}-reach` }, h("option", { value: "region" }, `${this.#region} only`), h("option", { value: "domain" }, `All ${regions} regions in failure domain ${name}`)),
    );
  }

  #pause() {
    return this.#kind === "evacuate" && this.#hasBlocked && h(
      "div",
      { class: "field wide", "data-key": "pause" },
      h("label", { for: "evacuate-pause" }, "Clusters whose standbys are far behind"),
      h("select", { name: "pause", id: "evacuate-pause" }, h("option", { value: "short" }, "Leave them in the region"), h("option", { value: "long" }, "Move them, and accept a long pause")),
    );
  }

  told() {
    const { title, does, means, none } = ORDERS[this.#kind];
    const body = this.#body();
    this.#hasBlocked ||= this.previewed?.clusters.some(({ blocked_by: reason }) => reason !== null);
    return {
      title: `${title}: ${this.#region}${body.failure_domain ? " with its failure domain" : ""}`, does, means, rest: this.#rest, body,
      fields: [this.#reach(), this.#pause(), this.#kind !== "drill" && this.#hasBlocked && overrideFields(this.#kind)],
      preview: { rest: this.#rest, body, refreshMs: PREVIEW_REFRESH_MS, render: (preview) => foresight(preview, none) },
    };
  }

  sent({ move }) {
    location.assign(movePath(move));
  }
}

/** @param none the text shown if no cluster would move */
export function foresight({ clusters, arriving, without_standby: bare, writes_wait: waiting }, none) {
  if (clusters.length === 0) return h("p", null, none);
  const stays = clusters.filter(({ blocked_by: why }) => why !== null);
  const more = Object.entries(arriving).map(([region, count]) => `${count} in ${region}`);
  return h(
    "div",
    { class: "foreseen" },
    h("p", null, h("b", null, `${plural(clusters.length - stays.length, "cluster")} would move`), stays.length > 0 && `, ${stays.length} blocked`, ".", more.length > 0 && ` New primaries: ${more.join(", ")}.`),
    bare.length > 0 && h("p", { class: "doubt" }, `Clusters left without a standby: ${bare.join(", ")}.`),
    waiting.length > 0 && h("p", { class: "doubt" }, `Commits would block while this region's nodes are offline, because too few synchronous standbys remain: ${waiting.join(", ")}.`),
    table("Preview by cluster", ["Cluster", "New primary", "Outage", "Data at risk"], [...stays, ...clusters.filter((each) => !stays.includes(each))].map(expected)),
  );
}

const expected = ({ cluster, target, target_region: region, estimate, blocked_by: why, bytes_at_risk: atRisk, loss_excluded: excluded, loss_limit_bytes: limit }) =>
  h(
    "tr",
    { "data-cluster": cluster, "data-blocked": String(why !== null) },
    h("th", { scope: "row" }, cluster),
    h("td", { "data-label": "New primary", "data-wide": true, class: "wraps" }, why === null ? `${target} (${region})` : h("span", null, badge({ word: "Blocked", icon: "rejecting", tone: "warning" }), ` ${why}`)),
    h("td", { "data-label": "Outage", title: estimate.reason }, why !== null ? "–" : estimate.duration_ms === null ? "unknown" : duration(estimate.duration_ms)),
    h("td", { "data-label": "Data at risk" }, rpo({ new_primary: target, rpo_bytes: atRisk, loss_excluded: excluded, loss_limit_bytes: limit })),
  );

const table = (label, columns, rows) =>
  h(
    "div",
    { class: "scroll", tabindex: "0", role: "group", "aria-label": label },
    h("table", null, h("thead", null, h("tr", null, columns.map((name) => h("th", { scope: "col" }, name)))), h("tbody", null, rows)),
  );

/** Returns why a moving cluster is blocked, or null. */
function blockedBy({ state }, live) {
  const last = state === "MOVING" && live?.phases.at(-1);
  return last?.phase === "BLOCKED" ? last.reason : null;
}

/**
 * Renders one row per cluster on a shared time axis. Clusters that need an operator come first.
 * @param incidents the incidents in the live state
 */
export function members({ move, outages }, incidents, now) {
  const outage = new Map(outages.map((each) => [each.cluster, each]));
  const live = new Map(incidents.map((each) => [each.id, each]));
  const waits = (each) => Number(each.state === "LEFT" || blockedBy(each, live.get(each.incident)) !== null);
  const from = Date.parse(move.ordered_at);
  const axis = { from, lasting: Math.max(1, (move.ended_at ? Date.parse(move.ended_at) : now) - from) };
  return table(
    "Clusters in this operation",
    ["Cluster", "State", "Primary", `Timeline (${duration(axis.lasting)})`, "Outage", "Data loss", "Result"],
    [...move.clusters].sort((a, b) => waits(b) - waits(a)).map((each) => member(move.kind, each, outage.get(each.cluster), live.get(each.incident), axis)),
  );
}

const WIDE = 1000;

/** Renders the bars for a cluster's processing time and write outage. */
function course({ begun_at: begun, ended_at: ended }, { rto_ms: rto, writable_at: writable } = {}, { from, lasting }) {
  const x = (at) => Math.min(1, Math.max(0, (at - from) / lasting)) * WIDE;
  const bar = (name, start, end) => h("rect", { class: name, x: x(start).toFixed(1), width: Math.max(6, x(end) - x(start)).toFixed(1), height: 10 });
  const until = writable ? Date.parse(writable) : from + lasting;
  return h(
    "svg",
    { class: "course", viewBox: `0 0 ${WIDE} 10`, preserveAspectRatio: "none", "aria-hidden": "true" },
    h("rect", { class: "ground", width: WIDE, height: 10 }),
    begun && bar("worked", Date.parse(begun), ended ? Date.parse(ended) : from + lasting),
    (writable || rto > 0) && bar("outage", writable ? until - (rto ?? 0) : Date.parse(begun), until),
  );
}

function member(kind, each, outage, live, axis) {
  const { cluster, state, home, primary, incident, begun_at: begun } = each;
  const why = blockedBy(each, live);
  const phase = state === "MOVING" && why === null && live?.phases.at(-1)?.phase;
  return h(
    "tr",
    { "data-key": cluster, "data-cluster": cluster, "data-state": state, class: state === "LEFT" || why !== null ? "row-warning" : null },
    h("th", { scope: "row" }, h("a", { href: clusterPath(cluster) }, cluster)),
    h("td", { "data-label": "State" }, h("span", null, badge(look(MEMBER, why === null ? state : "BLOCKED")), phase && h("span", { class: "quiet" }, ` ${phaseWord(phase)}`))),
    h("td", { "data-label": "Primary", "data-wide": true }, h("span", null, primary ?? (state === "CAME_BACK" ? "unknown" : "none"), home && home !== primary && h("span", { class: "quiet" }, ` originally ${home}`))),
    h("td", { "data-label": "Timeline", "data-wide": true, title: begun && stamp(begun) }, course(each, outage, axis)),
    h("td", { "data-label": "Outage" }, millis(outage?.rto_ms ?? live?.rto_ms), outage && isOut(outage) && " so far"),
    h("td", { "data-label": "Data loss" }, lost(outage)),
    h("td", { "data-label": "Result", "data-wide": true, class: "wraps" }, h("span", null, (why ? `${why} ` : became(kind, each)) || (!incident && "–"), incident && h("a", { href: incidentPath(incident) }, "Incident"))),
  );
}

const lost = (outage) => (outage?.writable_at ? rpo({ ...outage, new_primary: outage.cluster }) : "–");

/** Returns details that the status badge does not convey. */
function became(kind, { state, home, said, replaced }) {
  if (state === "WAITING" && !said && kind === "RETURN") return `Waiting for ${home} to catch up and for enough synchronous standbys to stream.`;
  return said && (replaced || !["MOVING", "MOVED"].includes(state)) ? `${said} ` : "";
}
