// The cluster page: verdict, topology, nodes, metrics, policy and events.

import { moment as clockNow, soon, start } from "../frame/frame.js";
import { Assessment } from "../lib/assessment.js";
import { deeds, firstDeed } from "../lib/deeds.js";
import { h, on, place, show } from "../lib/dom.js";
import { moment, plural } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, path, subject } from "../lib/links.js";
import { Pace } from "../lib/pace.js";
import { asOf } from "../lib/past.js";
import { samplesOf } from "../lib/playback.js";
import { mayAct, mayChange } from "../lib/rights.js";
import { clusterLook, PAUSED } from "../lib/words.js";
import { startAlerts } from "../parts/alerts.js";
import { Appointments, SetSwitchover } from "../parts/appointments.js";
import { Charts } from "../parts/charts.js";
import { clients } from "../parts/clients.js";
import { feed } from "../parts/feed.js";
import { Maintenance, Pause, TakeOver } from "../parts/hands-off.js";
import { Jobs } from "../parts/jobs.js";
import { nodeTable, ordered, troubles } from "../parts/node-table.js";
import { observers } from "../parts/observers.js";
import { alertsOf, asked } from "../parts/open-alerts.js";
import { Order } from "../parts/order.js";
import { Past } from "../parts/past.js";
import { policy } from "../parts/policy.js";
import { RangeCharts } from "../parts/range-charts.js";
import { coverage } from "../parts/coverage.js";
import { readiness } from "../parts/readiness.js";
import { tags } from "../parts/tags.js";
import { topology } from "../parts/topology.js";
import { end } from "../parts/switched-off.js";
import { verdict } from "../parts/verdict.js";
import { explained } from "../parts/what-if.js";

const name = subject();
const then = asOf();
/** What charts show before the moment of the page. */
const TEN_MINUTES_MS = 600_000;
/** Retry delay after a failed request. */
const AGAIN_MS = 5_000;
const WRITERS = new Set(["PRIMARY", "STRAY", "FENCED"]);
let latest = null;
const nodes = nodeTable(place("nodes-table"), "Region");
const charts = new Charts(place("charts"), then ? ["rate"] : []);
const ranges = new RangeCharts(place("ranges"), { own: () => (latest ? ordered(latest).map((node) => ({ cluster: name, node: node.name })) : []), live: place("charts"), now: clockNow, past: Boolean(then) });
const appointments = then ? null : new Appointments(place("appointments"), name, soon);
const past = then ? null : new Past(`cluster:${name}`, soon);
const showClients = clients(name, place("client-paths"), place("connect"));
const jobs = then ? null : new Jobs(place("jobs"), soon);
const pace = new Pace();
const assessment = new Assessment(() => ask(`/clusters/${encodeURIComponent(name)}/readiness`), soon);
let renderedItem = null;
let declared = null;
/** The epoch in which that was asked for; null to ask again. */
let declaredIn = null;
/** The timer of the next question for samples. */
let filling;
let pointed = false;
let fleet = [];

function draw(state, now) {
  const cluster = state.clusters.find((each) => each.name === name);
  if (!cluster) {
    show(place("evidence"), then ? "This cluster was not monitored at that time." : "This cluster is no longer monitored.");
    show(place("verdict"));
    show(place("coverage"));
    return;
  }
  latest = cluster;
  fleet = state.clusters;
  actions(cluster);
  begin();
  if (!then && state.epoch !== declaredIn) declare(state.epoch);
  sample(cluster, state, now);
  ranges.draw(state.clusters);
  appointments?.draw(state, now);
  jobs?.draw(cluster, state.events, now);
  if (!then) drawVerdict(cluster);
  // The heading shows health only; readiness belongs to the verdict.
  const look = clusterLook({ ...cluster, readiness: null });
  show(place("badges"), cluster.paused && look !== PAUSED && badge(PAUSED), badge(look));
  show(place("tags"), tags(cluster.tags));
  show(place("term"), `term ${cluster.term} · ${plural(cluster.nodes.length, "node")}`);
  const pause = state.hands_off.find(({ cluster: paused, node }) => paused === name && node === null);
  show(place("evidence"), h("span", null, cluster.diagnosis.evidence), h("span", { class: "quiet" }, ` · since ${moment(cluster.since, now)}`), pause && h("span", null, " · Paused ", ...end(pause, now)));
  if (!document.body.classList.contains("frozen")) show(place("alerts"), alertsOf(name, now));
  show(place("topology"), topology(cluster, then ? null : now));
  observers(place("observers"), state.observers, name, now);
  nodes(ordered(cluster).map((node) => ({ node, cluster })), now);
  show(place("node-troubles"), troubles(ordered(cluster)));
  point();
  feed(place("events"), past ? past.merged(state.events) : state.events.filter(({ stream }) => stream === `cluster:${name}`), now, true);
  if (declared) show(place("policy"), policy(declared.policy, name));
}

