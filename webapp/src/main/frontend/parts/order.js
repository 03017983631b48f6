// Operation dialogs: preview, blockers, overrides, reason and progress.

import { h, on, place, show } from "../lib/dom.js";
import { capitalized, millis } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, incidentPath } from "../lib/links.js";
import { Placing } from "../lib/placing.js";
import { Preview } from "../lib/preview.js";
import { candidate, list } from "./decisions.js";
import { changeNotice, previewContent } from "./preview.js";
import { progress } from "./progress.js";
import { remedies } from "./remedies.js";

const standbys = ({ nodes, primary }) => nodes.filter(({ name }) => name !== primary);

/** targets: the selectable nodes; any: whether the target is optional. */
const KINDS = {
  switchover: {
    title: "Switch over", does: "SWITCH_OVER", style: "button strong", targets: standbys, any: true,
    means: "The primary stops accepting writes, and the standby catches up and is promoted. No committed data is lost. If the switchover fails, the primary accepts writes again.",
  },
  drill: {
    title: "Drill", does: "SWITCH_OVER", style: "button strong", targets: standbys, any: true,
    means: "Switches over, then switches back automatically once the former primary is streaming. Writes are interrupted twice, as in any switchover. No committed data is lost. The incidents are marked as drills.",
  },
  failover: {
    title: "Force failover", does: "FAIL_OVER", style: "button danger", targets: standbys, any: true,
    means: "Promotes a standby. Data that exists only on the current primary is lost. The former primary is fenced when it returns.",
  },
  adopt: {
    title: "Designate primary", does: "ADOPT", style: "button danger", targets: ({ nodes }) => nodes.filter(({ state }) => ["PRIMARY", "STRAY", "FENCED"].includes(state)),
    means: "Select the node whose data you want to keep. It becomes the primary, and all other nodes that accept writes are fenced. You can select a fenced node only while no node accepts writes.",
  },
  "commit-alone": {
    title: "Commit without a standby", does: "RELEASE", style: "button danger",
    means: "Turns off synchronous replication and releases waiting commits. If the primary fails before a standby catches up, those commits are lost. Turn synchronous replication back on when the standbys return; the readiness checks on this page explain how.",
  },
};

export class Order {
  #kind;
  #words;
  #cluster;
  #elsewhere;
  #dialog;
  #preview = null;
  #placing = null;
  /** Overridden blockers. They are kept here because the dry run no longer lists them. */
  #lifted = new Map();
  /** The order of the blockers at the last override. A checkbox must not move when it is ticked. */
  #listed = [];

