// The lease gate of a cluster with the goal bounded: its state, and how much of the loss limit is used.

import { h } from "../lib/dom.js";
import { bytes, duration } from "../lib/format.js";
import { gateEffect, gateLook } from "../lib/gate.js";
import { badge } from "../lib/icons.js";

/** Returns false for a cluster without a gate. */
export function gateDetails({ gate }) {
  return Boolean(gate) && [
    h("h2", null, "Loss limit"),
    h("p", null, badge(gateLook(gate)), " ", gateEffect(gate)),
    h("dl", null,
      figure("exposure", "Exposure", `${bytes(gate.exposure_bytes)} of ${bytes(gate.limit_bytes)}`, "Acknowledged, but on no distant standby"),
      figure("exposure-time", "Exposure in time", duration(gate.exposure_ms), "The age of the oldest such WAL"),
      figure("commit-wait", "Wait for the gate", duration(gate.commit_wait_ms), "Of recent commits"),
      figure("slowed", "Commits slowed for", duration(gate.slowed_ms), "Since this instance started")),
  ];
}

const figure = (key, term, value, meaning) => h("div", { "data-key": key }, h("dt", null, term), h("dd", null, h("b", null, value)), h("dd", { class: "quiet" }, meaning));
