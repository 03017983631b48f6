// Live charts of the last ten minutes: lag, replay delay, probe latency and WAL rate.

import uPlot from "uplot";
import { onTheme } from "../lib/colours.js";
import { h } from "../lib/dom.js";
import { bytes, clock, duration } from "../lib/format.js";
import { KEPT, position, Samples } from "../lib/samples.js";
import { fitWidth, plotOptions } from "./plot.js";

/** Time axis intervals. At least two ticks fit in a narrow window. */
const SECONDS = [1, 5, 10, 15, 30, 60, 120, 180, 300, 600];

const CHARTS = [
  { title: "Lag in bytes", field: "lagBytes", of: "standbys", value: bytes },
  { title: "Replay delay", field: "lagMs", of: "standbys", value: duration },
  { title: "Probe round trip", field: "roundTripMs", of: "nodes", value: duration },
  { title: "WAL written per second", field: "rate", of: "nodes", value: bytes },
];

export class Charts {
  #samples = new Samples();
  #charts;
  #holder;
  #plots = [];
  #marks = [];
  #names = "";
  #cluster = null;

  /** @param without charts of these fields are left out */
  constructor(holder, without = []) {
    this.#holder = holder;
    this.#charts = CHARTS.filter(({ field }) => !without.includes(field));
    onTheme(() => requestAnimationFrame(() => this.#build()));
    new ResizeObserver(() => this.#plots.forEach(({ plot }) => fitWidth(plot))).observe(holder);
  }

  /** Backfills gaps with stored samples. */
  fill(kept) {
    this.#samples.fill(kept);
    for (const { plot, chart } of this.#plots) plot.setData(this.#data(chart));
  }

  annotate(marks) {
    this.#marks = marks;
    for (const { plot } of this.#plots) plot.redraw(false);
  }

  /** Takes one sample; called once a second. */
  sample(cluster, now) {
    this.#cluster = cluster;
    const values = Object.fromEntries(cluster.nodes.map((node) => [node.name, {
      lagBytes: node.name === cluster.primary ? null : node.lag_bytes,
      lagMs: node.name === cluster.primary ? null : node.lag_ms,
      roundTripMs: node.round_trip_ms,
      position: position(node.position),
      primary: node.name === cluster.primary,
    }]));
    this.#samples.add(now / 1000, values);
    const names = cluster.nodes.map(({ name }) => name).join(" ");
    if (names !== this.#names) {
      this.#names = names;
      this.#build();
      return;
    }
    for (const { plot, chart } of this.#plots) plot.setData(this.#data(chart));
  }

  #data({ field }) {
    return this.#samples.drawn(this.#names.split(" "), field);
  }

  #build() {
    for (const { plot } of this.#plots) plot.destroy();
    if (!this.#cluster) return;
    this.#plots = this.#charts.map((chart, at) => {
      const frame = this.#holder.children[at] ?? this.#holder.appendChild(h("figure", { "data-foreign": true }, h("figcaption", null, chart.title), h("div", { class: "plot" })));
      const target = frame.querySelector(".plot");
      return { chart, plot: new uPlot(this.#options(chart, target), this.#data(chart), target) };
    });
  }

  #options({ value }, target) {
    const options = plotOptions(value, this.#names.split(" "), target, () => this.#marks);
    // The whole width is ten minutes from the start, so that nothing slides or jumps while it fills.
    options.scales.x = { range: (_, from, to) => (to - from < 60 ? [to - 60, to] : [Math.max(from, to - KEPT), to]) };
    Object.assign(options.axes[0], { incrs: SECONDS, values: (_, ticks) => times(ticks) });
    return options;
  }
}

/** Times of day along an axis; without the seconds where all of them are full minutes. */
function times(ticks) {
  const told = ticks.map((seconds) => clock(seconds * 1000));
  return told.every((time) => time.endsWith(":00")) ? told.map((time) => time.slice(0, -3)) : told;
}
