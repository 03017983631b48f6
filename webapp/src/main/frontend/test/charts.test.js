import assert from "node:assert/strict";
import test from "node:test";
import { placeAnnotations } from "../lib/annotations.js";
import { columns, legendValue } from "../lib/ranges.js";

const iso = (seconds) => new Date(seconds * 1000).toISOString();
const place = (...marks) => placeAnnotations(marks.map(([kind, seconds]) => ({ kind, at: iso(seconds) })), 300, (seconds) => seconds, (text) => text.length * 6);

test("the legend shows the value at the cursor, or else the latest", () => {
  assert.deepEqual([0, 1, null].map((cursor) => legendValue([5, null, 0], cursor)), [5, null, 0]);
  assert.equal(legendValue([], null), null);
});

test("a line that ended has no current value, unlike one that is a step behind", () => {
  const chart = (...times) => ({ step_ms: 1_000, points: times.map((seconds) => ({ at: iso(seconds), seconds })) });
  const [, ...lines] = columns([chart(1, 2, 3), chart(1, 2), chart(1), chart()], ({ seconds }) => seconds);
  assert.deepEqual(lines.map((line) => legendValue(line, null)), [3, 2, null, null]);
});

test("annotations keep their list numbers and stay within the plot", () => {
  const placed = place(["FAILOVER", -5], ["PAUSE", 0], ["FAILOVER", 300], ["PAUSE", 301]);
  assert.deepEqual(placed.map(({ text, left }) => [text, left]), [["3 Failover", 240], ["2", 0]]);
});

test("a failover keeps its label among crowded annotations", () => {
  const placed = place(["FAILOVER", 100], ["PAUSE", 101], ["PAUSE", 102], ["PAUSE", 103]);
  assert.deepEqual(placed.map(({ text, row }) => [text, row]), [["1 Failover", 0], ["4", 1], ["3", 2], ["2", undefined]]);
});
