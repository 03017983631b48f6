// Dialogs that start, cancel and resume a rolling restart or a rebuild.

import { h } from "../lib/dom.js";
import { badge } from "../lib/icons.js";
import { ask } from "../lib/links.js";
import { overrideFields, overrides } from "./overrides.js";
import { Reasoned } from "./reasoned.js";

const BLOCKED = { word: "Blocked", icon: "down", tone: "failed" };
const NOTE = { word: "Note", icon: "warning", tone: "warning" };

/** Shows the dry run of the request that a subclass returns from request(subject). */
class Planned extends Reasoned {
  #dryRun = null;

  open() {
    this.#dryRun = null;
    super.open();
  }

  told(subject) {
    const request = this.request(subject);
    const body = JSON.stringify({ ...request.body, dry_run: true, reason: "dry run" });
    if (body !== this.#dryRun?.body) this.#load(request.rest, body);
    const { plan } = this.#dryRun;
    const content = plan
      ? [h("ol", null, plan.steps.map(({ description }) => h("li", null, description))), plan.blockers.map(line(BLOCKED)), plan.warnings.map(line(NOTE))]
      : "Checking …";
    return { ...request, fields: [request.fields, h("div", { class: "rehearsed job-plan wide", "data-key": "plan", "aria-live": "polite" }, content)] };
  }

  wrong() {
    return this.#dryRun.plan ? null : "Wait for the plan.";
  }

  async #load(rest, body) {
    const dryRun = (this.#dryRun = { body, plan: null });
    dryRun.plan = await ask(rest, { method: "POST", headers: { "Content-Type": "application/json" }, body })
      .catch(({ message }) => ({ steps: [], blockers: [message], warnings: [] }));
    this.draw();
  }
}

const line = (look) => (text) => h("p", null, badge(look), " ", text);

const choice = (name, label, options) =>
  h("div", { class: "field", "data-key": name }, h("label", { for: `job-${name}` }, label), h("select", { name, id: `job-${name}` }, options.map(([value, text]) => h("option", { value }, text))));

export class Restart extends Planned {
  request({ cluster: { name, nodes, primary }, base }) {
    const inPlace = this.value("method") === "in-place";
    const switchover = { switch_back: this.value("method") === "back", target: this.value("target") || null, override: overrides(this) };
    return {
      title: `Rolling restart of ${name}`, does: "Start restart", rest: `${base}/restart`,
      means: "Nodes restart one at a time, and each catches up before the next. The job stops at the first failure.",
      body: { pending_only: this.value("scope") === "pending", ...(inPlace ? { in_place: true } : switchover) },
      fields: [
        choice("scope", "Nodes", [["", "All"], ["pending", "With a pending restart"]]),
        choice("method", "Primary", [["", "Switch over"], ["back", "Switch over and back"], ["in-place", "Restart in place"]]),
        !inPlace && choice("target", "Switchover target", [["", "Best available standby"], ...nodes.filter((node) => node.name !== primary).map((node) => [node.name, node.name])]),
        !inPlace && overrideFields("job"),
      ],
    };
  }
}

export class Rebuild extends Planned {
  request({ base, value: node }) {
    return {
      title: `Rebuild ${node}`, does: "Replace its data", rest: `${base}/nodes/${encodeURIComponent(node)}/rebuild`, body: {},
      means: "The rejoin command stops the node, restores a backup or copies the primary, and starts the node as a standby.",
    };
  }
}

export class RetryRejoin extends Reasoned {
  told({ base, value: node }) {
    return {
      title: `Retry the rejoin of ${node}`, does: "Retry now", rest: `${base}/nodes/${encodeURIComponent(node)}/rejoin`, body: {},
      means: "The rejoin command runs again without waiting for the next automatic attempt.",
    };
  }
}

export class JobAction extends Reasoned {
  told({ base, action, value: id }) {
    const [does, means] = action === "resume"
      ? ["Resume job", "The failed step runs again. If the primary has changed, the remaining steps are planned again."]
      : ["Cancel job", "A running restart command or switchover finishes first. A rebuild is interrupted, which leaves its node stopped."];
    return { title: does, does, means, rest: `${base}/jobs/${id}/${action}`, body: {} };
  }
}
