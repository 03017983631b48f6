// WebSocket client. Reconnects with backoff and requests missed messages.

import { ask, path } from "./links.js";
import { ServerClock } from "./server-clock.js";

/** Subprotocol for binary frames that the server compresses once for all clients. */
const PACKED = "failover.packed.v1";
const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 8_000;
/** The server sends a message every second. Without a timely one for this long, the connection is replaced. */
const SILENCE_MS = 6_000;
/** A message that is older when it is applied belongs to a backlog. A new connection skips the backlog. */
const MAX_DELAY_MS = 2_000;
/** Timeout for the first message on a new socket. */
const HANDSHAKE_MS = 10_000;
/** Shorter timeout after the browser comes online or the tab becomes visible: the network may have changed. */
const SOON_MS = 3_000;
/** How long a submitted form may take to load the next page. */
const SUBMIT_MS = 60_000;

export class Link {
  #socket = null;
  #attempt = 0;
  #openedAt = 0;
  #submittedAt = -Infinity;
  #lastWord = performance.now();
  #clock = new ServerClock();
  /** The server time up to which the applied state is complete. */
  #stateAt = null;
  #missingParts = 0;
  #seen = () => null;
  #heard = () => {};

  /** "connecting", "live" or "lost". */
  status = "connecting";

  /**
   * Connects.
   * @param seen returns the last known { epoch, seq }, or null
   * @param heard receives every message
   */
  constructor(seen, heard) {
    this.#seen = seen;
    this.#heard = heard;
    setInterval(() => this.#check(), 1_000);
    addEventListener("online", () => this.#back());
    addEventListener("submit", (event) => {
      if (!event.defaultPrevented) this.#submittedAt = performance.now();
    });
    document.addEventListener("visibilitychange", () => document.hidden || this.#back());
    this.#open();
  }

  /** Returns the age in ms of the applied state, including the time that its messages spent in any queue. */
  age() {
    return this.#stateAt === null ? performance.now() : Math.max(0, this.serverTime() - this.#stateAt);
  }

  /** Returns the server's current time in epoch ms. */
  serverTime() {
    return Math.round(this.#clock.at(performance.now()) ?? Date.now());
  }

  #open() {
    const address = new URL(path("/ws/v1/live"), location);
    address.protocol = address.protocol.replace("http", "ws");
    const seen = this.#seen();
    if (seen) address.search = new URLSearchParams({ epoch: seen.epoch, since: seen.seq });
    const socket = new WebSocket(address, PACKED);
    socket.binaryType = "arraybuffer";
    this.#socket = socket;
    this.#openedAt = performance.now();
    let queue = Promise.resolve();
    socket.onmessage = ({ data }) => {
      if (socket !== this.#socket) return;
      const arrivedAt = performance.now();
      // Decompression takes several tasks. If frames took turns, a busy page would render between all of them and fall behind.
      const messages = parse(data);
      queue = queue.then(async () => this.#apply(socket, await messages, arrivedAt)).catch(reportError);
    };
    socket.onclose = () => this.#closed(socket);
  }

  #apply(socket, messages, arrivedAt) {
    if (socket !== this.#socket) return;
    if (!messages) {
      this.#end(socket);
      return;
    }
    this.#attempt = 0;
    for (const message of messages) {
      const at = Date.parse(message.at);
      this.#clock.observe(at, arrivedAt, this.status === "live" ? null : this.#openedAt);
      this.status = "live";
      this.#heard(message);
      this.#advance(message, at);
    }
  }

  #advance({ type, parts = 0 }, at) {
    const begins = type === "snapshot" || type === "resumed";
    if (begins) this.#missingParts = parts;
    if (type === "part") this.#missingParts--;
    // A large snapshot may be slow, and a new connection would only start it again.
    if (begins || type === "part" || this.serverTime() - at < MAX_DELAY_MS) this.#lastWord = performance.now();
    // The missed changes follow "resumed", so that message does not make the state current.
    if (type === "resumed" || this.#missingParts > 0) return;
    // A state from the future means that the clock was set back.
    this.#stateAt = this.#stateAt > this.serverTime() ? at : Math.max(this.#stateAt ?? at, at);
  }

  #closed(socket) {
    if (socket !== this.#socket) return;
    this.#socket = null;
    this.status = "lost";
    const pause = Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** this.#attempt++);
    // Jitter: not every browser returns in the same moment after a restart.
    setTimeout(() => this.#retry(), pause * (0.5 + Math.random() / 2));
    // Signing out or changing the password closes the socket. A redirect would discard that form's response.
    const submitting = performance.now() - this.#submittedAt < SUBMIT_MS;
    if (this.#attempt > 1 && !submitting) leaveIfSignedOut();
  }

  #retry() {
    if (!this.#socket) this.#open();
  }

  #back() {
    if (this.#socket && this.#silence() > SOON_MS) this.#end(this.#socket);
    this.#retry();
  }

  #check() {
    if (this.#socket && this.#silence() > (this.status === "live" ? SILENCE_MS : HANDSHAKE_MS)) this.#end(this.#socket);
  }

  /** Returns the ms that this socket has delivered no timely message. */
  #silence() {
    return performance.now() - Math.max(this.#openedAt, this.#lastWord);
  }

  #end(socket) {
    this.#closed(socket);
    socket.close();
  }
}

/** Returns the messages of a frame, or null if it is damaged. */
async function parse(data) {
  try {
    return [JSON.parse(typeof data === "string" ? data : await unpacked(data))].flat();
  } catch (error) {
    console.error("Cannot parse a live update; reconnecting", error);
    return null;
  }
}

/** A promise of the text in an ArrayBuffer of deflated UTF-8 (RFC 1951, no header). */
export const unpacked = (bytes) => new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"))).text();

/**
 * Redirects to the sign-in page if the session has ended. A rejected handshake gives no reason, so this checks over
 * REST.
 */
async function leaveIfSignedOut() {
  try {
    await ask("/status", { method: "HEAD" });
  } catch (refusal) {
    // Not reachable, or wrong for another reason: the link keeps trying.
    if (refusal.status === 401) location.replace(path(`/login.xhtml?ended=over&next=${encodeURIComponent(location.pathname + location.search)}`));
  }
}
