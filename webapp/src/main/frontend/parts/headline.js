// The overview's first line: whether writes work, and whether the next failure would be handled.

import { h } from "../lib/dom.js";
import { plural } from "../lib/format.js";
import { severity, serviceLook } from "../lib/words.js";
import { protectionLook } from "./verdict.js";

/** Counts the clusters by state, worst first. */
function counts(clusters, lookOf, key) {
  const states = new Map();
  for (const cluster of clusters) {
    const look = lookOf(cluster);
    states.set(look.word, { look, count: (states.get(look.word)?.count ?? 0) + 1 });
  }
  const scope = (count) => (count === clusters.length && count > 2 ? `all ${plural(count, "cluster")}` : plural(count, "cluster"));
  return h(
    "p",
    { "data-key": key },
    [...states.values()].sort((a, b) => severity(a.look) - severity(b.look)).map(({ look, count }) => h("span", null, h("b", { class: `text-${look.tone}` }, look.word), `: ${scope(count)} `)),
  );
}

/** @param past readiness is not recorded for earlier times */
export const headline = (clusters, past) => clusters.length > 0 && [counts(clusters, serviceLook, "service"), !past && counts(clusters, protectionLook, "protection")];
