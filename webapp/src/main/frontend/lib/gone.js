// Fetches the outcome of incidents that dropped out of the live state while the page showed them as open.

import { isOpen } from "./incidents.js";

/** Retry delay after a failed request. */
const AGAIN_MS = 5_000;

export class Gone {
  #ask;
  #learnt;
  #asked = new Set();

  /**
   * Creates the loader.
   * @param ask the REST client
   * @param learnt receives the updated incident
   */
  constructor(ask, learnt) {
    this.#ask = ask;
    this.#learnt = learnt;
  }

  /**
   * Fetches each missing incident once.
   * @param shown the incidents on the page
   * @param live the incidents in the live state
   */
  look(shown, live) {
    const told = new Set(live.map(({ id }) => id));
    for (const incident of shown) {
      if (told.has(incident.id)) this.#asked.delete(incident.id);
      else if (isOpen(incident) && !this.#asked.has(incident.id)) this.#about(incident.id);
    }
  }

  #about(id) {
    this.#asked.add(id);
    this.#ask(`/incidents/${encodeURIComponent(id)}`).then(this.#learnt, () => setTimeout(() => this.#asked.delete(id), AGAIN_MS));
  }
}
