import assert from "node:assert/strict";
import test from "node:test";
import { Pace } from "../lib/pace.js";

test("a sample a second, however many changes there are, and never back", () => {
  const pace = new Pace();
  const due = [10_000, 10_400, 11_000, 10_900, 12_100].map((now) => Boolean(pace.due({}, now, now)));
  assert.deepEqual(due, [true, false, true, false, true]);
});

test("an unchanged state is not sampled again", () => {
  const pace = new Pace();
  const lost = {};
  assert.ok(pace.due(lost, 10_000, 10_000));
  for (const now of [11_000, 12_000, 60_000]) assert.equal(pace.due(lost, now, now), null);
});

test("after a gap the first word is waited for, and then it is said that something was missed: once", () => {
  const pace = new Pace();
  pace.due({}, 10_000, 10_000);
  assert.deepEqual([70_000, 71_000, 72_000].map((now) => pace.due({}, now, now)), [null, { missed: true }, { missed: false }]);
});

test("what was missed and is told again, each with the time at which it was new, is a gap all the same", () => {
  const pace = new Pace();
  pace.due({}, 10_000, 10_000);
  assert.deepEqual([[12_000, 17_000], [14_000, 17_050], [17_000, 17_100]].map(([now, here]) => pace.due({}, now, here)), [
    null,
    { missed: true },
    { missed: false },
  ]);
});

test("a gap is one too where the last messages before it were taken in late", () => {
  const pace = new Pace();
  pace.due({}, 10_000, 14_500);
  assert.deepEqual([17_000, 18_000].map((now) => pace.due({}, now, now)), [null, { missed: true }]);
});
