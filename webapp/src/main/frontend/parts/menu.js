// A button that opens a list of actions.

import { h } from "../lib/dom.js";

/** Returns false if there is no entry. */
export const menu = (label, entries) =>
  entries.some(Boolean) && h("details", { class: "menu", "data-key": "menu" }, h("summary", { class: "button", "aria-label": label }, "Actions"), h("div", null, entries));

function closeMenus(except = null) {
  for (const open of document.querySelectorAll(".menu[open]")) {
    if (open === except) continue;
    // A dialog returns the focus to where it was, and a hidden entry could not take it.
    if (open.contains(document.activeElement)) open.querySelector("summary").focus();
    open.open = false;
  }
}

document.addEventListener("click", ({ target }) => closeMenus(target.closest?.("summary")?.parentElement), { capture: true });
document.addEventListener("keydown", ({ key }) => key === "Escape" && closeMenus());
