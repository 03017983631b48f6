// Overrides for dialogs whose switchovers run later. The other dialogs offer the blockers of their preview.

import { h } from "../lib/dom.js";

const CHECKS = [
  ["unlogged-tables", "Unlogged tables with data", "Accept that they are emptied"],
  ["databases-unscanned", "Databases that cannot be scanned", "Accept that unlogged tables may be emptied"],
  ["other-locales", "Other collation versions", "Accept that indexes need a REINDEX"],
  ["logical-slot-loss", "Logical slots that are not ready", "Accept that their consumers miss changes"],
  ["password-logged", "Password in primary_conninfo", "Accept that the server logs it"],
];

/** @param kind the prefix of the element ids */
export const overrideFields = (kind) =>
  h(
    "details",
    { class: "wide", "data-key": "overrides" },
    h("summary", null, "Override checks"),
    CHECKS.map(([id, label, risk]) =>
      h("div", { class: "field" }, h("label", { for: `${kind}-${id}` }, label), h("select", { name: id, id: `${kind}-${id}` }, h("option", { value: "" }, "Refuse the switchover"), h("option", { value: id }, risk)))),
  );

/** Returns the request's override field; undefined if nothing is overridden. */
export function overrides(dialog, ...others) {
  const ids = [...others, ...CHECKS.map(([id]) => dialog.value(id))].filter(Boolean);
  return ids.length > 0 ? ids : undefined;
}
