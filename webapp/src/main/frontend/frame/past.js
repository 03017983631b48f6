// Historical view of the overview, cluster and region pages.

import { h, on, place, show } from "../lib/dom.js";
import { moment, utc } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask } from "../lib/links.js";
import { written } from "../lib/past.js";
import { setting } from "../lib/settings.js";
import { readable, zoneName } from "./times.js";

/** Replaces the live connection with a single request for the historical state. */
export class PastLink {
  /** The load error, or null. */
  problem = null;

  /**
   * Loads the state.
   * @param past the point in time
   * @param heard receives the state as a snapshot message
   * @param changed is called if loading fails
   */
  constructor(past, heard, changed) {
    ask(`/status?as_of=${encodeURIComponent(past.text)}`).then(
      (picture) => heard({ type: "snapshot", epoch: "past", seq: 0, at: new Date(past.ms).toISOString(), ...picture }),
      (refusal) => {
        this.problem = refusal.errors.map(({ reason }) => `The time ${reason}.`).join(" ") || refusal.message;
        changed();
      },
    );
  }
}

export const pastStatus = () => [h("span", { class: "dot frozen" }), h("span", { class: "word" }, "Historical view")];

/** Renders the banner that marks a historical view and links to the live one. */
export function pastNotice(past, link) {
  const now = new URLSearchParams(location.search);
  now.delete("at");
  const back = `${location.pathname}${now.size > 0 ? `?${now}` : ""}`;
  return [
    h(
      "p",
      { class: "notice past-notice", "data-key": "past", id: "past-notice" },
      badge({ word: "Historical view", icon: "stale", tone: "stale" }),
      link.problem
        ? h("span", { role: "alert" }, readable(link.problem))
        : h("span", null, "As of ", h("b", null, h("time", { datetime: past.text }, utc(past.ms))), `, ${moment(past.ms, Date.now(), true)} ${where()}. This view is read-only.`),
      h("a", { href: back, "data-do": "now" }, "Back to live view"),
    ),
  ];
}

const where = () => `in ${zoneName()}`;

/** Sets up the time picker and keeps the selected time in breadcrumb links. */
export function startPast(past) {
  if (past) for (const link of document.querySelectorAll(".trail a")) link.search = location.search;
  const dialog = place("past");
  if (!dialog) return;
  const field = dialog.querySelector("[name=moment]");
  const wrong = place("past-wrong");
  on("click", "[data-do=past]", () => {
    field.value ||= local(past?.ms || Date.now() - 60_000);
    show(place("past-zone"), `Enter the time ${where()}.`);
    dialog.showModal();
    field.focus();
  });
  on("submit", "form", (form, event) => {
    event.preventDefault();
    const at = written(field.value, setting("zone"));
    if (!at || Date.parse(at) > Date.now()) {
      wrong.hidden = false;
      show(wrong, at ? "This time is in the future." : "Enter a date and time.");
      return;
    }
    const search = new URLSearchParams(location.search);
    search.set("at", at);
    location.search = search;
  }, dialog);
}

/** Formats a time for a datetime-local input. */
function local(ms) {
  const date = new Date(ms);
  const shift = setting("zone") === "utc" ? 0 : date.getTimezoneOffset() * 60_000;
  return new Date(ms - shift).toISOString().slice(0, 19);
}
