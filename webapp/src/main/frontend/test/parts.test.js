import assert from "node:assert/strict";
import test from "node:test";
import { drawn } from "./drawn.js";
import { toMaintain } from "../lib/nodes.js";
import { alerts } from "../parts/alerts.js";
import { acts, banners, choices } from "../parts/banners.js";
import { troubles } from "../parts/node-table.js";
import { alertsOf, heardOfAlerts, openAlerts } from "../parts/open-alerts.js";
import { fleet, readiness } from "../parts/readiness.js";
import { remedies } from "../parts/remedies.js";
import { heardOfRegions, switchedOff } from "../parts/switched-off.js";

const NOW = Date.parse("2026-12-20T12:00:00Z");
const node = (name, state) => ({ name, region: "eu", state });

test("remedies start stopped standbys and end maintenance", () => {
  const nodes = [node("one", "DOWN"), node("two", "DOWN"), node("three", "MAINTENANCE"), node("four", "LAGGING"), node("five", "DISCONNECTED")];
  const told = drawn(remedies({ acts: ["START_STANDBY"] }, { primary: "one", nodes }));
  assert.deepEqual(told.text.match(/Start \w+/g), ["Start two"]);
  assert.deepEqual(told.with("data-node").map(({ attributes, text }) => [attributes["data-node"], text]), [["three", "End maintenance …"]]);
});

test("readiness lists a cluster with an outage before one that is only not ready", () => {
  const items = [["catalog", "NOT_READY"], ["crm", "READY"], ["orders", "ACTION_REQUIRED"]].map(([cluster, state]) => ({ cluster, verdict: { state, reason: "" }, findings: [] }));
  assert.deepEqual(drawn(fleet({ items, sentence: "" })).with("data-cluster").map(({ attributes }) => attributes["data-cluster"]), ["orders", "catalog", "crm"]);
});

test("why a node is in trouble is said in words", () => {
  const nodes = [["one", "PRIMARY"], ["two", "LAGGING"], ["three", "STREAMING"]].map(([name, state]) => ({ name, state, detail: `${state} for a reason` }));
  assert.equal(drawn(troubles(nodes)).text, "two: LAGGING for a reason");
});

test("the maintenance dialog preselects a node in maintenance", () => {
  const cluster = { nodes: [node("one", "PRIMARY"), node("two", "MAINTENANCE"), node("three", "MAINTENANCE")] };
  assert.deepEqual([undefined, "three", "one"].map((named) => toMaintain(cluster, named).name), ["two", "three", "one"]);
  assert.equal(toMaintain({ nodes: cluster.nodes.slice(0, 1) }).name, "one");
});

const cluster = (kind, more = {}) => ({ name: "orders", primary: "eu", paused: false, diagnosis: { kind }, nodes: [node("eu", "DOWN"), node("us", "STREAMING")], ...more });
const links = (described) => drawn(described).with("href").map(({ attributes, text }) => [text, attributes.href]);

test("the banner of an ended incident shows no phases", () => {
  const ended = (id) => ({
    id, cluster: "orders", kind: "FAILOVER", state: "RESOLVED", old_primary: "eu", new_primary: "us",
    started_at: "2026-12-20T11:59:30Z", ended_at: "2026-12-20T11:59:31Z", phases: [{ phase: "WRITABLE", elapsed_ms: 150 }],
  });
  const phases = (...ids) => drawn(banners({ clusters: [], incidents: ids.map(ended) }, NOW, true)).with("data-phase").map(({ attributes }) => attributes["data-phase"]);
  assert.deepEqual(phases("1"), []);
});

test("offers failover when a failure stays unconfirmed", () => {
  const incident = { cluster: "orders", kind: "FAILOVER", state: "RUNNING", ended_at: null, started_at: "2026-12-20T11:59:30Z", phases: [{ phase: "SUSPECTED" }] };
  const state = { clusters: [cluster("PRIMARY_SUSPECTED")] };
  assert.equal(drawn(acts(incident, state, NOW)).text, "");
  assert.equal(drawn(acts(incident, state, NOW + 30_000)).text, "Fail over …");
});

