// Connection status and notices about degraded components.

import { h } from "../lib/dom.js";
import { duration, plural } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { begunSince } from "../lib/incidents.js";
import { releaseButton } from "../parts/storm-brake.js";

const FRESH_MS = 3_000;

export const fresh = (link) => link.status === "live" && link.age() < FRESH_MS;

/** @param frozenFor for how many ms the page has been frozen; null when it is not */
export function linkStatus(link, state, frozenFor) {
  const told = (dot, word, ms) => [
    h("span", { class: `dot ${dot}` }),
    h("span", { class: "word" }, word),
    h("span", { class: "age" }, ms < 60_000 ? `${(ms / 1000).toFixed(1)} s` : duration(ms)),
  ];
  if (frozenFor !== null) return told("frozen", "Frozen", frozenFor);
  if (fresh(link)) return told("live", "Live", link.age());
  if (state.loaded && link.status === "live") return told("lost", "Stale", link.age());
  return told("lost", state.loaded ? "Reconnecting" : "Connecting", link.age());
}

const LABELS = { storm_brake: "Circuit breaker", redis: "Live state not shared" };

/** An outage of the control database is the more serious one, and in a group the cause of the other. */
const causes = (parts) => (parts.some(({ part }) => part === "control_database") ? parts.filter(({ part }) => part !== "redis") : parts);

const named = ({ part }) => LABELS[part] ?? `${part[0].toUpperCase()}${part.slice(1).replaceAll("_", " ")}`;

/**
 * Renders notices for stale data and degraded components.
 * @param frozen the frozen state, or null
 */
export function notices(link, state, frozen) {
  const begun = frozen ? begunSince(frozen.incidents, state.incidents) : 0;
  return [
    begun > 0 && h(
      "p",
      { class: "notice", "data-key": "begun", id: "begun" },
      badge({ word: "Frozen", icon: "pause", tone: "stale" }),
      h("span", null, `${plural(begun, "incident")} started since the page was frozen.`),
      h("button", { type: "button", class: "button strong", "data-do": "unfreeze" }, "Resume updates"),
    ),
    state.loaded && !fresh(link) && h(
      "p",
      { class: "notice", "data-key": "stale", id: "stale" },
      badge({ word: "Not live", icon: "stale", tone: "stale" }),
      // The seconds go by unannounced: a screen reader says once that the page is not live.
      h("span", { "aria-live": "off" }, `Showing data ${Math.floor(link.age() / 1000)} s old. ${link.status === "live" ? "Waiting for updates" : "Reconnecting"} …`),
    ),
    ...causes(state.degraded).map((part) =>
      h(
        "p",
        { class: "notice", "data-key": part.part },
        badge({ word: named(part), icon: "warning", tone: "warning" }),
        h("span", null, part.reason),
        releaseButton(part),
      )),
  ];
}
