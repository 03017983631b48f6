import assert from "node:assert/strict";
import test from "node:test";
import { setImmediate } from "node:timers/promises";
import { Assessment } from "../lib/assessment.js";
import { needingAttention, problemsOf } from "../lib/situation.js";
import { drawn } from "./drawn.js";

const { protectionLook, verdict } = await import("../parts/verdict.js");

const cluster = (kind, more) => ({ name: "shop", primary: "a", nodes: [{ name: "a", state: "PRIMARY" }], diagnosis: { kind, evidence: "observed" }, ...more });
const DOWN = cluster("PRIMARY_DEAD");
const HEALTHY = cluster("HEALTHY");
const LOSS = { id: "1", cluster: "shop", loss_unreviewed: true, old_primary: "b", new_primary: "a", rpo_bytes: 2_048 };
const JOB = { id: "2", kind: "RESTART", state: "RUNNING", detail: "Restarting b", steps: [{ state: "COMPLETED" }, {}, {}] };

function render(subject, state, { ageMs = 0, findings = [], incidents = [], jobs = [], removal = [], suspended = [] } = {}) {
  const item = { verdict: { state, reason: "the primary was shut down", acts_in_ms: 30_000 }, findings, wal_removal: removal };
  return drawn(verdict("shop", item, ageMs, problemsOf(subject, item, incidents, jobs, suspended)));
}
const links = (...args) => render(...args).with("href").map(({ text }) => text);

test("a delayed failover shows its reason and counts down between responses", () => {
  assert.match(render(DOWN, "WAITING", { ageMs: 2_500 }).text, /Automatic failover in 28 s.*the primary was shut down/);
  assert.match(render(DOWN, "WAITING", { ageMs: 31_000 }).text, /Automatic failover is due/);
});

test("only operators get a button, and only when they can help", (t) => {
  assert.deepEqual(links(DOWN, "WAITING"), ["Fail over now"]);
  assert.deepEqual(links({ ...DOWN, paused: true }, "ACTION_REQUIRED"), ["Resume automatic actions …"]);
  assert.deepEqual([links(HEALTHY, "READY"), links(DOWN, "IN_PROGRESS")], [[], []]);
  const { dataset } = globalThis.document.documentElement;
  t.after(() => (dataset.grants = "admin"));
  dataset.grants = "viewer";
  assert.deepEqual(links(DOWN, "WAITING"), []);
});

test("a failed rejoin comes before the job that waits for it", () => {
  const findings = [{ attention: { heading: "Rejoin failed", urgent: true }, fix: "REJOIN", node: "b", consequence: "b could not rejoin: no password." }];
  assert.match(render(HEALTHY, "NOT_READY", { findings, jobs: [JOB] }).text, /no password.*Retry now.*step 2 of 3 Restarting b/);
  assert.deepEqual(links(HEALTHY, "READY", { jobs: [{ ...JOB, state: "FAILED" }] }), ["Resume job …"]);
});

test("ending the maintenance is not recommended for a node whose data differs from the primary's", () => {
  const subject = { ...HEALTHY, nodes: [...HEALTHY.nodes, { name: "b", state: "MAINTENANCE" }] };
  const heldBy = (kind, name) => ({ suspended: [{ cluster: "shop", node: "b", by: { kind, name } }] });

  assert.match(render(subject, "READY", heldBy("rule", "restore-cluster")).text, /restore-cluster shop with --accept or --cancel/);
  assert.deepEqual(links(subject, "READY", heldBy("rule", "restore-cluster")), []);
  assert.deepEqual(links(subject, "READY", heldBy("rule", "awaiting-rebuild")), []);
  assert.deepEqual(links(subject, "READY", heldBy("user", "restore-cluster")), ["End maintenance …"]);
});

test("unreviewed data loss is the headline of a ready cluster, and follows an outage", () => {
  assert.match(render(HEALTHY, "READY", { incidents: [LOSS] }).text, /^Data lost.*at least 2/);
  assert.deepEqual(links(DOWN, "ACTION_REQUIRED", { incidents: [LOSS] }), ["Fail over …", "Review data loss"]);
  assert.deepEqual(needingAttention([HEALTHY, { ...HEALTHY, name: "other" }], [LOSS]), [HEALTHY]);
});

const BLOCKED = { cause: "BLOCKING_SESSION", label: "Blocking session", summary: "PID 42 blocks replay.", forecast: "Not catching up.", remedy: "End it.", blockers: [{ pid: 42 }] };
const withLag = (analysis, ...others) => ({ ...HEALTHY, nodes: [...HEALTHY.nodes, { name: "b", state: "LAGGING", lag_ms: 12_000, lag_bytes: 2_048, lag_analysis: analysis }, { name: "c", state: "STREAMING" }, ...others] });

test("a lagging standby shows its cause, forecast, remedy and SQL", () => {
  assert.match(render(withLag(BLOCKED), "READY").text, /Lag: Blocking session b is 12 s \(2 kB\) behind. PID 42.*Not catching up.*End it.SELECT pg_terminate_backend\(42\);Copy$/);
});

test("a standby that is down comes before one that lags", () => {
  assert.match(render(withLag(BLOCKED, { name: "d", state: "DOWN" }), "READY").text, /start PostgreSQL.*Lag: Blocking session.*How to fix it.*pg_terminate_backend/);
});

test("each standby shows its own time until WAL removal", () => {
  const removal = [{ node: "b", state: "RETAINED", remaining_ms: 7_200_000, summary: "b has 2 h." }, { node: "d", state: "AT_RISK", summary: "d has 5 min." }];
  assert.match(render(withLag(BLOCKED, { name: "d", state: "DOWN" }), "READY", { removal }).text, /^Down, WAL at risk d. d has 5 min.*Not catching up. b has 2 h/);
});

test("the summary omits a WAL removal that is distant or has no date", () => {
  for (const ms of [31 * 86_400_000, null]) {
    const removal = [{ node: "d", state: "RETAINED", remaining_ms: ms, summary: "d can lose its WAL." }];
    assert.doesNotMatch(render(withLag(BLOCKED, { name: "d", state: "DOWN" }), "READY", { removal }).text, /can lose/);
  }
});

test("findings that need an operator show their SQL although a failover would work", () => {
  for (const urgent of [true, false]) {
    const findings = [{ attention: { heading: "Problem", urgent }, node: "a", consequence: "a has a problem.", remedy: "Run this.", statement: "SELECT 1" }];
    assert.match(render(HEALTHY, "READY", { findings }).text, /a has a problem.*Run this.SELECT 1Copy$/);
  }
});

test("lag needs attention unless replay is delayed on purpose", () => {
  assert.deepEqual([BLOCKED, { ...BLOCKED, cause: "REPLAY_DELAYED" }].map((analysis) => needingAttention([withLag(analysis)], []).length), [1, 0]);
});

test("a changed readiness summary is fetched without waiting for the next poll", async () => {
  const states = ["NOT_READY", "READY"];
  const assessment = new Assessment(async () => ({ verdict: { state: states.shift() } }), () => {}, () => 0);
  for (const now of [false, true]) {
    assessment.current({ ...HEALTHY, readiness: { now } });
    await setImmediate();
  }
  assert.equal(assessment.current({ ...HEALTHY, readiness: { now: true } }).item.verdict.state, "READY");
});

test("protection is green only if every check ran and passed", () => {
  const tone = (readiness) => protectionLook({ ...HEALTHY, readiness }).tone;
  assert.deepEqual([{ now: true }, { now: true, unverified: 1 }, { now: true, needs_somebody: true }, { now: false }, null].map(tone), ["good", "idle", "warning", "warning", "unknown"]);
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
