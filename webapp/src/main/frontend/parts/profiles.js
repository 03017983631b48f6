// How many past suspicions each timing profile would have turned into a failover.

import { h } from "../lib/dom.js";
import { plural } from "../lib/format.js";

const COLUMNS = [["failovers", "Failover"], ["no_failover", "No failover"], ["undetermined", "Undetermined"]];

export function profileComparison({ suspicions, complete, profiles }) {
  return [
    h("p", null, `The stored history of the last 90 days has ${plural(suspicions, "suspected primary failure")}.`),
    suspicions > 0 && h(
      "table",
      null,
      h("thead", null, h("tr", null, h("th", { scope: "col" }, "Profile"), COLUMNS.map(([, label]) => h("th", { scope: "col", class: "number" }, label)))),
      h("tbody", null, profiles.map(row)),
    ),
    profiles.some(({ undetermined }) => undetermined > 0) && h("p", { class: "quiet" }, "Undetermined: history does not show the primary's state at the end of that profile's wait, for example because it had already been replaced."),
    !complete && h("p", { class: "quiet" }, "The counts are incomplete: only readable records among the newest 2,000 are replayed."),
  ];
}

const row = (outcome) =>
  h("tr", { "data-profile": outcome.profile }, h("th", { scope: "row" }, outcome.profile), COLUMNS.map(([key, label]) => h("td", { class: "number", "data-label": label }, String(outcome[key]))));
