// Results of an incident's fence command and hooks.

import { h, place, show } from "../lib/dom.js";
import { millis, time } from "../lib/format.js";

/** @param events of one incident, newest first */
export function commands(events, now) {
  const finished = events.filter(({ type }) => type === "failover.command_finished").reverse();
  place("commands").hidden = finished.length === 0;
  show(place("command-results"), finished.map((event) => result(event, now)));
}

const result = ({ id, at, reason, payload }, now) =>
  h(
    "div",
    { class: "command-result", "data-key": id },
    h("b", null, reason[0].toUpperCase() + reason.slice(1)),
    h("div", { class: "quiet" }, time(at, now, true), ` · ${payload.executable} · ${millis(payload.duration_ms)}`),
    payload.output && h("div", { class: "statement" }, h("code", null, payload.output)),
  );
