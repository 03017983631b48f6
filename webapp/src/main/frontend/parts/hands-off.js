// Dialogs that pause a cluster, put a node in maintenance, or take a cluster over from another installation.

import { moment } from "../frame/frame.js";
import { h } from "../lib/dom.js";
import { maintained, toMaintain } from "../lib/nodes.js";
import { written } from "../lib/past.js";
import { setting } from "../lib/settings.js";
import { Reasoned, summaryAt } from "./reasoned.js";

const clusterRest = ({ name }) => `/clusters/${encodeURIComponent(name)}`;

/** Duration options in minutes. */
const SPANS = [["60", "1 hour"], ["240", "4 hours"], ["1440", "1 day"], ["at", "Until …"], ["", "Until ended manually"]];
const MINUTE_MS = 60_000;

/** Returns the duration fields and the selected end time. */
function ending(dialog, kind) {
  const chosen = dialog.value("lasts") || (dialog.has("lasts") ? "" : SPANS[0][0]);
  const fields = [
    h("div", { class: "field" }, h("label", { for: `${kind}-lasts` }, "Duration"), h("select", { name: "lasts", id: `${kind}-lasts` }, SPANS.map(([value, word]) => h("option", { value }, word)))),
    chosen === "at" && h("div", { class: "field" }, h("label", { for: `${kind}-until` }, setting("zone") === "utc" ? "Until (UTC)" : "Until"), h("input", { type: "datetime-local", name: "until", id: `${kind}-until`, required: true })),
  ];
  if (chosen === "") return { fields, until: null };
  if (chosen !== "at") return { fields, until: new Date(moment() + Number(chosen) * MINUTE_MS).toISOString() };
  return { fields, until: written(dialog.value("until"), setting("zone")) };
}

/** Dialog that pauses or resumes a cluster. */
export class Pause extends Reasoned {
  /** @param cluster returns the current cluster state */
  constructor(cluster) {
    super("pause", cluster);
  }

  told(cluster) {
    const title = cluster.paused ? "Resume automatic actions" : "Pause automatic actions";
    const rest = `${clusterRest(cluster)}/${cluster.paused ? "resume" : "pause"}`;
    const { fields, until } = cluster.paused ? {} : ending(this, "pause");
    const danger = this.previewed?.fails_over;
    return {
      fields, body: { until }, rest, preview: summaryAt(`${rest}-preview`), danger, does: danger ? "Resume and fail over" : title, title: `${title}: ${cluster.name}`,
      means: cluster.paused ? "Automatic actions resume according to the policy. If Patroni manages the cluster, Patroni is resumed too." : "Monitoring continues, but the primary cannot be replaced, automatically or manually, until you resume. If Patroni manages the cluster, Patroni is paused too. CloudNativePG is not paused.",
    };
  }
}

/** Begins or ends the maintenance of a node. */
export class Maintenance extends Reasoned {
  #meant;

  /** @param cluster returns the current cluster state */
  constructor(cluster) {
    super("maintenance", cluster);
  }

  /** @param node the name of the node to preselect; optional */
  open(node) {
    this.#meant = node;
    super.open();
  }

  told(cluster) {
    const node = toMaintain(cluster, this.value("node") || this.#meant);
    const over = maintained(node);
    const { fields, until } = over ? {} : ending(this, "maintenance");
    const rest = `${clusterRest(cluster)}/nodes/${encodeURIComponent(node.name)}/maintenance`;
    const danger = over && this.previewed?.fails_over;
    return {
      title: `Maintenance: ${cluster.name}`, danger, does: danger ? "End maintenance and fail over" : over ? "End maintenance" : "Start maintenance",
      rest, body: { on: !over, until }, preview: summaryAt(`${rest}-preview?on=${!over}`),
      means: over ? "Automatic actions apply to the node again." : "Monitoring continues. A standby in maintenance is not promoted, detached or repointed. A primary in maintenance is not failed over.",
      fields: [h("div", { class: "field wide" }, h("label", { for: "maintenance-node" }, "Node"), h("select", { name: "node", id: "maintenance-node" }, cluster.nodes.map((each) =>
        h("option", { value: each.name, selected: each === node }, `${each.name} (${each.region})${maintained(each) ? ", in maintenance" : ""}`)))), fields],
    };
  }
}

/** Dialog that takes over a cluster managed by another installation. */
export class TakeOver extends Reasoned {
  /** @param cluster returns the current cluster state */
  constructor(cluster) {
    super("take-over", cluster);
  }

  told(cluster) {
    return {
      title: `Take over management of ${cluster.name}`, does: "Take over", rest: `${clusterRest(cluster)}/take-over`, body: {},
      preview: summaryAt(`${clusterRest(cluster)}/take-over-preview`),
      means: "This installation starts managing the cluster in 90 seconds. The other installation then only monitors it. It learns of the change through a node that accepts writes. If no node accepts writes, stop the other installation first.",
    };
  }
}
