// Estimates the server's time from message timestamps. The browser's wall clock can be wrong, so it is not used. Pure.

/** The server reuses a snapshot for this long. */
const SNAPSHOT_CACHE_MS = 1_000;
/** The fraction by which the two clocks may drift apart. */
const MAX_DRIFT = 0.0005;

export class ServerClock {
  /** The message that arrived fastest. A delayed message must not set the clock back, or it would look current. */
  #reference = null;

  /** Returns the server's time at a monotonic browser time, or null before the first message. */
  at(localMs) {
    return this.#reference && this.#reference.serverMs + (localMs - this.#reference.localMs) * (1 - MAX_DRIFT);
  }

  /** @param connectedAt for the first message of a connection, the browser time at which it was opened */
  observe(serverMs, localMs, connectedAt = null) {
    // A first message cannot predate its connection. If it seems to, the clock was set back or this is another instance.
    const clockChanged = connectedAt !== null && serverMs < this.at(connectedAt) - SNAPSHOT_CACHE_MS;
    if (!this.#reference || clockChanged || serverMs > this.at(localMs)) this.#reference = { serverMs, localMs };
  }
}
