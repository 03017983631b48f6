// The overview's list of clusters that need an operator, each with its cause and the recommended action.

import { Assessment } from "../lib/assessment.js";
import { h } from "../lib/dom.js";
import { ended, plural } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { running } from "../lib/incidents.js";
import { ask, clusterPath, path } from "../lib/links.js";
import { needingAttention, problemsOf, SHOW_CHECKS } from "../lib/situation.js";
import { clusterLook } from "../lib/words.js";
import { actionLink } from "./action-link.js";
import { verdictLook } from "./verdict.js";

/** Each listed cluster polls its readiness, so the rest are only counted. */
const MAX_LISTED = 5;

export class Attention {
  #assessments = new Map();
  #changed;

  /** @param changed schedules a render */
  constructor(changed) {
    this.#changed = changed;
  }

  render(clusters, incidents, frozen) {
    const withBanner = new Set(incidents.filter(running).map(({ cluster }) => cluster));
    // A degradation's banner covers its clusters, which are listed only for other problems.
    const covered = incidents.some((incident) => running(incident) && incident.degradation);
    const remaining = covered ? clusters.map((cluster) => (cluster.degradation?.location.regions.length > 0 ? { ...cluster, degradation: null } : cluster)) : clusters;
    const all = needingAttention(remaining, incidents).filter(({ name }) => !withBanner.has(name));
    const listed = all.slice(0, MAX_LISTED);
    this.#assessments = new Map(listed.map(({ name }) => [name, this.#assessments.get(name) ?? new Assessment(() => ask(`/clusters/${encodeURIComponent(name)}/readiness`), this.#changed)]));
    if (all.length === 0) return clusters.length > 0 && withBanner.size === 0 && h("p", { class: "nothing" }, clusters.every(({ readiness }) => readiness) ? "No cluster needs attention." : "The first readiness checks are running …");
    return [
      h("h2", null, "Needs attention ", h("span", { class: "quiet" }, plural(all.length, "cluster"))),
      h("ul", null, listed.map((cluster) => row(cluster, this.#assessments.get(cluster.name).current(cluster, frozen).item, incidents))),
      all.length > listed.length && h("p", { class: "rest" }, h("a", { href: path("/readiness") }, `and ${plural(all.length - listed.length, "more cluster")}`)),
    ];
  }
}

function row(cluster, item, incidents) {
  const [first, ...others] = problemsOf(cluster, item, incidents);
  const look = first?.look ?? (item ? verdictLook(item) : clusterLook(cluster));
  const loss = others.find(({ key }) => key === "data-loss");
  const isLag = ({ key }) => key.startsWith("lag ");
  const lag = first && !isLag(first) && others.find(isLag);
  return h(
    "li",
    { class: `edge-${look.tone}`, "data-key": cluster.name },
    h("a", { href: clusterPath(cluster.name) }, h("b", null, cluster.name)),
    badge(look),
    loss && badge(loss.look),
    lag && badge(lag.look),
    h("p", { class: "cause" }, ended(first?.cause ?? item?.verdict.reason ?? cluster.diagnosis.evidence), first?.forecast && [" ", h("b", null, first.forecast)]),
    first?.action && actionLink(cluster.name, first.action.secondary ? SHOW_CHECKS : first.action),
  );
}
