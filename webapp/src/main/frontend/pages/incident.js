// Incident page: summary, current status, phases, impact, decisions and steps.

import { isFrozen, soon, start } from "../frame/frame.js";
import { Assessment } from "../lib/assessment.js";
import { h, place, show } from "../lib/dom.js";
import { duration, ended, moment, time } from "../lib/format.js";
import { Gone } from "../lib/gone.js";
import { badge } from "../lib/icons.js";
import { cause, dependentReport, loss, nextAction, outage, replayWait, takeover } from "../lib/incident-summary.js";
import { headline, isOpen, kindLabel, running, unrecoveredReason } from "../lib/incidents.js";
import { ask, clusterPath, incidentPath, subject } from "../lib/links.js";
import { problemsOf } from "../lib/situation.js";
import { incidentLooks, serviceLook } from "../lib/words.js";
import { actionLink } from "../parts/action-link.js";
import { acts, banners, choices, elsewhere, hands } from "../parts/banners.js";
import { commands } from "../parts/commands.js";
import { decisions } from "../parts/decisions.js";
import { latestDegradation, subjectLinks } from "../parts/degradation.js";
import { showReturns } from "../parts/dependents.js";
import { feed } from "../parts/feed.js";
import { gantt } from "../parts/gantt.js";
import { lossReview } from "../parts/loss-review.js";
import { lostTransactions } from "../parts/lost-transactions.js";
import { Past } from "../parts/past.js";
import { Player } from "../parts/player.js";
import { Redecide } from "../parts/redecide.js";
import { topology } from "../parts/topology.js";

/** Cluster events within this margin of the incident are shown too. */
const MARGIN_MS = 15_000;

const id = subject();
let stored = null;
let past = null;
let player = null;
let assessment = null;
const gone = new Gone(ask, learn);

function learn(incident) {
  stored = incident;
  soon();
}

function draw(state, now) {
  stored = state.incidents.find((each) => each.id === id) ?? stored;
  const incident = stored;
  if (!incident) return;
  gone.look([incident], state.incidents);
  past ??= Past.of(incident, MARGIN_MS, soon);
  const lasting = (incident.ended_at ? Date.parse(incident.ended_at) : now) - Date.parse(incident.started_at);
  show(place("headline"), headline(incident));
  show(place("badges"), incidentLooks(incident, now).map((look) => badge(look)));
  show(place("when"), h("b", { "data-key": "kind" }, kindLabel(incident)), " · ", subjectLinks(incident), " · started ", time(incident.started_at, now, true), !isOpen(incident) && [" · ended ", time(incident.ended_at, now, true)]);
  show(place("acts"), acts(incident, state, now), hands(incident));
  if (incident.degradation) {
    drawDegradation(incident, state, lasting, now);
    return;
  }
  play(incident);
  lossReview(incident, now);
  protection(incident);
  present((running(incident) || incident.awaiting_protection) && state.clusters.find(({ name }) => name === incident.cluster), now);
  show(place("phases"), gantt(incident, running(incident) ? lasting : 0, now));
  const events = past.merged(state.events);
  const own = events.filter((event) => event.incident === id);
  show(place("summary"), summary(incident, own, lostTransactions(incident, events, soon), firstProblem(incident, state), now));
  showReturns(incident.cluster, dependentReport(own), now);
  commands(own, now);
  show(place("decisions"), decisions(own, now, past.missing));
  feed(place("events"), events.filter((event) => event.incident === id || near(event, incident)), now, true);
}

const line = (name, ...content) => h("div", { "data-key": name }, h("dt", null, name), h("dd", null, content));

/** A degradation has no outage, phases or failover decisions. */
function drawDegradation(incident, state, lasting, now) {
  for (const part of ["phases", "replay", "other-policy", "decisions"]) place(part).closest(".card").hidden = true;
  const fault = latestDegradation(incident, state.clusters);
  const unrecovered = unrecoveredReason(incident);
  const events = past.merged(state.events).filter((event) => event.incident === id || near(event, incident));
  const clusters = events.find((event) => event.id === id)?.payload.clusters ?? [];
  show(
    place("summary"),
    line("Cause", fault.cause),
    line("Effect", fault.effect),
    line("Affected clusters", ...clusters.map((name, at) => [at > 0 && ", ", h("a", { href: clusterPath(name, "history") }, name)])),
    line("Duration", `About ${duration(Math.max(0, lasting))}${running(incident) ? " so far" : ""}.`),
    unrecovered && line("Outcome", unrecovered),
    line("Next action", h("b", null, running(incident) ? fault.action : unrecovered ? "Check the open alerts, and test this network before you rely on it." : "None.")),
  );
  feed(place("events"), events, now, true);
}

