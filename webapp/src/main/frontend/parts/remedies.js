// Renders the actions that resolve a blocker.

import { h } from "../lib/dom.js";
import { maintained, stopped } from "../lib/nodes.js";

/** For each action: its dialog, its label, and whether it replaces the current dialog. */
const ACTS = {
  RESUME: ["pause", "Resume automatic actions …", false],
  END_MAINTENANCE: ["maintenance", "End maintenance …", false],
  SWITCH_OVER: ["switchover", "Switch over …", true],
  FAIL_OVER: ["failover", "Fail over …", true],
  NAME_PRIMARY: ["adopt", "Designate primary …", true],
  COMMIT_ALONE: ["commit-alone", "Commit without a standby …", true],
};

/** @param obstacle a blocker from a dry run */
export function remedies({ acts, remedy, lift }, cluster) {
  const buttons = acts.filter((act) => ACTS[act]).map((act) => {
    const [does, word, instead] = ACTS[act];
    return h("button", { type: "button", class: "button", "data-do": does, "data-instead": instead, "data-node": does === "maintenance" && cluster.primary }, word);
  });
  const back = acts.includes("START_STANDBY") ? standbys(cluster) : [];
  return [
    ...back,
    buttons.length > 0 && h("p", { class: "remedies" }, buttons),
    back.length + buttons.length === 0 && !lift && remedy && h("p", { class: "quiet" }, remedy[0].toUpperCase(), remedy.slice(1)),
  ];
}

/** Explains how to restore standbys. An operator must start a stopped server on its host. */
function standbys({ nodes, primary }) {
  const others = nodes.filter(({ name }) => name !== primary);
  return [
    ...others.filter(stopped).map(({ name, region }) =>
      h("div", { class: "statement" }, h("span", null, `Start ${name} on its host in ${region}: `), h("code", null, "systemctl start postgresql"), h("button", { type: "button", class: "button", "data-do": "copy", title: `Run on the host of ${name}` }, "Copy"))),
    ...others.filter(maintained).map(({ name }) =>
      h("p", { class: "remedies" }, `${name} is in maintenance. `, h("button", { type: "button", class: "button", "data-do": "maintenance", "data-node": name }, ACTS.END_MAINTENANCE[1]))),
  ];
}
