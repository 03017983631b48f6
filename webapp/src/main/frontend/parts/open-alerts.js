// Tracks open alerts for the navigation badge and the cluster page.

import { h } from "../lib/dom.js";
import { plural } from "../lib/format.js";
import { ask } from "../lib/links.js";
import { one, silenceLine } from "./alerts.js";

/** Open alerts by id. Loaded once, then updated from events. */
let open = new Map();
/** Events received during a request, to reapply to its response; null if no request is running. */
let meanwhile = null;
/** Whether to reload after the current request. */
let again = false;
/** The cluster whose alerts the page shows in full; null while it only counts. */
let own = null;
let showsSilences = false;
let changed = () => {};
/** The latest response. Events do not update it. */
let loaded = { open: [], silences: [] };
let loadedAt = 0;

const REFRESH_MS = 5000;

/** @param past the moment that the page shows; null for now */
export function heardOfAlerts({ type, event }, past, soon) {
  changed = soon;
  if (type === "snapshot" || type === "resumed") return load(past);
  if (past) return undefined;
  if (!event?.type.startsWith("alert.")) return isOutdated() ? load() : undefined;
  meanwhile?.push(event);
  happened(event);
  soon();
  // Events contain neither the remedy nor the notified channels.
  return concernsOwn(event) || (showsSilences && event.type.startsWith("alert.silence")) ? load() : undefined;
}

function happened({ type, payload }) {
  if (type === "alert.opened" && !open.has(payload.alert)) open.set(payload.alert, { id: payload.alert, key: payload.key, severity: payload.severity });
  if (type === "alert.resolved") open.delete(payload.alert);
}

/** No event reports a changed description, and a user with limited access gets none for a region's alert. */
const isOutdated = () => Date.now() - loadedAt > REFRESH_MS && [...open.values()].some(({ cluster, clusters }) => (cluster ? cluster === own : clusters?.length > 0));

const concernsOwn = ({ stream, payload }) => own !== null && (stream === `cluster:${own}` || Boolean(payload.alerts?.some((key) => key.startsWith(`${own}/`))));

async function load(past = null) {
  loadedAt = Date.now();
  again = meanwhile !== null;
  if (again) return;
  meanwhile = [];
  try {
    const answer = await ask(past ? `/alerts?as_of=${encodeURIComponent(past.text)}` : "/alerts");
    open = new Map(answer.open.map((alert) => [alert.id, alert]));
    loaded = answer;
    meanwhile.forEach(happened);
  } catch {
    // Retried on the next snapshot.
  }
  meanwhile = null;
  changed();
  if (again) await load(past);
}

/** Renders the count in the navigation. */
export function openAlerts() {
  const critical = [...open.values()].some(({ severity }) => severity === "CRITICAL");
  return open.size > 0 && h("span", { class: `open-alerts tone-${critical ? "failed" : "warning"}`, title: `${plural(open.size, "alert")} open` }, String(open.size), h("span", { class: "unseen" }, " open"));
}

/** Renders a cluster's open alerts, if any. */
export function alertsOf(cluster, now) {
  own = cluster;
  const all = [...open.values()].filter((alert) => alert.cluster === cluster);
  return all.length > 0 && h("section", { class: "card", "aria-labelledby": "alerts-title" }, h("h2", { id: "alerts-title" }, plural(all.length, "open alert")), h("ul", { class: "findings" }, all.map((alert) => one(alert, now, loaded))));
}

/** Renders a notice for each silence that selects a cluster by its name or tags. */
export function silencesOf({ name, tags: clusterTags = [] }, now) {
  showsSilences = true;
  const selects = ({ clusters = [], tags = [] }) => clusters.length + tags.length > 0 && (clusters.length === 0 || clusters.includes(name)) && (tags.length === 0 || tags.some((tag) => clusterTags.includes(tag)));
  return loaded.silences.filter(({ matching, ends_at: end }) => selects(matching) && Date.parse(end) > now).map((each) => silenceLine("p", "notice silence", each, now));
}

/** Data source for the buttons of {@link alertsOf}. */
export const asked = {
  get answer() {
    return { open: [...open.values()] };
  },
  again: () => load(),
};
