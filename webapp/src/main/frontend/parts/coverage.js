// What each kind of failure would mean for a cluster, and when that was last proved.

import { h } from "../lib/dom.js";
import { since } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { table } from "./what-if.js";

const AUTOMATIC = { word: "Automatic", icon: "healthy", tone: "good" };
const WORDS = { AUTOMATIC: "Automatic promotion", ATTEMPTED: "Attempted, may fail", MANUAL: "Manual", ON_APPROVAL: "On approval" };
const CONTINUES = { word: "Writes continue", icon: "healthy", tone: "good" };
const BLOCKED = { word: "Writes blocked", icon: "rejecting", tone: "warning" };
const UNVERIFIED = { word: "Not verified", icon: "unknown", tone: "unknown" };

function look({ promotion, automatic, verified }) {
  if (!verified) return UNVERIFIED;
  if (!promotion) return automatic ? CONTINUES : BLOCKED;
  return automatic ? AUTOMATIC : { word: WORDS[promotion], icon: "warning", tone: "warning" };
}

const when = (at) => (at ? since(at, Date.now()) : "not recently");
const cell = (label, ...content) => h("td", { "data-label": label, "data-wide": true, class: "wraps" }, ...content);

const row = (item) =>
  h(
    "tr",
    { "data-key": item.failure, "data-scope": item.scope },
    h("th", { scope: "row" }, item.failure),
    cell("Recovery", h("span", null, badge(look(item)), ` ${item.recovery}`)),
    cell("Can be lost", item.data_loss),
    cell("Outage", item.outage),
    cell("Last proved", when(item.last_proved_at)),
  );

export const coverage = ({ coverage: rows = [], last_drill_at: drill, wal_coverage: wal = [] }) =>
  rows.length > 0 &&
  h(
    "div",
    { "data-key": "coverage", class: "coverage" },
    table("What each kind of failure would mean", ["Failure", "Recovery", "Can be lost", "Outage", "Last proved"], rows.map(row)),
    h("p", { class: "quiet", "data-key": "drill" }, "Last drill or switchover: ", when(drill)),
    wal.length > 0 && h("p", { class: "quiet", "data-key": "wal" }, "Without a full copy: ", wal.map(({ summary }) => summary).join(" ")),
  );
