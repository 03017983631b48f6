// The replication tab of the cluster page: lag causes, WAL positions and charts.

import { place, show } from "../lib/dom.js";
import { ask } from "../lib/links.js";
import { Pace } from "../lib/pace.js";
import { asOf } from "../lib/past.js";
import { samplesOf } from "../lib/playback.js";
import { Charts } from "./charts.js";
import { lagDetails } from "./lag.js";
import { nodeTable, ordered, troubles } from "./node-table.js";
import { RangeCharts } from "./range-charts.js";
import { StageCharts } from "./stage-charts.js";

const CHART_SPAN_MS = 600_000;
const RETRY_MS = 5_000;

/**
 * Starts the tab, and returns its render function.
 * @param clock returns the server's time
 * @param readinessOf returns the cluster's latest readiness response
 */
export function replicationTab(name, clock, readinessOf) {
  const past = asOf();
  let nodes = [];
  let retry;
  const table = nodeTable(place("nodes-table"), "Region");
  const charts = new Charts(place("charts"), past ? ["rate"] : []);
  const stages = new StageCharts(place("stage-charts"), clock);
  const onMarks = (marks) => [charts, stages].forEach((each) => each.annotate(marks));
  const ranges = new RangeCharts(place("ranges"), { own: () => nodes.map((node) => ({ cluster: name, node: node.name })), live: place("charts"), now: clock, past: Boolean(past), onRange: (range) => stages.select(range), onMarks });
  const pace = new Pace();

  /** Retries, because the server may still be starting. */
  const fill = (resource, toSamples = (response) => response) =>
    ask(`/clusters/${encodeURIComponent(name)}/${resource}`).then((response) => charts.fill(toSamples(response)), ({ status }) => {
      if (status !== 0 && status !== 429 && status < 500) return;
      clearTimeout(retry);
      retry = setTimeout(() => fill(resource, toSamples), RETRY_MS);
    });

  if (past?.ms) fill(`playback?from=${new Date(past.ms - CHART_SPAN_MS).toISOString()}&to=${new Date(past.ms).toISOString()}`, samplesOf);
  else if (past) show(place("charts"));
  else fill("samples");

  return ({ cluster, state, now }) => {
    nodes = ordered(cluster);
    const due = pace.due(state, now, Date.now());
    if (due) charts.sample(cluster, now);
    if (due?.missed) fill("samples");
    ranges.draw(state.clusters);
    stages.draw(cluster);
    const behind = !past && nodes.some((node) => node.lag_analysis || !["PRIMARY", "STREAMING"].includes(node.state));
    show(place("lag"), behind && lagDetails(nodes, readinessOf(cluster)));
    table(nodes.map((node) => ({ node, cluster })), now);
    show(place("node-troubles"), troubles(nodes));
  };
}