test("a blocked incident offers the first applicable action", () => {
  const blocked = { cluster: "orders", kind: "FAILOVER", state: "BLOCKED", ended_at: null, started_at: "2026-12-20T11:59:30Z", phases: [{ phase: "BLOCKED" }] };
  const offered = (...seen) => links(acts(blocked, { clusters: [cluster(...seen)] }, NOW));
  assert.deepEqual(offered("PRIMARY_DEAD"), [["Fail over …", "/clusters/orders?do=failover"]]);
  assert.deepEqual(offered("PRIMARY_DEAD", { paused: true }), [["Resume automatic actions …", "/clusters/orders?do=pause"]]);
  assert.deepEqual(offered("PRIMARY_DEAD", { nodes: [node("eu", "MAINTENANCE")] }), [["End maintenance …", "/clusters/orders?do=maintenance&node=eu"]]);
  assert.deepEqual(offered("COMMITS_STALLED"), [["Commit without a standby …", "/clusters/orders?do=commit-alone"]]);
  assert.deepEqual(offered("TWO_PRIMARIES", { nodes: [node("eu", "PRIMARY"), node("us", "STRAY")] }), [["Designate primary …", "/clusters/orders?do=adopt"]]);
});

test("an incident's page offers all that the cluster's page does", () => {
  assert.deepEqual(links(choices(cluster("COMMITS_STALLED"))).map(([word]) => word), [
    "Switch over …", "Fail over …", "Commit without a standby …", "Schedule switchover …", "Pause automatic actions …", "Maintenance …",
  ]);
});

test("a finding leads to what helps against it, where that can be done here", () => {
  const finding = (fix, on = null) => ({ check: fix, fix, severity: "WORTH_KNOWING", node: on, consequence: "", remedy: "", statement: null });
  const found = [finding("TAKE_OVER"), finding("SWITCH_OVER", "us"), finding("EDIT_NODE", "us"), finding("EDIT_CLUSTER"), finding("ADD_STANDBY"), finding(null, "us")];
  const item = { cluster: "orders", ready: false, findings: found };
  assert.deepEqual(links(readiness(item)), [
    ["Take over …", "/clusters/orders?do=take-over"],
    ["Switch over to us …", "/clusters/orders?do=switchover&node=us"],
    ["Update the password of us …", "/inventory/clusters/orders/nodes/us"],
    ["Change it in the inventory …", "/inventory/clusters/orders"],
    ["Add a standby", "/inventory/clusters/orders/standby"],
  ]);
});

test("an alert acknowledged by another user can be reassigned", () => {
  const alert = (id, by) => ({ id, key: id, severity: "WARNING", summary: "", cluster: null, told: [], acknowledged: by && { by, at: "2026-12-20T03:10:00Z", reason: "mine" } });
  const buttons = (by) => drawn(alerts({ open: [alert("a", by)], ended: [], silences: [] })).with("data-do").map(({ text }) => text);
  assert.deepEqual(buttons(null), ["Acknowledge", "Silence …"]);
  assert.deepEqual(buttons("bob"), ["Assign to me", "Silence …"]);
  assert.deepEqual(buttons("ann"), ["Silence …"]);
});

test("an alert shows its remedy and notification times", () => {
  const told = [{ channel: "pager", first_at: "2026-12-20T03:00:05Z", last_at: "2026-12-20T07:00:05Z" }, { channel: "chat", first_at: "2026-12-20T03:00:06Z", last_at: "2026-12-20T03:00:06Z" }];
  const alert = { id: "a", key: "a", severity: "CRITICAL", summary: "Lost", remedy: "Bring <i>it</i> back.", cluster: null, told, acknowledged: { by: "bob", at: "2026-12-20T03:10:00Z", reason: "" } };
  const page = drawn(alerts({ open: [alert], ended: [], silences: [] }));
  assert.match(page.text, /Bring <i>it<\/i> back\./);
  assert.match(page.text, /Notified: pager .+ and again .+, chat [^,]+\. bob acknowledged this alert at .+\./);
  assert.deepEqual(page.with("datetime").map(({ attributes }) => attributes.datetime).filter(Boolean), ["2026-12-20T03:00:05Z", "2026-12-20T07:00:05Z", "2026-12-20T03:00:06Z", "2026-12-20T03:10:00Z"]);
});

