import assert from "node:assert/strict";
import test from "node:test";
import { clustersOf, linksOf, matching, regionsOf, tagsOf, within } from "../lib/fleet.js";
import { installationProblems } from "../lib/installation.js";
import { clusterTone, serviceLook } from "../lib/words.js";

const region = (code, domain = code) => ({ code, name: code.toUpperCase(), latitude: 0, longitude: 0, failure_domain: domain });
const node = (name, where, state) => ({ name, region: where, state });
const cluster = (name, kind, primary, nodes) => ({ id: name, name, primary, diagnosis: { kind }, nodes });

const STATE = {
  regions: [region("a"), region("b", "west"), region("c", "west"), region("d")],
  clusters: [
    cluster("one", "HEALTHY", "one-a", [node("one-a", "a", "PRIMARY"), node("one-b", "b", "STREAMING"), node("one-c", "c", "DOWN")]),
    cluster("two", "PRIMARY_DEAD", "two-b", [node("two-b", "b", "STALE"), node("two-a", "a", "STREAMING")]),
  ],
};

const codes = (regions) => regions.map((entry) => entry.region.code);

test("the worst region comes first, and its look is that of its worst node", () => {
  const regions = regionsOf(STATE);
  assert.deepEqual(codes(regions), ["c", "b", "d", "a"]);
  assert.deepEqual(regions.map(({ look }) => look.word), ["Down", "Stale", "Empty", "Healthy"]);
});

test("a region whose primary cannot write is not healthy, though the server is up", () => {
  const clusters = [cluster("one", "COMMITS_STALLED", "one-a", [node("one-a", "a", "PRIMARY")])];
  assert.equal(regionsOf({ regions: [region("a")], clusters })[0].look.word, "Commits stalled");
});

test("a region with a node down has failed only if no other node responds", () => {
  const word = (state) => {
    const clusters = [cluster("one", "DEGRADED", null, [node("x", "a", "DOWN"), node("y", "a", state)])];
    return regionsOf({ regions: [region("a")], clusters })[0].look.word;
  };
  for (const state of ["PRIMARY", "STREAMING", "DISCONNECTED"]) assert.equal(word(state), "Needs attention");
  for (const state of ["DOWN", "UNREACHABLE", "STALE", "MAINTENANCE"]) assert.equal(word(state), "Down");
});

test("a cluster ranks as good only if it can fail over", () => {
  const one = cluster("one", "HEALTHY", "one-a", []);
  const tone = (more) => clusterTone({ ...one, ...more });
  for (const readiness of [null, { now: true }, { now: false, watched_only: true }]) assert.equal(tone({ readiness }), "good");
  for (const more of [{ readiness: { now: false } }, { paused: true }, { diagnosis: { kind: "DEGRADED" } }]) assert.equal(tone(more), "warning");
  assert.equal(tone({ readiness: { watched_only: true, clients_misrouted: true } }), "failed");
  assert.equal(tone({ diagnosis: { kind: "FOLLOWING" }, readiness: { now: false } }), "good");
});

test("the service says only whether writes work", () => {
  const word = (kind, readiness) => serviceLook({ diagnosis: { kind }, readiness }).word;
  assert.equal(word("DEGRADED", { now: false }), "Writes work");
  assert.equal(word("HEALTHY", { clients_locked_out: true }), "Some clients cannot write");
  for (const kind of ["PRIMARY_DEAD", "NO_PRIMARY", "COMMITS_STALLED", "WRITES_STALLED"]) assert.equal(word(kind, { clients_misrouted: true }), "Writes are down");
  for (const kind of ["PRIMARY_SUSPECTED", "PRIMARY_UNREACHABLE", "TWO_PRIMARIES", "UNKNOWN"]) assert.equal(word(kind), "Writes are not verified");
});

test("a region is not blamed for a standby elsewhere, but for its own lost member", () => {
  const state = { regions: [region("a")], clusters: [cluster("one", "DEGRADED", "one-a", [node("one-a", "a", "PRIMARY")])] };
  assert.equal(regionsOf(state)[0].look.word, "Healthy");
  assert.equal(regionsOf(state, { members: [{ region: "a", role: "UNRESPONSIVE" }] })[0].look.word, "Needs attention");
});

test("a lost member, instance or link needs attention", () => {
  const causes = (observers, group, links = []) => installationProblems({ observers, incidents: [] }, group, { links, unlocated: [] }).map(({ cause }) => cause);
  const lost = [{ name: "fd3", lost: true }];
  assert.deepEqual(causes([{ name: "fd1" }], { tolerant: true }), []);
  assert.deepEqual(causes(lost, { tolerant: false, summary: "fd3 does not respond." }), ["fd3 does not respond."]);
  assert.deepEqual(causes(lost, null, [{ statistics: { state: "DEGRADED" } }]), ["Instance fd3 does not respond.", "1 link between regions is degraded."]);
});

