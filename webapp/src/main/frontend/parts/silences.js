// Lists silences, and the dialogs that create them.

import { h } from "../lib/dom.js";
import { plural, time, words } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { written } from "../lib/past.js";
import { mayAct } from "../lib/rights.js";
import { setting } from "../lib/settings.js";
import { Reasoned } from "./reasoned.js";

export const SILENCED = { word: "Silenced", icon: "pause", tone: "idle" };

/** Duration options in minutes. */
const DURATIONS = [["60", "1 hour"], ["240", "4 hours"], ["1440", "1 day"], ["10080", "7 days"], ["at", "Until …"]];
const MAX_DAYS = 90;
const MINUTE_MS = 60_000;
const ALL_CLUSTERS = "*";

/** Describes the alerts that a silence matches, such as "all warnings of orders". */
export function scopeText({ clusters = [], regions = [], tags = [], kinds = [], severities = [], subjects = [] }) {
  const clause = (prefix, names) => names.length > 0 && `${prefix} ${names.join(" or ")}`;
  const noun = new Set(severities).size !== 1 ? "alerts" : severities[0] === "CRITICAL" ? "critical alerts" : "warnings";
  return [
    clause("all", kinds.map((kind) => `“${words(kind)}”`)) || "all",
    noun,
    clause("of", clusters),
    clause("about", subjects),
    clause("in the region", regions),
    clause("with the tag", tags),
  ].filter(Boolean).join(" ");
}

/** Renders the content of a list item or notice. */
export const silence = ({ id, matching, ends_at: end, by, reason }, now) => [
  h("span", null, badge(SILENCED), ` ${scopeText(matching)}`, h("span", { class: "quiet" }, " until ", time(end, now), `, by ${by}: ${reason}`)),
  mayAct() && h("button", { type: "button", class: "button", "data-do": "end-silence", value: id }, "End silence"),
];

const choice = (kind, name, label, options, style = "field") =>
  h(
    "div",
    { class: style, "data-key": name },
    h("label", { for: `${kind}-${name}` }, label),
    h("select", { name, id: `${kind}-${name}` }, options.map(([value, text]) => h("option", { value, "data-key": value || "any" }, text))),
  );

/** Subclasses implement scope(subject), which returns { title, matching, fields }. The matching is null until chosen. */
class Silence extends Reasoned {
  #kind;

  /** @param created is called after a silence was created */
  constructor(kind, subject, created) {
    super(kind, subject);
    this.#kind = kind;
    this.sent = created;
  }

  #minutes() {
    const chosen = this.value("lasts") || DURATIONS[0][0];
    return chosen === "at" ? Math.ceil((Date.parse(written(this.value("until"), setting("zone"))) - Date.now()) / MINUTE_MS) : Number(chosen);
  }

  wrong() {
    return super.wrong() ?? (this.#minutes() > MAX_DAYS * 24 * 60 ? `A silence lasts at most ${plural(MAX_DAYS, "day")}. Choose an earlier time.` : null);
  }

  told(subject) {
    const kind = this.#kind;
    const { title, matching, fields } = this.scope(subject);
    return {
      title, does: "Silence", rest: "/alerting/silences", body: { minutes: this.#minutes(), matching },
      means: "No notifications are sent for matching alerts, including those that open later. The alerts stay visible, and automatic failover continues. PagerDuty, Alertmanager and webhooks still receive the end of an alert that they already have.",
      fields: [
        ...fields,
        choice(kind, "lasts", "Duration", DURATIONS),
        this.value("lasts") === "at" && h("div", { class: "field", "data-key": "until" }, h("label", { for: `${kind}-until` }, setting("zone") === "utc" ? "Until (UTC)" : "Until"), h("input", { type: "datetime-local", name: "until", id: `${kind}-until`, required: true })),
        matching && h("p", { class: "wide", "data-key": "effect", "aria-live": "polite" }, h("b", null, `This silences ${scopeText(matching)}.`)),
      ],
    };
  }
}

/** Silences an alert or its cluster. The subject is an alert, or only { cluster }. */
export class QuickSilence extends Silence {
  constructor(subject, created) {
    super("silence", subject, created);
  }

  scope({ kind, cluster, subject }) {
    const clusters = cluster ? [cluster] : undefined;
    const scopes = [
      kind && ["alert", "This kind of alert", { kinds: [kind], clusters, subjects: subject === cluster ? undefined : [subject] }],
      cluster && ["cluster", "All alerts of the cluster", { clusters }],
      cluster && ["warnings", "Only the warnings of the cluster", { clusters, severities: ["WARNING"] }],
    ].filter(Boolean);
    const [, , matching] = scopes.find(([value]) => value === this.value("scope")) ?? scopes[0];
    return { title: `Silence alerts of ${cluster ?? subject}`, matching, fields: [scopes.length > 1 && choice("silence", "scope", "Alerts", scopes)] };
  }
}

const FILTERS = [
  ["severities", "Severity", "Any severity", (value) => (value === "CRITICAL" ? "Critical" : "Warning")],
  ["kinds", "Kind", "Any kind", words],
  ["regions", "Region", "Any region", String],
  ["tags", "Cluster tag", "Any tag", String],
  ["subjects", "Subject other than a cluster", "Any subject", String],
];

/** Silences by any filter. The subject has the values to choose from, by the filter's name. */
export class FilteredSilence extends Silence {
  constructor(subject, created) {
    super("new-silence", subject, created);
  }

  /** Silencing everything must not be the default. */
  wrong() {
    return this.value("clusters") === "" ? "Choose a cluster, or Any cluster or none." : super.wrong();
  }

  scope(choices) {
    // An alert about another subject belongs to no cluster.
    const filters = FILTERS.filter(([name]) => name !== "subjects" || this.value("clusters") === ALL_CLUSTERS);
    const chosen = ["clusters", ...filters.map(([name]) => name)].map((name) => [name, [this.value(name)]]).filter(([, [value]]) => value !== "" && value !== ALL_CLUSTERS);
    return {
      title: "New silence",
      matching: this.value("clusters") === "" ? null : Object.fromEntries(chosen),
      fields: [
        choice("new-silence", "clusters", "Cluster", [["", "Choose …"], [ALL_CLUSTERS, "Any cluster or none"], ...choices.clusters.map((name) => [name, name])]),
        ...filters.map(([name, label, any, text]) => choice("new-silence", name, label, [["", any], ...choices[name].map((value) => [value, text(value)])])),
      ],
    };
  }
}
