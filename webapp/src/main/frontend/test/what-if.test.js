import assert from "node:assert/strict";
import test from "node:test";
import { lost, outcomeLook, partsThere } from "../parts/what-if.js";

test("a delay is not shown as requiring action", () => {
  assert.equal(outcomeLook({ outcome: "REFUSE" }, 13_200).word, "Fails over after 14 s");
  assert.equal(outcomeLook({ outcome: "REFUSE" }, null).word, "Action required");
  assert.equal(outcomeLook({ outcome: "FAIL_OVER" }, null).word, "Fails over");
});

test("unproven zero loss is shown as possible loss", () => {
  assert.deepEqual([lost(null, null), lost(0, true), lost(0, false), lost(2048, false)], ["–", "0 B", "loss possible", "2 kB or more"]);
});

test("lists the components in a region with the impact of losing them", () => {
  const none = { observers: [], observers_elsewhere: 2, observers_unplaced: 0, control_database: false, redis: false };
  assert.deepEqual(partsThere(none), []);
  const two = { ...none, observers: [{ name: "fra-1", leads: true }, { name: "fra-2", leads: false }] };
  assert.deepEqual(partsThere(two), [["Instances fra-1, fra-2", "another instance becomes the leader within seconds if it can reach the control database"]]);
  assert.match(partsThere({ ...two, observers_elsewhere: 0 })[0][1], /^no instance runs in another region, so no failover would start/);
  assert.match(partsThere({ ...two, observers_elsewhere: 0, observers_unplaced: 2 })[0][1], /^other instances have no configured region \(2\)/);
  assert.match(partsThere({ ...two, control_database: true })[0][1], /only monitor/);
  assert.deepEqual(partsThere({ ...none, control_database: true, redis: true }).map(([part]) => part), ["The control database", "Redis"]);
});
