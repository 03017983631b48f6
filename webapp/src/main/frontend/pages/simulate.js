// Simulation page: the form and recent simulations.

import { start } from "../frame/frame.js";
import { place } from "../lib/dom.js";
import { feed } from "../parts/feed.js";

const fault = place("form:fault");
const lag = place("form:lag_ms");

const draw = (state, now) => feed(place("recent"), state.events.filter(({ type }) => type.startsWith("simulation.")), now);

/** Shows the lag field only for the lag fault. */
function sized() {
  lag.closest(".field").hidden = fault.value !== "lag";
}

fault.addEventListener("change", sized);
sized();
start({ draw });
