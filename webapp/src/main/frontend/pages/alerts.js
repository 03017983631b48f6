// Alerts page.

import { start } from "../frame/frame.js";
import { h, on, place, show } from "../lib/dom.js";
import { byName, tagsOf } from "../lib/fleet.js";
import { mayAct } from "../lib/rights.js";
import { alerts, startAlerts } from "../parts/alerts.js";
import { FilteredSilence } from "../parts/silences.js";
import { WhatIf } from "../parts/what-if.js";

let live = null;

/** Lists the values by which a silence can filter. */
function choices() {
  const { clusters, regions, observers } = live;
  const { open, ended } = asked.answer ?? { open: [], ended: [] };
  const subjects = [...observers.map(({ name }) => `observer ${name}`), ...[...open, ...ended].filter(({ cluster }) => !cluster).map(({ subject }) => subject)];
  return {
    clusters: clusters.map(({ name }) => name).sort(byName),
    severities: ["CRITICAL", "WARNING"],
    kinds: [...place("alert-kinds").options].map(({ value }) => value),
    regions: regions.map(({ code }) => code).sort(byName),
    tags: tagsOf({ regions: [], clusters }),
    subjects: [...new Set(subjects)].sort(byName),
  };
}

start({
  draw(state) {
    live = state;
    show(place("actions"), mayAct() && h("button", { type: "button", class: "button", "data-do": "new-silence" }, "New silence …"));
  },
});
const asked = new WhatIf("/alerts", place("alerts"), alerts);
startAlerts(asked);
const dialog = new FilteredSilence(choices, () => asked.again());
on("click", "[data-do=new-silence]", () => dialog.open());
