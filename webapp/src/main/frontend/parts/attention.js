// The overview's list of what needs an operator, each with its cause and the recommended action.

import { Assessment } from "../lib/assessment.js";
import { h } from "../lib/dom.js";
import { ended, plural } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { running } from "../lib/incidents.js";
import { ask, clusterPath, path } from "../lib/links.js";
import { needingAttention, problemsOf, SHOW_CHECKS } from "../lib/situation.js";
import { clusterTone, serviceLook } from "../lib/words.js";
import { actionLink } from "./action-link.js";

/** Each listed cluster polls its readiness, so the rest are only counted. */
const MAX_LISTED = 5;

export class Attention {
  #assessments = new Map();
  #changed;

  /** @param changed schedules a render */
  constructor(changed) {
    this.#changed = changed;
  }

  /** @param others the result of installationProblems */
  render(clusters, incidents, others, frozen, suspended = []) {
    const withBanner = new Set(incidents.filter(running).map(({ cluster }) => cluster));
    // A degradation's banner covers its clusters, which are listed only for other problems.
    const covered = incidents.some((incident) => running(incident) && incident.degradation);
    const remaining = covered ? clusters.map((cluster) => (cluster.degradation?.location.regions.length > 0 ? { ...cluster, degradation: null } : cluster)) : clusters;
    const all = needingAttention(remaining, incidents).filter(({ name }) => !withBanner.has(name));
    const listed = all.slice(0, MAX_LISTED);
    this.#assessments = new Map(listed.map(({ name }) => [name, this.#assessments.get(name) ?? new Assessment(() => ask(`/clusters/${encodeURIComponent(name)}/readiness`), this.#changed)]));
    if (all.length + others.length === 0) return null;
    return [
      h("h2", null, "Needs attention"),
      h("ul", null, listed.map((cluster) => row(cluster, this.#assessments.get(cluster.name).current(cluster, frozen).item, incidents, suspended)), others.map(otherRow)),
      all.length > listed.length && h("p", { class: "rest" }, h("a", { href: path("/readiness") }, `and ${plural(all.length - listed.length, "more cluster")}`)),
    ];
  }
}

function row(cluster, item, incidents, suspended) {
  const [first, ...others] = problemsOf(cluster, item, incidents, [], suspended);
  const isLag = ({ key }) => key.startsWith("lag ");
  const headings = [first, others.find(({ key }) => key === "data-loss"), first && !isLag(first) && others.find(isLag)].filter((problem) => problem?.look);
  const failed = clusterTone(cluster) === "failed" || headings.some(({ look }) => look.tone === "failed");
  return h(
    "li",
    { class: `edge-${failed ? "failed" : "warning"}`, "data-key": cluster.name },
    h("a", { href: clusterPath(cluster.name) }, h("b", null, cluster.name)),
    badge(serviceLook(cluster)),
    h("p", { class: "cause" }, headings.map(({ look }) => h("b", { class: `text-${look.tone}` }, `${look.word}. `)), ended(first?.cause ?? item?.verdict.reason ?? cluster.diagnosis.evidence), first?.forecast && [" ", h("b", null, first.forecast)]),
    first?.action && actionLink(cluster.name, first.action.secondary ? SHOW_CHECKS : first.action),
  );
}

const otherRow = ({ key, name, look, cause, action }) =>
  h(
    "li",
    { class: `edge-${look.tone}`, "data-key": key },
    h("b", null, name),
    h("p", { class: "cause" }, cause),
    h("a", { class: "button", href: action.to ? path(action.to) : "#details", "data-do": action.to ? null : "details" }, action.word),
  );
