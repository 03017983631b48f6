// The links between regions, with their current health and history.

import { h, on, place, show, showList } from "../lib/dom.js";
import { duration, moment, plural } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, regionPath } from "../lib/links.js";
import { describeSample, historyBars, linkLook, percent, PERIODS, stateOf, worstLinksFirst } from "../lib/network.js";

const POLL_MS = 5_000;
const HISTORY_POLL_MS = 30_000;
const FIRST_ROWS = 8;

/** Renders into WEB-INF/links.xhtml. */
export class LinkTable {
  /** The links of the latest response. */
  items = [];
  #degradations = [];
  #history = { samples: new Map(), hours: 1, at: -Infinity };
  #error = null;
  #all = false;
  #changed;
  #isShown;

  /** @param isShown whether the table is visible; otherwise its history is not loaded */
  constructor(changed, isFrozen, isShown = () => true) {
    this.#changed = changed;
    this.#isShown = isShown;
    on("change", "#links-hours", () => this.#loadHistory());
    on("click", "[data-do=all-links]", () => {
      this.#all = true;
      changed();
    });
    const poll = async () => {
      if (!isFrozen()) await this.load();
      // Hidden tabs get no animation frames, and so do not poll.
      setTimeout(() => requestAnimationFrame(poll), POLL_MS);
    };
    poll();
  }

  /** Located faults have an incident banner. */
  get unlocated() {
    return this.#degradations.filter(({ location }) => location.regions.length === 0);
  }

  async load() {
    try {
      ({ items: this.items, degradations: this.#degradations } = await ask("/links"));
      if (this.items.length > 0 && this.#isShown() && (this.#error || performance.now() - this.#history.at > HISTORY_POLL_MS)) await this.#loadHistory();
    } catch ({ message }) {
      this.items = this.items.map((link) => ({ ...link, statistics: null }));
      this.#error = message;
    }
    this.#changed();
  }

  async #loadHistory() {
    const hours = place("links-hours").value;
    try {
      const { items } = await ask(`/links?hours=${hours}`);
      if (hours !== place("links-hours").value) return;
      this.#history = { samples: new Map(items.map((link) => [key(link), link.history])), hours, at: performance.now() };
      this.#error = null;
    } catch ({ message }) {
      this.#error = `The history could not be loaded. ${message}`;
    }
    this.#changed();
  }

  /** @param includes whether the links of a region are shown */
  draw(includes, now) {
    const links = worstLinksFirst(this.items.filter(({ regions }) => regions.some(includes)));
    const { unlocated } = this;
    const shown = this.#all ? links : links.slice(0, FIRST_ROWS);
    place("links-card").hidden = links.length + unlocated.length === 0;
    show(place("links-count"), plural(links.length, "link"));
    showList(place("links"), shown, key, (link) => [link, this.#history], (link) => row(link, this.#history, now));
    show(
      place("links-rest"),
      unlocated.map(({ cause, effect, action }) => h("p", { class: "doubt" }, `${cause} ${effect} ${action}`)),
      this.#error && h("p", { class: "nothing" }, this.#error),
      shown.length < links.length && h("button", { type: "button", class: "button", "data-do": "all-links" }, `Show all ${links.length} links`),
    );
  }
}

const key = ({ regions }) => regions.join(" ");

function row(link, { samples, hours }, now) {
  const { regions: [from, to], statistics, instance } = link;
  const look = linkLook(stateOf(link));
  const number = (label, text) => h("td", { class: "number", "data-label": label }, text);
  return h(
    "tr",
    { class: `row-${look.tone}`, "data-link": key(link), "data-link-state": stateOf(link) },
    h("th", { scope: "row" }, h("a", { href: regionPath(from) }, from), " ↔ ", h("a", { href: regionPath(to) }, to)),
    h("td", { "data-label": "State", title: `Measured by ${instance ? `the probes of ${instance}` : "replication streams"}` }, badge(look)),
    number("Round trip", duration(statistics?.round_trip_ms)),
    number("Normal", duration(statistics?.normal_ms)),
    number("95th percentile", duration(statistics?.p95_ms)),
    number("Slow or failed", statistics ? percent(statistics.slow_share + statistics.failed_share) : "–"),
    h("td", { "data-label": "History", "data-wide": true }, history(historyBars(samples.get(key(link)) ?? [], (hours * 3_600_000) / PERIODS, now), now)),
  );
}

const history = (bars, now) =>
  h(
    "svg",
    { class: "link-history", viewBox: `0 0 ${PERIODS * 5} 20`, preserveAspectRatio: "none", role: "img", "aria-label": `${bars.filter(({ state }) => state !== "HEALTHY").length} of ${plural(bars.length, "measured period")} were not healthy` },
    bars.map((bar) =>
      h("rect", { class: `fill-${linkLook(bar.state).tone}`, x: bar.slot * 5, y: (20 - 20 * bar.height).toFixed(1), width: 4, height: (20 * bar.height).toFixed(1) }, h("title", null, `${moment(bar.at, now)}: ${describeSample(bar)}`))),
  );
