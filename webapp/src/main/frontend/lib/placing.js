// Submits an operation and tracks it to completion.

/** Statuses that reject the operation itself. Other errors say nothing about an earlier attempt. */
const ABOUT_THE_ORDER = new Set([400, 404, 409, 412]);
const UNDER_WAY = new Set(["AWAITS_APPROVAL", "WAITING", "RUNNING"]);
/** Polling interval. */
const STEP_MS = 400;

/** Returns whether an operation exists and has not finished. */
const underWay = (operation) => UNDER_WAY.has(operation?.state);

/** Status 0 means that there was no response. */
const lost = ({ status = 0 }) => status === 0 || status >= 500;

/** One idempotent request: retries execute it at most once. */
export class Placing {
  #ask;
  #cluster;
  #kind;
  /** The unanswered request and its idempotency key. */
  #sent = null;
  #followed = false;
  /** Whether a response is awaited. */
  sending = false;
  /** The operation as reported by the server; null until it is accepted. */
  operation = null;
  /** The last submission or polling error. */
  refusal = null;
  /** Whether a response was lost, so that the operation may be running. */
  unknown = false;

  /**
   * Creates a request.
   * @param ask the REST client
   * @param cluster the cluster name
   * @param kind "switchover", "failover", "adopt" or "commit-alone"
   */
  constructor(ask, cluster, kind) {
    this.#ask = ask;
    this.#cluster = cluster;
    this.#kind = kind;
  }

  /** Whether the request was sent and its result is unknown. It must not be edited then. */
  get pending() {
    return this.#sent !== null;
  }

  /** The REST path of the operation and its dry run. */
  get rest() {
    return `/clusters/${encodeURIComponent(this.#cluster)}/${this.#kind}`;
  }

  /**
   * Submits the request. An unanswered request is resent unchanged and the arguments are ignored.
   * @param rest the path, with any precondition
   */
  async place(order, rest = this.rest) {
    this.#sent ??= { order, rest, key: crypto.randomUUID?.() ?? String(Math.random()) };
    this.refusal = null;
    this.sending = true;
    try {
      const headers = { "Content-Type": "application/json", "Idempotency-Key": this.#sent.key };
      const { operation } = await this.#ask(this.#sent.rest, { method: "POST", headers, body: JSON.stringify(this.#sent.order) });
      this.operation = operation;
      this.unknown = false;
    } catch (refusal) {
      this.refusal = refusal;
      this.unknown = lost(refusal) || (this.unknown && !ABOUT_THE_ORDER.has(refusal.status));
    }
    this.sending = false;
    if (!this.unknown) this.#sent = null;
  }

  /** Attaches to an operation already in progress, so that a page reload does not lead to a duplicate. */
  async find() {
    const { items } = await this.#ask("/operations?limit=50").catch(() => ({ items: [] }));
    if (this.pending || this.operation) return;
    this.operation = items.find((each) => each.cluster === this.#cluster && each.kind === this.#kind.toUpperCase().replace("-", "_") && underWay(each)) ?? null;
  }

  /** Polls the operation while it is displayed and unfinished. */
  async follow(watched, changed) {
    if (this.#followed) return;
    this.#followed = true;
    while (watched() && underWay(this.operation)) {
      await new Promise((over) => setTimeout(over, STEP_MS));
      try {
        this.operation = await this.#ask(`/operations/${this.operation.id}`);
        this.refusal = null;
      } catch (refusal) {
        // The server may be busy with the operation, so keep polling.
        this.refusal = refusal;
      }
      changed();
    }
    this.#followed = false;
  }
}
