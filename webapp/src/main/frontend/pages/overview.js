// Overview page: map, regions, clusters, incidents and events.

import { soon, start } from "../frame/frame.js";
import { h, on, place, show, showList } from "../lib/dom.js";
import { clustersOf, linksOf, matching, regionsOf, within } from "../lib/fleet.js";
import { calendar, plural, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { headline } from "../lib/incidents.js";
import { incidentPath, path } from "../lib/links.js";
import { asOf } from "../lib/past.js";
import { incidentLook } from "../lib/words.js";
import { Appointments } from "../parts/appointments.js";
import { figures } from "../parts/banners.js";
import { counters } from "../parts/counters.js";
import { feed } from "../parts/feed.js";
import { Filter } from "../parts/filter.js";
import { clusterRow, noCluster } from "../parts/fleet-table.js";
import { Honeycomb } from "../parts/honeycomb.js";
import { watchers } from "../parts/watchers.js";
import { wrongRegions } from "../parts/wrong-regions.js";

/** Initial number of rows. Unhealthy clusters sort first. */
const FIRST = 50;
/** Above this many regions, the grid uses the full width. */
const MANY = 150;

const filter = new Filter(place("filter"), soon);
const honeycomb = new Honeycomb(place("comb"), 300);
const appointments = asOf() ? null : new Appointments(place("appointments"), null, soon);
let map = null;
let loadsMap = false;
let all = false;

on("click", "[data-do=all]", () => {
  all = true;
  soon();
});

on("click", "a[data-tag]", (link, event) => {
  if (event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  filter.choose("tag", link.dataset.tag);
});

function draw(state, now) {
  filter.offer(state);
  place("filter-wrong").hidden = filter.wrong.length === 0;
  show(place("filter-wrong"), filter.wrong.length > 0 && `${filter.wrong.join(" ")} Change or reset the filter.`);
  const everywhere = regionsOf(state);
  const seen = matching(everywhere, clustersOf(state), filter.value);
  const told = filter.active ? within(seen, state) : state;
  show(place("counters"), counters(told));
  appointments?.draw(state, now);
  document.querySelector(".overview").classList.toggle("many", everywhere.length > MANY);
  honeycomb.show(seen.regions);
  map?.show(seen.regions, linksOf(seen.clusters));
  show(place("regions-count"), count(seen.regions.length, everywhere.length, "region"));
  show(place("regions-wrong"), wrongRegions(seen.regions));
  show(place("clusters-count"), count(seen.clusters.length, state.clusters.length, "cluster"));
  place("no-region").hidden = seen.regions.length > 0;
  show(place("no-region"), seen.regions.length === 0 ? noRegion(everywhere.length) : []);
  table(seen.clusters, state, now);
  feed(place("events"), told.events, now, false, nothing("event", state.events));
  recent(told.incidents.slice(0, 8), state.clusters, now, nothing("incident", state.incidents));
  show(place("observers"), watchers(state, now));
  if (!loadsMap) loadMap();
}

const count = (some, most, word) => (some === most ? plural(most, word) : `${some} of ${plural(most, word)}`);

const noRegion = (known) =>
  known > 0
    ? ["No region matches. Reset the filter to see all."]
    : ["No regions yet. ", h("a", { href: path("/inventory/regions/new") }, "Add a region"), " or ", h("a", { href: path("/inventory/import") }, "import an inventory"), "."];

function table(clusters, state, now) {
  const shown = all ? clusters : clusters.slice(0, FIRST);
  const today = calendar(now);
  showList(place("clusters"), shown, ({ id }) => id, (cluster) => [cluster, today], (cluster) => clusterRow(cluster, now));
  document.querySelector(".fleet").classList.toggle("tagged", state.clusters.some(({ tags }) => tags?.length > 0));
  place("clusters-table").hidden = clusters.length === 0;
  show(
    place("clusters-rest"),
    clusters.length === 0 && h("p", { class: "nothing" }, state.clusters.length > 0 ? "No cluster matches. Reset the filter to see all." : noCluster()),
    shown.length < clusters.length && h("button", { type: "button", class: "button", "data-do": "all" }, `Show all ${clusters.length}`),
  );
}

/** Returns the empty state for a filtered list, or undefined to use the default. */
const nothing = (word, known) => (filter.active && known.length > 0 ? `None of the newest ${plural(known.length, word)} matches the filter.` : undefined);

function recent(incidents, clusters, now, none = "No incidents yet. Failovers appear here with their phases, RTO and RPO.") {
  if (incidents.length === 0) {
    show(place("recent"), h("li", { class: "nothing" }, none));
    return;
  }
  const today = calendar(now);
  showList(place("recent"), incidents, ({ id }) => id, (incident) => [incident, today, incidentLook(incident, now).word, headline(incident, clusters)], (incident) =>
    h(
      "li",
      { "data-incident": incident.state },
      h("span", { class: "row" }, badge(incidentLook(incident, now)), h("span", { class: "quiet" }, time(incident.started_at, now)), figures(incident)),
      h("a", { href: incidentPath(incident.id) }, headline(incident, clusters)),
    ));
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
