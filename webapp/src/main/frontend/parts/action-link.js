// Renders an action of lib/situation.js as a link.

import { h } from "../lib/dom.js";
import { clusterPath, incidentPath, path, regionPath } from "../lib/links.js";
import { mayAct, mayChange } from "../lib/rights.js";

/** Returns false if the user lacks the permission. The cluster page opens a dialog without following the link. */
export function actionLink(cluster, action, style = "button") {
  const href = target(cluster, action);
  return href && h("a", { class: style, href, "data-do": action.does, "data-node": action.node }, action.word);
}

function target(cluster, { does, node, tab, incident, inventory, evacuate }) {
  if (evacuate) return mayAct() && `${regionPath(evacuate)}?do=evacuate`;
  if (tab) return clusterPath(cluster, tab);
  if (incident) return `${incidentPath(incident)}#loss-review`;
  if (does) return mayAct(cluster) && `${clusterPath(cluster)}?do=${does}${node ? `&node=${encodeURIComponent(node)}` : ""}`;
  return mayChange(cluster) && path(`/inventory/clusters/${encodeURIComponent(cluster)}${inventory}`);
}
