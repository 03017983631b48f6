// What every server-rendered form does in the browser: it submits once, Enter runs the adjacent action, and unsaved
// input survives the other actions of its page.

import { h, on, place } from "../lib/dom.js";
import { draftOutcome, drafts } from "../lib/drafts.js";
// Handles the Copy button of a new secret.
import "../parts/statement.js";

const FORMS = "main form[method=post]";
const STORAGE_KEY = "form-drafts";
/** After this time, a submission that got no response may be repeated. The server runs it at most once. */
const RESUBMIT_MS = 5_000;

const user = document.documentElement.dataset.me;
const valueOf = (field) => (field.type === "checkbox" ? field.checked : field.value);

export function startForms() {
  const saved = JSON.parse(sessionStorage.getItem(STORAGE_KEY));
  sessionStorage.removeItem(STORAGE_KEY);
  const forms = document.querySelectorAll(FORMS);
  if (forms.length === 0) return;
  const succeeded = place("result")?.dataset.succeeded === "true";
  const previous = saved?.user === user && saved.path === location.pathname ? saved : null;

  // A reload must fetch the page, not post its form again. A rejected form also gets its query back.
  history.replaceState(history.state, "", previous && !succeeded ? previous.address : location.href);
  // Old input that the browser restores would be saved under the new version.
  for (const form of forms) form.autocomplete = "off";
  addEventListener("pageshow", ({ persisted }) => persisted && location.reload());

  const fields = [...document.querySelectorAll(`${FORMS} :is(input:not([type=hidden]), select, textarea)[id]`)];
  const loaded = new Map(fields.map((field) => [field.id, valueOf(field)]));
  for (const draft of previous?.drafts ?? []) restore(draft, loaded, previous.form, succeeded);
  reveal();

  submitOnce((form) => {
    const unsaved = drafts(fields.map((field) => ({ id: field.id, value: valueOf(field), secret: field.type === "password" })), loaded);
    sessionStorage.setItem(STORAGE_KEY, JSON.stringify({ user, path: location.pathname, address: location.href, form: form.id, drafts: unsaved }));
  });
  on("keydown", `${FORMS} :is(input, select)`, pressNextButton);
}

function restore(draft, loaded, submittedForm, succeeded) {
  const field = place(draft.id);
  if (!field) return;
  const outcome = draftOutcome(draft, valueOf(field), field.form.id === submittedForm, succeeded);
  const explain = (text) => (field.type === "checkbox" ? field.parentElement.lastElementChild : field).after(h("span", { class: "ui-message ui-message-error", role: "alert" }, text));
  if (outcome === "retype") explain("was not saved; enter it again");
  if (outcome === "conflict") explain(`was changed elsewhere${field.matches("input[type=text]") && draft.input ? `; you had entered ${draft.input}` : ""}`);
  if (outcome !== "restore") return;
  loaded.set(field.id, draft.loaded);
  if (field.options && ![...field.options].some(({ value }) => value === draft.input)) return;
  field[field.type === "checkbox" ? "checked" : "value"] = draft.input;
  field.closest("details")?.setAttribute("open", "");
  for (const type of ["input", "change"]) field.dispatchEvent(new Event(type, { bubbles: true }));
}

/** Opens the groups that hold an error, and moves to the first error or else to a preview. */
function reveal() {
  for (const group of document.querySelectorAll(`${FORMS} details:has(.ui-message-error)`)) group.open = true;
  const invalid = `${FORMS} :is(.ui-messages-error, .field:has(.ui-message-error) :is(input, select, textarea):not([hidden]))`;
  const target = document.querySelector(invalid) ?? document.querySelector("[data-reveal]");
  target?.focus();
  target?.scrollIntoView({ block: "center" });
}

function submitOnce(beforeSubmit) {
  let submittedAt = -Infinity;
  // The second click of a double click can reach the next page.
  on("click", `${FORMS} [type=submit]`, (button, event) => event.detail > 1 && event.preventDefault());
  on("submit", FORMS, (form, event) => {
    if (performance.now() - submittedAt < RESUBMIT_MS) {
      event.preventDefault();
      return;
    }
    submittedAt = performance.now();
    beforeSubmit(form);
  });
}

/** The browser would press the form's first button, even if it is hidden or belongs to an earlier step. */
function pressNextButton(field, event) {
  if (event.key !== "Enter" || event.isComposing) return;
  event.preventDefault();
  const next = [...field.form.querySelectorAll("[type=submit]")].find((button) => field.compareDocumentPosition(button) & Node.DOCUMENT_POSITION_FOLLOWING);
  if (next?.checkVisibility()) next.click();
}
