// Reliability table: availability against the objective, remaining error budget and recovery times.

import { h } from "../lib/dom.js";
import { bytes, duration, millis } from "../lib/format.js";
import { ask, clusterPath } from "../lib/links.js";

const DAY_MS = 86_400_000;

/** Loads the figures for the given number of days. */
export const load = (days, now) => ask(`/reliability?from=${new Date(now - days * DAY_MS).toISOString()}`);

/** The API's budget covers only the monitored time, which one drill would use up on a new cluster's first day. */
const budgetLeft = (cluster, days) => Math.round(days * DAY_MS * (1 - cluster.objective)) - cluster.downtime_ms;

export const row = (cluster, days) => rowWith(cluster, budgetLeft(cluster, days));

/** Sorts the clusters that have exceeded their error budget first, and keeps the order of the others. */
export const exceededFirst = (clusters, days) => clusters.toSorted((a, b) => Math.min(0, budgetLeft(a, days)) - Math.min(0, budgetLeft(b, days)));

const rowWith = (cluster, budgetLeftMs) =>
  h(
    "tr",
    { "data-cluster": cluster.cluster, class: budgetLeftMs < 0 ? "row-failed" : null },
    h("th", { scope: "row" }, h("a", { href: clusterPath(cluster.cluster) }, cluster.cluster)),
    h("td", { class: "number", "data-label": "Availability", "data-wide": true }, h("div", null, availability(cluster))),
    h("td", { class: "number", "data-label": "Write downtime" }, duration(cluster.downtime_ms)),
    h("td", { class: "number", "data-label": "Error budget left" }, budgetLeftMs < 0 ? `exceeded by ${duration(-budgetLeftMs)}` : duration(budgetLeftMs)),
    h("td", { class: "number", "data-label": "Incidents" }, String(cluster.incidents)),
    h("td", { class: "number", "data-label": "MTTR" }, duration(cluster.mttr_ms)),
    h("td", { class: "number", "data-label": "RTO p50 / p95" }, spread(cluster.rto_ms, millis)),
    h("td", { class: "number", "data-label": "RPO p50 / p95" }, spread(cluster.rpo_bytes, bytes)),
  );

function availability(cluster) {
  if (cluster.monitored_ms === 0) return "Not monitored";
  const missed = cluster.availability < cluster.objective && `below ${Number((cluster.objective * 100).toFixed(4))} %`;
  return [
    percent(cluster.availability),
    missed && h("span", { class: "role" }, missed),
    h("div", { class: "quiet" }, `${duration(cluster.monitored_ms)} monitored`),
  ];
}

const spread = (figures, told) => (figures ? `${told(figures.p50)} / ${told(figures.p95)}` : "–");

/** Rounds down, so that any downtime shows as less than 100 %. */
function percent(share) {
  if (share === 1) return "100 %";
  return `${(Math.floor(share * 1e6) / 1e4).toFixed(4).replace(/0{1,3}$/, "")} %`;
}
