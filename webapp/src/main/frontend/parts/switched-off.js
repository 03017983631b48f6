// Notices for paused clusters, nodes in maintenance, closed regions and incomplete failbacks. Every page shows them,
// because a forgotten pause prevents failover.

import { h } from "../lib/dom.js";
import { plural, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, clusterPath, regionPath } from "../lib/links.js";
import { heldNodeAdvice } from "../lib/nodes.js";
import { mayAct, seesAll } from "../lib/rights.js";
import { nodeLook, PAUSED } from "../lib/words.js";
import { incompleteFailbacks } from "./failbacks.js";

/** Maximum number listed. The rest are counted. */
const MOST = 3;

const CLOSED = { word: "Region closed", icon: "pause", tone: "warning" };

const FAILBACK_POLL_MS = 5_000;

/** Evacuations and failbacks, newest first. They are not part of the live state. */
let moves = [];
let loadedAt = 0;

/** No event reports the end of a failback. */
const isOutdated = () => Date.now() - loadedAt > FAILBACK_POLL_MS && moves.some(({ kind, state }) => kind === "RETURN" && state === "MOVING");

/** Reloads on region events, and after a reconnect in case one was missed. */
export function heardOfRegions({ type, event }, soon) {
  if ((type === "snapshot" || type === "resumed" || event?.type.startsWith("fleet.region_") || isOutdated()) && seesAll()) return load(soon);
}

async function load(soon) {
  loadedAt = Date.now();
  try {
    ({ items: moves } = await ask("/moves"));
    soon();
  } catch {
    // Retried on the next event.
  }
}

export function switchedOff({ hands_off: all, clusters }, now) {
  const closing = moves.filter(({ closed }) => closed);
  return [
    ...told(all.filter(({ node }) => node === null), PAUSED, "cluster", now),
    ...told(all.filter(({ node }) => node !== null), nodeLook("MAINTENANCE"), "node", now),
    ...closing.slice(0, MOST).map((move) => closed(move, now)),
    closing.length > MOST && h("p", { class: "notice", "data-key": "more closed" }, badge(CLOSED), h("span", null, `${plural(closing.length - MOST, "more evacuation")}.`)),
    ...incompleteFailbacks(moves, clusters, now),
  ];
}

const told = (all, look, word, now) => [
  ...all.slice(0, MOST).map((each) => notice(each, look, now)),
  all.length > MOST && h("p", { class: "notice", "data-key": `more ${word}s` }, badge(look), h("span", null, `${plural(all.length - MOST, `more ${word}`)}.`)),
];

function notice(off, look, now) {
  const { cluster, node, since } = off;
  const advice = heldNodeAdvice(off);
  const byJob = Boolean(advice) || (off.by?.kind === "rule" && off.by.name === "maintenance-job");
  const [does, word] = node ? [`maintenance&node=${encodeURIComponent(node)}`, "End maintenance …"] : ["pause", "Resume …"];
  return h(
    "p",
    { class: "notice", "data-key": `${cluster} ${node ?? ""}`, [node ? "data-maintained" : "data-paused"]: node ?? cluster },
    badge(look),
    h("span", null, h("a", { href: clusterPath(cluster) }, node ?? cluster), node ? ` of ${cluster}: in maintenance` : " has automatic failover paused", since && [" since ", time(since, now)], ", ", ...(byJob ? [`for a job: ${off.reason}`, advice && `. ${advice}`] : end(off, now))),
    !byJob && mayAct(cluster) && h("a", { class: "button", href: `${clusterPath(cluster)}?do=${does}` }, word),
  );
}

/** Whole failure domains may be closed together. */
const closed = ({ id, place, regions, reason, ordered_at: since, ordered_by: by }, now) =>
  h(
    "p",
    { class: "notice", "data-key": `closed ${id}`, "data-closed": place },
    badge(CLOSED),
    h("span", null, "Promotions are blocked in ", ...regions.slice(0, MOST).flatMap((code, at) => [at > 0 && ", ", h("a", { href: regionPath(code) }, code)]), regions.length > MOST && ` and ${plural(regions.length - MOST, "more region")}`, " since ", time(since, now), `, until failback. Set by ${by.name}: ${reason}`),
  );

/** Describes when a pause or maintenance ends, and who set it. */
export const end = ({ by, until, reason }, now) => ["until ", until ? time(until, now) : "ended manually", ".", by && ` Set by ${by.name}: ${reason}`];
