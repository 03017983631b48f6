// Overrides for dialogs whose switchovers run later. The other dialogs offer the blockers of their preview.

import { h } from "../lib/dom.js";

/** The checks that can be overridden, as the server lists them in the frame. */
const checks = () => [...document.querySelectorAll("#overridable-checks option")].map(({ value, label, dataset }) => [value, label, dataset.acceptance]);

/** @param kind the prefix of the element ids */
export const overrideFields = (kind) =>
  h(
    "details",
    { class: "wide", "data-key": "overrides" },
    h("summary", null, "Override checks"),
    checks().map(([id, label, risk]) =>
      h("div", { class: "field" }, h("label", { for: `${kind}-${id}` }, label), h("select", { name: id, id: `${kind}-${id}` }, h("option", { value: "" }, "Refuse the switchover"), h("option", { value: id }, risk)))),
  );

/** Returns the request's override field; undefined if nothing is overridden. */
export function overrides(dialog, ...others) {
  const ids = [...others, ...checks().map(([id]) => dialog.value(id))].filter(Boolean);
  return ids.length > 0 ? ids : undefined;
}
