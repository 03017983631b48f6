// The lost-transactions card of the incident page.

import { h, place, show } from "../lib/dom.js";
import { bytes, plural, stamp } from "../lib/format.js";
import { ask, path } from "../lib/links.js";
import { mayChange } from "../lib/rights.js";

const SHOWN = 200;
const COUNTS = ["inserts", "updates", "deletes"];
let loadedFor = null;
let loaded = [];

/** Returns the reports loaded so far, and reloads them when the incident changes or a new report is announced. */
export function lostTransactions(incident, events, onLoaded) {
  const announced = events.filter((event) => event.incident === incident.id && event.type === "node.diverged_wal_saved");
  const version = `${announced.length} ${incident.rpo_bytes}`;
  if (loadedFor === version) return loaded;
  loadedFor = version;
  const present = (visible, content, reports = []) => {
    if (loadedFor !== version) return;
    place("lost").hidden = !visible;
    place("lost-title").textContent = title(reports);
    show(place("lost-reports"), content);
    loaded = reports;
    onLoaded();
  };
  ask(`/incidents/${incident.id}/lost-transactions`).then(
    ({ items }) => items.length
      ? present(true, items.map((each) => report(incident, each)), items)
      : present(incident.rpo_bytes > 0 || (incident.loss_limit_bytes > 0 && !incident.loss_excluded), h("p", { class: "quiet" }, "No report is available. It is created when the rejoin command runs rejoin.sh on the former primary.")),
    (error) => present(true, h("p", null, `Cannot load the report. ${error.message}`)),
  );
  return loaded;
}

export const title = (reports) => `${reports.length && reports.every((each) => each.loss_excluded) ? "Unacknowledged" : "Lost"} transactions`;

function report(incident, { node, timeline, diverged_at: lsn, saved, summary, rows_complete: complete, tables, transactions, limitations }) {
  const api = path(`/api/v1/incidents/${incident.id}`);
  const download = ({ id, table: name }, format) =>
    h("a", { href: `${api}/lost-rows/${encodeURIComponent(id)}?format=${format.toLowerCase()}`, "aria-label": `${format} of ${name}` }, format);
  const rows = (each) => {
    if (!each.rows) return "none";
    return [plural(each.rows, "row"), complete ? null : ", possibly incomplete", mayChange(incident.cluster) ? [": ", download(each, "CSV"), " · ", download(each, "SQL")] : " (admins only)"];
  };
  return h("div", { "data-key": node },
    h("p", null, h("b", null, summary), ` on ${node} after ${lsn} on timeline ${timeline}. `,
      h("a", { href: `${api}/lost-transactions`, download: `lost-transactions-${incident.id}.json` }, "Download as JSON")),
    h("p", null, "The WAL, control data and server log were saved on its host in ", h("code", null, saved.directory),
      ` (${bytes(saved.bytes)}, kept for at least ${plural(saved.retention_days, "day")}).`),
    table(`Changed tables on ${node}`, ["Table", "Download"], [...tables].sort((a, b) => b.rows - a.rows).map((each) => row([each.table, rows(each)], [each]))),
    table(`Transactions on ${node}`, ["Committed", "Transaction ID", "Tables"], transactions.slice(0, SHOWN).map(({ committed_at: at, xid, changes }) =>
      row([stamp(at, true), String(xid), changes.map((change) => change.table).join(", ") || "none found"], changes))),
    transactions.length > SHOWN ? h("p", null, `The first ${SHOWN} transactions are shown. The JSON download lists more.`) : null,
    h("ul", complete ? { class: "quiet" } : null, limitations.map((text) => h("li", null, text))));
}

const row = (cells, changes) => h("tr", null,
  cells.map((cell) => h("td", null, cell)),
  COUNTS.map((kind) => h("td", { class: "number" }, changes.reduce((sum, change) => sum + change[kind], 0).toLocaleString("en"))));

const table = (label, headings, rows) => rows.length === 0 ? null : h("div", { class: "scroll", tabindex: "0", role: "group", "aria-label": label },
  h("table", null,
    h("thead", null, h("tr", null,
      headings.map((name) => h("th", { scope: "col" }, name)),
      ["Inserts", "Updates", "Deletes"].map((name) => h("th", { scope: "col", class: "number" }, name)))),
    h("tbody", null, rows)));
