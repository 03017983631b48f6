// Rows of the overview's cluster table.

import { h } from "../lib/dom.js";
import { bytes, duration, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { clusterPath, path } from "../lib/links.js";
import { clusterLook, nodeLook, PAUSED } from "../lib/words.js";
import { tags } from "./tags.js";

export function clusterRow(cluster, now) {
  const look = clusterLook(cluster);
  const primary = cluster.nodes.find(({ name }) => name === cluster.primary);
  const standbys = cluster.nodes.filter((node) => node !== primary);
  const most = (field) => standbys.reduce((max, node) => (node[field] === null ? max : Math.max(max ?? 0, node[field])), null);
  return h(
    "tr",
    { class: `row-${look.tone}`, "data-cluster": cluster.name, "data-diagnosis": cluster.diagnosis.kind },
    h("th", { scope: "row" }, h("a", { href: clusterPath(cluster.name) }, cluster.name)),
    h("td", { "data-label": "State", title: cluster.diagnosis.evidence }, cluster.paused && look !== PAUSED && badge(PAUSED), badge(look)),
    h("td", { "data-label": "Primary" }, primary ? [h("span", null, primary.name), " ", h("code", { class: "quiet" }, primary.region)] : "none"),
    h("td", { "data-label": "Standbys" }, streaming(standbys)),
    h("td", { class: "number", "data-label": "Lag" }, bytes(most("lag_bytes"))),
    h("td", { class: "number", "data-label": "Delay" }, duration(most("lag_ms"))),
    h("td", { class: "number", "data-label": "Term" }, String(cluster.term)),
    h("td", { class: "number", "data-label": "Since" }, time(cluster.since, now)),
    h("td", { class: "tags-cell", "data-label": "Tags", "data-wide": "true" }, cluster.tags?.length > 0 ? h("span", { class: "tags" }, tags(cluster.tags)) : "none"),
  );
}

function streaming(standbys) {
  if (standbys.length === 0) return "none";
  const good = standbys.filter(({ state }) => nodeLook(state).tone === "good").length;
  return good === standbys.length ? `${good} streaming` : h("b", { class: "doubt" }, `${good} of ${standbys.length} streaming`);
}

export const noCluster = () => [
  "No clusters yet. ",
  h("a", { href: path("/inventory/clusters/discover") }, "Discover one"),
  " from any of its nodes, ",
  h("a", { href: path("/inventory/import") }, "import an inventory"),
  ", or ",
  h("a", { href: path("/inventory/clusters/new") }, "enter one manually"),
  ".",
];
