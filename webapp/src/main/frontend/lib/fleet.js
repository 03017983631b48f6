// Derives region summaries, replication links and filter results from the live state. Pure.

import { clusterTone, diagnosisLook, NETWORK_DEGRADED, nodeLook, SEVERITY, worst } from "./words.js";

const EMPTY = { word: "Empty", icon: "empty", tone: "idle" };
const HEALTHY = { word: "Healthy", icon: "healthy", tone: "good" };
const NEEDS_ATTENTION = { word: "Needs attention", icon: "warning", tone: "warning" };
const RESPONDING = new Set(["PRIMARY", "STREAMING", "LAGGING", "DISCONNECTED", "FENCED", "STARTING", "REJECTING"]);
const CALM = new Set(["good", "primary"]);

/** Natural sort order: node-2 comes before node-10. */
export const byName = new Intl.Collator(undefined, { numeric: true }).compare;

/**
 * Returns each region with its nodes and its status, worst region first.
 * @param group the members of the installation, if it is a group
 */
export function regionsOf(state, group = null) {
  const withLostMember = new Set(group?.members.filter(({ role }) => role === "UNRESPONSIVE" || role === "FAILED").map(({ region }) => region));
  const nodes = new Map(state.regions.map(({ code }) => [code, []]));
  for (const cluster of state.clusters) {
    for (const node of cluster.nodes) nodes.get(node.region)?.push({ node, cluster });
  }
  return sortRegions(state.regions.map((region) => summary(region, nodes.get(region.code), withLostMember.has(region.code))));
}

function summary(region, nodes, hasLostMember) {
  const own = nodes.length === 0 ? EMPTY : regionLook(nodes);
  const look = hasLostMember ? worst([own, NEEDS_ATTENTION]) : own;
  return { region, nodes, look, simulated: simulatedAt(nodes.map(({ node }) => node)) };
}

/** A region has the status of its worst node, but has not failed while another node works. */
function regionLook(nodes) {
  const look = calm(worst(nodes.map(lookThere)));
  const works = (entry) => RESPONDING.has(entry.node.state) && lookThere(entry).tone !== "failed";
  return look.tone === "failed" && nodes.some(works) ? NEEDS_ATTENTION : look;
}

/** A running primary counts as unhealthy if clients cannot write, but not because of a standby elsewhere. */
function lookThere({ node, cluster }) {
  const own = nodeLook(node.state);
  const look = node.state === "PRIMARY" && cluster.diagnosis.kind !== "DEGRADED" ? worst([own, diagnosisLook(cluster.diagnosis.kind)]) : own;
  const regions = cluster.degradation?.location.regions;
  return regions?.length === 1 && regions[0] === node.region ? worst([NETWORK_DEGRADED, look]) : look;
}

/** Returns the distinct faults simulated on these nodes. */
const simulatedAt = (nodes) => [...new Set(nodes.map(({ simulated }) => simulated).filter(Boolean))];

const calm = (look) => (CALM.has(look.tone) ? HEALTHY : look);

/** Returns a function that sorts by tone, then by name. Comparing names is slow, so their order is kept. */
function worstFirst(nameOf, toneOf) {
  let ranks = new Map();
  return (items) => {
    if (!items.every((item) => ranks.has(nameOf(item)))) ranks = new Map(items.map(nameOf).sort(byName).map((name, rank) => [name, rank]));
    return items
      .map((item) => ({ item, rank: SEVERITY.indexOf(toneOf(item)) * ranks.size + ranks.get(nameOf(item)) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ item }) => item);
  };
}

const sortRegions = worstFirst(({ region }) => region.code, ({ look }) => look.tone);
const sortClusters = worstFirst(({ name }) => name, clusterTone);

/** The clusters, the worst first. */
export const clustersOf = (state) => sortClusters(state.clusters);

