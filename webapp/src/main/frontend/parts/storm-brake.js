// Button and dialog that release the mass-failover circuit breaker.

import { h, on } from "../lib/dom.js";
import { capitalized } from "../lib/format.js";
import { mayAct } from "../lib/rights.js";
import { Reasoned } from "./reasoned.js";

const PART = "storm_brake";

class Release extends Reasoned {
  constructor() {
    super("storm-brake");
  }

  told() {
    return {
      title: "Release the mass-failover circuit breaker", does: "Release circuit breaker", rest: "/circuit-breaker/release",
      preview: { rest: "/circuit-breaker", render: ({ reason }) => h("p", null, capitalized(reason, []), ".") },
      means: "Allows automatic failover of the currently failing clusters on all instances. First confirm that their primaries are down, and not just unreachable from Failover Dashboard. Later failures can trip the circuit breaker again.",
    };
  }
}

let release = null;

export function startStormBrake() {
  on("click", "[data-do=release]", () => (release ??= new Release()).open());
}

/** Renders the release button. Returns null for other notices and for users without permission. */
export const releaseButton = ({ part }) =>
  part === PART && mayAct() ? h("button", { type: "button", class: "button strong", "data-do": "release" }, "Release …") : null;
