// Charts of stored samples over a selectable time range, which is kept in the URL.

import uPlot from "uplot";
import { annotationLook } from "../lib/annotations.js";
import { onTheme } from "../lib/colours.js";
import { h, on, show } from "../lib/dom.js";
import { bytes, clock, day, duration, field, moment, stamp, time } from "../lib/format.js";
import { lagSentences } from "../lib/lag.js";
import { ask, incidentPath } from "../lib/links.js";
import { written as typed } from "../lib/past.js";
import { asked, columns, longest, named, RANGES, shifted, written, zoomed } from "../lib/ranges.js";
import { setting } from "../lib/settings.js";
import { fitWidth, legendText, plotOptions } from "./plot.js";

/** About one for two pixels of a wide screen. */
const POINTS = 400;
/** More lines than this are hard to distinguish. */
const MOST_LINES = 8;
/** Refresh interval for relative ranges, and while a standby lags. */
const AGAIN_MS = 15_000;
/** Refresh interval for annotations while the live charts are shown. */
const LIVE_AGAIN_MS = 60_000;
/** The history is written shortly after the live state changes. */
const HISTORY_DELAY_MS = 2_000;
/** Time span of the live charts. */
export const LIVE_MS = 600_000;
const DAY_S = 86_400;

const greatest = (field) => (point) => point[field]?.max ?? null;

const CHARTS = [
  { title: "Replay delay", of: greatest("lag_ms"), value: duration },
  { title: "Lag in bytes", of: greatest("lag_bytes"), value: bytes },
  { title: "Probe round trip", of: greatest("latency_ms"), value: duration },
  { title: "WAL per second", of: greatest("wal_rate"), value: bytes },
];

const KEYS = { ArrowLeft: "earlier", ArrowRight: "later", "+": "closer", "=": "closer", "-": "wider" };

export class RangeCharts {
  #holder;
  #own;
  #live;
  #now;
  #onRange;
  #onMarks;
  #clusterState;
  #changeTimer;
  #range = null;
  #plots = [];
  #found = null;
  #names = [];
  #known = "";
  /** False until the samples and annotations of the selected range have arrived. */
  #loaded = false;
  #refused = null;
  #timer = null;
  #turn = 0;

