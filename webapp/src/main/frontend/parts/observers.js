// Lists each instance's view of a cluster, which reveals connectivity problems of a single instance.

import { h, showList } from "../lib/dom.js";
import { plural, since } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { diagnosisLook } from "../lib/words.js";

const LOST = { word: "Unresponsive", icon: "stale", tone: "stale" };
const SILENT = { word: "No data", icon: "unknown", tone: "unknown" };

export function observers(holder, all, cluster, now) {
  showList(holder, all, ({ name, started_at }) => `${name} ${started_at}`, (each) => each, (each) => line(each, cluster, now));
}

function line(observer, cluster, now) {
  const sees = observer.sees.find((seen) => seen.cluster === cluster);
  return h(
    "li",
    { "data-observer": observer.name },
    h("strong", null, observer.name),
    observer.here && h("span", { class: "quiet" }, " (this instance)"),
    observer.leads && h("span", { class: "quiet" }, " leader"),
    " ",
    badge(look(observer, sees)),
    " ",
    h("span", { class: "quiet" }, said(observer, sees, now)),
  );
}

function look(observer, sees) {
  if (observer.lost) return LOST;
  return sees ? diagnosisLook(sees.diagnosis) : SILENT;
}

/** Ages are shown only for unresponsive instances, to avoid constant updates. */
function said(observer, sees, now) {
  if (observer.lost) return ["last seen ", since(observer.heard_at, now)];
  if (!sees) return "no monitoring data received";
  if (sees.unusable.length === 0) return sees.evidence;
  const nodes = sees.unusable.map(({ node, kind }) => `${node} (${kind.toLowerCase().replaceAll("_", " ")})`);
  return `${plural(nodes.length, "node")} unavailable: ${nodes.join(", ")}`;
}
