// Open alerts with their actions, resolved alerts, and silences.

import { h, on } from "../lib/dom.js";
import { duration, plural, since, stamp, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, clusterPath, incidentPath } from "../lib/links.js";
import { mayAct } from "../lib/rights.js";
import { Reasoned } from "./reasoned.js";

const LOOK = {
  CRITICAL: { word: "Critical", icon: "down", tone: "failed" },
  WARNING: { word: "Warning", icon: "warning", tone: "warning" },
};
const ENDED = { word: "Resolved", icon: "healthy", tone: "idle" };
const CLOSED = { word: "Closed", icon: "unknown", tone: "idle" };

export const alerts = ({ open, ended, silences, covered_by: causes }) => [
  h("p", { class: "sentence", "data-key": "sentence", role: "status" }, open.length === 0 ? "No open alerts." : `${plural(open.length, "alert")} ${open.length === 1 ? "is" : "are"} open`),
  open.length > 0 && h("section", { class: "card", "data-key": "open", "aria-label": "Open alerts" }, h("ul", { class: "findings" }, open.map((alert) => one(alert, Date.now(), causes?.[alert.id])))),
  section("silences", "Silences", silences.map(silence), "No alerts are silenced."),
  section("ended", "Recent history", ended.map(past), "No alerts were resolved recently."),
];

const section = (key, title, items, emptyText) =>
  h("section", { class: "card", "data-key": key, "aria-label": title }, h("h2", null, title), items.length > 0 ? h("ul", { class: "findings" }, items) : h("p", { class: "nothing" }, emptyText));

/**
 * Renders an open alert with its remedy, notifications and acknowledgment.
 * @param now the time that the page shows
 * @param cause the key of the alert that covers it, if any
 */
export const one = (alert, now, cause) =>
  h(
    "li",
    { "data-key": alert.id, "data-alert": alert.key },
    h("p", null, badge(LOOK[alert.severity] ?? LOOK.WARNING), " ", about(alert), alert.description ?? alert.summary, incidentLink(alert)),
    alert.remedy && h("p", { class: "remedy" }, alert.remedy),
    h("p", { class: "quiet" }, "Opened ", since(alert.opened_at, now), ". ", cause && `Covered by ${cause}. `, ...heard(alert, now), ...(alert.acknowledged ? inHand(alert.acknowledged, now) : [])),
    mayAct(alert.cluster ?? undefined) && h(
      "p",
      { class: "buttons" },
      alert.acknowledged?.by !== document.documentElement.dataset.me && h("button", { type: "button", class: "button", "data-do": "acknowledge" }, alert.acknowledged ? "Assign to me" : "Acknowledge"),
      mayAct() && h("button", { type: "button", class: "button", "data-do": "silence" }, "Silence"),
    ),
  );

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
    h("p", null, badge(alert.outcome?.recovered === false ? CLOSED : ENDED), " ", about(alert), alert.description ?? alert.summary, incidentLink(alert)),
    h("p", { class: "quiet" }, `${word} for ${length}, until `, time(alert.resolved_at, now), ". ", ...heard(alert, now), ...(alert.acknowledged ? inHand(alert.acknowledged, now) : [])),
  );
}

const silence = ({ id, matching, ends_at: end, by, reason }) =>
  h(
    "li",
    { "data-key": id, "data-silence": id },
    h("p", null, Object.values(matching).flat().join(", ") || "everything", h("span", { class: "quiet" }, ` until ${stamp(end)}, by ${by}: ${reason}`)),
    mayAct() && h("p", { class: "buttons" }, h("button", { type: "button", class: "button", "data-do": "end-silence" }, "End silence")),
  );

const HOURS = [1, 4, 24, 7 * 24];

class Silence extends Reasoned {
  told({ key, kind, cluster, subject }) {
    return {
      title: `Silence ${key}`, does: "Silence alert", rest: "/alerting/silences",
      means: "No notifications are sent during this period. PagerDuty, Alertmanager and webhooks still receive the end of an alert that they already have. The alert stays visible on this page.",
      body: { minutes: Number(this.value("hours") || HOURS[0]) * 60, matching: { kinds: [kind], ...(cluster && { clusters: [cluster] }), ...(subject !== cluster && { subjects: [subject] }) } },
      fields: h("div", { class: "field wide" }, h("label", { for: "silence-hours" }, "Duration"), h("select", { name: "hours", id: "silence-hours" }, HOURS.map((hours) => h("option", { value: hours }, hours < 48 ? plural(hours, "hour") : plural(hours / 24, "day"))))),
    };
  }
}

/** @param asked holds the last REST response and can reload it */
export function startAlerts(asked) {
  let chosen = null;
  const silencing = new Silence("silence", () => chosen);
  silencing.sent = () => asked.again();
  const of = (button) => asked.answer.open.find(({ key }) => key === button.closest("[data-alert]").dataset.alert);
  on("click", "[data-alert] [data-do=silence]", (button) => {
    chosen = of(button);
    if (chosen) silencing.open();
  });
  // Acknowledging takes one click and needs no reason.
  on("click", "[data-alert] [data-do=acknowledge]", (button) => say(button, `/alerts/${of(button)?.id}/acknowledge`, { method: "POST", headers: { "Content-Type": "application/json" }, body: "{}" }));
  on("click", "[data-do=end-silence]", (button) => say(button, `/alerting/silences/${button.closest("[data-silence]").dataset.silence}`, { method: "DELETE" }));

  async function say(button, rest, options) {
    button.disabled = true;
    try {
      await ask(rest, options);
      await asked.again();
    } catch (refusal) {
      button.textContent = refusal.message;
    }
  }
}
