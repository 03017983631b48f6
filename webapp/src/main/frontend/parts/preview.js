// The parts of a dialog that show its preview and report a change of it.

import { h } from "../lib/dom.js";

/** Renders the preview, or why there is none. */
export function previewContent({ value, error }, render) {
  if (error) return h("p", { class: "ui-messages-error", role: "alert" }, error.message);
  return value ? render(value) : h("p", { class: "quiet" }, "Loading preview …");
}

/** Belongs next to the action's button, which stays visible while the dialog scrolls. */
export const changeNotice = ({ outdated, conflict, allowed }) =>
  outdated && [
    h("span", { class: "doubt", role: "alert", "data-key": "changed" }, conflict && "Nothing was changed. ", "The preview has changed. ", allowed ? "Review it before you continue." : "The action is no longer possible."),
    allowed && h("button", { type: "button", class: "button", "data-do": "accept-preview", "data-key": "accept" }, "Accept new preview"),
  ];
