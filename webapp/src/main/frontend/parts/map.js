// World map of regions and replication links. The grid and tables offer the same information accessibly.

import { LinesChart, ScatterChart } from "echarts/charts";
import { GeoComponent, TooltipComponent } from "echarts/components";
import * as echarts from "echarts/core";
import { LabelLayout } from "echarts/features";
import { CanvasRenderer } from "echarts/renderers";
import land from "#land";
import { colour, onTheme } from "../lib/colours.js";
import { h } from "../lib/dom.js";
import { boundsOf, project, unproject } from "../lib/earth.js";
import { plural } from "../lib/format.js";
import { regionPath } from "../lib/links.js";

echarts.use([LinesChart, ScatterChart, GeoComponent, TooltipComponent, LabelLayout, CanvasRenderer]);
echarts.registerMap("land", land);

/** Maximum number of regions for which labels are shown. */
const LABELLED = 30;
/** Above this many regions, rendering takes several frames and is limited to once per second. */
const CROWD = 300;
const CROWD_EVERY_MS = 1_000;
/** One shape per tone, so that status does not depend on color alone. */
const SHAPES = { failed: "diamond", warning: "triangle", unknown: "emptyCircle", stale: "emptyCircle", idle: "emptyRect", good: "circle" };
const ABOVE = ["idle", "good", "stale", "unknown", "warning", "failed"];

export class WorldMap {
  #chart;
  #holder;
  #shown = "";
  #drawnAt = 0;
  #regions = [];
  #links = [];

