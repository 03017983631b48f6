// Renders the status and steps of an operation.

import { h } from "../lib/dom.js";
import { clock, millis, utc } from "../lib/format.js";
import { badge } from "../lib/icons.js";

const STATES = {
  AWAITS_APPROVAL: ["Awaiting approval", "stale", "stale"],
  DENIED: ["Denied", "rejecting", "warning"],
  WAITING: ["Waiting", "stale", "stale"],
  RUNNING: ["Running", "starting", "primary"],
  COMPLETED: ["Completed", "healthy", "good"],
  REFUSED: ["Refused", "rejecting", "warning"],
  ABANDONED: ["Aborted", "rejecting", "failed"],
  EXPIRED: ["Expired", "stale", "warning"],
};

/** Step descriptions. */
const STEPS = {
  QUIESCE: "stop client writes", CUT: "detach from the former primary", PROMOTE: "promote to primary",
  REPOINT: "replicate from the new primary", PROVE: "verify with a test write", PUBLISH: "route clients to this node",
  RESTORE: "restore primary_conninfo", RELEASE: "accept writes again", FENCE: "reject writes, if it is reachable", LIFT: "accept writes again",
  UNFENCE: "accept writes again",
};

function underWay({ state, approval, progress: detail }) {
  if (state === "AWAITS_APPROVAL") return `Another user must approve by ${clock(approval.until)}: ${approval.loss}`;
  if (detail) return `In progress: ${detail}`;
  return state === "WAITING" ? "Queued for the leader instance" : "In progress";
}

export function progress(operation, incidentPath) {
  const [word, icon, tone] = STATES[operation.state] ?? [operation.state, "unknown", "unknown"];
  return h(
    "div",
    { class: "progress", "data-state": operation.state, role: "status" },
    h("p", null, badge({ word, icon, tone }), " ", h("b", null, operation.outcome ?? underWay(operation))),
    operation.outage_ms > 0 && operation.expected_outage_ms > 0 &&
      h("p", { "data-key": "outage" }, `Write outage: ${millis(operation.outage_ms)} (predicted: ${millis(operation.expected_outage_ms)})`),
    h("ol", { class: "steps" }, operation.steps.map((step) =>
      h("li", { "data-step": step.step }, h("time", { datetime: step.intended_at, title: utc(step.intended_at) }, clock(step.intended_at, true)), h("span", null, h("b", null, step.node), ` ${STEPS[step.step] ?? ""}`)))),
    operation.incident && h("p", null, h("a", { href: incidentPath(operation.incident) }, "Open the incident")),
  );
}
