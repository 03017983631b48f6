// WebSocket client. Reconnects with backoff and requests missed messages.

import { ask, path } from "./links.js";

/** Subprotocol for binary frames that the server compresses once for all clients. */
const PACKED = "failover.packed.v1";
const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 8_000;
/** The server sends a message every second. After this timeout the connection counts as dead. */
const SILENCE_MS = 6_000;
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
  /** Keeps messages in order while they are decompressed. */
  #hearing = Promise.resolve();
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

  /** Returns the ms since the last message. */
  age() {
    return performance.now() - this.#lastWord;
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
    socket.onmessage = ({ data }) => this.#message(socket, data);
    socket.onclose = () => this.#closed(socket);
  }

  #message(socket, data) {
    if (socket !== this.#socket) return;
    this.#attempt = 0;
    this.#lastWord = performance.now();
    this.status = "live";
    this.#hearing = this.#hearing.then(() => this.#hear(socket, data)).catch(reportError);
  }

  async #hear(socket, data) {
    let messages;
    try {
      // One message, or several of about the same moment.
      messages = [JSON.parse(typeof data === "string" ? data : await unpacked(data))].flat();
    } catch (broken) {
      console.error("Cannot parse a live update; reconnecting", broken);
      this.#end(socket);
      return;
    }
    if (socket === this.#socket) messages.forEach(this.#heard);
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

  /** Returns the ms that this socket has been idle. */
  #silence() {
    return performance.now() - Math.max(this.#openedAt, this.#lastWord);
  }

  #end(socket) {
    this.#closed(socket);
    socket.close();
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
