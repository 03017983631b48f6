// The cause, forecast and remedy for each standby that lags or receives no WAL.
import { h } from "../lib/dom.js";
import { bytes } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { lagAmount, lagLook, lagStatement, STAGES, walRemovalOf } from "../lib/lag.js";
import { nodeLook } from "../lib/words.js";
import { simulatedBadge } from "./simulations.js";
import { copyable } from "./statement.js";

/**
 * Returns false if no standby is behind.
 * @param item the readiness response, or null while it loads
 */
export function lagDetails(nodes, item) {
  const rows = nodes.map((node) => (node.lag_analysis ? lagging : absent)(node, walRemovalOf(item, node.name))).filter(Boolean);
  return rows.length > 0 && [h("h2", null, "Replication lag"), h("ul", { class: "findings" }, rows)];
}

const absent = ({ name, state }, removal) =>
  removal && h("li", { class: "lag-details", "data-key": name }, h("p", null, badge(nodeLook(state)), " ", h("b", null, name)), h("dl", null, retention(removal)));

const retention = ({ state, summary }) => fact("WAL removal", h("span", { class: state !== "RETAINED" && "doubt" }, summary));

function lagging(node, removal) {
  const { name, lag_analysis: analysis, lag_stages: stages } = node;
  const statement = lagStatement(analysis);
  return h(
    "li",
    { class: "lag-details", "data-key": name, "data-cause": analysis.cause },
    h("p", null, badge(lagLook(analysis)), " ", h("b", null, lagAmount(node)), " ", simulatedBadge(node)),
    h("dl", null, fact("Cause", analysis.summary), fact("Forecast", analysis.forecast), removal && retention(removal), fact("What to do", analysis.remedy, statement && copyable(statement, name))),
    stages && stageBars(stages),
  );
}

const fact = (term, ...content) => [h("dt", null, term), h("dd", null, content)];

function stageBars(stages) {
  const total = Math.max(1, STAGES.reduce((sum, { field }) => sum + stages[field], 0));
  const bar = ({ field, label, meaning }) =>
    h(
      "div",
      { "data-stage": field },
      h("span", null, h("b", null, label), ": ", h("span", { class: "quiet" }, meaning)),
      h("span", null, bytes(stages[field])),
      h("svg", { "aria-hidden": "true" }, h("rect", { width: `${Math.round((100 * stages[field]) / total)}%`, height: "100%" })),
    );
  return h("div", { class: "lag-stages", role: "group", "aria-label": "Current lag by stage" }, STAGES.map(bar));
}
