// Two-person approval of forced failovers that can lose data: banners and the review dialog.

import { h, on, place, show } from "../lib/dom.js";
import { bytes, clock, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, clusterPath } from "../lib/links.js";
import { Preview } from "../lib/preview.js";
import { mayActSomewhere, mayAct } from "../lib/rights.js";
import { candidate, list } from "./decisions.js";
import { changeNotice, previewContent } from "./preview.js";

const LOOK = { word: "Awaiting approval", icon: "stale", tone: "warning" };

let waiting = [];
let changed = () => {};
let dialog = null;
/** Dialog state: the request, its current dry run, and any error. */
let seen = null;

/** @param soon schedules a render */
export function startApprovals(soon) {
  changed = soon;
  on("click", "[data-do=approval]", (button) => open(button.value), place("approvals"));
}

/** Reloads on operation events, and after a reconnect in case one was missed. */
export function heardOfApprovals({ type, event }) {
  if ((type === "snapshot" || type === "resumed" || event?.type.startsWith("operation.")) && mayActSomewhere()) load();
}

async function load() {
  try {
    ({ items: waiting } = await ask("/approvals"));
    changed();
  } catch {
    // Retried on the next event.
  }
}

export const approvals = (now) =>
  waiting
    .filter(({ approval }) => Date.parse(approval.until) > now)
    .map((operation) =>
      h(
        "article",
        { class: "incident edge-warning", "data-key": operation.id, "data-approval": operation.id },
        h(
          "header",
          null,
          badge(LOOK),
          h("h2", null, "Forced failover of ", h("a", { href: clusterPath(operation.cluster) }, operation.cluster)),
          h("span", { class: "quiet when" }, `expires ${clock(operation.approval.until)}, requested by ${operation.ordered_by.name} `, time(operation.ordered_at, now)),
          mayAct(operation.cluster) && h("button", { type: "button", class: "button strong", "data-do": "approval", value: operation.id }, "Review request"),
        ),
        h("p", { class: "evidence" }, `${operation.reason} (${operation.approval.loss})`),
      ));

function open(id) {
  if (!dialog) {
    dialog = h("dialog", { class: "order", "aria-labelledby": "approval-title", "data-order": "approval" });
    document.body.append(dialog);
    on("input", "[name=reason]", draw, dialog);
    on("click", "[data-do=accept-preview]", () => {
      seen.preview.accept();
      draw();
      dialog.querySelector("[name=reason]").focus();
    }, dialog);
    on("click", "[data-do=approve]", () => answer("approve"), dialog);
    on("click", "[data-do=deny]", () => answer("deny"), dialog);
    on("submit", "form", (form, event) => event.preventDefault(), dialog);
  }
  seen?.preview.stop();
  seen = { id, preview: new Preview(ask, () => dialog.open, draw), sending: false, refused: null, answered: null };
  seen.preview.watch({ rest: `/operations/${id}/approval`, allows: ({ yours, decision }) => !yours && decision.outcome === "FAIL_OVER" });
  show(dialog);
  draw();
  dialog.showModal();
}

const reason = () => dialog.querySelector("[name=reason]")?.value.trim() ?? "";

async function answer(how) {
  const review = seen;
  const { id, preview, sending } = review;
  if (sending) return;
  review.sending = true;
  preview.stop();
  try {
    // A denial is safe whatever has changed.
    await ask(how === "approve" ? preview.bind(`/operations/${id}/approve`) : `/operations/${id}/deny`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({ reason: reason(), bytes_at_risk: preview.value?.bytes_at_risk ?? null }),
    });
    review.answered = how === "approve" ? "Approved. The failover is starting." : "Denied. The failover will not run.";
    load();
  } catch (refusal) {
    review.refused = preview.refused(refusal) ? null : refusal.message;
  }
  review.sending = false;
  draw();
}

function draw() {
  const { preview, refused, answered } = seen;
  const item = preview.value;
  show(
    dialog,
    h("header", null, h("h2", { id: "approval-title" }, `Review the forced failover of ${item?.operation.cluster ?? "a cluster"}`), h("button", { type: "button", class: "button", "data-do": "close" }, "Close")),
    answered
      ? h("p", { role: "status", class: "answered" }, answered)
      : h(
          "form",
          { class: "fields" },
          refused && h("p", { class: "ui-messages-error wide", role: "alert" }, refused),
          h("section", { class: "wide rehearsed", "data-key": "preview", "aria-live": "polite", "aria-label": "Preview" }, previewContent(preview, told)),
          h("div", { class: "field wide" }, h("label", { for: "approval-reason" }, "Reason (required for the audit log)"), h("textarea", { name: "reason", id: "approval-reason", rows: "2", required: true })),
          h(
            "div",
            { class: "buttons wide", "data-key": "buttons" },
            changeNotice(preview),
            h("button", { type: "button", class: "button danger", "data-do": "approve", "data-key": "approve" }, "Approve and accept data loss"),
            h("button", { type: "button", class: "button", "data-do": "deny", "data-key": "deny" }, item?.yours ? "Withdraw request" : "Deny"),
          ),
        ),
  );
  const [approve, deny] = ["approve", "deny"].map((what) => dialog.querySelector(`[data-do=${what}]`));
  if (approve) approve.disabled = !preview.ready || reason() === "";
  if (deny) deny.disabled = reason() === "";
}

const risk = (atRisk) => (atRisk === null || atRisk === undefined ? "unknown" : bytes(atRisk));

function told({ operation, decision, bytes_at_risk: now, grown, yours }) {
  return [
    h("p", null, h("b", null, `Requested by ${operation.ordered_by.name}: ${operation.reason}`)),
    h("p", null, decision.would_promote && decision.outcome === "FAIL_OVER" ? `${decision.would_promote} would become the primary.` : decision.reason),
    h("p", { class: "doubt" }, `Data at risk now: ${risk(now)}. ${decision.loss ?? ""}`),
    grown && h("p", { class: "doubt", role: "alert" }, `The data at risk has increased from ${risk(operation.approval.bytes_at_risk)} since the request.`),
    yours && h("p", { class: "quiet" }, "You cannot approve your own request. Another user must approve it, or you can withdraw it."),
    h("p", { class: "quiet" }, `The request expires at ${clock(operation.approval.until)}.`),
    ...(list("Candidates (best first)", decision.candidates, candidate) || []),
  ];
}
