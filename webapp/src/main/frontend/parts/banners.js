// Banners for active and recently ended incidents, shown on every page.

import { deeds, firstDeed } from "../lib/deeds.js";
import { h, on } from "../lib/dom.js";
import { duration, millis, plural, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { actsIn, course, headline, kindLabel, KINDS, replayProgress, rpo, running, unrecoveredReason, urgentFirst, waits } from "../lib/incidents.js";
import { outageMs } from "../lib/incident-summary.js";
import { ask, clusterPath, incidentPath, path } from "../lib/links.js";
import { mayAct } from "../lib/rights.js";
import { incidentLook, phaseWord } from "../lib/words.js";
import { evacuationOffer, latestDegradation } from "./degradation.js";
import { phases } from "./phases.js";

/** How long an ended incident stays visible. One that ended by itself disappears immediately. */
const LINGER_MS = 120_000;
/** Maximum number of banners. Less urgent incidents are counted. */
const MOST = 5;

/** @param whole whether active ones are shown with all their phases */
export function banners(state, now, whole) {
  const shown = urgentFirst(state.incidents.filter((incident) => running(incident) || (incident.state !== "RECOVERED" && now - Date.parse(incident.ended_at) < LINGER_MS)), now);
  const rest = shown.slice(MOST);
  return [
    ...shown.slice(0, MOST).map((incident) => banner(incident, state, now, whole && running(incident) && shown.filter(running).length <= 2)),
    rest.length > 0 && h("p", { class: "card nothing", "data-key": "rest" }, h("a", { href: path("/incidents") }, `and ${counted(rest, now, "more incident")}`)),
  ];
}

/** Renders one line for the active incidents of all other clusters. */
export function elsewhere(cluster, { incidents }, now) {
  const others = incidents.filter((incident) => running(incident) && !incident.degradation && incident.cluster !== cluster);
  return others.length > 0 && h("p", { class: "notice edge-failed" }, h("a", { href: path("/") }, `Other clusters have ${counted(others, now, "active incident")}`));
}

/** Renders an open incident below its cluster's verdict, which already gives the cause and the action. */
export const incidentLine = (incident, now) => [
  h("a", { href: incidentPath(incident.id) }, `Open incident: ${incident.degradation ? headline(incident) : course(incident)}`),
  h("span", { class: "quiet" }, "started ", time(incident.started_at, now)),
  ...hands(incident),
];

function counted(rest, now, noun) {
  const waiting = rest.filter((incident) => waits(incident, now)).length;
  return `${plural(rest.length, noun)}${waiting > 0 ? `, ${waiting} of them waiting for an operator` : ""}`;
}

/** Renders the recommended action for a blocked incident. */
export function acts(incident, { clusters }, now) {
  if (incident.degradation) return evacuationOffer(incident, clusters);
  const cluster = clusters.find(({ name }) => name === incident.cluster);
  const alone = actsIn(incident, now) !== null;
  if (!cluster || !running(incident) || !(alone || waits(incident, now)) || !mayAct(cluster.name)) return [];
  const { does, word, node } = firstDeed(cluster);
  return [deed(cluster, does, alone && does === "failover" ? "Fail over now …" : word, "act", node)];
}

/** Renders links to a cluster's actions for use on other pages. */
export const choices = (cluster) => (mayAct(cluster.name) ? deeds(cluster).map(({ does, word }) => deed(cluster, does, word, does)) : []);

const deed = ({ name }, does, word, key, node) => h("a", { class: "button", href: `${clusterPath(name)}?do=${does}${node ? `&node=${encodeURIComponent(node)}` : ""}`, "data-key": key }, word);

/** Acknowledgment state by incident id, kept across renders: empty while pending, otherwise the error. */
const taking = new Map();

/** Renders who acknowledged the incident, and the Acknowledge button, which needs a role on all clusters. */
export function hands({ id, holder, ended_at: ended }) {
  const mine = holder?.by.name === document.documentElement.dataset.me;
  return [
    holder && h("span", { class: "holder", "data-key": "holder" }, h("b", null, mine ? "You" : holder.by.name), " acknowledged"),
    !ended && !mine && mayAct() && h("button", { type: "button", class: "button", "data-do": "take", "data-id": id, "data-key": "take", disabled: taking.get(id) === "" }, holder ? "Assign to me" : "Acknowledge"),
    !ended && !mine && taking.get(id) && h("span", { class: "doubt", role: "alert", "data-key": "refused" }, taking.get(id)),
  ];
}

on("click", "[data-do=take]", async ({ dataset: { id } }) => {
  taking.set(id, "");
  try {
    await ask(`/incidents/${id}/acknowledge`, { method: "POST" });
    taking.delete(id);
  } catch (refusal) {
    taking.set(id, refusal.message);
  }
});

function banner(incident, state, now, whole) {
  const look = incidentLook(incident, now);
  const fault = incident.degradation && latestDegradation(incident, state.clusters);
  const last = !fault && incident.phases.at(-1);
  const replay = replayProgress(incident, now);
  return h(
    "article",
    { class: `incident edge-${look.tone}${whole ? " whole" : ""}${running(incident) ? "" : " ended"}`, "data-key": incident.id, "data-incident": incident.state },
    h(
      "header",
      null,
      badge(look),
      h("h2", null, h("a", { href: incidentPath(incident.id) }, headline(incident))),
      h("span", { class: "quiet when" }, `${kindLabel(incident)}, started `, time(incident.started_at, now)),
      !whole && last && running(incident) && h("span", { class: "at" }, phaseWord(last.phase), h("span", { class: "quiet" }, ` after ${duration(last.elapsed_ms)}`)),
      figures(incident),
      h("span", { class: "buttons", "data-key": "buttons" }, acts(incident, state, now), hands(incident)),
    ),
    fault && h("p", { class: "evidence" }, unrecoveredReason(incident) ?? [`${fault.cause} `, h("b", null, fault.effect), ` ${fault.action}`]),
    replay && h("p", { class: "evidence", "data-key": "replay" }, `${KINDS[incident.kind]} in progress: `, h("b", null, `${replay}.`)),
    whole && !fault && phases(incident),
    whole && !fault && !replay && h("p", { class: "evidence" }, last?.reason ?? ""),
  );
}

export const figures = (incident) =>
  !incident.degradation && h(
    "dl",
    { class: "figures" },
    outageMs(incident) !== null && figure("Outage", "Time until clients could write again", millis(outageMs(incident))),
    incident.new_primary && figure("Data lost", "WAL that the new primary may lack", rpo(incident)),
  );

const figure = (name, title, value) => h("div", { title }, h("dt", null, name), h("dd", null, value));
