// Overview filter. It is kept in the URL so that it can be shared.

import { h, show } from "../lib/dom.js";
import { byName, FILTERS, STATES, tagsOf } from "../lib/fleet.js";

export class Filter {
  #form;
  #changed;
  #choices = "";
  #offered = null;

  constructor(form, changed) {
    this.#form = form;
    this.#changed = changed;
    this.#read();
    addEventListener("popstate", () => {
      this.#read();
      changed();
    });
    form.addEventListener("input", () => this.#write());
    form.addEventListener("reset", () => setTimeout(() => this.#write()));
    form.addEventListener("submit", (event) => event.preventDefault());
  }

  get value() {
    const asked = new URLSearchParams(location.search);
    return Object.fromEntries(FILTERS.map((name) => [name, asked.get(name) ?? ""]));
  }

  get active() {
    return FILTERS.some((name) => this.value[name] !== "");
  }

  /** Error messages for unknown filter values in the URL. Valid after {@link offer}. */
  get wrong() {
    const known = { state: "state", cluster: "cluster", domain: "failure domain", tag: "tag" };
    return Object.entries(known)
      .filter(([name]) => this.value[name] !== "" && this.#form.elements[name].value !== this.value[name])
      .map(([name, word]) => `There is no ${word} called ${this.value[name]}.`);
  }

  /** Updates the filter options from the state. */
  offer(state) {
    // A change of the inventory replaces the regions too.
    if (state.regions === this.#offered) return;
    this.#offered = state.regions;
    const clusters = state.clusters.map(({ name }) => name).sort(byName);
    const domains = [...new Set(state.regions.map(({ failure_domain: domain }) => domain))].sort(byName);
    const tags = tagsOf(state);
    const choices = JSON.stringify([clusters, domains, tags]);
    if (choices === this.#choices) return;
    this.#choices = choices;
    this.#options("state", "Any state", STATES);
    this.#options("cluster", "Any cluster", clusters.map((name) => [name, name]));
    this.#options("domain", "Any failure domain", domains.map((name) => [name, name]));
    this.#options("tag", "Any tag", tags.map((name) => [name, name]));
    this.#read();
  }

  /** Sets one filter and keeps the others. */
  choose(name, value) {
    this.#form.elements[name].value = value;
    this.#write();
  }

  #options(name, all, choices) {
    show(this.#form.elements[name], h("option", { value: "" }, all), ...choices.map(([value, word]) => h("option", { value }, word)));
  }

  #read() {
    const { value } = this;
    for (const name of FILTERS) this.#form.elements[name].value = value[name];
    this.#form.classList.toggle("active", this.active);
  }

  #write() {
    const asked = new URL(location);
    for (const name of FILTERS) {
      const wanted = this.#form.elements[name].value.trim();
      if (wanted) asked.searchParams.set(name, wanted);
      else asked.searchParams.delete(name);
    }
    history.replaceState(null, "", asked);
    this.#form.classList.toggle("active", this.active);
    this.#changed();
  }
}
