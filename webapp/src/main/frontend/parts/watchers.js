// Instance list on the overview.

import { h } from "../lib/dom.js";
import { plural, since } from "../lib/format.js";
import { badge } from "../lib/icons.js";

/** Renders one row per instance. */
export function watchers(state, now) {
  if (state.observers.length === 0) return [h("li", { class: "nothing", "data-key": "alone" }, `Only ${state.observer} is known. No other instance has reported yet.`)];
  return state.observers.map((observer) =>
    h(
      "li",
      { "data-key": observer.name, "data-observer": observer.name },
      h("span", { class: "row" }, h("b", null, observer.name), badge(look(observer)), observer.leads && badge({ word: "Leader", icon: "action", tone: "primary" }), observer.here && h("span", { class: "quiet" }, "(this instance)"), observer.lost && h("span", { class: "quiet end-of-row" }, "last seen ", since(observer.heard_at, now))),
      h("span", { class: "quiet" }, trouble(observer)),
    ));
}

const look = ({ lost }) => (lost ? { word: "Unresponsive", icon: "stale", tone: "stale" } : { word: "Monitoring", icon: "healthy", tone: "good" });

function trouble({ sees }) {
  const bad = sees.filter(({ diagnosis }) => diagnosis !== "HEALTHY" && diagnosis !== "FOLLOWING");
  if (sees.length === 0) return "no monitoring data received";
  return bad.length === 0 ? `monitors ${plural(sees.length, "cluster")}, no node failures` : `reports problems in ${bad.map(({ cluster }) => cluster).slice(0, 5).join(", ")}`;
}
