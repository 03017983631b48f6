// Link health and network faults, as the pages show them. Pure.

import { duration } from "./format.js";
import { worst } from "./words.js";

const LOOKS = {
  HEALTHY: { word: "Healthy", icon: "healthy", tone: "good" },
  UNSTABLE: { word: "Unstable", icon: "lagging", tone: "stale" },
  DEGRADED: { word: "Degraded", icon: "warning", tone: "warning" },
  UNREACHABLE: { word: "No response", icon: "down", tone: "failed" },
  UNKNOWN: { word: "Not measured", icon: "empty", tone: "idle" },
};
const ORDER = ["UNREACHABLE", "DEGRADED", "UNSTABLE", "HEALTHY", "UNKNOWN"];

/** The number of periods in a link's history. */
export const PERIODS = 60;

export const linkLook = (state) => LOOKS[state] ?? LOOKS.UNKNOWN;
export const stateOf = ({ statistics }) => statistics?.state ?? "UNKNOWN";
export const worstLinksFirst = (links) => links.toSorted((a, b) => ORDER.indexOf(stateOf(a)) - ORDER.indexOf(stateOf(b)));
export const percent = (share) => `${share > 0 && share < 0.01 ? "<1" : Math.round(share * 100)} %`;

/** Gives the map's replication links their measured health, and adds abnormal links that carry no stream. */
export function withHealth(streams, measured) {
  const abnormal = new Map(measured.filter((link) => !["HEALTHY", "UNKNOWN"].includes(stateOf(link))).map((link) => [link.regions.join(" "), link]));
  const pairOf = ({ from, to }) => [from, to].sort().join(" ");
  const streamed = new Set(streams.map(pairOf));
  const probed = [...abnormal].filter(([pair]) => !streamed.has(pair)).map(([, { regions: [from, to] }]) => ({ from, to, look: LOOKS.HEALTHY, clusters: [], simulated: [] }));
  return [...streams, ...probed].map((link) => {
    const health = abnormal.get(pairOf(link));
    if (!health) return link;
    const look = linkLook(stateOf(health));
    // What is known about a standby is more specific than an unstable link.
    return { ...link, look: look === LOOKS.UNSTABLE && link.look.tone !== "good" ? link.look : worst([link.look, look]) };
  });
}

/** Returns the samples of the last periods, each with its `slot` and its `height` from 0 to 1. */
export function historyBars(samples, periodMs, now) {
  const first = Math.floor(now / periodMs) - PERIODS + 1;
  const placed = samples.map((sample) => ({ ...sample, slot: Math.floor(Date.parse(sample.at) / periodMs) - first })).filter(({ slot }) => slot >= 0 && slot < PERIODS);
  // A steady link fills a third of the height, so that an increase stands out.
  const scale = Math.max(100, ...placed.map(({ p95_ms: high, round_trip_ms: median }) => Math.max(high, 3 * median)));
  return placed.map((sample) => ({ ...sample, height: sample.state === "UNREACHABLE" ? 1 : Math.max(0.12, sample.p95_ms / scale) }));
}

export const describeSample = ({ state, p95_ms: high, bad_share: bad }) => `${linkLook(state).word}, 95th percentile ${duration(high)}, ${percent(bad)} slow or failed`;
