// Rows of the overview's cluster table.

import { h } from "../lib/dom.js";
import { bytes, duration } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { clusterPath } from "../lib/links.js";
import { clusterTone, NETWORK_DEGRADED, PAUSED, serviceLook } from "../lib/words.js";
import { tags } from "./tags.js";
import { protectionLook } from "./verdict.js";

/** A sparkline spans at least 1 MB, so that a few bytes of lag do not look like a spike. */
const MIN_SCALE_BYTES = 2 ** 20;

/** @param trend the cluster's item of GET /trends, if it is loaded */
export function clusterRow(cluster, trend) {
  const primary = cluster.nodes.find(({ name }) => name === cluster.primary);
  const standbys = cluster.nodes.filter((node) => node !== primary);
  const most = (field) => standbys.reduce((max, node) => (node[field] === null ? max : Math.max(max ?? 0, node[field])), null);
  return h(
    "tr",
    { class: `row-${clusterTone(cluster)}`, "data-cluster": cluster.name, "data-diagnosis": cluster.diagnosis.kind },
    h("th", { scope: "row" }, h("a", { href: clusterPath(cluster.name) }, cluster.name)),
    h("td", { "data-label": "Service", "data-wide": true, title: cluster.diagnosis.evidence }, h("span", null, badge(serviceLook(cluster)), cluster.degradation && note(NETWORK_DEGRADED))),
    h("td", { class: "now-only", "data-label": "Protection", "data-wide": true }, h("span", null, badge(protectionLook(cluster)), cluster.paused && note(PAUSED))),
    h("td", { "data-label": "Primary" }, primary ? h("span", null, primary.name, " ", h("code", { class: "quiet" }, primary.region)) : "none"),
    h("td", { "data-label": "Standbys", "data-wide": true }, h("span", null, streaming(standbys), h("span", { class: "quiet" }, mode(standbys)))),
    h("td", { class: "number", "data-label": "Lag", "data-wide": true }, h("span", null, most("lag_bytes") === null ? "–" : `${bytes(most("lag_bytes"))} · ${duration(most("lag_ms"))}`, trend && sparkline(trend.lag_bytes))),
    h("td", { class: "tags-cell", "data-label": "Tags", "data-wide": "true" }, cluster.tags?.length > 0 ? h("span", { class: "tags" }, tags(cluster.tags)) : "none"),
  );
}

const note = ({ word }) => h("span", { class: "quiet" }, word);

function streaming(standbys) {
  if (standbys.length === 0) return "none";
  const good = standbys.filter((node) => node.streaming).length;
  return good === standbys.length ? `${good} streaming` : h("b", { class: "doubt" }, `${good} of ${standbys.length} streaming`);
}

function mode(standbys) {
  const states = standbys.map((node) => node.sync_state).filter(Boolean);
  return states.length > 0 && (states.some((state) => state === "sync" || state === "quorum") ? " synchronous" : " asynchronous");
}

/** Intervals without a measurement are gaps, not zeros. */
function sparkline(values) {
  const known = values.filter((value) => value !== null);
  const peak = Math.max(0, ...known);
  const y = (value) => (18 - (16 * value) / Math.max(peak, MIN_SCALE_BYTES)).toFixed(1);
  const line = values.map((value, at) => (value === null ? "" : `${at === 0 || values[at - 1] === null ? "M" : "L"}${at * 4} ${y(value)}h2`)).join("");
  const title = known.length > 0 ? `Highest lag in the last 10 minutes: ${bytes(peak)}` : "No lag was measured in the last 10 minutes";
  return h("svg", { class: "sparkline", viewBox: `0 0 ${values.length * 4} 20`, role: "img" }, h("title", null, title), h("path", { d: line }));
}
