import assert from "node:assert/strict";
import test from "node:test";
import { setImmediate } from "node:timers/promises";
import { Assessment } from "../lib/assessment.js";
import { drawn } from "./drawn.js";

const { verdict } = await import("../parts/verdict.js");

const RESUME = { does: "pause", word: "Resume" };
const render = (state, ageMs, action) => drawn(verdict({ verdict: { state, reason: "the primary was shut down", acts_in_ms: 30_000 } }, ageMs, action));
const buttons = (state, action) => render(state, 0, action).with("data-do").map(({ text }) => text);

test("a delayed failover shows its reason and counts down between responses", () => {
  assert.match(render("WAITING", 2_500, null).text, /Automatic failover in 28 s.*the primary was shut down/);
  assert.match(render("WAITING", 31_000, null).text, /Automatic failover is due/);
});

test("only operators get a button, and only when they can help", () => {
  assert.deepEqual(buttons("WAITING", RESUME), ["Fail over now"]);
  assert.deepEqual(buttons("ACTION_REQUIRED", RESUME), ["Resume"]);
  assert.deepEqual([buttons("WAITING", null), buttons("READY", RESUME), buttons("IN_PROGRESS", RESUME)], [[], [], []]);
});

test("a late response for an earlier cluster state is discarded", async () => {
  const pending = [];
  const assessment = new Assessment(() => new Promise((resolve) => pending.push(resolve)), () => {}, () => 0);
  const state = (kind) => assessment.current({ term: 1, paused: false, diagnosis: { kind } }).item?.verdict.state;
  state("HEALTHY");
  state("PRIMARY_DEAD");
  pending[1]({ verdict: { state: "WAITING" } });
  pending[0]({ verdict: { state: "READY" } });
  await setImmediate();
  assert.equal(state("PRIMARY_DEAD"), "WAITING");
  assert.equal(state("HEALTHY"), undefined);
});
