import assert from "node:assert/strict";
import { test } from "node:test";
import { millis } from "../lib/format.js";
import { cause, loss, mergedEvents, mergedPhases, nextAction, outage, takeover } from "../lib/incident-summary.js";

const phase = (name, ms, reason = name) => ({ phase: name, elapsed_ms: ms, at: new Date(ms).toISOString(), reason });
const FAILOVER = { state: "RESOLVED", ended_at: new Date(30_000).toISOString(), new_primary: "b", rto_ms: 4000, rpo_bytes: 0, loss_excluded: true, phases: [phase("SUSPECTED", 0, "a is slow")] };

test("a failover that waits for replay shows its progress until the reports stop", () => {
  const wait = { waiting: true, reason: "b has 378 MB of WAL left to replay", reported_at: new Date(600_000).toISOString() };
  const replaying = { state: "RUNNING", ended_at: null, phases: [{ phase: "FENCED" }], replay_wait: wait };
  assert.match(nextAction(replaying, 630_000), /^None.*378 MB/);
  assert.doesNotMatch(nextAction(replaying, 700_000), /378 MB/);
  assert.doesNotMatch(nextAction({ ...replaying, replay_wait: { ...wait, waiting: false } }, 630_000), /378 MB/);
});

test("alternating reasons to wait share one row", () => {
  const rows = mergedPhases([phase("SUSPECTED", 0), ...["x", "y", "x", "y"].map((reason, at) => phase("BLOCKED", at + 1, reason)), phase("CONFIRMED", 9)]);
  assert.deepEqual(rows.map(({ elapsed_ms: ms, reasons }) => [ms, reasons]), [[0, ["SUSPECTED"]], [1, ["y", "x"]], [9, ["CONFIRMED"]]]);
});

test("repeated events are counted", () => {
  const rows = mergedEvents(["x", "y", "x"].map((reason, id) => ({ id, type: "incident.blocked", reason })));
  assert.deepEqual(rows.map(({ id, count }) => [id, count]), [[0, 2], [1, 1]]);
});

test("the cause is the confirmed evidence once it is known", () => {
  assert.equal(cause(FAILOVER, []), "a is slow.");
  assert.equal(cause(FAILOVER, [{ type: "incident.confirmed", payload: { evidence: "a is down" } }]), "a is down.");
});

test("the outage excludes the time before a relapse", () => {
  const phases = [phase("SUSPECTED", 0), phase("RECOVERED", 2000), phase("SUSPECTED", 9000)];
  assert.equal(outage({ ...FAILOVER, phases }, 0), `${millis(6000)} without writes, in 2 periods.`);
  assert.match(outage({ ...FAILOVER, rto_ms: null, ended_at: null }, 5000), /^Up to .* so far\.$/);
  assert.match(outage({ ...FAILOVER, rto_ms: null, phases: [phase("ORDERED", 0)] }, 0), /^None/);
  assert.equal(outage({ ...FAILOVER, rto_ms: null, false_alarm: true }, 0), "None. The primary kept running.");
});

test("counted transactions replace the WAL size, and an unproved loss is never none", () => {
  const lossy = { ...FAILOVER, rpo_bytes: 10_900, loss_excluded: false };
  assert.equal(loss(lossy, [{ summary: "58 transactions in 1 table", node: "a" }]), "58 transactions in 1 table on a.");
  assert.match(loss(lossy, []), /^Not counted/);
  assert.match(loss({ ...lossy, rpo_bytes: 0 }, []), /^Unknown/);
  assert.equal(loss(FAILOVER, [{ loss_excluded: true }]), "None.");
});

test("the next action follows the state", () => {
  assert.equal(nextAction(FAILOVER, 0), "None.");
  assert.match(nextAction({ ...FAILOVER, loss_unreviewed: true, awaiting_protection: true }, 0), /review/);
  assert.equal(nextAction({ ...FAILOVER, state: "BLOCKED", ended_at: null, phases: [phase("BLOCKED", 0, "it is paused")] }, 0), "An operator must act: it is paused.");
});

test("the next action is not None while a dependent is missing", () => {
  const incident = { state: "RESOLVED", ended_at: "2027-01-02T08:30:00Z", new_primary: "b", phases: [] };
  const after = (...outcomes) => nextAction(incident, 0, outcomes.map((outcome) => ({ outcome })));
  assert.match(after("NOT_RETURNED", "LOCKED_OUT"), /pg_hba.conf on b/);
  assert.match(after("RETURNED", "NOT_RETURNED"), /have not returned/);
  assert.match(after("WAITING"), /remaining dependents/);
  assert.equal(after("RETURNED", "REMOVED"), "None.");
});

test("an open incident defers to the problem that keeps it open, and names a change of the leader", () => {
  const open = { ...FAILOVER, awaiting_protection: true };
  assert.equal(nextAction(open, 0, [], true), null);
  assert.match(takeover([{ type: "incident.confirmed", payload: { takeover_ms: 8_100 } }]), /took over after 8.1 s/);
  assert.equal(takeover([{ type: "incident.confirmed", payload: {} }]), false);
});
