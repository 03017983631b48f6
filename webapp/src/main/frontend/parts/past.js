// Merges a stream's stored events with live ones.

import { ask } from "../lib/links.js";

const PAGES = 10;
/** Cursor margin for events shortly after an incident. Positions are counted across all streams. */
const SHORTLY = 500;

export class Past {
  #stream;
  #changed;
  #events = [];
  /** Why the events are incomplete, or null. */
  missing = "Loading events …";

  /** @param load fetches the events; by default the newest page */
  constructor(stream, changed, load = () => this.#load({ stream })) {
    this.#stream = stream;
    this.#changed = changed;
    load(this).catch((refusal) => {
      // If the history is unavailable, only live events are shown.
      this.missing &&= refusal.message;
      changed();
    });
  }

  /**
   * Loads all events of an incident, and nearby events of its cluster.
   * @param margin time before and after the incident, in ms
   */
  static of({ id, cluster, degradation, started_at: start, ended_at: end }, margin, changed) {
    const stream = degradation ? `region:${degradation.location.regions[0]}` : `cluster:${cluster}`;
    return new Past(stream, changed, async (past) => {
      await past.#load({ correlation: id }, -Infinity);
      past.missing = null;
      // Skips notes that were added after the incident ended.
      const last = end && past.#events.find((event) => event.position && event.incident === id && Date.parse(event.at) <= Date.parse(end));
      const cursor = last ? last.position + SHORTLY : Infinity;
      // A cursor beyond the newest event is refused.
      const [newest] = last ? (await ask("/events?limit=1")).items : [];
      await past.#load(cursor <= newest?.position ? { stream, cursor } : { stream }, Date.parse(start) - margin);
    });
  }

  /** @param from everything from this moment on, in ms since 1970; by default one page */
  async #load(which, from = Infinity) {
    const asked = new URLSearchParams({ limit: 100, ...which });
    for (let pages = 0; pages < PAGES; pages++) {
      const page = await ask(`/events?${asked}`);
      this.#take(page.items);
      this.#changed();
      if (!page.next_cursor || Date.parse(page.items.at(-1).at) < from) return;
      asked.set("cursor", page.next_cursor);
    }
  }

  /** Everything known of the stream, newest first. */
  merged(pushed) {
    this.#take(pushed.filter(({ stream }) => stream === this.#stream));
    return this.#events;
  }

  #take(events) {
    const known = new Set(this.#events.map(({ id }) => id));
    const fresh = events.filter(({ id }) => !known.has(id));
    if (fresh.length === 0) return;
    // UUIDv7 ids sort by time.
    this.#events = [...fresh, ...this.#events].sort((a, b) => (a.id < b.id ? 1 : -1));
  }
}
