// The production checklist, as `failover check` prints it.

import { h } from "../lib/dom.js";
import { readableTimes, words } from "../lib/format.js";
import { badge } from "../lib/icons.js";

const OPEN = { word: "Open", icon: "warning", tone: "warning" };
const DONE = { word: "Done", icon: "healthy", tone: "good" };
/** A fleet can have thousands of items. The command lists all of them. */
const MAX_LISTED = 50;

export function checklist({ items, not_checked: notChecked }) {
  const [open, done] = [false, true].map((wanted) => items.filter((item) => item.done === wanted));
  return [
    h("p", { "data-key": "count" }, `${done.length} of ${items.length} items are done. ${notChecked}`),
    list(open, "open"),
    done.length > 0 && h("details", { "data-key": "done" }, h("summary", null, "Done items"), list(done, "done")),
  ];
}

const list = (items, key) =>
  h("ul", { class: "findings", "data-key": key }, items.slice(0, MAX_LISTED).map(row), items.length > MAX_LISTED && h("li", null, "Run ", h("code", null, "failover check"), ` to see all ${items.length}.`));

function row({ id, cluster, done, finding, fix }) {
  const name = cluster ? `${cluster}, ${words(id)}` : words(id);
  return h("li", { "data-key": name }, h("p", null, badge(done ? DONE : OPEN), " ", h("b", null, `${name}: `), readableTimes(finding)), fix && h("p", { class: "quiet" }, fix));
}
