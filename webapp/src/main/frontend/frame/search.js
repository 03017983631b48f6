// Global search for regions, clusters, nodes, incidents and actions.

import { deedsOf } from "../lib/deeds.js";
import { h, on, place, show } from "../lib/dom.js";
import { stamp } from "../lib/format.js";
import { icon } from "../lib/icons.js";
import { ask, clusterPath, incidentPath, path, regionPath } from "../lib/links.js";
import { mayAct } from "../lib/rights.js";
import { find } from "../lib/search.js";
import { stopAll } from "../parts/simulations.js";
import { nextTheme } from "./display.js";

/** Limits how many past incidents are searchable. */
const PAGES = 2;
const PAGE = 200;

let fleet = () => null;
/** Incidents that are not in the live state, by id; null until the first search. */
let older = null;
let actions = [];
let found = [];
let chosen = 0;

export function startSearch(state, { freeze }) {
  fleet = state;
  actions = [
    action("Go to the overview", () => location.assign(path("/"))),
    action("Show all incidents", () => location.assign(path("/incidents"))),
    ...(mayAct() ? [action("Simulate a fault", () => location.assign(path("/simulate"))), action("Stop all simulations", stopAll)] : []),
    action("Your account", () => location.assign(path("/account"))),
    action("Edit the inventory", () => location.assign(path("/inventory"))),
    action("Open the audit log", () => location.assign(path("/audit"))),
    action("Freeze or resume updates", freeze),
    action("Change the theme", nextTheme),
    action("Show keyboard shortcuts", () => place("keys").showModal()),
    action("Wall display mode", () => location.assign(`${path("/")}?${wallScreen()}`)),
    action("Sign out", () => document.querySelector("[data-do=leave]").click()),
  ];
  const input = place("query");
  on("click", "[data-do=search]", openSearch);
  input.addEventListener("input", () => draw(0));
  input.addEventListener("keydown", moved);
  on("click", "[role=option]", (option) => run(found[Number(option.dataset.at)]), place("found"));
}

export function openSearch() {
  const input = place("query");
  input.value = "";
  place("search").showModal();
  input.focus();
  draw(0);
  if (!older) remember();
}

async function remember() {
  older = new Map();
  let cursor = "";
  try {
    for (let page = 0; page < PAGES; page++) {
      const { items, next_cursor: next } = await ask(`/incidents?limit=${PAGE}${cursor}`);
      for (const incident of items) older.set(incident.id, incident);
      if (place("search").open) draw(chosen);
      if (!next) return;
      cursor = `&cursor=${encodeURIComponent(next)}`;
    }
  } catch {
    // Retried on the next search.
    older = null;
  }
}

/** Merges live and stored incidents, newest first. */
function incidents(live) {
  const known = new Set(live.map(({ id }) => id));
  return [...live, ...(older ? [...older.values()].filter(({ id }) => !known.has(id)) : [])];
}

/** Wall display mode keeps the current overview filter. */
function wallScreen() {
  const asked = new URLSearchParams(place("filter") ? location.search : "");
  asked.set("kiosk", "");
  return asked;
}

const action = (name, run) => ({ kind: "action", name, detail: "", run });

function everything() {
  const state = fleet();
  return [
    ...state.clusters.map(({ name, diagnosis, tags }) => ({ kind: "cluster", name, detail: diagnosis.evidence, tags, to: clusterPath(name) })),
    ...state.regions.map(({ code, name, tags }) => ({ kind: "region", name: code, detail: name, tags, to: regionPath(code) })),
    ...state.clusters.flatMap((cluster) =>
      cluster.nodes.map(({ name, region, role }) => ({ kind: "node", name, detail: `${role} of ${cluster.name} in ${region}`, to: `${clusterPath(cluster.name)}#${encodeURIComponent(name)}` }))),
    ...incidents(state.incidents).map(({ id, cluster, started_at: at, state: how }) => ({
      kind: "incident", name: `${cluster} ${stamp(at)}`, detail: how.toLowerCase(), to: incidentPath(id),
    })),
    ...actions,
    ...(mayAct() ? state.regions.map(({ code, name }) => ({ kind: "action", name: `Evacuate ${code}`, detail: `move all primaries out of ${name}; requires confirmation`, to: `${regionPath(code)}?do=evacuate` })) : []),
    ...state.clusters.filter(({ name }) => mayAct(name)).flatMap((cluster) => deedsOf(cluster, clusterPath)),
  ];
}

const ICONS = { cluster: "cluster", region: "pin", node: "node", incident: "warning", action: "action" };

function draw(at) {
  found = find(everything(), place("query").value);
  chosen = at;
  show(
    place("found"),
    found.map(({ item }, index) =>
      h(
        "li",
        { role: "option", id: `found-${index}`, "aria-selected": String(index === chosen), "data-at": String(index) },
        icon(ICONS[item.kind]),
        h("span", { class: "name" }, item.name),
        h("span", { class: "quiet" }, [item.detail, ...(item.tags ?? [])].join(" · ")),
        h("span", { class: "kind" }, item.kind),
      )),
  );
  place("none").hidden = found.length > 0;
  place("query").setAttribute("aria-activedescendant", found.length > 0 ? `found-${chosen}` : "");
  place(`found-${chosen}`)?.scrollIntoView({ block: "nearest" });
}

function moved(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step && found.length > 0) {
    event.preventDefault();
    draw((chosen + step + found.length) % found.length);
  } else if (event.key === "Enter" && found[chosen]) {
    event.preventDefault();
    run(found[chosen]);
  }
}

function run({ item }) {
  place("search").close();
  if (item.to) location.assign(item.to);
  else item.run();
}
