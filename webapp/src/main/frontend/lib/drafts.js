// Carries unsaved input across the submission of a form. A draft has a field's id, its input, and the value that the
// page had loaded for it.

/**
 * Returns the drafts of the fields that the user has changed. A password's draft has no input.
 * @param fields { id, value, secret }
 * @param loaded the stored value of each field, by id
 */
export const drafts = (fields, loaded) =>
  fields.filter(({ id, value }) => value !== loaded.get(id)).map(({ id, value, secret }) => (secret ? { id } : { id, input: value, loaded: loaded.get(id) }));

/**
 * Decides what becomes of a draft on the next page.
 * @param current the value that the server rendered
 * @param submitted whether the field belongs to the submitted form
 * @returns "restore", "retype" for a lost password, "conflict" if another user changed the field, or "ignore"
 */
export function draftOutcome({ input, loaded }, current, submitted, succeeded) {
  if (submitted && succeeded) return "ignore";
  // The server asks for the passwords of a form that it rejected.
  if (input === undefined) return submitted ? "ignore" : "retype";
  // A text area loses its leading line break when it is rendered again.
  return current === loaded || String(current).trim() === String(input).trim() ? "restore" : "conflict";
}
