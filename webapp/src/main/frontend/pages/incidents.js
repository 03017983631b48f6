// Incident list: open incidents first, then newest first.

import { soon, start } from "../frame/frame.js";
import { h, on, place, show, showList } from "../lib/dom.js";
import { calendar, millis, time } from "../lib/format.js";
import { Gone } from "../lib/gone.js";
import { badge } from "../lib/icons.js";
import { outageMs } from "../lib/incident-summary.js";
import { isOpen, kindLabel, rpo, urgentFirst } from "../lib/incidents.js";
import { ask, incidentPath } from "../lib/links.js";
import { incidentLook, incidentLooks } from "../lib/words.js";
import { subjectLinks } from "../parts/degradation.js";
import { exceededFirst, load as loadReliability, row as reliabilityRow } from "../parts/reliability.js";

const known = new Map();
let cursor = null;
let loaded = false;
let refused = null;
const gone = new Gone(ask, (incident) => {
  known.set(incident.id, incident);
  soon();
});

function draw(state, now) {
  for (const incident of state.incidents) known.set(incident.id, incident);
  gone.look(known.values(), state.incidents);
  // An incident of a deleted cluster may have no end time, but is no longer in the live state.
  const live = new Set(state.incidents.map(({ id }) => id));
  const all = urgentFirst([...known.values()].filter(({ merged }) => !merged), now, (incident) => isOpen(incident) && live.has(incident.id));
  const today = calendar(now);
  place("list-table").hidden = all.length === 0;
  showList(place("list"), all, ({ id }) => id, (incident) => [incident, today, incidentLook(incident, now).word], (incident) => row(incident, now));
  show(place("rest"), rest(all));
}

function rest(all) {
  if (refused) return h("p", { class: "nothing" }, refused);
  if (loaded && all.length === 0) return h("p", { class: "nothing" }, "No incidents yet. Failovers appear here with their outage and data loss.");
  return cursor && h("button", { type: "button", class: "button", "data-do": "older" }, "Show older incidents");
}

const row = (incident, now) =>
  h(
    "tr",
    { "data-incident": incident.state, "data-id": incident.id, class: isOpen(incident) ? `row-${incidentLook(incident, now).tone}` : null },
    h("th", { scope: "row" }, h("a", { href: incidentPath(incident.id) }, time(incident.started_at, now))),
    h("td", { "data-label": "State" }, h("span", { class: "badges incident-states" }, incidentLooks(incident, now).map((look) => badge(look)))),
    h("td", { "data-label": "Kind", "data-wide": true }, kindLabel(incident)),
    h("td", { "data-label": "Cluster" }, subjectLinks(incident)),
    h("td", { "data-label": "Primary", "data-wide": true }, change(incident)),
    h("td", { class: "number", "data-label": "Outage" }, millis(outageMs(incident))),
    h("td", { class: "number", "data-label": "Data lost" }, rpo(incident)),
  );

const change = ({ old_primary: from, new_primary: to }) => (to && from !== to ? `${from ?? "none"} → ${to}` : from ?? "none");

async function load() {
  try {
    const page = await ask(`/incidents?limit=50${cursor ? `&cursor=${encodeURIComponent(cursor)}` : ""}`);
    for (const incident of page.items) if (!known.has(incident.id)) known.set(incident.id, incident);
    cursor = page.next_cursor;
    refused = null;
  } catch (refusal) {
    refused = refusal.message;
  }
  loaded = true;
  soon();
}

function note(clusters, complete) {
  if (clusters.length === 0) return "No clusters yet.";
  return !complete && "These figures are incomplete because there were too many incidents. Choose a shorter period.";
}

async function showReliability() {
  const days = Number(place("span").value);
  try {
    const { clusters, complete } = await loadReliability(days, Date.now());
    show(place("reliability"), exceededFirst(clusters, days).map((cluster) => reliabilityRow(cluster, days)));
    show(place("reliability-note"), note(clusters, complete));
  } catch (refusal) {
    show(place("reliability-note"), refusal.message);
  }
}

on("click", "[data-do=older]", load);
on("change", "#span", showReliability);
start({ draw });
load();
showReliability();
