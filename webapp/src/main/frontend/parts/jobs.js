// Node versions, pending restarts, and the progress of rolling restarts and rebuilds.

import { h, on, show } from "../lib/dom.js";
import { moment } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask } from "../lib/links.js";
import { mayAct, mayChange } from "../lib/rights.js";
import { JOB_KINDS, needsClient } from "../lib/situation.js";
import { actionLink } from "./action-link.js";
import { JobAction, Rebuild, Restart, RetryRejoin } from "./job-dialogs.js";

const ACTIVE_POLL_MS = 1_000;
/** An edited configuration file produces no event. */
const IDLE_POLL_MS = 30_000;
const DIALOGS = { restart: Restart, rebuild: Rebuild, rewind: Rebuild, rejoin: RetryRejoin, cancel: JobAction, resume: JobAction };
const LOOKS = {
  PENDING: { word: "Pending", icon: "empty", tone: "idle" },
  RUNNING: { word: "Running", icon: "starting", tone: "primary" },
  VERIFYING: { word: "Catching up", icon: "starting", tone: "primary" },
  CANCELING: { word: "Canceling", icon: "pause", tone: "warning" },
  CANCELED: { word: "Canceled", icon: "pause", tone: "idle" },
  COMPLETED: { word: "Completed", icon: "healthy", tone: "good" },
  FAILED: { word: "Failed", icon: "down", tone: "failed" },
};
const PENDING_RESTART = { word: "Pending restart", icon: "warning", tone: "warning" };

export class Jobs {
  #holder;
  #soon;
  #cluster;
  #dialogs = {};
  #subject;
  #jobs = [];
  #versions = [];
  #error = null;
  #trigger;
  #openedAt = null;
  #loadedAt = 0;
  #loading = false;

  /** @param soon schedules a render */
  constructor(holder, soon) {
    this.#holder = holder;
    this.#soon = soon;
    on("click", "[data-job-action]", ({ dataset, value }) => this.open(this.#cluster, dataset.jobAction, value));
  }

  /** The latest job of each kind. */
  get latest() {
    return this.#jobs.filter((job) => job === this.#jobs.find(({ kind }) => kind === job.kind));
  }

  /** @param value the name of a node, or the id of a job */
  open(cluster, action, value) {
    this.#cluster = cluster;
    this.#subject = { cluster, base: this.#base(), action, value };
    (this.#dialogs[action] ??= new DIALOGS[action](`job-${action}`, () => this.#subject)).open();
  }

  draw(cluster, events, now) {
    this.#cluster = cluster;
    const active = this.#jobs.some(({ ended_at: ended }) => !ended);
    const event = events.find(({ type, stream }) => stream === `cluster:${cluster.name}` && type.startsWith("cluster.job_"));
    const trigger = `${event?.id} ${cluster.nodes.map(({ state }) => state)}`;
    const interval = active || trigger !== this.#trigger ? ACTIVE_POLL_MS : IDLE_POLL_MS;
    if (!this.#loading && Date.now() - this.#loadedAt >= interval && !document.body.classList.contains("frozen")) {
      this.#trigger = trigger;
      this.#load();
    }
    const operator = mayAct(cluster.name);
    // A finished job stays only for the user who watched it. The history has the others.
    this.#openedAt ??= now;
    const visible = this.latest.filter(({ state, ended_at: ended }) => !ended || state === "FAILED" || Date.parse(ended) > this.#openedAt)
      .sort((a, b) => (b.state === "FAILED") - (a.state === "FAILED"));
    show(
      this.#holder,
      this.#error && h("p", { class: "quiet" }, this.#error),
      h("ul", { "data-key": "versions" }, this.#versions.map((node) => version(node, now))),
      operator && !active && h("div", { class: "buttons", "data-key": "buttons" },
        button("restart", null, "Rolling restart …"),
        mayChange() && actionLink(cluster.name, { inventory: "/standby", word: "Add a standby" })),
      visible.map((job) => progress(job, operator, now)),
    );
  }

  #base() {
    return `/clusters/${encodeURIComponent(this.#cluster.name)}`;
  }

  async #load() {
    this.#loading = true;
    try {
      this.#versions = (await ask(`${this.#base()}/versions`)).items;
      this.#jobs = (await ask(`${this.#base()}/jobs`)).items;
      this.#error = null;
    } catch ({ message }) {
      this.#error = message;
    }
    this.#loading = false;
    this.#loadedAt = Date.now();
    this.#soon();
    setTimeout(this.#soon, ACTIVE_POLL_MS);
  }
}

const button = (action, value, text) => h("button", { type: "button", class: "button", "data-job-action": action, value }, text);

const version = ({ node, version: number, started_at: started, pending_restart: pending, error }, now) =>
  h(
    "li",
    { "data-key": `version-${node}`, "data-version": node },
    h("b", null, node),
    number && [h("span", null, `PostgreSQL ${number}`), h("span", { class: "quiet" }, `started ${moment(started, now)}`)],
    pending.length > 0 && [badge(PENDING_RESTART), h("span", null, pending.map(({ name, value, new_value: next }) => `${name}: ${value} → ${next ?? "unknown"}`).join(", "))],
    error && h("span", null, error),
  );

const progress = ({ id, kind, state, reason, requested_by: by, requested_at: at, detail, copy, steps }, operator, now) =>
  h(
    "article",
    { "data-key": id, "data-job": kind },
    h("header", null, h("h3", null, JOB_KINDS[kind]), badge(LOOKS[state]), h("span", { class: "quiet" }, `${by.name}, ${moment(at, now)}: ${reason}`),
      operator && h("span", { class: "buttons" }, state === "FAILED" && !needsClient(steps) && button("resume", id, "Resume job …"), ["RUNNING", "FAILED"].includes(state) && button("cancel", id, "Cancel job …"))),
    h("p", { "aria-live": "polite" }, detail),
    copy && h("progress", { "aria-label": "Base backup", max: copy.bytes_total, value: copy.bytes_total && copy.bytes_done }),
    h("ol", { "data-key": "steps" }, steps.map((step) =>
      h("li", null, badge(LOOKS[step.state]), step.description, step.output && h("details", null, h("summary", null, "Output"), h("div", { class: "statement" }, h("code", null, step.output)))))),
  );
