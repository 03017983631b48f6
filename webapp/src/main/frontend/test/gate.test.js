import assert from "node:assert/strict";
import test from "node:test";
import { drawn } from "./drawn.js";
import { loss } from "../lib/incident-summary.js";
import { rpo } from "../lib/incidents.js";
import { after, empty } from "../lib/state.js";
import { gateDetails } from "../parts/gate.js";
import { lost } from "../parts/what-if.js";

const LIMIT = 16 << 20;
const gate = { state: "CONFIRMING", reason: null, limit_bytes: LIMIT, exposure_bytes: 2048, exposure_ms: 500, commit_wait_ms: 0.4, slowed_ms: 0 };

test("the card shows the exposure and the wait, and only with a gate", () => {
  assert.equal(gateDetails({ gate: null }), false);
  assert.match(drawn(gateDetails({ gate })).text, /Lease gate confirms.*2 kB of 16 MB.*500 ms.*0\.4 ms/);
});

test("an absent gate gives its reason, or says where to find it", () => {
  const text = (reason) => drawn(gateDetails({ gate: { ...gate, state: "ABSENT", reason } })).text;
  assert.match(text("it gets no lease"), /Commits wait for a distant standby\. The gate cannot help: it gets no lease\./);
  assert.match(text(null), /see the readiness checks/);
});

test("numbers replace the gate of their cluster", () => {
  const state = { ...empty(), clusters: [{ id: "1", gate, nodes: [{ id: "n" }] }] };
  const numbers = { type: "numbers", seq: 1, nodes: [{ id: "n" }] };
  assert.equal(after(state, { ...numbers, gates: { 1: { ...gate, exposure_bytes: 7 } } }).clusters[0].gate.exposure_bytes, 7);
  assert.equal(after(state, numbers).clusters[0].gate, gate);
});

test("a bounded loss shows its limit until the actual loss is known", () => {
  const incident = { new_primary: "b", rpo_bytes: 2048, loss_excluded: false, loss_limit_bytes: LIMIT };
  assert.equal(lost(2048, false, LIMIT), "at most 16 MB");
  assert.equal(rpo(incident), "at most 16 MB");
  assert.equal(loss(incident, []), "Not counted. At most 16 MB of acknowledged WAL is lost.");
  assert.equal(rpo({ ...incident, lost_transactions: 3 }), "at least 3 transactions");
  assert.equal(rpo({ ...incident, rpo_bytes: 0, loss_excluded: true }), "0 B");
});