/** Returns one replication link per region pair, with the status of its worst standby. */
export function linksOf(clusters) {
  const links = new Map();
  for (const cluster of clusters) {
    const from = cluster.nodes.find(({ name }) => name === cluster.primary)?.region;
    for (const node of cluster.nodes) {
      const { name, region: to, state } = node;
      if (!from || name === cluster.primary || to === from) continue;
      const link = links.get(`${from} ${to}`) ?? { from, to, looks: [], clusters: new Set(), nodes: [] };
      link.nodes.push(node);
      link.looks.push(nodeLook(state));
      link.clusters.add(cluster.name);
      links.set(`${from} ${to}`, link);
    }
  }
  return [...links.values()].map(({ from, to, looks, clusters: names, nodes }) => ({ from, to, look: worst(looks), clusters: [...names], simulated: simulatedAt(nodes) }));
}

/** Up to these sizes, the table and the map show everything without a filter or a grid. */
const FLEET = { clusters: 10, regions: 12 };

export const isFleet = ({ clusters, regions }) => clusters.length > FLEET.clusters || regions.length > FLEET.regions;

/** Filter names. An empty value matches everything. */
export const FILTERS = ["text", "state", "cluster", "domain", "tag"];

/** Every tag of a region or a cluster, each once. */
export const tagsOf = ({ regions, clusters }) => [...new Set([...regions, ...clusters].flatMap(({ tags = [] }) => tags))].sort();

/**
 * Filters regions and clusters. A region also matches through its clusters, and a cluster through its nodes' regions.
 * This includes tags.
 */
export function matching(regions, clusters, filter) {
  if (FILTERS.every((name) => !filter[name])) return { regions, clusters };
  const text = (filter.text ?? "").trim().toLowerCase();
  const places = new Map(regions.map(({ region }) => [region.code, region]));
  const tagged = (...things) => !filter.tag || things.some((thing) => thing?.tags?.includes(filter.tag));
  const says = (...words) => text === "" || words.some((word) => word.toLowerCase().includes(text));
  return {
    regions: regions.filter(({ region, nodes, look }) =>
      says(region.code, region.name, region.failure_domain, ...(region.tags ?? []), ...nodes.flatMap(({ node, cluster }) => [node.name, cluster.name, ...(cluster.tags ?? [])])) &&
      (!filter.state || inState(look, filter.state)) &&
      (!filter.cluster || nodes.some(({ cluster }) => cluster.name === filter.cluster)) &&
      (!filter.domain || region.failure_domain === filter.domain) &&
      tagged(region, ...nodes.map(({ cluster }) => cluster))),
    clusters: clusters.filter((cluster) =>
      says(cluster.name, ...(cluster.tags ?? []), ...cluster.nodes.flatMap(({ name, region }) => [name, region])) &&
      (!filter.state || inState({ tone: clusterTone(cluster) }, filter.state)) &&
      (!filter.cluster || cluster.name === filter.cluster) &&
      (!filter.domain || cluster.nodes.some(({ region }) => places.get(region)?.failure_domain === filter.domain)) &&
      tagged(cluster, ...cluster.nodes.map(({ region }) => places.get(region)))),
  };
}

/** Restricts the state to these regions and clusters. */
export function within({ regions, clusters }, state) {
  const streams = new Set([...regions.map(({ region }) => `region:${region.code}`), ...clusters.map(({ name }) => `cluster:${name}`)]);
  return {
    ...state,
    regions: regions.map(({ region }) => region),
    clusters,
    incidents: state.incidents.filter(({ cluster }) => streams.has(`cluster:${cluster}`)),
    events: state.events.filter(({ stream }) => streams.has(stream)),
  };
}

/** State filters: URL value, label and matching tones. */
export const STATES = [
  ["failed", "Failed", ["failed"]],
  ["doubt", "Needs attention", ["warning", "unknown", "stale"]],
  ["healthy", "Healthy", ["good", "primary"]],
  ["empty", "Empty", ["idle"]],
];

/** Whether a look belongs to one of {@link STATES}. */
export const inState = (look, state) => STATES.find(([name]) => name === state)?.[2].includes(look.tone) ?? false;
