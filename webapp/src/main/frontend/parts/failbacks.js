// Notices for failbacks that ended before all primaries were back.

import { h, on } from "../lib/dom.js";
import { plural, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { path } from "../lib/links.js";
import { remember, setting } from "../lib/settings.js";

const INCOMPLETE = { word: "Failback incomplete", icon: "warning", tone: "warning" };
/** Maximum number of clusters named. The rest are counted. */
const MAX_NAMED = 3;

/**
 * Returns the incomplete failbacks, each with the clusters whose primary is still elsewhere. A later evacuation or
 * failback of the region replaces one.
 * @param moves newest first
 */
function incomplete(moves, clusters) {
  const isAway = ({ cluster, state, home }, regions) => {
    const live = state === "LEFT" && home && clusters.find(({ name }) => name === cluster);
    return live && !regions.includes(live.nodes.find(({ name }) => name === live.primary)?.region);
  };
  return moves
    .filter(({ kind, state, regions }, at) => kind === "RETURN" && state === "LEFT_BEHIND" && !moves.slice(0, at).some((later) => later.regions.some((code) => regions.includes(code))))
    .map((move) => ({ move, away: move.clusters.filter((member) => isAway(member, move.regions)).map(({ cluster }) => cluster) }))
    .filter(({ away }) => away.length > 0);
}

/** A retry ends at another time, so its failure is shown again. */
const dismissal = ({ id, ended_at: ended }) => `failback.${id}.${Date.parse(ended)}`;

export const incompleteFailbacks = (moves, clusters, now) =>
  incomplete(moves, clusters)
    .filter(({ move }) => !setting(dismissal(move)))
    .map(({ move, away }) =>
      h(
        "p",
        { class: "notice", "data-key": `failback ${move.id}`, "data-failback": move.place },
        badge(INCOMPLETE),
        h("span", null, `The failback to ${move.place} ended at `, time(move.ended_at, now), ` without ${away.slice(0, MAX_NAMED).join(", ")}`, away.length > MAX_NAMED && ` and ${plural(away.length - MAX_NAMED, "more cluster")}`, "."),
        h("a", { class: "button", href: path(`/moves/${encodeURIComponent(move.id)}`) }, "Review the failback"),
        h("button", { type: "button", class: "button", "data-do": "hide-failback", value: dismissal(move) }, "Hide in this browser"),
      ));

on("click", "[data-do=hide-failback]", ({ value }) => remember(value, "hidden"));
