// Readiness findings, with links and SQL to fix them.

import { readable } from "../frame/times.js";
import { h } from "../lib/dom.js";
import { ended, plural } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { clusterPath } from "../lib/links.js";
import { fixFor } from "../lib/situation.js";
import { actionLink } from "./action-link.js";
import { copyable } from "./statement.js";
import { verdictLook } from "./verdict.js";

const SEVERITY = {
  FORBIDS_BOTH: { word: "Blocks failover and switchover", icon: "rejecting", tone: "failed" },
  FORBIDS_FAILOVER: { word: "Blocks automatic failover", icon: "rejecting", tone: "failed" },
  HOLDS_WRITES_UP: { word: "Blocks writes", icon: "rejecting", tone: "failed" },
  FORBIDS_SWITCHOVER: { word: "Blocks switchover", icon: "warning", tone: "warning" },
  LONG_WAY_BACK: { word: "Delays rejoin", icon: "lagging", tone: "warning" },
  WORTH_KNOWING: { word: "Advice", icon: "unknown", tone: "idle" },
  UNVERIFIED: { word: "Not verified", icon: "unknown", tone: "unknown" },
};

/** The findings on a cluster's readiness tab. */
export const readiness = (item) => [h("h2", null, "Readiness checks", count(item)), findings(item, true)];

/** The verdict and expanded findings on the inventory page. */
export const listed = (item) => [
  h("p", { "data-key": "state" }, badge(verdictLook(item)), " ", readable(ended(item.verdict.reason))),
  findings(item, false),
];

const count = ({ findings: all, unverified = [], ready }) =>
  h("span", { class: "quiet" }, ready === null ? " not run yet" : ` ${plural(all.length, "finding")} in the last run`, unverified.length > 0 && "; some checks could not run");

/** @param forms whether it leads to the forms of the inventory */
const findings = ({ cluster, findings: all, unverified = [] }, forms) =>
  h("ul", { class: "findings", "data-key": "findings" }, [...all, ...unverified.map((check) => ({ ...check, severity: "UNVERIFIED" }))].map((found) => finding(found, help(found, cluster, forms))));

/** Returns a link to the fix; false if there is none or the user lacks the permission. */
function help(found, cluster, forms) {
  const fix = fixFor(found);
  const link = fix && (forms || fix.does) && actionLink(cluster, fix);
  return Boolean(link) && h("div", null, link);
}

/** A blocked standby does not prevent a failover to another one. */
const severityLook = (severity, node) =>
  node && severity === "FORBIDS_BOTH" ? { ...SEVERITY.FORBIDS_BOTH, word: "Blocks promotion" } : (SEVERITY[severity] ?? SEVERITY.WORTH_KNOWING);

const finding = ({ check, severity, node, dependent, consequence, remedy, statement }, helps) =>
  h(
    "li",
    { "data-key": `${check} ${node ?? dependent ?? ""}`, "data-check": check },
    h("p", null, badge(severityLook(severity, node)), " ", node && !consequence.startsWith(`${node} `) && h("b", null, `${node}: `), readable(consequence)),
    h("p", { class: "quiet" }, readable(remedy)),
    statement && copyable(statement, node),
    helps,
  );

/** The verdicts of clusters that have lost their primary or are replacing it, most urgent first. */
const OUTAGES = ["ACTION_REQUIRED", "UNCONFIRMED", "WAITING", "IN_PROGRESS"];
const urgency = ({ verdict: { state } }) => (OUTAGES.includes(state) ? OUTAGES.indexOf(state) : OUTAGES.length);

/** All clusters, most urgent first. The server sorts them only by their findings. */
export const fleet = ({ items, sentence }) => [
  h("p", { class: "sentence", "data-key": "sentence", role: "status" }, sentence),
  ...items.toSorted((a, b) => urgency(a) - urgency(b)).map((item) =>
    h(
      "details",
      { "data-key": item.cluster, "data-cluster": item.cluster, class: "card" },
      h("summary", null, h("b", null, `${item.cluster} `), badge(verdictLook(item)), count(item)),
      h("p", null, readable(ended(item.verdict.reason))),
      findings(item, true),
      h("p", null, h("a", { class: "button", href: clusterPath(item.cluster) }, `Open ${item.cluster}`)),
    ),
  ),
];
