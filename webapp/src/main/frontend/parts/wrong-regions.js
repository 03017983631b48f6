// Lists unhealthy regions by name, because they are hard to find in a large grid.

import { h } from "../lib/dom.js";
import { inState, STATES } from "../lib/fleet.js";
import { plural } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { regionPath } from "../lib/links.js";

/** Maximum number listed per state. A link leads to the rest. */
const NAMED = 8;
const LOOKS = { failed: { icon: "down", tone: "failed" }, doubt: { icon: "warning", tone: "warning" } };

/** @param regions the worst first */
export const wrongRegions = (regions) =>
  STATES.filter(([state]) => LOOKS[state]).map(([state, word]) => {
    const found = regions.filter(({ look }) => inState(look, state));
    const more = found.length - NAMED;
    return found.length > 0 && h(
      "li",
      { "data-key": state, "data-state": state },
      badge({ word, ...LOOKS[state] }),
      found.slice(0, NAMED).map(named),
      more > 0 && h("a", { href: rest(state), class: "more" }, `and ${plural(more, "more region")}`),
    );
  });

const named = ({ region, look, simulated }) =>
  h("a", { href: regionPath(region.code), "data-key": region.code, title: `${region.name}: ${look.word}` }, region.code, simulated.length > 0 && h("span", { class: "quiet" }, ` (simulated ${simulated.join(", ")})`));

/** Returns the URL of the overview filtered by a state. */
function rest(state) {
  const asked = new URLSearchParams(location.search);
  asked.set("state", state);
  return `?${asked}`;
}
