import assert from "node:assert/strict";
import test from "node:test";
import { drawn } from "./drawn.js";
import { lagSentences } from "../lib/lag.js";
import { clusterRow } from "../parts/fleet-table.js";
import { dark } from "../parts/what-if.js";

const cell = (described, label) => drawn(described).with("data-label").find(({ attributes }) => attributes["data-label"] === label).text;

const NOW = Date.parse("2026-12-20T12:00:00Z");
const ABSENT = { DISCONNECTED: "Disconnected", STRAY: "Unexpected primary", FENCED: "Fenced", STARTING: "Starting", REJECTING: "Rejecting", UNREACHABLE: "Unreachable", DOWN: "Down", STALE: "Stale", UNKNOWN: "Unknown", MAINTENANCE: "Maintenance" };

// Each standby still has a stored onset, as it does shortly after its lag has ended.
for (const [state, streaming, count, sentence] of [
  ["STREAMING", true, "1 streaming", /^The streaming standbys shown here are not lagging\.$/],
  ["LAGGING", true, "1 streaming", /^us has been lagging since .*\d\d:\d\d \(about 5 min\), more than 10 s behind\.$/],
  ["MAINTENANCE", true, "1 streaming", /^$/],
  ...Object.entries(ABSENT).map(([name, word]) => [name, false, "0 of 1 streaming", new RegExp(`^Not seen streaming: us \\(${word}\\)\\.$`)]),
]) {
  test(`a standby in the state ${state} counts as ${count}`, () => {
    const standby = { name: "us", state, streaming, lag_bytes: null, onset: { since: "2026-12-20T11:55:00Z", limit: 10_000 } };
    const cluster = { name: "orders", primary: "eu", diagnosis: { kind: "HEALTHY" }, nodes: [{ name: "eu", region: "a", state: "PRIMARY" }, standby] };
    assert.equal(cell(clusterRow(cluster), "Standbys"), count);
    assert.match(lagSentences([standby], NOW).map(({ text }) => text).join(" "), sentence);
  });
}

test("a lag that is not stored yet is stated without its start", () => {
  assert.deepEqual(lagSentences([{ name: "us", state: "LAGGING", streaming: true }], NOW), [{ text: "us is lagging.", warns: true }]);
});

for (const [outcome, guards, facts, word, blocker] of [
  ["FAIL_OVER", [], {}, "Fails over", "nothing"],
  ["FAIL_OVER", [], { writes_wait: "no standby remains", blocked_by: "no standby remains", needs_operator: true }, "Fails over Writes blocked", "no standby remains"],
  ["FAIL_OVER", [], { promotion: "ATTEMPTED", blocked_by: "b cannot be detached", needs_operator: true }, "Attempted, may fail", "b cannot be detached"],
  ["REFUSE", [], { blocked_by: "no standby can be promoted", needs_operator: true }, "Action required", "no standby can be promoted"],
  ["REFUSE", ["paused"], { blocked_by: "it is paused", needs_operator: true }, "Action required", "it is paused paused"],
  ["REFUSE", ["cool-down"], { acts_in_ms: 5_000 }, "Fails over after 5 s", "nothing"],
  ["REFUSE", ["patroni"], { blocked_by: "Patroni manages it" }, "Left to its manager", "Patroni manages it patroni"],
  ["ASK_WITNESSES", [], { blocked_by: "no standby confirms it", needs_operator: true }, "Checks with standbys", "no standby confirms it"],
  ["WATCH", [], { blocked_by: "it may be running", needs_operator: true }, "Keeps monitoring", "it may be running"],
  ["NOTHING", ["paused"], { loses_primary: false }, "Nothing to do", "nothing"],
  ["SWITCH_OVER", [], { loses_primary: false }, "Switches over", "nothing"],
  ["ADOPT", [], { loses_primary: false }, "Adopts the new primary", "nothing"],
  ["FENCE", [], { loses_primary: false }, "Fences", "nothing"],
]) {
  test(`a region shows ${word}, blocked by ${blocker}`, () => {
    const decision = { outcome, vetoes: guards.map((guard) => ({ guard })), bytes_at_risk: null };
    const described = dark({ program: { observers: [] }, clusters: [{ cluster: "orders", loses_primary: true, decision, ...facts }] });
    assert.deepEqual([cell(described, "Outcome"), cell(described, "Blocked by")], [word, blocker]);
  });
}