/** The address may name a row, which has to be there before the browser can go to it: once. */
function point() {
  if (pointed) return;
  pointed = true;
  if (location.hash) location.replace(location.hash);
}

function actions(cluster) {
  show(
    place("actions"),
    ...(mayAct(name) ? acts(cluster) : []),
    mayAct() && h("a", { class: "button", href: path(`/simulate?target=${encodeURIComponent(`node:${name}/${cluster.primary ?? cluster.nodes[0]?.name}`)}`) }, "Simulate …"),
    mayChange(name) && h("a", { class: "button", href: path(`/inventory/clusters/${encodeURIComponent(name)}`) }, "Edit"),
  );
}

const tells = () => latest;
/** Lists the standby clusters that could take over. The dry run shows whether one belongs to this cluster. */
const elsewhere = () => (declared?.patroni || declared?.cloudnativepg ? fleet.filter((other) => other.name !== name && standsBy(other) && mayAct(other.name)).map((other) => other.name) : []);
const standsBy = ({ nodes: all }) => all.some(({ state }) => state === "STREAMING") && !all.some(({ state }) => WRITERS.has(state));
/** One for each thing that can be done. */
const dialogs = {
  ...Object.fromEntries(["switchover", "failover", "adopt", "commit-alone", "drill"].map((kind) => [kind, new Order(kind, tells, kind === "switchover" ? elsewhere : undefined)])),
  set: new SetSwitchover(tells), pause: new Pause(tells), maintenance: new Maintenance(tells), "take-over": new TakeOver(tells),
  ...Object.fromEntries(["rejoin", "rebuild"].map((action) => [action, { open: (node) => node && jobs?.open(latest, action, node) }])),
};

/** An address may ask for a dialog, and for the node that it is about, ?do=maintenance&node=billing-iad: opened once. */
function begin() {
  const asked = new URLSearchParams(location.search);
  const [does, node] = [asked.get("do"), asked.get("node") ?? undefined];
  if (does === null) return;
  for (const key of ["do", "node"]) asked.delete(key);
  history.replaceState(null, "", `${location.pathname}${asked.size > 0 ? `?${asked}` : ""}${location.hash}`);
  if (Object.hasOwn(dialogs, does) && mayAct(name)) dialogs[does].open(node);
}

const acts = (cluster) =>
  deeds(cluster, declared?.policy).map(({ does, word, title }) => h("button", { type: "button", class: "button", "data-do": does, "data-key": does, title }, word));

on("click", Object.keys(dialogs).map((does) => `[data-do=${does}]`).join(), ({ dataset }) => dialogs[dataset.do].open(dataset.node));

function sample(cluster, state, now) {
  const due = pace.due(state, now, Date.now());
  if (!due) return;
  charts.sample(cluster, now);
  if (due.missed) catchUp();
}

/** Fills the charts with the server's recent samples. */
function catchUp() {
  fill(`/clusters/${encodeURIComponent(name)}/samples`, (kept) => kept);
}

/** Retries, because the server may still be starting. */
function fill(address, samples) {
  ask(address).then((answer) => charts.fill(samples(answer)), ({ status }) => {
    if (status !== 0 && status !== 429 && status < 500) return;
    clearTimeout(filling);
    filling = setTimeout(() => fill(address, samples), AGAIN_MS);
  });
}

start({ draw });
startAlerts(asked);
if (then?.ms) before();
else if (then) show(place("charts"));
else catchUp();

/** Every change of the inventory begins an epoch, and may be one of the policy. */
function declare(epoch) {
  declaredIn = epoch;
  ask(`/clusters/${encodeURIComponent(name)}`).then((answer) => {
    if (epoch !== declaredIn) return;
    declared = answer;
    showClients(answer);
    soon();
  }, (refusal) => {
    if (epoch !== declaredIn) return;
    declared = null;
    show(place("policy"), h("p", { class: "nothing" }, refusal.message));
    setTimeout(() => (declaredIn = null), AGAIN_MS);
  });
}

/** Renders the verdict and its details from one response, so that they cannot disagree. */
function drawVerdict(cluster) {
  const { item, error, ageMs } = assessment.current(cluster, document.body.classList.contains("frozen"));
  show(place("verdict"), item ? verdict(item, ageMs, mayAct(name) ? firstDeed(cluster) : null) : h("p", { class: "quiet" }, error ?? "Checking …"));
  place("what-if-details").hidden = !item?.explanation;
  if (item === renderedItem) return;
  renderedItem = item;
  show(place("coverage"), item && coverage(item));
  show(place("what-if"), item?.explanation && explained(item.explanation));
  if (item) show(place("readiness"), readiness(item));
}

/** Loads the samples that precede the displayed past time. */
function before() {
  const from = new Date(then.ms - TEN_MINUTES_MS).toISOString();
  const to = new Date(then.ms).toISOString();
  fill(`/clusters/${encodeURIComponent(name)}/playback?from=${from}&to=${to}`, samplesOf);
}
