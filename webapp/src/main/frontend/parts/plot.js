// What all time charts share: axes, lines, the legend and annotations.

import uPlot from "uplot";
import { placeAnnotations } from "../lib/annotations.js";
import { colour } from "../lib/colours.js";
import { h } from "../lib/dom.js";
import { bytes, clock, ROUND_MS } from "../lib/format.js";
import { legendValue } from "../lib/ranges.js";

const HEIGHT = 168;
const LABEL_HEIGHT = 16;
const FONT = "11px system-ui, sans-serif";
/** Powers of two, so that a byte axis shows 256 kB and not 244. */
const BYTE_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);
/** Symbols identify a line without its color. */
const SYMBOLS = ["M-4 0a4 4 0 1 0 0-.1", "M-3-3h6v6h-6", "M0-5l5 8H-5", "M0-5l4 5-4 5-4-5", "M0 5l5-8H-5", "M-5-1H5v2H-5M-1-5h2V5h-2", "M-4-4h8l-8 8h8", "M5 0l-8 5V-5"];
const SYMBOL_SPACING = 160;

/**
 * Returns the uPlot options of a chart.
 * @param format formats a value
 * @param names the series names
 * @param marks returns the current annotations
 */
export function plotOptions(format, names, target, marks) {
  const axis = { stroke: colour("quiet"), grid: { stroke: colour("line"), width: 1 }, ticks: { show: false }, font: FONT };
  const lines = names.map((name, index) => {
    const [stroke, symbol] = [colour(`line-${(index % SYMBOLS.length) + 1}`), SYMBOLS[index % SYMBOLS.length]];
    const label = h("button", { type: "button" }, h("svg", { viewBox: "-5 -5 10 10", "aria-hidden": "true" }, h("path", { d: symbol, fill: stroke })), name);
    // Wider lines take much longer to draw.
    return { label, stroke, symbol, width: 1, points: { show: false }, value: legendText(format) };
  });
  // Each lookup recomputes styles, which is too slow for every draw.
  const palette = Object.fromEntries(["failed", "primary", "warning", "idle", "surface"].map((name) => [name, colour(name)]));
  return {
    width: Math.max(200, target.clientWidth), height: HEIGHT,
    legend: { isolate: true, markers: { show: false } },
    cursor: { y: false, sync: { key: "cluster" }, drag: { x: false, y: false } },
    scales: { y: { range: (_, low, high) => [0, Math.max(high ?? 0, 1) * 1.1] } },
    axes: [
      { ...axis, size: 26, gap: 8, space: 60 },
      { ...axis, size: 62, space: 24, values: (_, ticks) => ticks.map(format), incrs: format === bytes ? BYTE_STEPS : ROUND_MS },
    ],
    series: [{ label: "Time", value: legendText((seconds) => clock(seconds * 1000)) }, ...lines],
    hooks: { draw: [updateLegend, (plot) => drawOverlay(plot, marks(), palette)] },
  };
}

/** Returns the legend formatter of a series. */
export const legendText = (format) => (plot, _, series, cursor) => {
  const value = legendValue(plot.data[series], cursor);
  return value === null ? "no data" : format(value);
};

export function fitWidth(plot) {
  const width = plot.root.parentElement.clientWidth;
  if (width > 0 && width !== plot.width) plot.setSize({ width, height: HEIGHT });
}

/** Omits series without a line, such as the lag of the primary. */
function updateLegend({ series, data }) {
  series.slice(1).forEach(({ label, show }, index) => {
    label.ariaPressed = show;
    label.closest("tr").hidden = !data[index + 1].some(Number.isFinite);
  });
}

/** Draws in CSS pixels, from the top left corner of the plot area. */
function drawOverlay(plot, marks, palette) {
  const { ctx, bbox } = plot;
  const ratio = uPlot.pxRatio;
  ctx.save();
  ctx.setTransform(ratio, 0, 0, ratio, bbox.left, bbox.top);
  // An outline separates the symbols from a noisy line.
  Object.assign(ctx, { strokeStyle: palette.surface, lineWidth: 3 });
  drawSymbols(plot, bbox.width / ratio);
  drawAnnotations(plot, bbox.width / ratio, bbox.height / ratio, marks, palette);
  ctx.restore();
}

/** Staggers the symbols, so that lines with equal values all remain visible. */
function drawSymbols({ ctx, series: [, ...lines], data: [times, ...columns], valToPos }, width) {
  lines.forEach(({ show, stroke, symbol }, line) => {
    if (!show) return;
    const path = new Path2D(`${symbol}z`);
    const start = valToPos(times[columns[line].findIndex(Number.isFinite)], "x");
    let next = Math.max(start, width - (SYMBOL_SPACING * line) / lines.length);
    ctx.fillStyle = stroke();
    for (let index = times.length - 1; index >= 0; index--) {
      const [x, value] = [valToPos(times[index], "x"), columns[line][index]];
      if (x < 0 || x > next || !Number.isFinite(value)) continue;
      const y = valToPos(value, "y");
      ctx.translate(x, y);
      ctx.stroke(path);
      ctx.fill(path);
      ctx.translate(-x, -y);
      next = x - SYMBOL_SPACING;
    }
  });
}

/** The lines are dashed, so that they are not mistaken for spikes. */
function drawAnnotations({ ctx, valToPos }, plotWidth, plotHeight, marks, palette) {
  Object.assign(ctx, { font: `600 ${FONT}`, textAlign: "center", textBaseline: "middle" });
  const placed = placeAnnotations(marks, plotWidth, (seconds) => valToPos(seconds, "x"), (text) => ctx.measureText(text).width + 8).reverse();
  for (const { x, tone, roleChange } of placed) {
    ctx.fillStyle = palette[tone];
    for (let y = -1; y < plotHeight - 4; y += 8) ctx.fillRect(x - 1, y, roleChange ? 2 : 1, 5);
  }
  for (const { tone, text, left, width, row } of placed) {
    if (row === undefined) continue;
    const top = (row - 1) * LABEL_HEIGHT;
    ctx.fillStyle = palette[tone];
    ctx.fillRect(left, top, width, LABEL_HEIGHT - 1);
    ctx.fillStyle = palette.surface;
    ctx.fillText(text, left + width / 2, top + LABEL_HEIGHT / 2);
  }
}
