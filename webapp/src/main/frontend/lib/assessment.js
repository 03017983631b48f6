// Keeps a cluster's readiness response in step with its pushed state.

const STEADY_MS = 5_000;
const CHANGING_MS = 1_000;
/** After this time a pending request no longer blocks the next one. */
const TIMEOUT_MS = 15_000;

export class Assessment {
  #fetch;
  #changed;
  #clock;
  #state = null;
  #summary = null;
  #request = null;
  #result = { item: null, error: null, at: 0 };

  /**
   * @param fetch requests the readiness item
   * @param changed called when a response arrives
   */
  constructor(fetch, changed, clock = () => performance.now()) {
    this.#fetch = fetch;
    this.#changed = changed;
    this.#clock = clock;
  }

  /** Returns { item, error, ageMs } and refreshes if due. An item for an earlier cluster state is never returned. */
  current({ term, paused, diagnosis, readiness }, frozen = false) {
    const state = `${term} ${paused} ${diagnosis.kind}`;
    // The checks run again just after a role change, and the pushed summary announces their result.
    const summary = `${readiness?.now} ${readiness?.needs_somebody}`;
    const rechecked = summary !== this.#summary;
    this.#summary = summary;
    if (state !== this.#state) {
      this.#state = state;
      this.#result = { item: null, error: null, at: 0 };
      this.#refresh();
    } else if (!frozen && (rechecked || this.#isDue())) this.#refresh();
    const { item, error, at } = this.#result;
    return { item, error, ageMs: frozen ? 0 : this.#clock() - at };
  }

  #isDue() {
    if (this.#request) return this.#clock() - this.#request.at > TIMEOUT_MS;
    const { item, at } = this.#result;
    const steady = !item || ["READY", "NOT_READY", "MONITOR_ONLY"].includes(item.verdict.state);
    return this.#clock() - at >= (steady ? STEADY_MS : CHANGING_MS);
  }

  async #refresh() {
    const request = { at: this.#clock() };
    this.#request = request;
    const result = await this.#fetch().then((item) => ({ item, error: null }), ({ message }) => ({ item: null, error: message }));
    if (request !== this.#request) return;
    this.#request = null;
    this.#result = { ...result, at: this.#clock() };
    this.#changed();
  }
}
