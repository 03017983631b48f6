// Mouse and keyboard rules for all dialogs: they close and submit only on purpose.

import { on } from "../lib/dom.js";

/** Some touch screens do not count clicks, so a second tap within these limits is part of a double tap. */
const DOUBLE_TAP_MS = 500;
const DOUBLE_TAP_PX = 24;

export function startDialogRules() {
  ignoreSecondClicks();
  closeOnBackdrop();
  on("click", "[data-do=close]", (button) => button.closest("dialog").close());
  on("keydown", "dialog", submitOnEnter);
}

/** Enter in a text area submits like Enter in any other field. Shift+Enter starts a new line. */
function submitOnEnter(dialog, event) {
  if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
  const submit = event.target.matches("textarea") && dialog.querySelector("[type=submit]");
  // A held key would confirm whatever its first press has focused.
  if (submit || event.repeat) event.preventDefault();
  if (submit && !event.repeat) submit.click();
}

/**
 * The first click of a double-click can open, close or redraw a dialog. The second would then hit whatever has
 * appeared under the pointer. A double-click that selects text is not affected.
 */
function ignoreSecondClicks() {
  let first = null;
  const filter = (event) => {
    const { target, detail, type } = event;
    const inDialog = Boolean(target.closest?.("dialog"));
    if (detail === 1 && type === "mousedown") first = { target, inDialog };
    if (detail < 2 || !first) return;
    const unintended = target === first.target ? inDialog && target.closest("button") : inDialog || first.inDialog;
    if (!unintended) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  };
  for (const type of ["mousedown", "click"]) addEventListener(type, filter, { capture: true });
}

/** Closes a dialog after a single click that starts and ends on its backdrop, unless that would discard input. */
function closeOnBackdrop() {
  const edited = new WeakSet();
  let pressed = false;
  let released = false;
  let previous = null;
  on("input", "dialog form", (form) => edited.add(form));
  addEventListener("mousedown", (event) => (pressed = isOnBackdrop(event)));
  addEventListener("mouseup", (event) => (released = isOnBackdrop(event)));
  addEventListener("click", (event) => {
    if (!event.isTrusted) return;
    const single = !previous || event.timeStamp - previous.timeStamp > DOUBLE_TAP_MS || Math.hypot(event.x - previous.x, event.y - previous.y) > DOUBLE_TAP_PX;
    previous = event;
    if (single && pressed && released && isOnBackdrop(event) && !edited.has(event.target.querySelector("form"))) event.target.close();
  });
}

/** The dialog is also the target on its own margins and scroll bar. */
function isOnBackdrop({ target, x, y }) {
  if (!(target instanceof HTMLDialogElement)) return false;
  const { left, right, top, bottom } = target.getBoundingClientRect();
  return x < left || x > right || y < top || y > bottom;
}
