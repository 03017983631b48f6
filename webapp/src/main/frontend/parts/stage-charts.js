// One chart of the lag by stage for each standby, from stored samples.
import uPlot from "uplot";
import { onTheme } from "../lib/colours.js";
import { h, show } from "../lib/dom.js";
import { bytes } from "../lib/format.js";
import { STAGES } from "../lib/lag.js";
import { ask } from "../lib/links.js";
import { asOf } from "../lib/past.js";
import { columns, named } from "../lib/ranges.js";
import { fitWidth, plotOptions } from "./plot.js";
import { LIVE_MS, withTimeAxis } from "./range-charts.js";

const POINTS = 200;
const MIN_REFRESH_MS = 5_000;
const MAX_REFRESH_MS = 60_000;

export class StageCharts {
  #holder;
  #now;
  #cluster = null;
  #range = null;
  /** Identifies the latest request, so that an earlier response is discarded. */
  #request = null;
  #refreshAt = 0;
  #loaded = { charts: [] };
  #plots = [];
  #marks = [];

  /** @param now returns the end time of relative ranges */
  constructor(holder, now) {
    this.#holder = holder;
    this.#now = now;
    onTheme(() => requestAnimationFrame(() => this.#build()));
    addEventListener("preferred", ({ detail }) => detail.name === "zone" && this.#build());
    new ResizeObserver(() => this.#plots.forEach(fitWidth)).observe(holder);
  }

  /** @param range the selected time range; null for the last ten minutes */
  select(range) {
    this.#range = range;
    if (this.#cluster) this.#load();
  }

  annotate(marks) {
    this.#marks = marks;
    for (const plot of this.#plots) plot.redraw(false);
  }

  /** Called on every render of the page. Reloads when due. */
  draw(cluster) {
    const paused = this.#cluster && (document.hidden || document.body.classList.contains("frozen"));
    this.#cluster = cluster;
    if (!paused && performance.now() >= this.#refreshAt) this.#load();
  }

  async #load() {
    const { name, nodes } = this.#cluster;
    const now = this.#now();
    const range = this.#range;
    const { from, to } = range?.name ? named(range.name, now) : (range ?? { from: now - LIVE_MS, to: now });
    const query = `from=${new Date(from).toISOString()}&to=${new Date(to).toISOString()}&points=${POINTS}&stages=true`;
    const request = Promise.all(nodes.map((node) => ask(`/clusters/${encodeURIComponent(name)}/nodes/${encodeURIComponent(node.name)}/samples?${query}`)));
    this.#request = request;
    this.#refreshAt = performance.now() + MAX_REFRESH_MS;
    const { all = [], error } = await request.then((responses) => ({ all: responses }), ({ message }) => ({ error: message }));
    if (request !== this.#request) return;
    const fixed = asOf() || (range && !range.name);
    this.#refreshAt = fixed && !error ? Infinity : performance.now() + Math.min(MAX_REFRESH_MS, Math.max(MIN_REFRESH_MS, (to - from) / POINTS));
    // A node has a chart only if it streams, or did so in this period.
    const streams = (wanted) => nodes.some((node) => node.name === wanted && node.sync_state);
    const charts = all.filter(({ node, points }) => streams(node) || points.some((point) => point.lag_stages));
    // Like the live charts, these start with the first sample.
    const first = Math.min(to - 60_000, ...charts.flatMap(({ points }) => points.slice(0, 1).map(({ at }) => Date.parse(at))));
    this.#update({ from: range ? from : first, to, charts, error });
  }

  /** Keeps the plots if the nodes are the same, which preserves the cursor. */
  #update(loaded) {
    const nodesOf = ({ charts }) => charts.map(({ node }) => node).join();
    const unchanged = this.#plots.length > 0 && nodesOf(loaded) === nodesOf(this.#loaded);
    this.#loaded = loaded;
    if (unchanged) this.#plots.forEach((plot, index) => plot.setData(series(loaded.charts[index])));
    else this.#build();
  }

  #build() {
    for (const plot of this.#plots) plot.destroy();
    const { charts, error } = this.#loaded;
    show(
      this.#holder,
      error && h("p", { class: "quiet" }, `Cannot load the lag by stage: ${error}`),
      charts.map(({ node }) => h("figure", { "data-key": node }, h("figcaption", null, `Lag by stage: ${node}`), h("div", { class: "plot" }))),
    );
    this.#plots = [...this.#holder.querySelectorAll(".plot")].map((target, index) => {
      const options = withTimeAxis(plotOptions(bytes, STAGES.map(({ label }) => label), target, () => this.#marks), () => this.#loaded);
      return new uPlot(options, series(charts[index]), target);
    });
  }
}

/** Returns the times and one column for each stage. */
function series(chart) {
  const stages = STAGES.map(({ field }) => columns([chart], (point) => point.lag_stages?.[field] ?? null));
  return [stages[0][0], ...stages.map(([, values]) => values)];
}
