// Confirmation of an action that takes no input.

import { h } from "../lib/dom.js";

/**
 * States the consequences of an action, and resolves to whether the user confirmed it.
 * @param words { title, means: the consequences, does: the button label }
 */
export function confirmed({ title, means, does }) {
  const dialog = h(
    "dialog",
    { class: "order", "aria-labelledby": "confirmation-title", "data-order": "confirmation" },
    h("header", null, h("h2", { id: "confirmation-title" }, title), h("button", { type: "button", class: "button", "data-do": "close" }, "Close")),
    h(
      "form",
      { class: "fields", method: "dialog" },
      h("p", { class: "wide" }, means),
      h("div", { class: "buttons wide" }, h("button", { type: "submit", class: "button danger", value: "confirmed" }, does), h("button", { type: "button", class: "button", "data-do": "close" }, "Cancel")),
    ),
  );
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((resolve) => dialog.addEventListener("close", () => {
    dialog.remove();
    resolve(dialog.returnValue === "confirmed");
  }));
}
