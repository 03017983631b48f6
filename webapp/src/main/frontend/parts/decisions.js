// Renders an incident's decisions with their rules, votes and blockers.

import { h } from "../lib/dom.js";
import { bytes, readableTimes, time, words } from "../lib/format.js";
import { icon } from "../lib/icons.js";
import { mergedEvents } from "../lib/incident-summary.js";
import { diagnosisLook } from "../lib/words.js";

const decided = ({ payload, actor }) => actor.kind === "rule" || Boolean(payload?.rule);

/** @param missing why not all events are known; null when they are */
export function decisions(events, now, missing) {
  const found = mergedEvents(events.filter(decided).reverse());
  if (found.length === 0) return [h("p", { class: "nothing", "data-key": "none" }, missing ?? "No decisions were recorded for this incident.")];
  return found.map((event) => decision(event, now));
}

function decision(event, now) {
  const { rule, votes, vetoes, candidates, lifted, loss, loss_bytes: lossBytes } = event.payload;
  return h(
    "article",
    { class: "decision", "data-key": event.id, "data-rule": rule ?? event.actor.name },
    h("header", null, h("code", { class: "rule" }, rule ?? event.actor.name), h("span", { class: "type" }, words(event.type)), h("span", { class: "quiet" }, time(event.at, now, true), event.count > 1 && `, ${event.count} times`)),
    h("p", null, readableTimes(event.reason)),
    list("Votes", votes, ({ observer, diagnosis }) => [h("b", null, observer), ` reports ${diagnosisLook(diagnosis).word.toLowerCase()}`]),
    list("Blocked by", vetoes, (veto) => (veto.guard ? [h("code", null, veto.guard), ` ${veto.reason}`, veto.override && h("span", { class: "quiet" }, `; ${veto.override}`)] : h("code", null, veto))),
    list("Overridden by the operator", lifted, (veto) => h("code", null, veto.guard ?? veto)),
    list("Candidates", candidates, candidate),
    loss && h("p", { class: "quiet" }, `Data loss: ${loss}`, lossBytes > 0 && ` (${bytes(lossBytes)})`),
  );
}

export const candidate = ({ node, position, eligible, blocked_by: why, synchronous }) => [
  icon(eligible === false || why ? "rejecting" : "healthy"),
  " ",
  h("b", null, node),
  synchronous && " synchronous,",
  position && [" at ", h("code", null, position)],
  why && h("span", { class: "quiet" }, `: ${why}`),
];

export const list = (title, items, told) =>
  items?.length > 0 && [h("h3", null, title), h("ul", null, items.map((item) => h("li", null, told(item))))];
