// Open alerts with their actions, resolved alerts, and silences.

import { h, on } from "../lib/dom.js";
import { duration, ended as sentence, plural, readableTimes, since, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, clusterPath, incidentPath } from "../lib/links.js";
import { mayAct } from "../lib/rights.js";
import { QuickSilence, silence, SILENCED } from "./silences.js";

const LOOK = {
  CRITICAL: { word: "Critical", icon: "down", tone: "failed" },
  WARNING: { word: "Warning", icon: "warning", tone: "warning" },
};
const ENDED = { word: "Resolved", icon: "healthy", tone: "idle" };
const CLOSED = { word: "Closed", icon: "unknown", tone: "idle" };

/** Requests by the id of their alert or silence, kept across renders: empty while pending, otherwise the error. */
const failures = new Map();

const failure = (id) => Boolean(failures.get(id)) && h("span", { class: "doubt", role: "alert" }, failures.get(id));

/** @param all the response of GET /alerts */
export function alerts(all) {
  const { open, ended, silences } = all;
  const now = Date.now();
  return [
    h("p", { class: "sentence", "data-key": "sentence", role: "status" }, open.length === 0 ? "No open alerts." : `${plural(open.length, "alert")} ${open.length === 1 ? "is" : "are"} open`),
    open.length > 0 && h("section", { class: "card", "data-key": "open", "aria-label": "Open alerts" }, h("ul", { class: "findings" }, open.map((alert) => one(alert, now, all)))),
    section("silences", "Silences", silences.map((each) => silenceLine("li", "silence", each, now)), "There are no active silences."),
    section("ended", "Recent history", ended.map(past), "No alerts were resolved recently."),
  ];
}

export const silenceLine = (tag, style, each, now) => h(tag, { class: style, "data-key": each.id, "data-silence": each.id }, silence(each, now), failure(each.id));

const section = (key, title, items, emptyText) =>
  h("section", { class: "card", "data-key": key, "aria-label": title }, h("h2", null, title), items.length > 0 ? h("ul", { class: "findings" }, items) : h("p", { class: "nothing" }, emptyText));

/**
 * Renders an open alert with its remedy, notifications and acknowledgment.
 * @param now the time that the page shows
 * @param all the response of GET /alerts
 */
export const one = (alert, now, all) =>
  h(
    "li",
    { "data-key": alert.id, "data-alert": alert.key },
    h("p", null, badge(LOOK[alert.severity] ?? LOOK.WARNING), all.silenced?.[alert.id] && badge(SILENCED), " ", about(alert), description(alert), incidentLink(alert)),
    alert.remedy && h("p", { class: "remedy" }, alert.remedy),
    h("p", { class: "quiet" }, "Opened ", since(alert.opened_at, now), ". ", silencedUntil(all.silenced?.[alert.id], now), coveredBy(alert, all), ...heard(alert, now), ...(alert.acknowledged ? inHand(alert.acknowledged, now) : [])),
    mayAct(alert.cluster ?? undefined) && h(
      "p",
      { class: "buttons" },
      alert.acknowledged?.by !== document.documentElement.dataset.me && h("button", { type: "button", class: "button", "data-do": "acknowledge", "data-key": "acknowledge", value: alert.id }, alert.acknowledged ? "Assign to me" : "Acknowledge"),
      mayAct() && h("button", { type: "button", class: "button", "data-do": "silence", "data-key": "silence" }, "Silence …"),
      failure(alert.id),
    ),
  );

const description = (alert) => readableTimes(alert.description ?? alert.summary);

function silencedUntil(silenced, now) {
  if (!silenced) return null;
  const { until, maintenance } = silenced;
  return maintenance ? ["Silenced by node maintenance", until && ", at most until ", until && time(until, now), ". "] : ["Silenced until ", time(until, now), ". "];
}

function coveredBy({ id }, { open, covered_by: causes }) {
  const cause = causes?.[id] && open.find(({ key }) => key === causes[id]);
  return cause && `Covered by: ${sentence(readableTimes(cause.summary))} `;
}

const inHand = ({ by, at, reason }, now) => [" ", h("b", null, by === document.documentElement.dataset.me ? "You" : by), " acknowledged this alert at ", time(at, now), reason ? `: ${reason}` : "."];

const incidentLink = ({ incident }) => incident && [" ", h("a", { href: incidentPath(incident) }, "Incident")];

const about = ({ cluster }) => cluster && [h("a", { href: clusterPath(cluster) }, cluster), ": "];

/** Lists each notified channel with the time of its first and last notification. */
const heard = ({ told }, now) =>
  told.length === 0
    ? ["No notification was sent."]
    : ["Notified: ", ...told.flatMap(({ channel, first_at: first, last_at: last }, at) => [at > 0 && ", ", `${channel} `, time(first, now), last !== first && [" and again ", time(last, now)]].flat()), "."];

/** The summary describes a state that has ended, so it has no severity badge. */
function past(alert) {
  const now = Date.now();
  const { word } = LOOK[alert.severity] ?? LOOK.WARNING;
  const length = duration(Date.parse(alert.resolved_at) - Date.parse(alert.opened_at));
  return h(
    "li",
    { "data-key": alert.id },
    h("p", null, badge(alert.outcome?.recovered === false ? CLOSED : ENDED), " ", about(alert), description(alert), incidentLink(alert)),
    h("p", { class: "quiet" }, `${word} for ${length}, until `, time(alert.resolved_at, now), ". ", ...heard(alert, now), ...(alert.acknowledged ? inHand(alert.acknowledged, now) : [])),
  );
}

/** @param asked holds the last REST response and can reload it */
export function startAlerts(asked) {
  let chosen = null;
  const dialog = new QuickSilence(() => chosen, () => asked.again());
  const of = (button) => asked.answer.open.find(({ key }) => key === button.closest("[data-alert]").dataset.alert);
  on("click", "[data-alert] [data-do=silence], [data-do=silence-cluster]", (button) => {
    chosen = button.value ? { cluster: button.value } : of(button);
    if (chosen) dialog.open();
  });
  // Acknowledging takes one click and needs no reason.
  on("click", "[data-alert] [data-do=acknowledge]", (button) => send(button, `/alerts/${button.value}/acknowledge`, { method: "POST", headers: { "Content-Type": "application/json" }, body: "{}" }));
  on("click", "[data-do=end-silence]", (button) => send(button, `/alerting/silences/${button.value}`, { method: "DELETE" }));

  async function send({ value: id }, rest, options) {
    if (failures.get(id) === "") return;
    failures.set(id, "");
    const error = await ask(rest, options).then(() => null, ({ message }) => message);
    if (error) failures.set(id, error);
    await asked.again();
    if (!error) failures.delete(id);
  }
}
