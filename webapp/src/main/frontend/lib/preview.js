// Keeps the preview of an open dialog current, and binds the dialog's action to the preview that the user accepted.

/** Default refresh interval. */
const REFRESH_MS = 2_500;
/** Timeout before an unanswered request is repeated. */
const TIMEOUT_MS = 15_000;
const PRECONDITION_FAILED = 412;

/** The preview of one opening of a dialog. */
export class Preview {
  #ask;
  #isShown;
  #changed;
  #request = null;
  #key = null;
  /** Sequence number of the latest request. Earlier responses are ignored. */
  #asked = 0;
  #timer;
  /** The digest that the user's decision rests on; null until the action has been possible. */
  #accepted = null;
  /** The last response. It belongs to the previous request while `loading`. */
  value = null;
  /** Why the last request failed, or null. */
  error = null;
  loading = false;
  /** Whether the server refused the action because the preview had changed. */
  conflict = false;

  /**
   * @param ask the REST client
   * @param isShown returns whether the preview is still displayed; refreshing ends when it is not
   * @param changed is called after each response
   */
  constructor(ask, isShown, changed) {
    this.#ask = ask;
    this.#isShown = isShown;
    this.#changed = changed;
  }

  /**
   * Loads the preview for the user's current input, unless that is unchanged.
   * @param request { rest, body: makes it a dry run instead of a GET, allows(value): whether the action is possible, refreshMs }
   */
  watch(request) {
    const key = JSON.stringify([request.rest, request.body]);
    this.#request = request;
    if (key === this.#key) return;
    this.#key = key;
    this.#accepted = null;
    this.conflict = false;
    this.loading = true;
    this.#load();
  }

  /** Stops refreshing while the action is submitted. `refused` starts it again. */
  stop() {
    clearTimeout(this.#timer);
    this.#asked++;
  }

  /** Whether the preview differs from the one that the user accepted. */
  get outdated() {
    return !this.loading && (this.conflict || (this.#accepted !== null && this.#accepted !== this.value.preview_digest));
  }

  /** Whether the latest preview allows the action. */
  get allowed() {
    return !this.loading && !this.error && this.value !== null && (this.#request.allows?.(this.value) ?? true);
  }

  get ready() {
    return this.allowed && !this.outdated;
  }

  accept() {
    this.conflict = false;
    this.#accepted = this.allowed ? (this.value.preview_digest ?? null) : null;
  }

  /** Returns the path of the action with its precondition. */
  bind(rest) {
    return this.#accepted === null ? rest : `${rest}?preview_digest=${this.#accepted}`;
  }

  /** Reloads the preview after the action failed. Returns whether the changed preview explains the failure. */
  refused({ status }) {
    this.conflict = status === PRECONDITION_FAILED;
    this.loading ||= this.conflict;
    this.#load();
    return this.conflict;
  }

  async #load() {
    const asked = ++this.#asked;
    const { rest, body, refreshMs = REFRESH_MS } = this.#request;
    const dryRun = body && { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ ...body, dry_run: true, reason: "preview" }) };
    this.#loadIn(TIMEOUT_MS);
    const { value, error = null } = await this.#ask(rest, dryRun).then((answer) => ({ value: answer }), (refusal) => ({ error: refusal }));
    if (asked !== this.#asked) return;
    this.value = value ?? this.value;
    this.error = error;
    this.loading = false;
    // An action that was not possible had no decision to outdate.
    if (this.#accepted === null && !this.conflict) this.accept();
    this.#loadIn(refreshMs);
    this.#changed();
  }

  #loadIn(ms) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#isShown() && this.#load(), ms);
  }
}
