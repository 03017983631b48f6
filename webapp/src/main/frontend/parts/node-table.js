// Node table for the cluster and region pages.

import { h, showList } from "../lib/dom.js";
import { bytes, duration, since } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { clusterPath, regionPath } from "../lib/links.js";
import { asOf } from "../lib/past.js";
import { nodeLook } from "../lib/words.js";
import { simulatedBadge } from "./simulations.js";

const TOLD = [
  ["Node", "", "Node name and last reported role"],
  ["State", "", ""],
  ["Place", "", ""],
  ["Sync", "", "Whether commits wait for this standby (pg_stat_replication.sync_state)"],
  ["Lag", "number", "WAL not yet replayed by this standby"],
  ["Delay", "number", "Time by which replay trails the primary"],
  ["Sent", "number", "Last LSN sent to this standby"],
  ["Written", "number", "Last LSN written by this standby"],
  ["Flushed", "number", "Last LSN flushed to disk by this standby"],
  ["Replayed", "number", "Last LSN replayed; for a primary, the current write LSN"],
  ["Timeline", "number", "PostgreSQL timeline ID, which increases with each promotion"],
  ["Round trip", "number", "Duration of the last probe"],
  ["Last seen", "number", "Time since the last response"],
];

/** @param place "Region" on the page of a cluster, "Cluster" on that of a region */
export function nodeTable(holder, place) {
  const body = h("tbody");
  holder.append(
    h(
      "table",
      { class: "nodes" },
      h("thead", null, h("tr", null, TOLD.map(([name, kind, title]) => h("th", { scope: "col", class: kind || null, title: title || null }, name === "Place" ? place : name)))),
      body,
    ),
  );
  return (entries, now) => {
    body.parentElement.classList.toggle("without-streams", entries.every(({ node }) => node.sync_state === null && node.lag_bytes === null));
    showList(body, entries, ({ node }) => node.id, ({ node, cluster }) => cluster ?? node, (entry) => row(entry, place, now));
  };
}

/** Lists the problems of unhealthy nodes as text, because touch devices show no tooltips. */
export const troubles = (nodes) =>
  nodes
    .filter(({ state, detail }) => detail && ["warning", "failed"].includes(nodeLook(state).tone))
    .map(({ name, detail }) => h("p", null, h("b", null, name), `: ${detail}`));

/** Sorts the primary first and keeps the other nodes in a stable order. */
export const ordered = (cluster) => [...cluster.nodes].sort((a, b) => (b.name === cluster.primary) - (a.name === cluster.primary));

function row({ node, cluster }, place, now) {
  const look = nodeLook(node.state);
  const primary = node.name === cluster.primary && node.role === "primary";
  return h(
    "tr",
    { class: `row-${look.tone}`, "data-node": node.name, "data-state": node.state, id: node.name },
    h("th", { scope: "row" }, h("span", { class: "node" }, node.name), h("span", { class: "role" }, role(cluster, node))),
    h("td", { "data-label": "State", title: node.detail }, badge(look), simulatedBadge(node)),
    h("td", { "data-label": place }, place === "Region" ? h("a", { href: regionPath(node.region) }, node.region) : h("a", { href: clusterPath(cluster.name) }, cluster.name)),
    h("td", { "data-label": "Sync", "data-empty": !node.sync_state }, node.sync_state ?? "–"),
    number("Lag", primary ? "–" : bytes(node.lag_bytes)),
    number("Delay", primary ? "–" : duration(node.lag_ms)),
    lsn("Sent", node.sent),
    lsn("Written", node.written),
    lsn("Flushed", node.flushed),
    lsn("Replayed", node.replayed),
    number("Timeline", node.timeline === null ? "–" : String(node.timeline)),
    number("Round trip", duration(node.round_trip_ms)),
    // A historical view has this value only if a sample exists.
    number("Last seen", asOf() && !node.last_answer_at ? "–" : since(node.last_answer_at, now)),
  );
}

/** A node that is down keeps its last reported role. */
export const role = (cluster, { name, role: told }) => (told === "primary" && name !== cluster.primary ? "former primary" : told);

const number = (label, content) => h("td", { class: "number", "data-label": label, "data-empty": content === "–" }, content);
const lsn = (label, value) => h("td", { class: "number", "data-label": label, "data-wide": true, "data-empty": !value }, value ? h("code", null, value) : "–");
