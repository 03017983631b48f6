// Creates, lists and cancels scheduled switchovers.

import { h, on, show } from "../lib/dom.js";
import { capitalized, field, moment, until } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, clusterPath } from "../lib/links.js";
import { written } from "../lib/past.js";
import { mayAct } from "../lib/rights.js";
import { setting } from "../lib/settings.js";
import { overrideFields, overrides } from "./overrides.js";
import { Reasoned } from "./reasoned.js";

/** Maximum number listed. The rest are counted. */
const MOST = 5;
/** A cancellation stays visible for a day so that the requester notices it. */
const TOLD_MS = 86_400_000;
/** The default start is the first quarter hour that is at least five minutes away. */
const QUARTER_MS = 900_000;
const WINDOWS = [[5, "5 minutes"], [15, "15 minutes"], [60, "1 hour"], [240, "4 hours"]];

const TO_COME = { word: "Switchover scheduled", icon: "starting", tone: "primary" };
const CALLED_OFF = { word: "Switchover canceled", icon: "warning", tone: "warning" };

/** Events that change the list. */
const CHANGES = /^(cluster\.switchover_|operation\.(ordered|refused))/;
/** Polling interval. Blockers produce no events. */
const AGAIN_MS = 30_000;

export class Appointments {
  #holder;
  #cluster;
  #soon;
  #all = [];
  #heard;
  #asked = 0;
  #chosen = null;
  #calling = null;

  /**
   * Creates the list.
   * @param cluster the cluster name, or null for all clusters
   * @param soon schedules a render
   */
  constructor(holder, cluster, soon) {
    this.#holder = holder;
    this.#cluster = cluster;
    this.#soon = soon;
    on("click", "[data-do=call-off]", ({ value }) => {
      this.#chosen = this.#all.find(({ id }) => id === value);
      (this.#calling ??= new CallOff("call-off", () => this.#chosen)).open();
    }, holder);
  }

  draw(state, now) {
    const heard = state.events.find(({ type }) => CHANGES.test(type))?.id ?? "none";
    const set = this.#all.some(({ state: its }) => its === "TO_COME");
    if (heard !== this.#heard || (set && now - this.#asked >= AGAIN_MS)) {
      this.#heard = heard;
      this.#asked = now;
      this.#load();
    }
    const mine = this.#all.filter(({ cluster }) => this.#cluster === null || cluster === this.#cluster);
    const toCome = mine.filter(({ state: its }) => its === "TO_COME");
    const off = mine.filter(({ state: its, ended_at: at }) => its === "CALLED_OFF" && now - Date.parse(at) < TOLD_MS).slice(0, 1);
    show(
      this.#holder,
      toCome.slice(0, MOST).map((one) => this.#told(one, now)),
      toCome.length > MOST && h("p", { class: "quiet", "data-key": "more" }, `${toCome.length - MOST} more scheduled.`),
      toCome.length === 0 && this.#cluster !== null && off.map((one) => article(one, CALLED_OFF, `Was scheduled for ${moment(one.begins_at, now)}`, null, `${one.outcome[0].toUpperCase()}${one.outcome.slice(1)}`)),
    );
  }

  #told(one, now) {
    const when = `${moment(one.begins_at, now).slice(0, -3)}, ${until(one.begins_at, now)}; latest start ${moment(one.ends_at, now).slice(0, -3)}. Scheduled by ${one.ordered_by.name}`;
    return article(one, TO_COME, when, mayAct(one.cluster) && h("button", { type: "button", class: "button", "data-do": "call-off", value: one.id }, "Cancel switchover …"), one.reason);
  }

  async #load() {
    try {
      ({ items: this.#all } = await ask("/scheduled-switchovers"));
    } catch {
      // Retried on the next event.
    }
    this.#soon();
  }
}

const article = ({ id, cluster, target, obstacle }, look, when, button, said) =>
  h(
    "article",
    { class: `incident edge-${look.tone}`, "data-key": id, "data-appointment": cluster },
    h("header", null, badge(look), h("h2", null, h("a", { href: clusterPath(cluster) }, cluster), ` to ${target ?? "its best standby"}`), h("span", { class: "quiet when" }, when), button),
    h("p", { class: "evidence" }, said),
    obstacle && h("p", { class: "evidence", "data-obstacle": cluster }, `Currently blocked: ${obstacle}.`),
  );

class CallOff extends Reasoned {
  told({ id, cluster }) {
    return {
      title: `Cancel the scheduled switchover of ${cluster}`, does: "Cancel switchover", means: "The scheduled switchover will not run.",
      rest: `/clusters/${encodeURIComponent(cluster)}/scheduled-switchovers/${id}/cancel`, body: {},
    };
  }
}

const isPossible = ({ outcome }) => outcome === "SWITCH_OVER";

const switchoverNow = (decision, nodes) =>
  isPossible(decision)
    ? h("p", null, `A switchover now would promote ${decision.would_promote ?? "the best standby"}.`)
    : h("p", { class: "doubt" }, "Only a switchover that is possible now can be scheduled. ", capitalized(decision.reason, nodes.map(({ name }) => name)), ".");

/** Dialog that schedules a switchover. */
export class SetSwitchover extends Reasoned {
  /** @param cluster returns the current cluster state */
  constructor(cluster) {
    super("set", () => ({ ...cluster(), opened: Date.now() }));
  }

  told({ name, nodes, primary, opened }) {
    const standbys = nodes.filter((node) => node.name !== primary);
    const zone = setting("zone") === "utc" ? "UTC" : "local time";
    const base = `/clusters/${encodeURIComponent(name)}`;
    const request = { target: this.value("target") || null, override: overrides(this) };
    return {
      title: `Schedule a switchover of ${name}`, does: "Schedule",
      means: "The switchover starts at the scheduled time. If it is blocked, it is retried until the start window ends. It is then canceled, and an event records the reason.",
      rest: `${base}/scheduled-switchovers`,
      preview: { rest: `${base}/switchover`, body: request, allows: isPossible, render: (decision) => switchoverNow(decision, nodes) },
      body: { ...request, at: written(this.value("at"), setting("zone")), window_minutes: Number(this.value("window") || WINDOWS[1][0]) },
      fields: [
        h("div", { class: "field" }, h("label", { for: "set-at" }, `Start time (${zone})`), h("input", { type: "datetime-local", name: "at", id: "set-at", step: "1", value: field(Math.ceil((opened + QUARTER_MS / 3) / QUARTER_MS) * QUARTER_MS) })),
        h("div", { class: "field" }, h("label", { for: "set-window" }, "Start window"), h("select", { name: "window", id: "set-window" }, WINDOWS.map(([minutes, word]) => h("option", { value: minutes, selected: minutes === WINDOWS[1][0] }, word)))),
        h("div", { class: "field wide" }, h("label", { for: "set-target" }, "New primary"), h("select", { name: "target", id: "set-target" }, h("option", { value: "" }, "Best available standby"), standbys.map((node) => h("option", { value: node.name }, `${node.name} (${node.region})`)))),
        overrideFields("set"),
      ],
    };
  }
}
