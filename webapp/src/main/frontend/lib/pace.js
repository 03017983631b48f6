// Decides when live charts take a sample. Pure.

/** A longer interval between samples counts as a gap. */
const GAP_MS = 3_000;

export class Pace {
  #second = 0;
  #taken = 0;
  #state = null;
  #missed = false;

  /**
   * Allows at most one sample per second, in time order. The first message after a gap is skipped because its values
   * may be stale.
   * @param state a new object after every message
   * @param now server time in ms; replayed messages carry their original time
   * @param here browser time in ms, used to detect gaps
   * @returns null if no sample is due; otherwise { missed }, which says whether earlier samples are missing
   */
  due(state, now, here) {
    const second = Math.floor(now / 1000);
    if (second <= this.#second || state === this.#state) return null;
    // A busy browser takes in old messages all through a gap: then only the server's clock shows it.
    const gap = this.#second > 0 && Math.max(here - this.#taken, (second - this.#second) * 1000) > GAP_MS;
    this.#second = second;
    this.#taken = here;
    this.#state = state;
    if (gap) {
      this.#missed = true;
      return null;
    }
    const missed = this.#missed;
    this.#missed = false;
    return { missed };
  }
}
