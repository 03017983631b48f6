import assert from "node:assert/strict";
import test from "node:test";
import { ago, bytes, calendar, capitalized, duration, ended, millis, moment, ROUND_MS, stamp, utc } from "../lib/format.js";

test("a leading node name is not capitalized", () => {
  const texts = ["n is down", "n's disk is full", "no standby is streaming"];
  assert.deepEqual(texts.map((text) => capitalized(text, ["n"])), ["n is down", "n's disk is full", "No standby is streaming"]);
});

test("bytes in PostgreSQL's units", () => {
  assert.deepEqual([0, 512, 16_800, 3_250_586, null].map(bytes), ["0 B", "512 B", "16.4 kB", "3.1 MB", "–"]);
});

test("durations in the unit that fits", () => {
  assert.deepEqual([0.42, 143.4, 2_500, 200_000, 14_700_000, null].map(duration), ["0.4 ms", "143 ms", "2.5 s", "3 min 20 s", "4 h 5 min", "–"]);
});

test("the figures on an axis of durations are in one unit, and so fit its room", () => {
  const figures = ROUND_MS.flatMap((step) => [1, 2, 3].map((steps) => duration(step * steps)));
  assert.deepEqual(figures.filter((figure) => figure.length > 7), []);
});

test("whole milliseconds of phases", () => {
  assert.deepEqual([millis(14.4), millis(2_480.4), millis(null)], ["14 ms", "2.5 s", "–"]);
  assert.equal(millis(121_752), "2 min 1 s");
});

test("ages in whole steps", () => {
  const now = Date.parse("2026-11-24T20:00:30Z");
  assert.deepEqual(["2026-11-24T20:00:29.500Z", "2026-11-24T20:00:00Z", "2026-11-24T19:00:00Z", null].map((at) => ago(at, now)), ["now", "30 s ago", "1 h ago", "never"]);
});

test("UTC is at hand", () => {
  assert.equal(utc("2026-11-24T20:00:00.123Z"), "2026-11-24 20:00:00.123 UTC");
});

test("what was not today has its day, and in another year that, too", () => {
  const now = new Date(2026, 10, 24, 20, 0).getTime();
  const told = (...at) => moment(new Date(...at).toISOString(), now);
  assert.deepEqual([told(2026, 10, 24, 2, 58), told(2026, 10, 17, 2, 58), told(2025, 10, 24, 2, 58)], ["02:58:00", "17 Nov 02:58:00", "24 Nov 2025 02:58:00"]);
});

test("a moment in full is where the reader is, or says that it is UTC", () => {
  const at = new Date(2026, 10, 24, 2, 58, 7).toISOString();
  assert.equal(stamp(at), "2026-11-24 02:58:07");
  assert.equal(new Date(stamp(at, true).replace(" ", "T").replace(" ", "")).toISOString(), at);
  globalThis.localStorage = { getItem: () => "utc" };
  assert.equal(stamp("2026-11-24T02:58:07.123Z"), "2026-11-24 02:58:07 UTC");
  delete globalThis.localStorage;
});

test("UTC is UTC in the night in which the reader's clock changes, too", () => {
  const zone = process.env.TZ;
  process.env.TZ = "Europe/Berlin";
  globalThis.localStorage = { getItem: () => "utc" };
  assert.equal(stamp("2026-03-29T01:30:00Z"), "2026-03-29 01:30:00 UTC");
  assert.equal(moment("2026-10-25T00:30:00Z", Date.parse("2026-10-26T12:00:00Z")), "25 Oct 00:30:00");
  delete globalThis.localStorage;
  if (zone === undefined) delete process.env.TZ;
  else process.env.TZ = zone;
});

test("what is drawn anew when the zone or the day changes", () => {
  const noon = new Date(2026, 10, 24, 12).getTime();
  assert.equal(calendar(noon), calendar(noon + 3_600_000));
  assert.notEqual(calendar(noon), calendar(noon + 86_400_000));
});

test("a reason has one full stop", () => {
  assert.deepEqual(["it is dead", "It is dead."].map(ended), ["it is dead.", "It is dead."]);
});