  /**
   * Creates the charts.
   * @param options.own returns the nodes to show: [{ cluster, node }]
   * @param options.live the live charts element, hidden for other ranges; without it the default range is one hour
   * @param options.now returns the end time of relative ranges
   * @param options.past whether this is a historical view
   * @param options.onRange receives each selected range; null for the live charts
   * @param options.onMarks receives the annotations of the range
   */
  constructor(holder, { own, live = null, now, past = false, onRange = () => {}, onMarks = () => {} }) {
    this.#holder = holder;
    this.#own = own;
    this.#live = live;
    this.#now = now;
    this.#onRange = onRange;
    this.#onMarks = onMarks;
    this.past = past;
    on("click", "[data-range]", ({ dataset }) => this.#go(dataset.range === "live" ? null : named(dataset.range, now())), holder);
    on("click", "[data-move]", ({ dataset }) => this.#move(dataset.move), holder);
    on("click", "[data-without]", ({ dataset }) => this.#compare((others) => others.filter((other) => other !== dataset.without)), holder);
    on("submit", "form", (form, event) => {
      event.preventDefault();
      if (form.elements.with) this.#add(form.elements.with);
      else this.#between(form);
    }, holder);
    on("keydown", ".plot", (plot, event) => {
      if (event.ctrlKey || event.metaKey || event.altKey || !KEYS[event.key]) return;
      event.preventDefault();
      this.#move(KEYS[event.key]);
    }, holder);
    addEventListener("popstate", () => this.#read());
    onTheme(() => requestAnimationFrame(() => this.#build()));
    addEventListener("preferred", ({ detail }) => detail.name === "zone" && this.#draw());
    new ResizeObserver(() => this.#plots.forEach(({ plot }) => fitWidth(plot))).observe(holder.parentElement);
    this.#read();
  }

  /** Reloads if the displayed or comparable nodes changed. */
  draw(clusters) {
    if (this.#live) this.#reloadAfterChange(clusters);
    this.clusters = clusters;
    const states = this.#standbys.map(({ state, streaming, lag_analysis: analysis }) => [state, streaming, Boolean(analysis)]);
    const known = JSON.stringify([this.#own(), states, clusters.map(({ name, nodes }) => [name, nodes.length])]);
    if (known === this.#known) return;
    this.#known = known;
    this.#draw();
    this.#load();
  }

  /** Otherwise the live charts would show a failover for up to a minute without its annotation. */
  #reloadAfterChange(clusters) {
    const own = this.#own()[0]?.cluster;
    const { term, paused, diagnosis } = clusters.find(({ name }) => name === own) ?? {};
    const state = `${term} ${paused} ${diagnosis?.kind}`;
    if (this.#clusterState && state !== this.#clusterState) {
      clearTimeout(this.#changeTimer);
      this.#changeTimer = setTimeout(() => this.#load(), HISTORY_DELAY_MS);
    }
    this.#clusterState = state;
  }

  get #others() {
    return new URLSearchParams(location.search).getAll("with");
  }

  #read() {
    this.#range = asked(location.search, this.#now()) ?? (this.#live ? null : named("hour", this.#now()));
    this.#loaded = false;
    this.#onRange(this.#range);
    // Updates the controls without waiting for the samples.
    this.#draw();
    this.#load();
  }

  #go(range) {
    // Clears input left from the previous range.
    for (const form of this.#holder.querySelectorAll("form")) form.reset();
    history.pushState(null, "", `?${written(location.search, range)}${location.hash}`);
    this.#read();
  }

  #move(how) {
    const now = this.#now();
    const range = this.#range ?? { from: now - LIVE_MS, to: now };
    const moves = { closer: () => zoomed(range, 0.5, now), wider: () => zoomed(range, 2, now), earlier: () => shifted(range, -0.5, now), later: () => shifted(range, 0.5, now) };
    this.#go(moves[how]());
  }

  #between({ elements }) {
    const [from, to] = ["from", "to"].map((name) => Date.parse(typed(elements[name].value, setting("zone")) ?? ""));
    this.#refused = from < to ? null : "The start time must be before the end time.";
    if (this.#refused) this.#draw();
    else this.#go({ name: null, from, to });
  }

  #add(input) {
    const wanted = input.value.trim();
    const there = this.#nodesOf(wanted).length > 0;
    this.#refused = there ? null : `${wanted ? `There is no cluster or node called ${wanted}. ` : ""}Enter CLUSTER or CLUSTER/NODE.`;
    if (!there) return this.#draw();
    input.value = "";
    this.#compare((others) => [...new Set([...others, wanted])]);
  }

  #compare(change) {
    const address = new URLSearchParams(location.search);
    const others = change(this.#others);
    address.delete("with");
    for (const other of others) address.append("with", other);
    // Live charts show only one cluster, so a comparison switches to the last hour.
    const range = this.#range ?? (others.length > 0 ? named("hour", this.#now()) : null);
    history.pushState(null, "", `?${written(address, range)}${location.hash}`);
    this.#read();
  }

  #nodesOf(wanted) {
    const [name, only] = wanted.split("/");
    const cluster = (this.clusters ?? []).find((each) => each.name === name);
    return (cluster?.nodes ?? []).filter((node) => !only || node.name === only).map((node) => ({ cluster: name, node: node.name }));
  }

  get #shown() {
    const all = [...this.#own(), ...this.#others.flatMap((other) => this.#nodesOf(other))];
    const once = new Map(all.map((each) => [`${each.cluster}/${each.node}`, each]));
    return [...once.values()];
  }

  /** The live state of the standbys that have a line. */
  get #standbys() {
    return this.#shown.slice(0, MOST_LINES).flatMap(({ cluster, node }) => {
      const { nodes = [], primary } = this.clusters?.find(({ name }) => name === cluster) ?? {};
      const told = this.#found?.told.find((each) => each.cluster === cluster);
      const late = told?.late.find((each) => each.node === node);
      return nodes.filter(({ name }) => name === node && name !== primary).map((each) => ({ ...each, onset: late && { ...late, limit: told.lag_warning_ms } }));
    });
  }

  async #load() {
    clearTimeout(this.#timer);
    const turn = ++this.#turn;
    const shown = this.#shown;
    if (shown.length > 0) {
      const now = this.#now();
      if (this.#range?.name) this.#range = named(this.#range.name, now);
      const { from, to } = this.#range ?? { from: now - LIVE_MS, to: now };
      const query = `from=${new Date(from).toISOString()}&to=${new Date(to).toISOString()}`;
      const lines = shown.slice(0, MOST_LINES);
      const names = [...new Set(lines.map(({ cluster }) => cluster))];
      try {
        const [charts, told] = await Promise.all([
          Promise.all(this.#range ? lines.map(({ cluster, node }) => ask(`/clusters/${encodeURIComponent(cluster)}/nodes/${encodeURIComponent(node)}/samples?${query}&points=${POINTS}`)) : []),
          Promise.all(names.map((name) => ask(`/clusters/${encodeURIComponent(name)}/marks?${query}`))),
        ]);
        if (turn !== this.#turn) return;
        const marks = told.flatMap((each) => each.marks.map((mark) => ({ ...mark, cluster: each.cluster }))).sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
        this.#found = { from, to, charts, marks, told, left: shown.length - lines.length, lines };
        this.#loaded = true;
        this.#onMarks(marks);
      } catch ({ message }) {
        if (turn !== this.#turn) return;
        this.#refused = message;
      }
    }
    this.#draw();
    if (!this.#range || this.#range.name) this.#timer = setTimeout(() => this.#again(), this.#range || this.#standbys.some(({ state }) => state === "LAGGING") ? AGAIN_MS : LIVE_AGAIN_MS);
  }

  /** Postpones the refresh while the page is hidden or frozen. */
  #again() {
    if (this.past) return;
    if (document.hidden || document.body.classList.contains("frozen")) this.#timer = setTimeout(() => this.#again(), AGAIN_MS);
    else this.#load();
  }

  #draw() {
    const live = !this.#range;
    if (this.#live) this.#live.hidden = !live;
    show(this.#holder, this.#controls(), this.#refused && h("p", { class: "ui-messages-error", role: "alert", "data-key": "refused" }, this.#refused), this.#sentence(), h("div", { class: "charts", "data-key": "plots", "data-foreign": true, hidden: live }), this.#marks());
    this.#refused = null;
    this.#refresh();
  }

  #controls() {
    const chosen = this.#range ? (this.#range.name ?? "") : "live";
    const choices = [...(this.#live ? [["live", "10 minutes"]] : []), ...Object.entries(RANGES).map(([name, [word]]) => [name, word])];
    const { from, to } = this.#range ?? { from: this.#now() - LIVE_MS, to: this.#now() };
    return h(
      "div",
      { class: "ranges", "data-key": "controls" },
      h("div", { class: "choices", role: "group", "aria-label": "Time range" }, choices.map(([name, word]) => h("button", { type: "button", class: "button", "data-range": name, "aria-pressed": String(name === chosen) }, word))),
      h("div", { class: "choices", role: "group", "aria-label": "Pan and zoom" }, [["earlier", "Earlier"], ["later", "Later"], ["closer", "Zoom in"], ["wider", "Zoom out"]].map(([move, word]) => h("button", { type: "button", class: "button", "data-move": move }, word))),
      h(
        "details",
        null,
        h("summary", null, "Custom range and comparison"),
        h(
          "form",
          { class: "between-moments", novalidate: true },
          h("label", null, "From ", h("input", { type: "datetime-local", name: "from", step: "1", value: field(from) })),
          h("label", null, "to ", h("input", { type: "datetime-local", name: "to", step: "1", value: field(to) })),
          h("button", { type: "submit", class: "button" }, "Show"),
        ),
        h(
          "form",
          { class: "between-moments", novalidate: true },
          h("label", null, "Compare with ", h("input", { name: "with", list: "comparable", placeholder: "CLUSTER or CLUSTER/NODE", autocomplete: "off", spellcheck: "false" })),
          h("datalist", { id: "comparable" }, (this.clusters ?? []).slice(0, 200).flatMap(({ name, nodes }) => [name, ...nodes.map((node) => `${name}/${node.name}`)]).map((value) => h("option", { value }))),
          h("button", { type: "submit", class: "button" }, "Add"),
        ),
      ),
      this.#others.length > 0 && h("p", { class: "compared" }, "Compared with ", this.#others.map((other) => h("button", { type: "button", class: "button", "data-without": other, "aria-label": `Remove ${other} from the comparison` }, `${other} ×`))),
    );
  }

  /** Summarizes which standbys are lagging, and since when. */
  #sentence() {
    if (!this.#loaded) return !this.#refused && this.#shown.length > 0 && h("p", { class: "since-when", "data-key": "told" }, "Loading samples …");
    const { charts, left } = this.#found;
    const now = this.#now();
    const worst = longest(charts);
    return h(
      "p",
      { class: "since-when", "data-key": "told" },
      !this.past && lagSentences(this.#standbys, now).map(({ text, warns }) => h("span", { class: warns ? "doubt" : null }, `${text} `)),
      worst && h("span", null, `The longest delay in this period was ${duration(worst.ms)}: ${worst.node}, ${moment(worst.at, now)}. `),
      left > 0 && `Nodes not shown: ${left}. `,
      charts.length > 0 && h("span", { class: "quiet" }, `Each point is the maximum over ${duration(charts[0].step_ms)}. Gaps mean no data.`),
    );
  }

  #marks() {
    if (!this.#loaded) return null;
    const { marks } = this.#found;
    if (marks.length === 0) return h("p", { class: "quiet marked", "data-key": "unmarked" }, "No failovers, switchovers, pauses or restarts in this period.");
    const now = this.#now();
    const several = new Set(marks.map(({ cluster }) => cluster)).size > 1;
    return h(
      "ol",
      { class: "feed dated marked", "data-key": "marks", tabindex: "0", "aria-label": "Chart annotations" },
      marks.map(({ at, kind, text, incident, cluster }, index) => h("li", { "data-mark": kind }, h("span", null, h("b", { class: `mark tone-${annotationLook(kind).tone}` }, index + 1), " ", time(at, now)), h("span", { class: "what" }, h("b", null, annotationLook(kind).word), several && ` ${cluster}`, `: ${text}`), h("span", null, incident && h("a", { href: incidentPath(incident) }, "Incident")))).reverse(),
    );
  }

  /** Updates the data in place if the series are unchanged, which preserves the cursor. */
  #refresh() {
    const names = this.#called();
    if (this.#plots.length === 0 || names.join() !== this.#names.join()) return this.#build();
    for (const { plot, chart } of this.#plots) plot.setData(columns(this.#found.charts, chart.of));
  }

  #called() {
    const { charts = [], lines = [] } = (this.#range && this.#found) ?? {};
    const several = new Set(lines.map(({ cluster }) => cluster)).size > 1;
    return charts.map(({ cluster, node }) => (several ? `${cluster}/${node}` : node));
  }

  #build() {
    for (const { plot } of this.#plots) plot.destroy();
    this.#plots = [];
    this.#names = this.#called();
    const holder = this.#holder.querySelector(".charts");
    if (!holder || this.#names.length === 0) return;
    this.#plots = CHARTS.map((chart, at) => {
      const keys = "arrow keys move in time, plus and minus zoom";
      const frame = holder.children[at] ?? holder.appendChild(h("figure", null, h("figcaption"), h("div", { class: "plot", tabindex: "0", role: "group", "aria-label": `${chart.title}: ${keys}` })));
      frame.firstChild.replaceChildren(chart.title);
      const target = frame.querySelector(".plot");
      return { chart, plot: new uPlot(this.#options(chart, target), columns(this.#found.charts, chart.of), target) };
    });
  }

  #options({ value }, target) {
    const options = withTimeAxis(plotOptions(value, this.#names, target, () => this.#found.marks), () => this.#found);
    options.cursor.drag = { x: true, y: false, setScale: false };
    options.hooks = {
      ...options.hooks,
      setSelect: [(plot) => {
        const { left, width } = plot.select;
        if (width < 5) return;
        const [start, end] = [left, left + width].map((x) => plot.posToVal(x, "x") * 1000);
        // Within the event uPlot still draws what was selected.
        setTimeout(() => this.#go(zoomed({ from: start, to: end }, 1, this.#now())));
      }],
    };
    return options;
  }
}

/**
 * Adds a time axis to uPlot options.
 * @param period returns the current { from, to } in ms
 */
export function withTimeAxis(options, period) {
  options.scales.x = { range: () => [period().from / 1000, period().to / 1000] };
  options.axes[0].values = (_, ticks, axis, space, step) => ticks.map((seconds) => label(seconds * 1000, step));
  options.series[0].value = legendText((seconds) => stamp(seconds * 1000));
  if (setting("zone") === "utc") options.tzDate = (seconds) => uPlot.tzDate(new Date(seconds * 1000), "Etc/UTC");
  return options;
}

/** The day where one begins, or where ticks are days. */
function label(at, step) {
  const told = clock(at);
  if (step >= DAY_S || told === "00:00:00") return day(at);
  return step < 60 ? told : told.slice(0, -3);
}
