// Summary counters on the overview.

import { h } from "../lib/dom.js";
import { bytes, duration, millis } from "../lib/format.js";
import { isOpen, running } from "../lib/incidents.js";
import { asOf } from "../lib/past.js";
import { healthLook, nodeLook } from "../lib/words.js";

export function counters(state) {
  const nodes = state.clusters.flatMap((cluster) => cluster.nodes);
  const of = (tones) => nodes.filter((node) => tones.includes(nodeLook(node.state).tone));
  const healthy = state.clusters.filter((cluster) => healthLook(cluster).tone === "good").length;
  const ready = state.clusters.filter((cluster) => cluster.readiness?.now && !cluster.paused).length;
  const managed = state.clusters.filter((cluster) => !cluster.readiness?.watched_only && cluster.diagnosis.kind !== "FOLLOWING").length;
  const open = state.incidents.filter(running).length;
  const unclosed = state.incidents.filter(isOpen).length - open;
  const last = state.incidents.find(({ rto_ms: rto }) => rto !== null);
  const paused = state.clusters.filter((cluster) => cluster.paused).length;
  return [
    paused > 0 && counter("Clusters paused", number(paused), "no failover", "warning"),
    !asOf() && managed > 0 && counter("Ready for failover", number(ready), `of ${number(managed)}`, ready < managed && "warning"),
    counter("Clusters healthy", number(healthy), `of ${number(state.clusters.length)}`, healthy < state.clusters.length && "warning"),
    counter("Nodes serving", number(of(["primary", "good"]).length), `of ${number(nodes.length)}`),
    unwell("Nodes with warnings", of(["warning", "stale", "unknown"]), "warning"),
    unwell("Nodes down", of(["failed"]), "failed"),
    counter("Active incidents", number(open), unclosed > 0 && `+ ${number(unclosed)} still open`, open > 0 && "failed"),
    counter("Largest lag", bytes(most(nodes, "lag_bytes")), duration(most(nodes, "lag_ms"))),
    counter("Last RTO", last ? millis(last.rto_ms) : "–", last?.cluster),
  ];
}

/** Simulated faults are counted and labeled, but do not color the counter. */
function unwell(name, nodes, tone) {
  const simulated = nodes.filter((node) => node.simulated).length;
  return counter(name, number(nodes.length), simulated > 0 && `${number(simulated)} simulated`, nodes.length > simulated && tone);
}

const number = (value) => value.toLocaleString("en");
const most = (nodes, field) => nodes.reduce((max, node) => (node[field] === null ? max : Math.max(max, node[field])), null);

const counter = (name, value, detail, tone) =>
  h(
    "div",
    { class: `counter${tone ? ` count-${tone}` : ""}`, "data-key": name },
    h("dt", null, name),
    h("dd", null, h("b", null, value), detail && h("span", { class: "quiet" }, ` ${detail}`)),
  );
