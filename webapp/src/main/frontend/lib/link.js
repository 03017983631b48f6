// The WebSocket: opens it, opens it again when it ends, and asks for what was missed meanwhile.

import { ask, path } from "./links.js";

/** The subprotocol that asks for what the server deflated once for all browsers: that comes in binary frames. */
const PACKED = "failover.packed.v1";
const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 8_000;
/** The server speaks every second: after this long without a word the connection is dead. */
const SILENCE_MS = 6_000;
/** A socket that has said nothing for so long since it was opened hangs in its handshake. */
const HANDSHAKE_MS = 10_000;
/** And for so long when the network or the reader is back: it may be of a network that is gone. */
const SOON_MS = 3_000;

export class Link {
  #socket = null;
  #attempt = 0;
  #openedAt = 0;
  #lastWord = performance.now();
  /** What came before is heard before. */
  #hearing = Promise.resolve();
  #seen = () => null;
  #heard = () => {};

  /** "connecting", "live" or "lost". */
  status = "connecting";

  /**
   * @param seen tells { epoch, seq } of what is known, or null
   * @param heard takes every message
   */
  constructor(seen, heard) {
    this.#seen = seen;
    this.#heard = heard;
    setInterval(() => this.#check(), 1_000);
    addEventListener("online", () => this.#back());
    document.addEventListener("visibilitychange", () => document.hidden || this.#back());
    this.#open();
  }

  /** How long ago, in ms, the server last said anything. */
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
      console.error("What the server pushed cannot be read; connecting again", broken);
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
    if (this.#attempt > 1) leaveIfSignedOut();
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

  /** How long, in ms, this socket has said nothing. */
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

/** A refused handshake does not say why: ask. The sign-in page says it, and leads back here. */
async function leaveIfSignedOut() {
  try {
    await ask("/status", { method: "HEAD" });
  } catch (refusal) {
    // Not reachable, or wrong for another reason: the link keeps trying.
    if (refusal.status === 401) location.replace(path(`/login.xhtml?ended=over&next=${encodeURIComponent(location.pathname + location.search)}`));
  }
}