  constructor(holder) {
    this.#holder = holder;
    this.#chart = echarts.init(holder, null, { renderer: "canvas" });
    this.#chart.on("click", ({ data }) => data?.code && location.assign(regionPath(data.code)));
    new ResizeObserver(() => this.#fit()).observe(holder);
    onTheme(() => requestAnimationFrame(() => this.#draw()));
    this.#draw();
  }

  show(regions, links) {
    const crowded = Math.min(regions.length, this.#regions.length) > CROWD;
    if (crowded && performance.now() - this.#drawnAt < CROWD_EVERY_MS) return;
    const sign = JSON.stringify([
      regions.map(({ region, look, nodes, simulated }) => [region.code, region.name, region.latitude, region.longitude, look.word, nodes.length, simulated]),
      links.map(({ from, to, look, clusters, simulated }) => [from, to, look.word, clusters, simulated]),
    ]);
    if (sign === this.#shown) return;
    this.#shown = sign;
    this.#drawnAt = performance.now();
    this.#regions = regions;
    this.#links = links;
    this.#draw();
    const wrong = regions.filter(({ look }) => look.tone === "failed").length;
    this.#holder.setAttribute("aria-label", `World map: ${plural(regions.length, "region")}, ${wrong} failed, ${plural(links.length, "replication link")}${told(links)}`);
  }

  /** Resizes only when needed, because rendering is expensive. */
  #fit() {
    const { clientWidth, clientHeight } = this.#holder;
    if (this.#chart.getWidth() !== clientWidth || this.#chart.getHeight() !== clientHeight) this.#chart.resize();
  }

  #draw() {
    const isPlain = ({ look, simulated }) => this.#regions.length > CROWD && look.tone === "good" && simulated.length === 0;
    const plain = this.#regions.filter(isPlain);
    const series = [this.#lines(), ...(plain.length > 0 ? [crowd(plain)] : []), this.#points(this.#regions.filter((each) => !isPlain(each)))];
    this.#chart.setOption({ animation: false, tooltip: tooltip(), geo: world(this.#regions), series }, { replaceMerge: ["series"] });
  }

  #points(regions) {
    const few = this.#regions.length <= LABELLED;
    const size = few ? 11 : this.#regions.length > CROWD ? 6 : 8;
    return {
      type: "scatter", coordinateSystem: "geo", id: "regions", z: 3, silent: false, cursor: "pointer",
      label: { show: few, formatter: ({ data }) => data.code, distance: 5, color: colour("text"), fontSize: 11, textBorderColor: colour("surface"), textBorderWidth: 3 },
      labelLayout: few ? { hideOverlap: true, moveOverlap: "shiftY" } : null,
      data: regions
        .toSorted((a, b) => ABOVE.indexOf(a.look.tone) - ABOVE.indexOf(b.look.tone))
        .map(({ region, look, nodes, simulated }) => ({
          value: [region.longitude, region.latitude], code: region.code, name: region.name, look, nodes: nodes.length, simulated,
          label: few ? { position: besides(region, this.#regions) } : null,
          symbol: SHAPES[look.tone] ?? "circle",
          symbolSize: look.tone === "failed" || look.tone === "warning" ? size + 4 : size,
          itemStyle: { color: colour(look.tone), ...edge(simulated, few) },
        })),
    };
  }

  #lines() {
    const at = new Map(this.#regions.map(({ region }) => [region.code, [region.longitude, region.latitude]]));
    return {
      type: "lines", coordinateSystem: "geo", id: "links", silent: this.#links.length > 200,
      data: this.#links
        .filter(({ from, to }) => at.has(from) && at.has(to))
        .map(({ from, to, look, clusters, simulated }) => ({
          coords: [at.get(from), at.get(to)], from, to, look, clusters, simulated,
          lineStyle: {
            color: colour(simulated.length > 0 && look.tone === "good" ? "idle" : look.tone), width: look.tone === "good" && simulated.length === 0 ? 1.4 : 2.4, opacity: this.#links.length > 100 ? 0.35 : 0.8,
            type: simulated.length > 0 ? "dotted" : look.tone === "good" ? "solid" : "dashed", curveness: 0.18,
          },
        })),
    };
  }
}

/** A series in large mode is one shape instead of one for each region, but all its points look alike. */
const crowd = (regions) => ({
  type: "scatter", coordinateSystem: "geo", id: "healthy", large: true, largeThreshold: 1, progressive: 0, cursor: "pointer", symbolSize: 5, itemStyle: { color: colour("good") },
  data: regions.map(({ region, look, nodes, simulated }) => ({ value: [region.longitude, region.latitude], code: region.code, name: region.name, look, nodes: nodes.length, simulated })),
});

/** Simulated faults get a dotted border. */
const edge = (simulated, few) =>
  simulated.length > 0
    ? { borderColor: colour("text"), borderWidth: 2, borderType: "dotted" }
    : { borderColor: colour("surface"), borderWidth: few ? 1.5 : 0.75 };

const told = (links) => {
  const faults = links.flatMap(({ from, to, look, simulated }) => simulated.map((fault) => `${from} to ${to} ${look.word} by simulated ${fault}`));
  return faults.length > 0 ? `, ${faults.join(", ")}` : "";
};

/** Places a label on the side with no nearby region. */
function besides(region, all) {
  const crowded = all.some(({ region: { latitude, longitude } }) =>
    longitude > region.longitude && longitude - region.longitude < 30 && Math.abs(latitude - region.latitude) < 7);
  return crowded || region.longitude > 100 ? "left" : "right";
}

/** Fits the regions that have nodes, or all regions if none has. */
function bounds(regions) {
  const inUse = regions.filter(({ nodes }) => nodes.length > 0);
  return boundsOf((inUse.length > 0 ? inUse : regions).map(({ region }) => region));
}

const world = (regions) => ({
  boundingCoords: bounds(regions), preserveAspect: true,
  map: "land", projection: { project, unproject }, silent: true, left: 8, right: 8, top: 8, bottom: 8,
  itemStyle: { areaColor: colour("land"), borderColor: colour("land"), borderWidth: 0.5 },
});

const tooltip = () => ({
  className: "map-tip", confine: true, backgroundColor: colour("surface"), borderColor: colour("line"),
  textStyle: { color: colour("text"), fontSize: 13, fontFamily: "inherit" },
  formatter: ({ data }) => h("div", null, data.code ? ofRegion(data) : ofLink(data)),
});

const also = (simulated) => simulated.map((fault) => ` · simulated ${fault}`).join("");
const ofRegion = ({ code, name, look, nodes, simulated }) => [h("b", null, code), ` ${name}`, h("br"), `${look.word} · ${plural(nodes, "node")}${also(simulated)}`];
const ofLink = ({ from, to, look, clusters, simulated }) => [h("b", null, `${from} → ${to}`), h("br"), `${look.word} · ${clusters.slice(0, 6).join(", ") || "no replication stream"}${also(simulated)}`];