test("the worst cluster comes first", () => {
  assert.deepEqual(clustersOf(STATE).map(({ name }) => name), ["two", "one"]);
});

test("among equals the numbers in names count as numbers", () => {
  const clusters = ["shop-10", "shop-9", "shop-1"].map((name) => cluster(name, "HEALTHY", null, []));
  const regions = ["place-10", "place-9", "place-1"].map((code) => region(code));
  assert.deepEqual(clustersOf({ clusters }).map(({ name }) => name), ["shop-1", "shop-9", "shop-10"]);
  assert.deepEqual(codes(regionsOf({ regions, clusters })), ["place-1", "place-9", "place-10"]);
});

test("a link goes from a primary's region to each of its standbys', with the worst state on it", () => {
  const links = linksOf(STATE.clusters);
  assert.deepEqual(links.map(({ from, to, look }) => `${from}-${to} ${look.word}`), ["a-b Streaming", "a-c Down", "b-a Streaming"]);
});

test("a cluster without a primary has no links", () => {
  assert.deepEqual(linksOf([cluster("x", "NO_PRIMARY", null, [node("x-a", "a", "STREAMING")])]), []);
});

test("clusters, incidents and events are those of what matches", () => {
  const events = ["cluster:one", "cluster:two", "region:a", "region:d", "system"].map((stream) => ({ stream }));
  const incidents = [{ cluster: "two" }, { cluster: "one" }];
  const found = within(matching(regionsOf(STATE), clustersOf(STATE), { cluster: "one" }), { ...STATE, incidents, events });
  assert.deepEqual(found.clusters.map(({ name }) => name), ["one"]);
  assert.deepEqual(found.incidents, [{ cluster: "one" }]);
  assert.deepEqual(found.events.map(({ stream }) => stream), ["cluster:one", "region:a"]);
});

test("filters narrow regions and clusters together", () => {
  const found = (filter) => matching(regionsOf(STATE), clustersOf(STATE), filter);
  assert.deepEqual(codes(found({ state: "failed" }).regions), ["c"]);
  assert.deepEqual(found({ state: "failed" }).clusters.map(({ name }) => name), ["two"]);
  assert.deepEqual(codes(found({ domain: "west" }).regions), ["c", "b"]);
  assert.deepEqual(codes(found({ cluster: "two" }).regions), ["b", "a"]);
  assert.deepEqual(codes(found({ text: "ONE-C" }).regions), ["c"]);
  assert.deepEqual(found({ text: "nothing like it" }).regions, []);
  assert.deepEqual(found({ state: "no such state" }).regions, []);
});

test("a tag is one of a region and of what stands there, of a cluster and of the regions of its nodes", () => {
  const tagged = {
    regions: [{ ...region("a"), tags: ["emea"] }, { ...region("b", "west"), tags: [] }, region("c", "west"), { ...region("d"), tags: ["emea", "spare"] }],
    clusters: [{ ...STATE.clusters[0], tags: ["tier-1", "team:payments"] }, { ...STATE.clusters[1], tags: ["tier-2"] }],
  };
  const found = (filter) => {
    const { regions, clusters } = matching(regionsOf(tagged), clustersOf(tagged), filter);
    return [codes(regions).sort().join(""), clusters.map(({ name }) => name).sort().join(" ")];
  };
  assert.deepEqual(tagsOf(tagged), ["emea", "spare", "team:payments", "tier-1", "tier-2"]);
  assert.deepEqual(found({ tag: "tier-1" }), ["abc", "one"]);
  assert.deepEqual(found({ tag: "emea" }), ["ad", "one two"]);
  assert.deepEqual(found({ tag: "spare" }), ["d", ""]);
  assert.deepEqual(found({ tag: "tier" }), ["", ""]);
  assert.deepEqual(found({ tag: "tier-1", state: "failed" }), ["c", ""]);
  assert.deepEqual(found({ tag: "emea", cluster: "two" }), ["a", "two"]);
  assert.deepEqual(found({ tag: "tier-1", domain: "west", text: "two" }), ["b", ""]);
  assert.deepEqual(found({ text: "payments" }), ["abc", "one"]);
});

test("simulated faults are reported on their region and link", () => {
  const lagging = { ...node("one-b", "b", "LAGGING"), simulated: "lag" };
  const clusters = [cluster("one", "HEALTHY", "one-a", [node("one-a", "a", "PRIMARY"), lagging, node("one-c", "c", "STREAMING")])];
  assert.deepEqual(linksOf(clusters).map(({ to, simulated }) => [to, simulated]), [["b", ["lag"]], ["c", []]]);
  assert.deepEqual(regionsOf({ ...STATE, clusters }).find(({ region: { code } }) => code === "b").simulated, ["lag"]);
});
