// Event feed, newest first.

import { h, showList } from "../lib/dom.js";
import { calendar, moment, readableTimes, time, words } from "../lib/format.js";
import { clusterPath, incidentPath, regionPath } from "../lib/links.js";

/**
 * Renders the feed.
 * @param own whether all events belong to one stream, whose name is then omitted
 * @param none the empty state text
 */
export function feed(element, events, now, own = false, none = "No events yet.") {
  if (events.length === 0) {
    showList(element, [none], (text) => text, () => 0, (text) => h("li", { class: "nothing" }, text));
    return;
  }
  const today = calendar(now);
  // Widens the time column if the oldest event needs a date.
  element.classList.toggle("dated", moment(events.at(-1).at, now).includes(" "));
  showList(element, events, ({ id }) => id, () => today, (event) => entry(event, now, own));
}

function entry(event, now, own) {
  return h(
    "li",
    { class: tone(event), "data-type": event.type },
    time(event.at, now, true),
    h("span", { class: "what" }, !own && [subject(event.stream), " "], readableTimes(event.reason)),
    event.incident ? h("a", { class: "type", href: incidentPath(event.incident) }, words(event.type)) : h("span", { class: "type" }, words(event.type)),
  );
}

const PAGES = { cluster: clusterPath, region: regionPath };

function subject(stream) {
  const [kind, name] = [stream.slice(0, stream.indexOf(":")), stream.slice(stream.indexOf(":") + 1)];
  return PAGES[kind] ? h("a", { class: "stream", href: PAGES[kind](name) }, name) : h("span", { class: "stream" }, name);
}

/** Event types highlighted as failures. */
const WORST = new Set(["incident.confirmed", "incident.blocked", "cluster.commits_stalled", "cluster.writes_stalled"]);

function tone({ type, payload }) {
  if (type.startsWith("failover.step_")) return "minor";
  if (WORST.has(type) || payload?.to === "DOWN") return "mark-failed";
  if (type.startsWith("incident.")) return "mark-incident";
  return "plain";
}
