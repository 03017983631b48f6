// Sample buffer for live charts: one sample per second, backfilled from the server. Pure.

/** Retention in seconds. */
export const KEPT = 600;
/** Samples closer than this many seconds are duplicates. */
const SAME_S = 0.75;
const STEPS = 3;

export class Samples {
  /** Times in seconds, as uPlot takes them. */
  times = [];
  /** Of each node its values, one for each time; null where there is none. */
  series = new Map();

  /**
   * Appends a sample unless it is out of order.
   * @param values by node: { lagBytes, lagMs, roundTripMs, position }
   */
  add(seconds, values) {
    if (seconds <= this.times.at(-1)) return;
    this.times.push(seconds);
    for (const [name, value] of Object.entries(values)) {
      if (!this.series.has(name)) this.series.set(name, new Array(this.times.length - 1).fill(null));
      this.series.get(name).push(value);
    }
    for (const list of this.series.values()) if (list.length < this.times.length) list.push(null);
    if (this.times.length <= KEPT) return;
    this.times.shift();
    for (const list of this.series.values()) list.shift();
  }

  /**
   * Backfills gaps.
   * @param kept a GET /clusters/NAME/samples response
   */
  fill(kept) {
    const last = this.times.at(-1) ?? Infinity;
    const missed = kept.times
      .map((at, index) => ({ seconds: Date.parse(at) / 1000, index }))
      .filter(({ seconds }) => seconds < last && !this.times.some((seen) => Math.abs(seen - seconds) < SAME_S));
    const own = this.times.map((seconds, at) => ({ seconds, at }));
    const all = [...missed, ...own].sort((a, b) => a.seconds - b.seconds).slice(-KEPT);
    const told = new Map(kept.nodes.map((node) => [node.name, node]));
    for (const name of new Set([...this.series.keys(), ...told.keys()])) {
      const [mine, theirs] = [this.series.get(name), told.get(name)];
      this.series.set(name, all.map(({ at, index }) => (at === undefined ? theirs && valueAt(theirs, index) : mine?.[at]) ?? null));
    }
    this.times = all.map(({ seconds }) => seconds);
  }

  /** Times and one field of each of the names, as uPlot takes them: where nothing is known for a while, lines break off. */
  drawn(names, field) {
    const lists = field === "rate" ? names.map((name) => this.rate(name)) : this.field(names, field);
    const columns = [this.times, ...lists].map(() => []);
    const longest = this.#longest();
    this.times.forEach((seconds, at) => {
      const before = this.times[at - 1];
      if (seconds - before > longest) columns.forEach((column, place) => column.push(place === 0 ? (before + seconds) / 2 : null));
      columns.forEach((column, place) => column.push(place === 0 ? seconds : lists[place - 1][at]));
    });
    return columns;
  }

  /** Returns the longest interval that is not a gap: a multiple of the median step. */
  #longest() {
    const steps = this.times.slice(1).map((seconds, at) => seconds - this.times[at]).sort((a, b) => a - b);
    return STEPS * Math.max(1, steps[steps.length >> 1] ?? 1);
  }

  /** Returns one field's time series for each node. */
  field(names, field) {
    return names.map((name) => (this.series.get(name) ?? []).map((value) => value?.[field] ?? null));
  }

  /** Bytes of write-ahead log a second, from one sample to the next; null across a gap or a promotion. */
  rate(name) {
    const positions = (this.series.get(name) ?? []).map((value) => (value?.primary ? value.position : null));
    const longest = this.#longest();
    return positions.map((position, at) => {
      const before = positions[at - 1];
      const seconds = this.times[at] - this.times[at - 1];
      if (position === null || before === null || before === undefined || position < before || seconds > longest) return null;
      return (position - before) / Math.max(0.001, seconds);
    });
  }
}

const valueAt = (node, at) => ({
  lagBytes: node.lag_bytes[at], lagMs: node.lag_ms[at], roundTripMs: node.round_trip_ms[at], position: node.position[at], primary: node.primary[at],
});

/** An LSN as PostgreSQL writes it, 16/B374D848, in bytes; exact below 2^53. */
export function position(lsn) {
  if (!lsn) return null;
  const [high, low] = lsn.split("/");
  return parseInt(high, 16) * 2 ** 32 + parseInt(low, 16);
}
