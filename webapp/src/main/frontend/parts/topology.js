// Replication topology of a cluster: the primary and its standbys.

import { h } from "../lib/dom.js";
import { bytes, duration, since } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { regionPath } from "../lib/links.js";
import { nodeLook } from "../lib/words.js";
import { ordered, role } from "./node-table.js";
import { simulatedBadge } from "./simulations.js";

/** Tones for which the last-seen time is shown. */
const AGED = new Set(["unknown", "stale"]);

/**
 * @param now server time in epoch ms; null to omit ages, as in a historical view
 * @param options.definition the cluster's inventory entry, for the addresses
 * @param options.actions renders the actions of a node
 */
export function topology(cluster, now, options = {}) {
  const nodes = ordered(cluster);
  const primary = nodes[0]?.name === cluster.primary ? nodes.shift() : null;
  return h(
    "div",
    { class: "tree", "data-key": "tree" },
    primary ? box(cluster, primary, now, options) : h("div", { class: "box none" }, h("b", null, "No primary"), h("span", { class: "quiet" }, "writes are unavailable")),
    h("ul", { class: "branches" }, nodes.map((node) => branch(cluster, node, now, options))),
  );
}

function branch(cluster, node, now, options) {
  const { tone } = nodeLook(node.state);
  return h(
    "li",
    { class: `branch line-${tone}`, "data-key": node.id },
    h("span", { class: "wire" }, h("span", { class: "told" }, wire(node))),
    box(cluster, node, now, options),
  );
}

function wire(node) {
  if (node.sync_state === null) return "not streaming";
  return [h("b", null, node.sync_state), h("br"), `${bytes(node.lag_bytes)} · ${duration(node.lag_ms)}`];
}

function box(cluster, node, now, { definition, actions }) {
  const look = nodeLook(node.state);
  const { host, port } = definition?.nodes.find(({ name }) => name === node.name) ?? {};
  return h(
    "div",
    { class: `box edge-${look.tone}`, id: node.name, "data-box": node.name, "data-state": node.state },
    h("div", { class: "box-head" }, h("b", null, node.name), badge(look), simulatedBadge(node), actions?.(cluster, node)),
    h(
      "span",
      { class: "quiet" },
      host && [h("code", { class: "address" }, `${host.includes(":") ? `[${host}]` : host}:${port}`), " · "],
      h("a", { href: regionPath(node.region) }, node.region),
      ` · ${role(cluster, node)} · timeline ${node.timeline ?? "–"}`,
      now && AGED.has(look.tone) && [" · last seen ", since(node.last_answer_at, now)],
    ),
  );
}
