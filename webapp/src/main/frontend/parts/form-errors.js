// Brings the errors of a rejected form into view.

/** Opens every collapsed group that holds an error, and focuses the first invalid field. */
export function revealErrors() {
  for (const group of document.querySelectorAll("#form details:has(.ui-message-error)")) group.open = true;
  document.querySelector("#form .field:has(.ui-message-error) :is(input, select, textarea)")?.focus();
}
