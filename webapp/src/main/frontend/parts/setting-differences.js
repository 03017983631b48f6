// The settings in which the standbys differ from the primary.

import { h } from "../lib/dom.js";
import { plural } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { table } from "./what-if.js";

const HARMFUL = { word: "Matters", icon: "warning", tone: "warning" };

const cell = (label, content) => h("td", { "data-label": label, "data-wide": true, class: "wraps" }, content);

const row = ({ name, node, value, primary_value: expected, effect }) =>
  h(
    "tr",
    { "data-key": `${name} ${node}`, "data-parameter": name },
    h("th", { scope: "row" }, name),
    cell("Standby", node),
    cell("Value", h("code", null, value)),
    cell("On the primary", h("code", null, expected)),
    cell("If promoted", effect ? h("span", null, badge(HARMFUL), ` ${effect}`) : h("span", { class: "quiet" }, "No known harm")),
  );

export const settingDifferences = ({ primary, compared, differences }) => [
  h("h2", null, "PostgreSQL settings", h("span", { class: "quiet" }, ` ${plural(differences.length, "difference")}`)),
  differences.length > 0 && table("Settings that differ from the primary", ["Setting", "Standby", "Value", "On the primary", "If promoted"], differences.map(row)),
  h("p", { class: "quiet", "data-key": "scope" }, `Compared ${compared.join(", ")} with ${primary}, except for addresses, file locations and replication roles.`),
];
