// Whether the program could act now, and what somebody has to do first: found by trying, without effect.

import { h, on } from "../lib/dom.js";
import { plural } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { clusterPath, path } from "../lib/links.js";
import { mayAct, mayChange } from "../lib/rights.js";

const SEVERITY = {
  FORBIDS_BOTH: { word: "Forbids failover and switchover", icon: "rejecting", tone: "failed" },
  FORBIDS_FAILOVER: { word: "Forbids automatic failover", icon: "rejecting", tone: "failed" },
  HOLDS_WRITES_UP: { word: "Holds up all writes", icon: "rejecting", tone: "failed" },
  FORBIDS_SWITCHOVER: { word: "Forbids a switchover", icon: "warning", tone: "warning" },
  LONG_WAY_BACK: { word: "Makes the way back long", icon: "lagging", tone: "warning" },
  WORTH_KNOWING: { word: "Worth knowing", icon: "unknown", tone: "idle" },
};

/** How ready a cluster is, as a badge. */
export function readinessLook({ ready, needs_somebody: needs, watched_only: watched }) {
  if (watched) return { word: "Watched only", icon: "search", tone: "idle" };
  if (ready === null) return { word: "Being asked", icon: "unknown", tone: "unknown" };
  if (!ready) return { word: "Could not be failed over now", icon: "rejecting", tone: "failed" };
  return needs ? { word: "Needs you", icon: "warning", tone: "warning" } : { word: "Could be failed over now", icon: "healthy", tone: "good" };
}

/** One cluster's readiness, as a part of its page: what was found opens below it. */
export const readiness = (item) => [
  h("details", { "data-key": "readiness", "data-ready": String(item.ready) }, summary(item), findings(item, true)),
];

/** One cluster's readiness beside the forms of the inventory, open to all who are to read it before they decide. */
export const listed = (item) => [
  h("p", { "data-key": "state" }, badge(readinessLook(item))),
  findings(item, false),
];

const summary = (item, name) =>
  h("summary", null, name && h("b", null, `${name} `), badge(readinessLook(item)), h("span", { class: "quiet" }, ` ${item.findings.length === 0 ? "nothing found" : plural(item.findings.length, "finding")}`));

/** @param forms whether it leads to the forms of the inventory */
const findings = ({ cluster, findings: all }, forms) =>
  h("ul", { class: "findings", "data-key": "findings" }, all.map((found) => finding(found, help(found, cluster, forms))));

/** The dialogs of a cluster's page that help against what a check found, with the words that lead there. */
const DIALOGS = {
  "commits-wait": ["commit-alone", () => "Go on without a standby …"],
  "held-elsewhere": ["take-over", () => "Act from here …"],
  "away-from-home": ["switchover", (node) => `Switch over to ${node} …`],
};
/** What the cluster's policy or nodes mend. */
const DECLARED = new Set(["automatic-failover-off", "loss-not-allowed", "silence-waits", "no-standby", "patroni-undeclared", "patroni-silent", "other-nodes", "too-few-nodes"]);

/** The way to what can be done here about a finding; false where that is nothing, or not for the reader. */
function help({ check, node }, cluster, forms) {
  const inventory = `/inventory/clusters/${encodeURIComponent(cluster)}`;
  if (Object.hasOwn(DIALOGS, check)) {
    const [does, word] = DIALOGS[check];
    return mayAct(cluster) && way(`${clusterPath(cluster)}?do=${does}${node ? `&node=${encodeURIComponent(node)}` : ""}`, word(node));
  }
  if (!forms || !mayChange(cluster)) return false;
  if (check === "password-refused") return way(path(`${inventory}/nodes/${encodeURIComponent(node)}`), `Give ${node} another password …`);
  return DECLARED.has(check) && way(path(inventory), "Change it in the inventory …");
}

const way = (to, word) => h("div", null, h("a", { class: "button", href: to }, word));

const finding = ({ check, severity, node, consequence, remedy, statement }, helps) =>
  h(
    "li",
    { "data-key": `${check} ${node ?? ""}`, "data-check": check },
    h("p", null, badge(SEVERITY[severity] ?? SEVERITY.WORTH_KNOWING), " ", node && h("b", null, `${node}: `), consequence),
    h("p", { class: "quiet" }, remedy),
    statement && h("div", { class: "statement" }, h("code", null, statement), h("button", { type: "button", class: "button", "data-do": "copy", title: node ? `To run on ${node}` : null }, "Copy")),
    helps,
  );

/** All clusters, those that need somebody first. */
export const fleet = ({ items, sentence }) => [
  h("p", { class: "sentence", "data-key": "sentence", role: "status" }, sentence),
  ...items.map((item) =>
    h(
      "details",
      { "data-key": item.cluster, "data-cluster": item.cluster, class: "card" },
      summary(item, item.cluster),
      findings(item, true),
      h("p", null, h("a", { class: "button", href: clusterPath(item.cluster) }, `Open ${item.cluster}`)),
    ),
  ),
];

on("click", "[data-do=copy]", async (button) => {
  if (!navigator.clipboard) {
    // Browsers give it to pages over TLS and from this machine alone.
    getSelection().selectAllChildren(button.previousElementSibling);
    return;
  }
  await navigator.clipboard.writeText(button.previousElementSibling.textContent);
  button.textContent = "Copied";
});
