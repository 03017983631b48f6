// Dialogs that start, cancel and resume a rolling restart or a rebuild.

import { h } from "../lib/dom.js";
import { badge } from "../lib/icons.js";
import { overrideFields, overrides } from "./overrides.js";
import { Reasoned } from "./reasoned.js";

const BLOCKED = { word: "Blocked", icon: "down", tone: "failed" };
const NOTE = { word: "Note", icon: "warning", tone: "warning" };

/** A plan checks every host, so it is refreshed less often than other previews. */
const REFRESH_MS = 10_000;

/** Shows the dry run of the request that a subclass returns from request(subject). */
class Planned extends Reasoned {
  told(subject) {
    const request = this.request(subject);
    return { ...request, preview: { rest: request.rest, body: request.body, refreshMs: REFRESH_MS, allows: ({ blockers }) => blockers.length === 0, render: plan } };
  }
}

const plan = ({ steps, blockers, warnings }) =>
  h("div", { class: "rehearsed job-plan" }, h("ol", null, steps.map(({ description }) => h("li", null, description))), blockers.map(line(BLOCKED)), warnings.map(line(NOTE)));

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
  request({ base, action, value: node }) {
    const methods = [["rebuild", "Full copy"], ["rewind", "Rewind if possible"]];
    const rewind = (this.value(`${action}-method`) || action) === "rewind";
    return {
      title: `Rebuild ${node}`, does: rewind ? "Rewind it" : "Replace its data", danger: true, rest: `${base}/nodes/${encodeURIComponent(node)}/rebuild`, body: { rewind },
      means: `The rejoin command stops the node, ${rewind ? "saves its diverged WAL, rewinds it" : "restores a backup or copies the primary"}, and starts the node as a standby.`,
      fields: [choice(`${action}-method`, "Method", action === "rewind" ? methods.toReversed() : methods)],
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
