// Live page state and the reducer that applies WebSocket messages to it.

import { remembered } from "./incidents.js";

const EVENTS = 60;
/** Active incidents are kept beyond this limit. */
const INCIDENTS = 20;

/** Sessions and denied requests appear only in the audit log. Here they would crowd out cluster events. */
const told = ({ type }) => !type.startsWith("access.session.") && type !== "access.denied";

/** Messages omit metrics that have no value. */
const NO_NUMBERS = { position: null, replayed: null, sent: null, written: null, flushed: null, lag_bytes: null, lag_ms: null, lag_stages: null, lag_analysis: null, wal_bytes_per_second: null, round_trip_ms: null, last_answer_at: null };
const NOTHING_SEEN = { sees: [] };

export const empty = () => ({
  epoch: null,
  seq: 0,
  observer: null,
  observers: [],
  clusters: [],
  regions: [],
  incidents: [],
  events: [],
  degraded: [],
  simulations: [],
  hands_off: [],
  loaded: false,
  /** A snapshot of which parts are still to come. */
  arriving: null,
});

/** The state after a message; the old one stays as it is. */
export function after(state, message) {
  const next = { ...state, seq: Math.max(state.seq, message.seq) };
  switch (message.type) {
    case "snapshot": {
      const { epoch, seq, observer, observers, clusters, regions, incidents, events, degraded, simulations = [], hands_off: handsOff = [], parts = 0 } = message;
      const whole = { epoch, seq, observer, observers: observers.map((one) => heard(one, message.at)), clusters, regions, incidents, events: events.filter(told), degraded, simulations, hands_off: handsOff, loaded: true };
      // Keeps the old state until all parts arrive, so that a reconnect requests the snapshot again.
      return parts > 0 ? { ...state, arriving: { whole, parts } } : whole;
    }
    case "part":
      return state.arriving ? arrived(state, message) : state;
    case "resumed":
      return { ...next, arriving: null };
    case "cluster":
      return { ...next, clusters: replaced(state.clusters, message.cluster) };
    case "incident":
      return { ...next, incidents: remembered(newest(state.incidents, message.incident).filter(({ merged }) => !merged), INCIDENTS) };
    case "event":
      return told(message.event) ? { ...next, events: newest(state.events, message.event).slice(0, EVENTS) } : next;
    case "numbers":
      return { ...next, clusters: renumbered(state.clusters, message) };
    case "observers":
      return { ...next, observers: message.observers.map((head) => ({ ...NOTHING_SEEN, ...observerCalled(state, head.name), ...heard(head, message.at) })) };
    case "sees":
      return { ...next, observers: state.observers.map((one) => (one.name === message.observer ? { ...one, sees: sighted(one.sees, message.sees) } : one)) };
    case "degraded":
      return { ...next, degraded: message.degraded };
    default:
      return next;
  }
}

function arrived(state, part) {
  const whole = { ...state.arriving.whole };
  whole.clusters = whole.clusters.concat(part.clusters);
  whole.regions = whole.regions.concat(part.regions);
  whole.observers = whole.observers.map((one) => ({ ...one, sees: one.sees.concat(seenBy(part, one.name)) }));
  const parts = state.arriving.parts - 1;
  return parts > 0 ? { ...state, arriving: { whole, parts } } : whole;
}

const seenBy = (part, name) => part.observers.find((one) => one.name === name)?.sees ?? [];

function replaced(list, item) {
  const at = list.findIndex((known) => known.id === item.id);
  return at < 0 ? [...list, item] : instead(list, at, item);
}

/** Copies only the clusters whose node metrics changed. */
function renumbered(clusters, { nodes, gates = {} }) {
  const told = new Map(nodes.map((node) => [node.id, node]));
  return clusters.map((cluster) => {
    if (!cluster.nodes?.some(({ id }) => told.has(id))) return cluster;
    return { ...cluster, ...(gates[cluster.id] && { gate: gates[cluster.id] }), nodes: cluster.nodes.map((node) => (told.has(node.id) ? { ...node, ...NO_NUMBERS, ...told.get(node.id) } : node)) };
  });
}

/** Converts an instance's age to a timestamp, because the server does not resend it as it ages. */
const heard = (observer, at) => ({ ...observer, heard_at: new Date(Date.parse(at) - observer.age_ms).toISOString() });

const observerCalled = (state, name) => state.observers.find((one) => one.name === name);

function sighted(sees, now) {
  const at = sees.findIndex(({ cluster }) => cluster === now.cluster);
  return at < 0 ? [...sees, now] : instead(sees, at, now);
}

function newest(list, item) {
  const at = list.findIndex((known) => known.id === item.id);
  return at < 0 ? [item, ...list] : instead(list, at, item);
}

function instead(list, at, item) {
  const copy = list.slice();
  copy[at] = item;
  return copy;
}
