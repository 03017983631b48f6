// Base dialog for actions that require a reason.

import { h, on, show } from "../lib/dom.js";
import { ask } from "../lib/links.js";
import { written } from "../lib/past.js";
import { Preview } from "../lib/preview.js";
import { setting } from "../lib/settings.js";
import { changeNotice, previewContent } from "./preview.js";

/**
 * Asks for a reason and submits the request. Subclasses implement told(subject), which returns { title, does: the
 * button label, means: the description, rest: the REST path, body, fields: extra inputs, danger: whether data may be
 * lost, preview }. The optional preview is a request for Preview.watch, with render(value). sent(answer) receives the
 * response. The subject is captured on opening, so concurrent changes cannot alter what the button does.
 */
export class Reasoned {
  #kind;
  #dialog;
  #now;
  #subject = null;
  #refused = null;
  #asked = null;
  #preview = null;
  #sending = false;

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
    on("click", "[data-do=accept-preview]", () => {
      this.#preview.accept();
      this.draw();
      this.#dialog.querySelector("[type=submit]").focus();
    }, this.#dialog);
    on("submit", "form", (form, event) => {
      event.preventDefault();
      if (!this.#sending) this.#send();
    }, this.#dialog);
  }

  open() {
    this.#refused = this.#asked = null;
    this.#sending = false;
    this.#subject = this.#now();
    this.#preview?.stop();
    this.#preview = new Preview(ask, () => this.#dialog.open, () => this.draw());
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

  /** The latest preview, or null. */
  get previewed() {
    return this.#preview.value;
  }

  /** Renders the dialog. */
  draw() {
    const kind = this.#kind;
    const { title, does, means, fields, danger, preview } = this.told(this.#subject);
    if (preview) this.#preview.watch(preview);
    show(
      this.#dialog,
      h("header", null, h("h2", { id: `${kind}-title` }, title), h("button", { type: "button", class: "button", "data-do": "close" }, "Close")),
      h(
        "form",
        { class: "fields", novalidate: true },
        h("p", { class: "quiet wide" }, means),
        fields,
        preview && h("section", { class: "wide", "data-key": "preview", "aria-live": "polite", "aria-label": "Preview" }, previewContent(this.#preview.loading ? {} : this.#preview, preview.render)),
        h("div", { class: "field wide" }, h("label", { for: `${kind}-reason` }, "Reason (required for the audit log)"), h("textarea", { name: "reason", id: `${kind}-reason`, rows: "2", required: true }), this.#refused && h("span", { class: "ui-message-error", role: "alert" }, this.#refused)),
        h(
          "div",
          { class: "buttons wide", "data-key": "buttons" },
          changeNotice(this.#preview),
          h("button", { type: "submit", class: danger ? "button danger" : "button strong", "data-key": "submit", disabled: Boolean(preview) && !this.#preview.ready }, does),
          h("button", { type: "button", class: "button", "data-do": "close", "data-key": "cancel" }, "Cancel"),
        ),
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
    const reason = this.value("reason");
    this.#refused = this.wrong() ?? (reason === "" ? "Enter a reason." : null);
    this.draw();
    if (this.#refused) return;
    const { rest, body, preview: previewed } = this.told(this.#subject);
    const preview = this.#preview;
    const reopened = () => preview !== this.#preview;
    preview.stop();
    this.#sending = true;
    try {
      const answer = await ask(preview.bind(rest), { method: "POST", headers: { "Content-Type": "application/json", "Idempotency-Key": this.#key(reason) }, body: JSON.stringify({ ...body, reason }) });
      if (!reopened()) this.#dialog.close();
      this.sent(answer);
    } catch (refusal) {
      if (reopened()) return;
      this.#sending = false;
      this.#refused = previewed && preview.refused(refusal) ? null : (refusal.errors?.[0]?.reason ?? refusal.message);
      this.draw();
    }
  }
}

/** Returns the preview of an action whose effect the server states in a summary. */
export const summaryAt = (rest) => ({ rest, render: ({ summary, fails_over: failsOver }) => h("p", { class: failsOver && "doubt" }, summary) });
