// When a chart takes a sample of what the page knows: only of what was told since the last one. Pure.

/** After so long without a sample something was missed. */
const GAP_MS = 3_000;

export class Pace {
  #second = 0;
  #taken = 0;
  #state = null;
  #missed = false;

  /**
   * At most once a second, whatever the pace of the changes, and never back: a message that was late takes the server's
   * clock with it. After a gap the first word is no sample yet: numbers may still be those from before it.
   *
   * @param state another object after every message
   * @param now in ms, by the server: what is told again after a gap has the time at which it was new
   * @param here in ms, by the clock of this browser, which tells how long nothing came
   * @returns null when there is nothing to take; otherwise { missed }: whether samples before this one are missing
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
