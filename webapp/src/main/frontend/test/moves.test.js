import assert from "node:assert/strict";
import test from "node:test";
import { drawn } from "./drawn.js";
import { changes, choices, current, foresight, members, moveTitle, period } from "../parts/moves.js";

const ENDED = "2026-12-01T12:00:09Z";
const loss = { kind: "LOSS", closed: false, ended_at: ENDED };
const emptied = { kind: "EVACUATE", closed: true, ended_at: ENDED };

test("a region outage has no controls", () => {
  const clusters = [{ state: "LEFT" }, { state: "WAITING" }];
  for (const state of ["MOVING", "HELD", "LEFT_BEHIND"]) assert.deepEqual(choices({ ...loss, state, clusters }), []);
});

test("a deliberate outage is titled as a drill", () => {
  assert.equal(moveTitle({ ...loss, place: "eu", drill: true }), "Drill: Primary failures in eu");
  assert.equal(moveTitle({ ...loss, place: "eu", drill: false }), "Primary failures in eu");
});

test("an automatic evacuation says so, and can be retried although its region is open", () => {
  const move = { kind: "EVACUATE", place: "eu", closed: false, state: "LEFT_BEHIND", clusters: [{ state: "LEFT" }], ordered_by: { kind: "rule" } };
  assert.equal(moveTitle(move), "Evacuate eu automatically");
  assert.deepEqual(choices(move), ["retry"]);
});

test("retry is offered while other clusters are queued", () => {
  const waits = [{ state: "MOVED" }, { state: "WAITING" }];
  const left = [{ state: "LEFT" }, { state: "WAITING" }];
  assert.deepEqual(choices({ ...emptied, state: "MOVING", clusters: waits }), ["pause"]);
  assert.deepEqual(choices({ ...emptied, state: "HELD", clusters: waits }), ["resume", "end"]);
  assert.deepEqual(choices({ ...emptied, state: "MOVING", clusters: left }), ["pause", "retry"]);
  assert.deepEqual(choices({ ...emptied, state: "LEFT_BEHIND", clusters: left }), ["retry"]);
  assert.deepEqual(choices({ ...emptied, state: "LEFT_BEHIND", clusters: left, closed: false }), []);
});

test("retry is offered after a completed evacuation", () => {
  const moved = [{ state: "MOVED" }];
  assert.deepEqual(choices({ ...emptied, state: "DONE", clusters: moved }), ["retry"]);
  assert.deepEqual(choices({ ...emptied, state: "DONE", clusters: moved, closed: false }), []);
  assert.deepEqual(choices({ kind: "RETURN", closed: false, state: "DONE", clusters: moved }), []);
});

test("a blocked cluster comes first and shows its remedy", () => {
  const each = (cluster, incident) => ({ cluster, state: "MOVING", home: "a", primary: "a", incident, begun_at: ENDED, ended_at: null, said: "it was ordered" });
  const move = { ...emptied, ordered_at: ENDED, ended_at: null, clusters: [each("shop", "1"), each("stock", "2")] };
  const live = [{ id: "1", phases: [{ phase: "BLOCKED", reason: "b died" }, { phase: "QUIESCED", reason: "" }] }, { id: "2", phases: [{ phase: "QUIESCED", reason: "" }, { phase: "BLOCKED", reason: "b died: start it again" }] }];
  const rows = drawn(members({ move, outages: [] }, live, Date.parse(ENDED) + 9_000)).with("data-cluster");
  assert.deepEqual(rows.map(({ attributes }) => [attributes["data-cluster"], attributes.class]), [["stock", "row-warning"], ["shop", undefined]]);
  assert.match(rows[0].text, /Action required.*b died: start it again/);
  assert.match(rows[1].text, /Moving Writes stopped/);
});

test("stop is offered only while paused and idle", () => {
  const moves = [{ state: "MOVING" }, { state: "WAITING" }];
  assert.deepEqual(choices({ ...emptied, state: "HELD", clusters: moves }), ["resume"]);
  assert.deepEqual(choices({ ...emptied, state: "MOVING", clusters: moves }), ["pause"]);
});

test("an outage is polled slowly until all clusters recover", () => {
  const served = { rto_ms: 900, writable_at: ENDED };
  const deleted = { rto_ms: null, writable_at: null };
  const out = { rto_ms: 7_200_000, writable_at: null };
  assert.equal(changes({ move: loss, outages: [served, deleted] }), false);
  assert.equal(changes({ move: loss, outages: [served, out] }), true);
  assert.equal(changes({ move: { ...loss, ended_at: null }, outages: [served] }), true);
  assert.equal(changes({ move: emptied, outages: [deleted] }), false);
  assert.equal(period({ move: loss }), 5_000);
  assert.equal(period({ move: emptied }), 1_000);
});

test("an outage does not hide that a region is closed", () => {
  const running = { ...loss, ended_at: null };
  assert.deepEqual(current([loss, emptied]), [emptied]);
  assert.deepEqual(current([running, emptied]), [emptied, running]);
  assert.deepEqual(current([{ ...emptied, closed: false }]), []);
  assert.deepEqual(current([]), []);
});

test("the preview shows data at risk and new primaries per region", () => {
  const estimate = { duration_ms: 140, reason: "" };
  const moves = { target: "b", target_region: "us", estimate, blocked_by: null, bytes_at_risk: 0, loss_excluded: true };
  const clusters = [
    { ...moves, cluster: "shop" },
    { ...moves, cluster: "lost", target_region: "ap", bytes_at_risk: 2048, loss_excluded: false },
    { ...moves, cluster: "silent", loss_excluded: false },
    { ...moves, cluster: "stays", target: null, bytes_at_risk: null, loss_excluded: null, blocked_by: "it is paused" },
  ];
  const told = drawn(foresight({ clusters, arriving: { ap: 1, us: 2 }, without_standby: [], writes_wait: [] }, "Nothing has to move"));
  assert.match(told.text, /3 clusters would move, 1 blocked\. New primaries: 1 in ap, 2 in us\./);
  const atRisk = told.with("data-label").filter(({ attributes }) => attributes["data-label"] === "Data at risk");
  assert.deepEqual(atRisk.map(({ text }) => text), ["–", "0 B", "at least 2 kB", "loss possible"]);
  assert.equal(drawn(foresight({ clusters: [], arriving: {} }, "Nothing has to move")).text, "Nothing has to move");
});
