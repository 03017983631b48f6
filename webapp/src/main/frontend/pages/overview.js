// Overview page: whether writes work, what needs attention, the clusters and a map. The rest is one click away.

import { isFrozen, soon, start } from "../frame/frame.js";
import { h, on, place, show, showList } from "../lib/dom.js";
import { clustersOf, isFleet, linksOf, matching, regionsOf, within } from "../lib/fleet.js";
import { plural } from "../lib/format.js";
import { urgentFirst } from "../lib/incidents.js";
import { installationProblems } from "../lib/installation.js";
import { ask, path } from "../lib/links.js";
import { withHealth } from "../lib/network.js";
import { asOf } from "../lib/past.js";
import { mayChange } from "../lib/rights.js";
import { Appointments } from "../parts/appointments.js";
import { Attention } from "../parts/attention.js";
import { feed } from "../parts/feed.js";
import { Filter } from "../parts/filter.js";
import { clusterRow } from "../parts/fleet-table.js";
import { watchGroup } from "../parts/group.js";
import { headline } from "../parts/headline.js";
import { Honeycomb } from "../parts/honeycomb.js";
import { incidentList } from "../parts/incident-list.js";
import { LinkTable } from "../parts/link-table.js";
import { watchers } from "../parts/watchers.js";
import { wrongRegions } from "../parts/wrong-regions.js";

/** Initial number of rows. Unhealthy clusters sort first. */
const FIRST = 10;
/** Above this many regions, the grid uses the full width. */
const MANY = 150;
const TRENDS_POLL_MS = 15_000;

const filter = new Filter(place("filter"), soon);
const honeycomb = new Honeycomb(place("comb"), 236);
const appointments = asOf() ? null : new Appointments(place("appointments"), null, soon);
const attention = new Attention(soon);
const network = asOf() ? null : new LinkTable(soon, isFrozen, () => place("details").open);
let group = null;
let trends = new Map();
let map = null;
let loadsMap = false;
let all = false;

on("click", "[data-do=all]", () => {
  all = true;
  soon();
});

on("click", "[data-do=details]", () => (place("details").open = true));
place("details").addEventListener("toggle", () => {
  network?.load();
  soon();
});

on("click", "a[data-tag]", (link, event) => {
  if (event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  filter.choose("tag", link.dataset.tag);
});

/** Unlike an assignment, this causes no style calculation if nothing changes. */
const hide = (id, hidden) => place(id).toggleAttribute("hidden", hidden);

function draw(state, now) {
  const empty = state.clusters.length === 0 && !asOf();
  hide("setup", !empty);
  if (empty) return;
  const fleet = isFleet(state) || filter.active;
  hide("filter", !fleet);
  filter.offer(state);
  hide("filter-wrong", filter.wrong.length === 0);
  show(place("filter-wrong"), filter.wrong.length > 0 && `${filter.wrong.join(" ")} Change or reset the filter.`);
  const everywhere = regionsOf(state, group);
  const seen = matching(everywhere, clustersOf(state), filter.value);
  show(place("headline"), headline(seen.clusters, Boolean(asOf())));
  if (network) show(place("attention"), attention.render(seen.clusters, state.incidents, installationProblems(state, group, { links: network.items, unlocated: network.unlocated }), isFrozen(), state.hands_off));
  appointments?.draw(state, now);
  show(place("clusters-count"), count(seen.clusters.length, state.clusters.length, "cluster"));
  table(seen.clusters, state);
  map?.show(seen.regions, withHealth(linksOf(seen.clusters), network?.items ?? []));
  document.querySelector(".overview").classList.toggle("with-grid", fleet);
  if (fleet) drawGrid(seen.regions, everywhere.length);
  if (place("details").open) drawDetails(seen, state, now);
  if (!loadsMap) loadMap();
}

function drawGrid(regions, total) {
  document.querySelector(".overview").classList.toggle("many", total > MANY);
  honeycomb.show(regions);
  show(place("regions-count"), count(regions.length, total, "region"));
  show(place("regions-wrong"), wrongRegions(regions));
  hide("no-region", regions.length > 0);
  show(place("no-region"), regions.length === 0 ? noRegion(total) : []);
}

function drawDetails(seen, state, now) {
  const { events, incidents } = filter.active ? within(seen, state) : state;
  network?.draw((code) => !filter.active || seen.regions.some(({ region }) => region.code === code), now);
  feed(place("events"), events, now, false, nothing("event", state.events));
  incidentList(place("recent"), urgentFirst(incidents, now).slice(0, 8), now, nothing("incident", state.incidents));
  show(place("observers"), watchers(state, now));
}

const count = (some, most, word) => (some === most ? plural(most, word) : `${some} of ${plural(most, word)}`);

const noRegion = (known) =>
  known > 0
    ? ["No region matches. Reset the filter to see all."]
    : ["No regions yet. ", mayChange() && [h("a", { href: path("/inventory/new-region") }, "Add a region"), " or ", h("a", { href: path("/inventory/import") }, "import an inventory"), "."]];

function table(clusters, state) {
  const shown = all ? clusters : clusters.slice(0, FIRST);
  showList(place("clusters"), shown, ({ id }) => id, (cluster) => [cluster, trends.get(cluster.name)], (cluster) => clusterRow(cluster, trends.get(cluster.name)));
  document.querySelector(".fleet").classList.toggle("tagged", state.clusters.some(({ tags }) => tags?.length > 0));
  hide("clusters-table", clusters.length === 0);
  show(
    place("clusters-rest"),
    clusters.length === 0 && h("p", { class: "nothing" }, state.clusters.length > 0 ? "No cluster matches. Reset the filter to see all." : "No cluster was monitored at that time."),
    shown.length < clusters.length && h("button", { type: "button", class: "button", "data-do": "all" }, `Show all ${clusters.length}`),
  );
}

/** Returns the empty state for a filtered list, or undefined to use the default. */
const nothing = (word, known) => (filter.active && known.length > 0 ? `None of the newest ${plural(known.length, word)} matches the filter.` : undefined);

async function loadTrends() {
  if (!isFrozen()) {
    // After a failure, no trend is better than an old one.
    const { items } = await ask("/trends").catch(() => ({ items: [] }));
    trends = new Map(items.map((trend) => [trend.cluster, trend]));
    soon();
  }
  // Browsers hold back animation frames in hidden tabs, which therefore do not poll.
  setTimeout(() => requestAnimationFrame(loadTrends), TRENDS_POLL_MS);
}

/** Not all browsers support requestIdleCallback. */
const whenIdle = globalThis.requestIdleCallback ?? ((then) => setTimeout(then, 300));

/** Loads the large map library after the rest of the page is interactive. */
function loadMap() {
  loadsMap = true;
  whenIdle(async () => {
    const { WorldMap } = await import("../parts/map.js");
    map = new WorldMap(place("map"));
    soon();
  }, { timeout: 1_000 });
}

start({ draw, phases: true });
if (location.hash === "#details") place("details").open = true;
if (!asOf()) {
  loadTrends();
  watchGroup((latest) => (group = latest), isFrozen);
}
