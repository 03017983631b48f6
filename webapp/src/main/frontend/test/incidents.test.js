import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { begunSince, headline, isOpen, kindLabel, remembered, rpo, urgentFirst, waits } from "../lib/incidents.js";
import { after, empty } from "../lib/state.js";
import { incidentLook, incidentLooks, phaseWord } from "../lib/words.js";

const incident = (id, state = "RESOLVED") => ({ id, state, phases: [], ended_at: ["RUNNING", "BLOCKED"].includes(state) ? null : "2026-11-24T12:00:00Z" });
const ids = (incidents) => incidents.map(({ id }) => id).join(" ");

test("sorts blocked, active and ended incidents, newest first", () => {
  const all = [incident("6"), incident("5", "RUNNING"), incident("4"), incident("3", "BLOCKED"), incident("2", "RUNNING"), incident("1", "BLOCKED")];
  assert.equal(ids(urgentFirst(all)), "3 1 5 2 6 4");
  assert.equal(all[0].id, "6");
});

test("an incident that has not ended is kept however many are newer", () => {
  assert.equal(ids(remembered([incident("5"), incident("4"), incident("3"), incident("2", "BLOCKED"), incident("1")], 2)), "5 4 2");
});

test("a page forgets no incident that has not ended when others come", () => {
  const told = (state, id, how) => after(state, { type: "incident", seq: 1, incident: incident(id, how) });
  let state = told(empty(), "10", "BLOCKED");
  for (let n = 11; n < 60; n++) state = told(state, String(n));
  assert.equal(state.incidents.at(-1).id, "10");
  assert.equal(state.incidents.length, 21);
});

test("counts only incidents that started after the freeze", () => {
  const before = [incident("2", "RUNNING"), incident("1")];
  assert.equal(begunSince(before, [incident("4", "BLOCKED"), incident("3"), incident("2"), incident("1")]), 2);
  assert.equal(begunSince(before, [incident("2"), incident("1")]), 0);
});

test("RPO is unknown if the promotion recorded none", () => {
  const told = (to, lost) => rpo({ new_primary: to, rpo_bytes: lost });
  assert.deepEqual([told(null, null), told("us", null), told("us", 0)], ["–", "unknown", "0 B"]);
});

test("possible data loss is not shown as zero", () => {
  const told = (lost, excluded) => rpo({ new_primary: "us", rpo_bytes: lost, loss_excluded: excluded });
  assert.deepEqual([told(0, true), told(0, false), told(2048, false)], ["0 B", "loss possible", "at least 2 kB"]);
});

test("a temporary block shows a countdown", () => {
  const blocked = { state: "BLOCKED", kind: "FAILOVER", acts_at: "2026-11-24T12:00:31Z" };
  assert.equal(incidentLook(blocked, Date.parse("2026-11-24T12:00:00Z")).word, "Automatic failover in 31 s");
  assert.equal(phaseWord(blocked.state), "Waiting");
  assert.equal(waits(blocked, Date.parse("2026-11-24T12:00:00Z")), false);
  assert.equal(incidentLook(blocked, Date.parse("2026-11-24T12:00:32Z")).word, "Failover starting");
  assert.equal(incidentLook(blocked, Date.parse("2026-11-24T12:00:37Z")).word, "Action required");
});

const BEGUN = Date.parse("2026-11-24T12:00:00Z");
const suspected = { id: "7", cluster: "orders", kind: "FAILOVER", state: "RUNNING", old_primary: "eu", new_primary: null, started_at: "2026-11-24T12:00:00Z", ended_at: null, phases: [{ phase: "SUSPECTED" }] };

test("a failure that is unconfirmed for a minute requires action", () => {
  assert.equal(incidentLook(suspected, BEGUN + 59_000).word, "Active");
  assert.equal(incidentLook(suspected, BEGUN + 60_000).word, "Action required");
  assert.equal(ids(urgentFirst([incident("8", "RUNNING"), suspected], BEGUN + 60_000)), "7 8");
  const confirmed = { ...suspected, phases: [{ phase: "SUSPECTED" }, { phase: "CONFIRMED" }] };
  assert.equal(incidentLook(confirmed, BEGUN + 60_000).word, "Active");
});

// The incident report is tested against the same table.
for (const line of readFileSync(new URL("incident-courses.csv", import.meta.url), "utf8").trim().split("\n").slice(1)) {
  test(`names the incident ${line}`, () => {
    const [kind, state, fact, label, text] = line.split("|");
    const described = { ...suspected, ...incident("7", state), kind, [fact]: true, new_primary: fact === "promoted" ? "us" : null };
    assert.deepEqual([kindLabel(described), headline(described)], [label, `orders: ${text}`]);
  });
}

const unprotected = { ...incident("2"), awaiting_protection: true };
test("an unverified loss is stated until the WAL report gives the result", () => {
  const failover = { new_primary: "us", rpo_bytes: null, loss_excluded: false };
  assert.equal(rpo({ ...failover, loss_unverified: true }), "loss not yet ruled out");
  assert.equal(rpo({ ...failover, lost_transactions: 112 }), "at least 112 transactions");
});

const unreviewed = { ...incident("1"), loss_unreviewed: true };

test("an ended incident stays open until the cluster is protected and the loss is reviewed", () => {
  const all = [incident("4"), incident("3"), unprotected, unreviewed, incident("0", "RUNNING")];
  assert.equal(ids(all.filter(isOpen)), "2 1 0");
  assert.equal(ids(remembered(all, 1)), "4 2 1 0");
  assert.equal(ids(urgentFirst(all)), "0 2 1 4 3");
});

test("only a closed incident without data loss is green", () => {
  const looks = (value) => incidentLooks(value, BEGUN).map(({ word, tone }) => `${word}: ${tone}`);
  assert.deepEqual(looks({ ...unprotected, ...unreviewed }), ["Review data loss: failed", "Still open: warning"]);
  assert.deepEqual(looks({ ...suspected, awaiting_protection: true, loss_unreviewed: true }), ["Active: failed", "Review data loss: failed"]);
  assert.deepEqual(looks({ ...incident("1"), loss_review: { note: "Restored" } }), ["Loss reviewed: idle"]);
  assert.deepEqual(looks(incident("1")), ["Resolved: good"]);
});

test("a running drill looks like a failure only if it simulates one", () => {
  assert.deepEqual([true, false].map((planned) => incidentLook({ ...suspected, kind: "DRILL", planned }, BEGUN).word), ["Switching over", "Active"]);
});
