// The current text of a network fault, and its evacuation offer.

import { h } from "../lib/dom.js";
import { duration } from "../lib/format.js";
import { locationLabel, running } from "../lib/incidents.js";
import { ask, clusterPath, regionPath } from "../lib/links.js";
import { asOf } from "../lib/past.js";
import { mayAct } from "../lib/rights.js";

const PREVIEW_MS = 15_000;

/** The expected pause of each region's evacuation, and when it was requested. */
const previews = new Map();

/** The incident keeps the first report. The affected clusters have the latest. */
export function latestDegradation(incident, clusters) {
  const label = locationLabel(incident.degradation.location);
  const affected = running(incident) && clusters.find(({ degradation }) => degradation && locationLabel(degradation.location) === label);
  return affected ? affected.degradation : incident.degradation;
}

/** Links to an incident's cluster, or to the regions of a degradation. */
export const subjectLinks = ({ cluster, degradation }) =>
  degradation ? h("span", null, degradation.location.regions.map((code, at) => [at > 0 && " ↔ ", h("a", { href: regionPath(code) }, code)])) : h("a", { href: clusterPath(cluster) }, cluster);

/** Renders the link to the evacuation dialog, while an evacuation is recommended. */
export function evacuationOffer(incident, clusters) {
  const { regions: [code] } = incident.degradation.location;
  const hasPrimaries = clusters.some(({ primary, nodes }) => nodes.some(({ name, region }) => name === primary && region === code));
  if (!latestDegradation(incident, clusters).evacuate || !running(incident) || !hasPrimaries || !mayAct() || asOf()) return [];
  return [
    h("a", { class: "button strong", href: `${regionPath(code)}?do=evacuate`, "data-key": "evacuate" }, `Evacuate ${code} …`),
    h("span", { class: "quiet", "data-key": "pause" }, expectedPause(code)),
  ];
}

function expectedPause(code) {
  const preview = previews.get(code) ?? { text: "", at: -Infinity };
  previews.set(code, preview);
  if (performance.now() - preview.at > PREVIEW_MS) {
    preview.at = performance.now();
    ask(`/regions/${encodeURIComponent(code)}/evacuate`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ dry_run: true }) })
      // The dialog shows the reason for a refusal.
      .then(describePause, () => "")
      .then((text) => Object.assign(preview, { text }));
  }
  return preview.text;
}

function describePause({ clusters }) {
  const movable = clusters.filter(({ blocked_by: reason }) => reason === null);
  const longest = Math.max(0, ...movable.map(({ estimate }) => estimate.duration_ms));
  return [longest > 0 && `expected pause ${duration(longest)}`, movable.length < clusters.length && `${clusters.length - movable.length} blocked`].filter(Boolean).join(", ");
}