/** Returns what keeps an ended incident open, with its action. */
function firstProblem(incident, state) {
  const cluster = !running(incident) && incident.awaiting_protection && state.clusters.find(({ name }) => name === incident.cluster);
  if (!cluster) return null;
  assessment ??= new Assessment(() => ask(`/clusters/${encodeURIComponent(cluster.name)}/readiness`), soon);
  return problemsOf(cluster, assessment.current(cluster, isFrozen()).item, [], [], state.hands_off).find(({ advice }) => advice) ?? null;
}

function summary(incident, events, reports, problem, now) {
  const { merged } = incident;
  if (merged) return [line("Evidence only", `This record is not counted, because ${merged.reason}. `, merged.into && h("a", { href: incidentPath(merged.into) }, "Open that incident"))];
  const dependents = dependentReport(events);
  const own = nextAction(incident, now, dependents?.payload.dependents, Boolean(problem));
  const next = own ?? [problem.cause && ended(problem.cause), problem.advice].filter(Boolean).join(" ");
  return [
    line("Outage", h("b", null, outage(incident, now)), takeover(events), dependents?.payload.dependents.some(({ outcome }) => outcome !== "RETURNED") && " That does not cover the unconfirmed dependents."),
    line("Cause", cause(incident, events)),
    ...(dependents ? [line("Dependents", `${dependents.reason}.`)] : []),
    ...(incident.replay_wait ? [line("Wait for replay", replayWait(incident.replay_wait))] : []),
    line("Lost transactions", loss(incident, reports)),
    line("Next action", h("b", null, next), !own && problem.action && [" ", actionLink(incident.cluster, problem.action)]),
  ];
}

/** Explains why an ended incident is still open. */
function protection(incident) {
  place("protection").hidden = running(incident) || !incident.awaiting_protection;
  show(place("protection"),
    `This incident stays open until ${incident.old_primary || "the former primary"} has rejoined or is removed, the other standbys stream, and no fault blocks a failover.`);
}

/** Renders the current cluster status and its actions. */
function present(cluster, now) {
  place("present").hidden = !cluster;
  if (!cluster) return;
  show(place("present-said"), badge(serviceLook(cluster)), " ", cluster.diagnosis.evidence, h("span", { class: "quiet" }, ` · since ${moment(cluster.since, now)}`));
  show(place("choices"), choices(cluster));
  show(place("topology"), topology(cluster, now));
}

function decideAgain(incident) {
  const to = incident.ended_at ? Date.parse(incident.ended_at) + MARGIN_MS : Date.now();
  return new Redecide(place("redecide"), incident.cluster, { from: Date.parse(incident.started_at) - MARGIN_MS, to });
}

/** Rebuilds the player only when the incident ends, to preserve the slider position. */
function play(incident) {
  if (player?.ended === incident.ended_at) return;
  player = { ended: incident.ended_at, shown: new Player(place("player"), incident, MARGIN_MS), again: decideAgain(incident) };
}

const near = ({ at, incident: of }, { started_at: from, ended_at: to }) =>
  !of && Date.parse(at) > Date.parse(from) - MARGIN_MS && (!to || Date.parse(at) < Date.parse(to) + MARGIN_MS);

/** Banners would push the summary down the page, so only a later incident of this cluster gets one. */
function otherBanners(state, now) {
  const later = state.incidents.filter((each) => each.id !== id && each.cluster === stored?.cluster && running(each));
  return [...banners({ ...state, incidents: later }, now, false), stored && elsewhere(stored.cluster, state, now)];
}

start({ draw, banners: otherBanners });
ask(`/incidents/${encodeURIComponent(id)}`).then(learn, (refusal) => show(place("when"), refusal.message));