  /**
   * Creates the dialog.
   * @param cluster returns the current cluster state
   * @param elsewhere returns the names of standby clusters that can take over
   */
  constructor(kind, cluster, elsewhere = () => []) {
    this.#kind = kind;
    this.#words = KINDS[kind];
    this.#cluster = cluster;
    this.#elsewhere = elsewhere;
    this.#dialog = h("dialog", { class: "order", "aria-labelledby": `${kind}-title`, "data-order": kind });
    place("dialogs").append(this.#dialog);
    on("change", "[name=target]", () => this.#watch(), this.#dialog);
    on("change", "[name=override]", (box) => this.#lift(box), this.#dialog);
    on("input", "[name=reason], [name=confirm]", () => this.#draw(), this.#dialog);
    on("click", "[data-do=accept-preview]", () => {
      this.#preview.accept();
      this.#draw();
      this.#dialog.querySelector("[data-do=order]").focus();
    }, this.#dialog);
    // Another operation replaces this dialog. A prerequisite such as resuming leaves it open.
    on("click", "[data-instead]", () => this.#dialog.close(), this.#dialog);
    on("submit", "form", (form, event) => {
      event.preventDefault();
      this.#place();
    }, this.#dialog);
  }

  /**
   * Shows the operation in progress, or a new form if there is none.
   * @param node the standby to preselect; by default the best one
   */
  open(node = "") {
    // An earlier operation may have finished while the dialog was closed, so only the server can name a running one.
    if (!this.#placing?.pending) this.#begin();
    this.#draw();
    this.#dialog.showModal();
    const target = this.#dialog.querySelector("[name=target]:enabled");
    if (target && [...target.options].some(({ value }) => value === node)) target.value = node;
    target?.focus();
    if (this.#placing.pending) return;
    this.#watch();
    if (this.#kind === "failover" && node === "") this.#propose(this.#placing);
  }

  /** Fills in the failover that awaits approval, unless the user has made a choice meanwhile. */
  async #propose(placing) {
    const item = await ask(`/clusters/${encodeURIComponent(this.#cluster().name)}/readiness`).catch(() => null);
    const proposal = item?.verdict.proposal;
    const target = this.#dialog.querySelector("[name=target]:enabled");
    if (!proposal || placing !== this.#placing || target?.value !== "" || this.#lifted.size > 0) return;
    target.value = proposal.target;
    this.#lifted = new Map(proposal.risks.map((risk) => [risk.lift, risk]));
    this.#watch();
  }

  #begin() {
    this.#preview?.stop();
    this.#preview = new Preview(ask, () => this.#dialog.open && !this.#placing.operation, () => {
      this.#draw();
      // The first node that can be designated selects itself, without a change event.
      this.#watch();
    });
    this.#placing = new Placing(ask, this.#cluster().name, this.#kind);
    this.#lifted.clear();
    show(this.#dialog);
    this.#placing.find().then(() => this.#follow());
  }

  #value(name) {
    return this.#dialog.querySelector(`[name=${name}]`)?.value.trim() ?? "";
  }

  /** Returns the request without its reason. */
  #request() {
    return { target: this.#value("target") || null, override: [...this.#lifted.keys()] };
  }

  #watch() {
    this.#preview.watch({ rest: this.#placing.rest, body: this.#request(), allows: (decision) => this.#allows(decision) });
    this.#draw();
  }

  #lift({ value, checked }) {
    const obstacle = this.#preview.value.obstacles.find(({ lift }) => lift === value);
    this.#listed = this.#obstacles().map(({ id }) => id);
    if (!checked) this.#lifted.delete(value);
    else if (obstacle) this.#lifted.set(value, obstacle);
    this.#watch();
  }

  /** Returns all blockers, including overridden ones. */
  #obstacles() {
    const rest = this.#preview.value.obstacles.filter(({ lift }) => !this.#lifted.has(lift));
    const position = ({ id }) => (this.#listed.includes(id) ? this.#listed.indexOf(id) : this.#listed.length);
    return this.#lifted.size === 0 ? rest : [...this.#lifted.values(), ...rest].sort((a, b) => position(a) - position(b));
  }

  async #place() {
    const placing = this.#placing;
    if (placing.sending || !this.#ready()) return;
    this.#preview.stop();
    const placed = placing.place({ ...this.#request(), reason: this.#value("reason") }, this.#preview.bind(placing.rest));
    this.#draw();
    await placed;
    if (placing.refusal && !placing.pending && this.#preview.refused(placing.refusal)) placing.refusal = null;
    this.#follow();
  }

  #follow() {
    const placing = this.#placing;
    this.#draw();
    placing.follow(() => this.#dialog.open && placing === this.#placing, () => this.#draw());
  }

  /** A pending request can always be resent, regardless of the current preview. */
  #ready() {
    if (this.#placing.pending) return true;
    const named = this.#kind !== "failover" || this.#value("confirm") === this.#cluster().name;
    return named && this.#value("reason") !== "" && this.#preview.ready;
  }

  /** Returns whether the dry run succeeded with no remaining blockers. */
  #allows({ outcome, obstacles }) {
    return outcome === this.#words.does && obstacles.length === 0;
  }

  #wrong(field) {
    const errors = [this.#placing.refusal, this.#preview.error].flatMap((refusal) => refusal?.errors ?? []);
    const error = errors.find((each) => each.field.startsWith(field));
    return error && fieldError(error.reason);
  }

  /** Warns if the selected node can no longer be chosen. */
  #wrongTarget(offered) {
    const target = this.#value("target");
    if (target === "" || offered.includes(target)) return this.#wrong("target");
    return fieldError(`${target} ${target === this.#cluster().primary ? "is now the primary" : "can no longer be selected"}. Choose another node.`);
  }

  #draw() {
    const { title } = this.#words;
    const { name } = this.#cluster();
    show(
      this.#dialog,
      h("header", null, h("h2", { id: `${this.#kind}-title` }, `${title}: ${name}`), h("button", { type: "button", class: "button", "data-do": "close" }, "Close")),
      ...(this.#placing.operation ? this.#told() : [this.#asks()]),
    );
    for (const box of this.#dialog.querySelectorAll("[name=override]")) box.checked = this.#lifted.has(box.value);
    const button = this.#dialog.querySelector("[data-do=order]");
    if (button) button.disabled = !this.#ready();
  }

  /** Lists the input that is still required. */
  #missing() {
    const { value: decision, error } = this.#preview;
    if (this.#placing.pending || error || !decision) return [];
    if (decision.obstacles.some(({ lift }) => !lift)) return [];
    return [
      decision.obstacles.some(({ lift }) => lift) && "override confirmation",
      this.#kind === "failover" && this.#value("confirm") !== this.#cluster().name && "cluster name",
      this.#value("reason") === "" && "reason",
    ].filter(Boolean);
  }

  #told() {
    const { operation, refusal } = this.#placing;
    return [progress(operation, incidentPath), refusal && h("p", { class: "rest doubt", role: "alert" }, `${refusal.message} The operation was not canceled. This is its last known status.`)];
  }

  #asks() {
    const { means } = this.#words;
    return h("form", { class: "fields" }, h("p", { class: "quiet wide" }, means), this.#fields(), h("section", { class: "wide rehearsed", "aria-live": "polite", "aria-label": "Preview" }, this.#answered(), !this.#placing.pending && this.#rehearsed()), this.#end());
  }

  /** Renders the submission status or error. */
  #answered() {
    const { pending, refusal, unknown } = this.#placing;
    if (!refusal) return pending && h("p", { class: "quiet" }, "Submitting …");
    const told = unknown ? `${refusal.message} The request may have been received. It is safe to submit it again: the operation runs only once.` : `Request rejected: ${refusal.message}`;
    return h("p", { class: "ui-messages-error", role: "alert" }, told);
  }

  /** Fields are locked while a request is pending. */
  #fields() {
    const cluster = this.#cluster();
    const { name } = cluster;
    const { pending } = this.#placing;
    const { targets, any } = this.#words;
    return [
      targets && field("target", "New primary", h("select", { name: "target", id: `${this.#kind}-target`, disabled: pending }, any && h("option", { value: "" }, "Best available standby"), targets(cluster).map((node) => h("option", { value: node.name }, `${node.name} (${node.region})`)), this.#elsewhere().map((other) => h("option", { value: other }, `Standby cluster ${other}`))), this.#wrongTarget([...targets(cluster).map((node) => node.name), ...this.#elsewhere()]), this.#kind),
      this.#kind === "failover" && field("confirm", `Type ${name} to confirm`, h("input", { name: "confirm", id: `${this.#kind}-confirm`, autocomplete: "off", autocapitalize: "off", autocorrect: "off", spellcheck: "false", readonly: pending }), null, this.#kind),
      h("div", { class: "field wide" }, h("label", { for: `${this.#kind}-reason` }, "Reason (required for the audit log)"), h("textarea", { name: "reason", id: `${this.#kind}-reason`, rows: "2", required: true, readonly: pending }), this.#wrong("reason")),
    ];
  }

  #rehearsed() {
    const { value, error } = this.#preview;
    // Field errors are shown next to their fields. The previous decision no longer applies then.
    if (value && error?.errors.length > 0) return this.#decided({ candidates: [] });
    return previewContent({ value, error }, (decision) => this.#decided(decision));
  }

  #decided(decision) {
    const allowed = this.#allows(decision);
    return [
      h("p", null, badge(allowed ? { word: "Ready to run", icon: "healthy", tone: "good" } : { word: "Not possible", icon: "rejecting", tone: "warning" }), " ", h("b", null, allowed ? headline(decision) : "in the current state")),
      decision.loss && h("p", { class: decision.loss_excluded === false ? "doubt" : "quiet" }, decision.loss),
      decision.expected_outage_ms > 0 && h("p", { "data-key": "expected-outage", "aria-live": "off" }, `Expected write outage: about ${millis(decision.expected_outage_ms)}`),
      // The reasons for a refusal are listed with the blockers.
      allowed && decision.would_promote && h("p", { class: "quiet" }, decision.reason),
      ...(list("Blocked by", this.#obstacles(), (obstacle) => this.#obstacle(obstacle)) || []),
      // LSNs change constantly, so screen readers must not announce them.
      h("div", { "aria-live": "off" }, list("Candidates (best first)", decision.candidates, candidate)),
    ];
  }

  /** Renders a blocker with its remedies and, if allowed, an override checkbox that states the risk. */
  #obstacle(obstacle) {
    const { lift, reason, risk } = obstacle;
    const names = this.#cluster()?.nodes.map(({ name }) => name) ?? [];
    const why = h("p", null, capitalized(reason, names), ".");
    if (!lift) return [why, ...remedies(obstacle, this.#cluster())];
    const at = [...this.#lifted.keys()].indexOf(lift);
    return [
      why,
      h("label", { class: "lift" }, h("input", { type: "checkbox", name: "override", value: lift, checked: at >= 0 }), h("span", null, h("b", null, "Override this check. "), risk)),
      ...remedies(obstacle, this.#cluster()),
      at >= 0 && this.#wrong(`override[${at}]`),
    ];
  }

  #end() {
    const missing = this.#missing();
    return h(
      "div",
      { class: "buttons wide" },
      changeNotice(this.#preview),
      missing.length > 0 && h("span", { class: "quiet", "data-key": "missing" }, `Required: ${missing.join(", ")}`),
      h("button", { type: "submit", class: this.#words.style, "data-do": "order", "data-key": "submit" }, this.#words.title),
      h("button", { type: "button", class: "button", "data-do": "close", "data-key": "cancel" }, "Cancel"),
    );
  }
}

const headline = ({ would_promote: node, reason }) => (node ? `${node} becomes the primary` : reason);

const fieldError = (text) => h("span", { class: "ui-message-error", role: "alert" }, text);

const field = (name, label, input, wrong, kind) => h("div", { class: "field" }, h("label", { for: `${kind}-${name}` }, label), input, wrong);