test("open alerts are asked for once and then counted by events; a cluster's own are asked for again", async () => {
  const alert = (id, cluster, severity) => ({ id, key: `${cluster}/lag`, cluster, severity, summary: `${cluster} lags`, told: [], acknowledged: null });
  const event = (type, id, cluster) => ({ type: "event", event: { type, stream: `cluster:${cluster}`, payload: { alert: id, key: `${cluster}/lag`, severity: "CRITICAL" } } });
  const asked = [];
  let open = [alert("1", "orders", "WARNING")];
  globalThis.fetch = async (address) => {
    asked.push(address);
    return { ok: true, status: 200, json: async () => ({ open }) };
  };
  assert.equal(alertsOf("orders", NOW), false);
  await heardOfAlerts({ type: "snapshot" }, null, () => {});
  assert.equal(drawn(openAlerts()).text, "1 open");
  assert.match(drawn(alertsOf("orders", NOW)).text, /^1 open alert.*orders lags/);

  await heardOfAlerts(event("alert.opened", "2", "catalog"), null, () => {});
  assert.equal(drawn(openAlerts()).text, "2 open");
  assert.equal(drawn(openAlerts()).with("class")[0].attributes.class, "open-alerts tone-failed");
  await heardOfAlerts(event("alert.resolved", "2", "catalog"), null, () => {});
  assert.equal(drawn(openAlerts()).text, "1 open");
  assert.equal(asked.length, 1);

  open = [];
  await heardOfAlerts(event("alert.resolved", "1", "orders"), null, () => {});
  assert.equal(asked.length, 2);
  assert.equal(openAlerts(), false);

  await heardOfAlerts({ type: "snapshot" }, { text: "2026-12-19T12:00:00Z" }, () => {});
  assert.match(asked.at(-1), /\/alerts\?as_of=2026-12-19T12%3A00%3A00Z$/);
});

test("notices list nodes in maintenance and evacuated regions", async () => {
  const move = { id: "1", place: "eu", regions: ["eu"], closed: true, ordered_at: "2026-12-19T12:00:00Z", ordered_by: { name: "bob" }, reason: "new racks" };
  globalThis.fetch = async () => ({ ok: true, status: 200, json: async () => ({ items: [move, { ...move, id: "2", closed: false }] }) });
  await heardOfRegions({ type: "event", event: { type: "fleet.region_closed" } }, () => {});
  const off = { cluster: "orders", node: "orders-eu", by: { name: "ann" }, since: "2026-12-18T12:00:00Z", reason: "a disk", until: null };

  const told = drawn(switchedOff({ hands_off: [off, { ...off, node: "orders-us", until: "2026-12-21T12:00:00Z" }] }, NOW));

  assert.match(told.text, /orders-eu of orders: in maintenance since 18 Dec [\d:]+, until ended manually\. Set by ann: a disk/);
  assert.match(told.text, /orders-us of orders: .*, until 21 Dec [\d:]+\. Set by ann: a disk/);
  assert.ok(told.with("href").some(({ attributes }) => attributes.href === "/clusters/orders?do=maintenance&node=orders-us"));
  assert.deepEqual(told.with("data-closed").map(({ text }) => /Promotions are blocked in eu since 19 Dec .*, until failback. Set by bob: new racks/.test(text)), [true]);
  assert.ok(told.with("href").some(({ attributes }) => attributes.href === "/regions/eu"));

  const restored = drawn(switchedOff({ hands_off: [{ ...off, by: { kind: "rule", name: "restore-cluster" } }] }, NOW)).text;
  assert.match(restored, /a disk\. Inspect orders-eu, then run failover restore-cluster orders/);
  assert.doesNotMatch(restored, /End maintenance/);
  document.documentElement.dataset.grants = "operator:orders";
  assert.equal(heardOfRegions({ type: "snapshot" }, () => {}), undefined);
});
