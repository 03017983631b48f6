// Base dialog for actions that require a reason.

import { h, on, show } from "../lib/dom.js";
import { ask } from "../lib/links.js";
import { written } from "../lib/past.js";
import { setting } from "../lib/settings.js";

/**
 * Asks for a reason and submits the request. Subclasses implement told(subject), which returns { title, does: the
 * button label, means: the description, rest: the REST path, body, fields: extra inputs }. sent(answer) receives the
 * response. The subject is captured on opening, so concurrent changes cannot alter what the button does.
 */
export class Reasoned {
  #kind;
  #dialog;
  #now;
  #subject = null;
  #refused = null;
  #asked = null;

  /**
   * Creates the dialog.
   * @param kind the dialog name and the prefix of its element ids
   * @param now returns the current subject
   */
  constructor(kind, now = () => null) {
    this.#kind = kind;
    this.#now = now;
    this.#dialog = h("dialog", { class: "order", "aria-labelledby": `${kind}-title`, "data-order": kind });
    document.body.append(this.#dialog);
    on("change", "select", () => this.draw(), this.#dialog);
    on("submit", "form", (form, event) => {
      event.preventDefault();
      this.#send();
    }, this.#dialog);
  }

  open() {
    this.#refused = this.#asked = null;
    this.#subject = this.#now();
    show(this.#dialog);
    this.draw();
    this.#dialog.showModal();
    this.#dialog.querySelector("select, textarea").focus();
  }

  value(name) {
    return this.#dialog.querySelector(`[name=${name}]`)?.value.trim() ?? "";
  }

  /** Returns whether the field has been rendered yet. */
  has(name) {
    return this.#dialog.querySelector(`[name=${name}]`) !== null;
  }

  /** Renders the dialog. */
  draw() {
    const kind = this.#kind;
    const { title, does, means, fields } = this.told(this.#subject);
    // The key preserves the entered reason when other fields are added or removed.
    show(
      this.#dialog,
      h("header", null, h("h2", { id: `${kind}-title` }, title), h("button", { type: "button", class: "button", "data-do": "close" }, "Close")),
      h(
        "form",
        { class: "fields", novalidate: true },
        h("p", { class: "quiet wide" }, means),
        fields,
        h("div", { class: "field wide", "data-key": "reason" }, h("label", { for: `${kind}-reason` }, "Reason (required for the audit log)"), h("textarea", { name: "reason", id: `${kind}-reason`, rows: "2", required: true }), this.#refused && h("span", { class: "ui-message-error", role: "alert" }, this.#refused)),
        h("div", { class: "buttons wide" }, h("button", { type: "submit", class: "button strong" }, does), h("button", { type: "button", class: "button", "data-do": "close" }, "Cancel")),
      ),
    );
  }

  sent() {}

  /** Returns a validation error if the entered time is not in the future, otherwise null. */
  wrong() {
    const at = this.#dialog.querySelector("[type=datetime-local]");
    return !at || Date.parse(written(at.value, setting("zone"))) > Date.now() ? null : "Choose a time in the future.";
  }

  /** Returns the idempotency key, which stays the same for a retry. */
  #key(reason) {
    if (this.#asked?.reason !== reason) this.#asked = { reason, key: crypto.randomUUID?.() ?? String(Math.random()) };
    return this.#asked.key;
  }

  async #send() {
    try {
      const reason = this.value("reason");
      const wrong = this.wrong() ?? (reason === "" ? "Enter a reason." : null);
      if (wrong) throw new Error(wrong);
      const { rest, body } = this.told(this.#subject);
      const answer = await ask(rest, { method: "POST", headers: { "Content-Type": "application/json", "Idempotency-Key": this.#key(reason) }, body: JSON.stringify({ ...body, reason }) });
      this.#dialog.close();
      this.sent(answer);
    } catch (refusal) {
      this.#refused = refusal.errors?.[0]?.reason ?? refusal.message;
      this.draw();
    }
  }
}
