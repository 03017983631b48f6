import assert from "node:assert/strict";
import test from "node:test";
import { drawn } from "./drawn.js";
import { heardOfRegions, switchedOff } from "../parts/switched-off.js";

const NOW = Date.parse("2026-12-20T12:00:00Z");
const failback = {
  id: "1", kind: "RETURN", state: "LEFT_BEHIND", place: "eu", regions: ["eu"], ended_at: "2026-12-20T11:00:00Z",
  clusters: [{ cluster: "orders", state: "LEFT", home: "orders-eu" }, { cluster: "crm", state: "MOVED", home: "crm-eu" }],
};
const cluster = (name, region) => ({ name, primary: `${name}-${region}`, nodes: ["eu", "us"].map((code) => ({ name: `${name}-${code}`, region: code })) });
const away = [cluster("orders", "us"), cluster("crm", "us")];

async function notices(items, clusters, type = "snapshot") {
  globalThis.fetch = async () => ({ ok: true, status: 200, json: async () => ({ items }) });
  await heardOfRegions({ type }, () => {});
  return drawn(switchedOff({ hands_off: [], clusters }, NOW)).text;
}

test("an incomplete failback has a notice until it is dealt with", async () => {
  assert.match(await notices([failback], away), /The failback to eu ended at .* without orders\./);
  assert.match(await notices([{ ...failback, state: "DONE", regions: ["us"] }, failback], away), /Failback incomplete/);
  for (const [remedy, moves, clusters] of [
    ["a retry", [{ ...failback, state: "MOVING" }], away],
    ["a switchover", [failback], [cluster("orders", "eu")]],
    ["a deleted cluster", [failback], []],
    ["a later move", [{ ...failback, kind: "EVACUATE", state: "DONE" }, failback], away],
  ]) assert.equal(await notices(moves, clusters), "", remedy);
});

test("a running failback is polled, because no event reports its end", async (context) => {
  context.mock.timers.enable({ apis: ["Date"], now: NOW });
  await notices([{ ...failback, state: "MOVING" }], away);
  assert.equal(await notices([failback], away, "numbers"), "");
  context.mock.timers.tick(6_000);
  assert.match(await notices([failback], away, "numbers"), /Failback incomplete/);
});
