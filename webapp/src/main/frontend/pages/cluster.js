// The cluster page: a heading with the actions, and the tab that the server rendered.

import { isFrozen, moment as serverTime, soon, start } from "../frame/frame.js";
import { Assessment } from "../lib/assessment.js";
import { h, place, show } from "../lib/dom.js";
import { ended, moment, plural, readableTimes } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { isOpen, urgentFirst } from "../lib/incidents.js";
import { ask, clusterPath, path } from "../lib/links.js";
import { asOf } from "../lib/past.js";
import { problemsOf } from "../lib/situation.js";
import { PAUSED, serviceLook } from "../lib/words.js";
import { startAlerts } from "../parts/alerts.js";
import { Appointments } from "../parts/appointments.js";
import { banners, elsewhere, incidentLine } from "../parts/banners.js";
import { clients, hasRoutes } from "../parts/clients.js";
import { watchDependents } from "../parts/dependents.js";
import { clusterActions, nodeActions, startDialogs } from "../parts/cluster-actions.js";
import { coverage } from "../parts/coverage.js";
import { feed } from "../parts/feed.js";
import { gateDetails } from "../parts/gate.js";
import { incidentList } from "../parts/incident-list.js";
import { Jobs } from "../parts/jobs.js";
import { observers } from "../parts/observers.js";
import { alertsOf, asked, silencesOf } from "../parts/open-alerts.js";
import { Past } from "../parts/past.js";
import { policy } from "../parts/policy.js";
import { readiness } from "../parts/readiness.js";
import { settingDifferences } from "../parts/setting-differences.js";
import { replicationTab } from "../parts/replication.js";
import { tags } from "../parts/tags.js";
import { topology } from "../parts/topology.js";
import { verdict, verdictLook } from "../parts/verdict.js";
import { explained } from "../parts/what-if.js";

const RETRY_MS = 5_000;

const { name, current: tab } = place("tabs").dataset;
const resource = `/clusters/${encodeURIComponent(name)}`;
const past = asOf();
const jobs = new Jobs(place("jobs"), soon);
const assessment = new Assessment(() => ask(`${resource}/readiness`), soon);
const showClients = !past && place("client-paths") && clients(name, place("client-paths"), place("connect"));
/** The cluster's inventory entry, and the epoch in which it was requested. */
const inventory = { definition: null, error: null, epoch: null };
let view = null;

const placeholder = (error) => h("p", { class: "quiet" }, error ?? "Checking …");

/** Each function starts a tab and returns its render function. */
const TABS = {
  summary() {
    const appointments = past ? null : new Appointments(place("appointments"), name, soon);
    return ({ cluster, definition, state, now }) => {
      show(place("evidence"), `${readableTimes(cluster.diagnosis.evidence)} · since ${moment(cluster.since, now)}`);
      show(place("topology"), topology(cluster, past ? null : now, { definition, actions: nodeActions }));
      if (!isFrozen()) show(place("alerts"), alertsOf(name, now));
      if (past) return;
      show(place("gate"), gateDetails(cluster));
      appointments.draw(state, now);
      jobs.draw(cluster, state.events, now);
      const { item, error, ageMs } = assessment.current(cluster, isFrozen());
      show(place("verdict"), !item && placeholder(error), verdict(name, item, ageMs, problemsOf(cluster, item, state.incidents, jobs.latest, state.hands_off)));
      const incident = state.incidents.find((each) => each.cluster === name && isOpen(each));
      show(place("open-incident"), incident && incidentLine(incident, now));
    };
  },

  replication: () => replicationTab(name, serverTime, (cluster) => assessment.current(cluster, isFrozen()).item),

  readiness() {
    let rendered = null;
    return ({ cluster, state, now }) => {
      if (past) return;
      observers(place("observers"), state.observers, name, now);
      const { item, error } = assessment.current(cluster, isFrozen());
      if (item && item === rendered) return;
      rendered = item;
      show(place("verdict"), item ? [h("p", { class: "state" }, badge(verdictLook(item))), h("p", null, ended(item.verdict.reason))] : placeholder(error));
      show(place("coverage"), item && coverage(item));
      show(place("readiness"), item && readiness(item));
      place("setting-differences").hidden = !item?.settings;
      show(place("setting-differences"), item?.settings && settingDifferences(item.settings));
      place("what-if-details").hidden = !item?.explanation;
      show(place("what-if"), item?.explanation && explained(item.explanation));
    };
  },

  clients() {
    if (!past) watchDependents(name, place("dependents"));
    return ({ definition }) => {
      place("no-client-paths").hidden = !definition || hasRoutes(definition);
    };
  },

  history() {
    const stored = past ? null : new Past(`cluster:${name}`, soon);
    return ({ state, now }) => {
      incidentList(place("recent"), urgentFirst(state.incidents.filter(({ cluster }) => cluster === name), now), now, "None of the latest incidents concerns this cluster.");
      feed(place("events"), stored ? stored.merged(state.events) : state.events.filter(({ stream }) => stream === `cluster:${name}`), now, true);
    };
  },

  settings: () => ({ definition }) => show(place("policy"), definition ? policy(definition.policy, name) : h("p", { class: "nothing" }, inventory.error ?? "Loading …")),
};

function draw(state, now) {
  const cluster = state.clusters.find((each) => each.name === name);
  place("tab").hidden = !cluster;
  place("not-monitored").hidden = Boolean(cluster);
  if (!cluster) {
    show(place("not-monitored"), past ? "This cluster was not monitored at that time." : "This cluster is no longer monitored.");
    for (const id of ["badges", "actions", "silences"]) show(place(id));
    return;
  }
  const first = view === null;
  view = { cluster, definition: inventory.definition, state, now };
  if (!past && state.epoch !== inventory.epoch) loadDefinition(state.epoch);
  // The heading shows the service; the protection belongs to the verdict.
  show(place("badges"), badge(serviceLook(cluster)), cluster.paused && badge(PAUSED));
  show(place("tags"), tags(cluster.tags));
  show(place("term"), `term ${cluster.term} · ${plural(cluster.nodes.length, "node")}`);
  show(place("actions"), clusterActions(cluster, view.definition?.policy));
  if (!isFrozen()) show(place("silences"), silencesOf(cluster, now));
  drawTab(view);
  if (!first) return;
  startDialogs(() => view, jobs);
  // The node that the URL names did not exist when the browser looked for it.
  if (location.hash) location.replace(location.hash);
}

/** Every change of the inventory begins an epoch. */
async function loadDefinition(epoch) {
  inventory.epoch = epoch;
  const result = await ask(resource).then((definition) => ({ definition, error: null }), ({ message }) => ({ definition: null, error: message }));
  if (epoch !== inventory.epoch) return;
  Object.assign(inventory, result);
  if (result.error) setTimeout(() => (inventory.epoch = null), RETRY_MS);
  else if (showClients) showClients(result.definition);
  soon();
}

// A chart range is also valid on the cluster's main URL, where bookmarks may point.
const query = new URLSearchParams(location.search);
if (tab === "summary" && ["range", "from", "with"].some((key) => query.has(key))) location.replace(path(`${resource}/replication${location.search}`));

for (const link of place("tabs").children) link.href = clusterPath(name, link.dataset.tab);
place("tabs").querySelector("[aria-current=page]").scrollIntoView({ block: "nearest", inline: "center" });
startAlerts(asked);
const drawTab = TABS[tab]();
// Banners would push the verdict off the first screen, and the summary shows the cluster's own incident.
start({ draw, banners: tab === "summary" && !past ? (state, now) => elsewhere(name, state, now) : banners });
