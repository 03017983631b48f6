// The load balancers, applications and consumers of a cluster, and who returned after a promotion.

import { h, on, place, show } from "../lib/dom.js";
import { capitalized, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, clusterPath } from "../lib/links.js";
import { mayAct } from "../lib/rights.js";
import { Reasoned } from "./reasoned.js";
import { table } from "./what-if.js";

const POLL_MS = 3_000;

const failed = (word) => ({ word, icon: "warning", tone: "failed" });
const good = (word) => ({ word, icon: "healthy", tone: "good" });
const neutral = (word) => ({ word, icon: "empty", tone: "idle" });

/** The statuses of dependents, and the outcomes of an incident's report. */
const LOOKS = {
  LOCKED_OUT: failed("Locked out"),
  LOST: failed("Lost"),
  UNKNOWN: neutral("Unknown"),
  AWAITED: neutral("Awaited"),
  ACTIVE: good("Active"),
  IDLE: neutral("Idle"),
  NEW: neutral("New"),
  NOT_RETURNED: { word: "Not returned", icon: "warning", tone: "warning" },
  WAITING: neutral("Not yet returned"),
  EARLIER_SESSION: neutral("No new session"),
  REMOVED: neutral("No longer tracked"),
  RETURNED: good("Returned"),
};

const row = ({ id, description }, state, timeLabel, when, ...cells) =>
  h(
    "tr",
    { "data-key": id, "data-state": state },
    h("th", { scope: "row", class: "wraps" }, capitalized(description, [])),
    h("td", { "data-label": "Status" }, badge(LOOKS[state] ?? LOOKS.UNKNOWN)),
    h("td", { "data-label": timeLabel }, when),
    cells,
  );

class DismissDependent extends Reasoned {
  told({ resource, id, description }) {
    return {
      title: `Dismiss ${description}`, does: "Dismiss", rest: `${resource}/${id}/dismiss`, body: {},
      means: "Use this for a retired client. It ends the findings and alerts, and changes no server. The client is listed again when it connects.",
    };
  }
}

/** Shows the current dependents, and keeps them up to date. */
export function watchDependents(cluster, panel) {
  const resource = `/clusters/${encodeURIComponent(cluster)}/dependents`;
  let chosen = null;
  const dialog = new DismissDependent("dismiss-dependent", () => chosen);
  on("click", "[data-dismiss]", ({ dataset }) => {
    chosen = { resource, id: dataset.dismiss, description: dataset.description };
    dialog.open();
  }, panel);
  const action = ({ id, description }) =>
    h("td", null, h("button", { type: "button", class: "button", "data-dismiss": id, "data-description": description, "aria-label": `Dismiss ${description}` }, "Dismiss …"));
  const current = (each) => row(each, each.status, "Last seen", each.status === "ACTIVE" ? "Recently" : time(each.last_seen_at, Date.now()), mayAct(cluster) && action(each));
  const columns = ["Dependent", "Status", "Last seen", ...(mayAct(cluster) ? ["Action"] : [])];
  const draw = ({ items }) => show(panel, items.length > 0 ? table("Table of dependents", columns, items.map(current)) : h("p", { class: "nothing" }, "No dependents have been observed."));
  const again = () => setTimeout(() => (document.hidden || document.body.classList.contains("frozen") ? again() : load()), POLL_MS);
  const load = () => ask(resource).then(draw, ({ message }) => show(panel, h("p", { class: "quiet" }, message))).finally(again);
  load();
}

/** Shows an incident's latest `cluster.dependents_checked` event, if it has one. */
export function showReturns(cluster, report, now) {
  place("returns").hidden = !report;
  if (!report) return;
  const { dependents, total } = report.payload;
  show(
    place("return-list"),
    table("Table of dependents", ["Dependent", "Status", "Observed"], dependents.map((each) => row(each, each.outcome, "Observed", time(each.at, now)))),
    h("p", { class: "rest" }, total > dependents.length && `${total - dependents.length} more are not listed. `, h("a", { href: clusterPath(cluster, "clients") }, "See the current dependents")),
  );
}
