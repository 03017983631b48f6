import assert from "node:assert/strict";
import test from "node:test";
import { linksOf, regionsOf } from "../lib/fleet.js";
import { headline, unrecoveredReason, waits } from "../lib/incidents.js";
import { historyBars, withHealth } from "../lib/network.js";
import { problemsOf } from "../lib/situation.js";
import { clusterTone, incidentLook } from "../lib/words.js";

const degradation = { location: { scope: "REGION", regions: ["r3"], name: "" }, cause: "Slow.", effect: "Slow commits.", action: "Evacuate r3.", evacuate: true };
const nodes = [{ name: "a", region: "r3", state: "PRIMARY" }, { name: "b", region: "r1", state: "STREAMING" }];
const cluster = { name: "orders", primary: "a", diagnosis: { kind: "HEALTHY" }, nodes, degradation };
const link = (regions, state) => ({ regions, statistics: { state } });

test("a degraded region and its clusters do not show as healthy", () => {
  const regions = regionsOf({ regions: [{ code: "r1" }, { code: "r3" }], clusters: [cluster] });
  assert.deepEqual(regions.map(({ region, look }) => `${region.code} ${look.word}`), ["r3 Network degraded", "r1 Healthy"]);
  assert.equal(clusterTone(cluster), "warning");
  assert.equal(clusterTone({ ...cluster, diagnosis: { kind: "PRIMARY_DEAD" } }), "failed");
});

test("the evacuation is offered only while the primary is in the region", () => {
  assert.equal(problemsOf(cluster, null, [])[0].action.evacuate, "r3");
  assert.equal(problemsOf({ ...cluster, primary: "b" }, null, [])[0].action.evacuate, undefined);
});

test("the evacuation is not offered unless it is recommended", () => {
  const harmless = { ...degradation, evacuate: false };
  assert.equal(problemsOf({ ...cluster, degradation: harmless }, null, [])[0].action.evacuate, undefined);
});

test("a degradation that ended in an outage says so", () => {
  const phases = [{ phase: "SUSPECTED" }, { phase: "CLOSED", reason: "region r3 did not recover: it stopped responding" }];
  const incident = { degradation, state: "CLOSED", ended_at: new Date(0).toISOString(), phases };
  assert.equal(incidentLook(incident, 0).word, "No recovery measured");
  assert.equal(unrecoveredReason(incident), "Region r3 did not recover: it stopped responding.");
  assert.equal(unrecoveredReason({ phases: [{ phase: "RECOVERED", reason: "healthy" }] }), null);
});

test("a long degradation is not shown as a blocked failover", () => {
  const incident = { degradation, state: "RUNNING", ended_at: null, started_at: new Date(0).toISOString(), phases: [{ phase: "SUSPECTED" }] };
  assert.equal(waits(incident, 600_000), false);
  assert.equal(headline(incident), "Region r3 is degraded");
});

test("the map colors streams in either direction, and adds failed links without a stream", () => {
  const links = withHealth(linksOf([cluster]), [link(["r1", "r3"], "DEGRADED"), link(["r2", "r3"], "UNREACHABLE"), link(["r1", "r2"], "HEALTHY")]);
  assert.deepEqual(links.map(({ from, to, look }) => `${from} ${to} ${look.word}`), ["r3 r1 Degraded", "r2 r3 No response"]);
});

test("the history leaves gaps and draws an outage at full height", () => {
  const sample = (minute, state, ms) => ({ at: new Date(minute * 60_000).toISOString(), state, p95_ms: ms, round_trip_ms: ms });
  const bars = historyBars([sample(40, "HEALTHY", 90), sample(41, "HEALTHY", 90), sample(100, "UNREACHABLE", null)], 60_000, 100.5 * 60_000);
  assert.deepEqual(bars.map(({ slot, height }) => [slot, height]), [[0, 1 / 3], [59, 1]]);
});
