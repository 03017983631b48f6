// Permission picker with one role and scope per row. It writes to the form's hidden text field.

import { h, on, show } from "../lib/dom.js";
import { byName } from "../lib/fleet.js";

const MEANS = {
  viewer: "Read-only access",
  operator: "View, switch over, fail over, pause and simulate",
  admin: "Operator access, plus inventory and access management",
  auditor: "Read-only access, including the audit log",
};

export class Grants {
  #field;
  #holder = h("div", { class: "grants", role: "group", "aria-label": "Permissions" });
  #rows;
  #clusters = [];

  /** @param field the input with comma-separated permissions: viewer, operator:orders */
  constructor(field) {
    this.#field = field;
    this.#rows = field.value.split(",").map((text) => text.trim()).filter(Boolean).map((text) => text.split(":"));
    if (this.#rows.length === 0) this.#rows = [["", undefined]];
    field.hidden = true;
    // Hides the syntax hint.
    for (const help of field.parentElement.querySelectorAll(":scope > .help")) help.hidden = true;
    field.after(this.#holder);
    on("change", "select", (select) => {
      const [role, where] = select.closest(".grant").querySelectorAll("select");
      this.#rows[Number(select.closest(".grant").dataset.row)] = [role.value, where.value || undefined];
      this.#write();
    }, this.#holder);
    on("click", "[data-do=more]", () => {
      this.#rows.push(["", undefined]);
      this.#write();
      this.#holder.querySelector(".grant:last-of-type select").focus();
    }, this.#holder);
    on("click", "[data-do=less]", (button) => {
      this.#rows.splice(Number(button.closest(".grant").dataset.row), 1);
      this.#write();
      this.#holder.querySelector("[data-do=more]").focus();
    }, this.#holder);
    this.#draw();
  }

  /** Sets the clusters offered as scopes. */
  offer(clusters) {
    if (clusters.length === this.#clusters.length) return;
    this.#clusters = clusters.sort(byName);
    this.#draw();
  }

  #write() {
    this.#field.value = this.#rows.filter(([role]) => role).map((parts) => parts.filter(Boolean).join(":")).join(", ");
    this.#draw();
  }

  #draw() {
    show(this.#holder, this.#rows.map((row, at) => this.#row(row, at)), h("button", { type: "button", class: "button", "data-do": "more", "data-key": "more" }, "Add permission"));
    // Sets the property, because the attribute has no effect after user input.
    for (const [at, select] of [...this.#holder.querySelectorAll("select")].entries()) select.value = this.#rows[at >> 1][at % 2] ?? "";
  }

  #row([role, where], at) {
    const gone = where && this.#clusters.length > 0 && !this.#clusters.includes(where);
    const places = [["", "entire installation"], ...this.#clusters.map((name) => [name, name]), ...(where && !this.#clusters.includes(where) ? [[where, gone ? `${where} (no such cluster)` : where]] : [])];
    return h(
      "div",
      { class: "grant", "data-row": at, "data-key": `row-${at}` },
      h("select", { "aria-label": `Role ${at + 1}` }, h("option", { value: "" }, "No role"), Object.keys(MEANS).map((name) => h("option", { value: name }, name))),
      h("select", { "aria-label": `Scope of role ${at + 1}` }, places.map(([value, word]) => h("option", { value }, word))),
      h("button", { type: "button", class: "button", "data-do": "less", "aria-label": `Remove permission ${at + 1}` }, "×"),
      h("span", { class: "help" }, MEANS[role] ?? "No access"),
    );
  }
}
