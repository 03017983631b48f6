// The data loss review on the incident page.

import { h, on, place, show } from "../lib/dom.js";
import { bytes, plural, time } from "../lib/format.js";
import { ask } from "../lib/links.js";
import { mayAct } from "../lib/rights.js";

/** Renders the review, or the form while one is due. */
export function lossReview(incident, now) {
  const { id, loss_unreviewed: due, loss_review: review } = incident;
  const card = place("loss-review");
  const wasHidden = card.hidden;
  card.hidden = !due && !review;
  if (card.hidden) return;
  card.classList.toggle("edge-failed", due);
  const form = place("loss-review-form");
  form.dataset.id = id;
  // Keeps an unsent note visible if another user reviews first.
  form.hidden = !mayAct() || (!due && place("loss-review-note").value === "");
  show(place("loss-review-status"), review ? completed(review, now) : pending(incident));
  // The browser could not scroll to the anchor while the card was hidden.
  if (wasHidden && location.hash === "#loss-review") card.scrollIntoView({ block: "nearest" });
}

const completed = ({ by, at, note }, now) =>
  h("blockquote", { class: "note" }, h("p", null, note), h("footer", { class: "quiet" }, `Reviewed by ${by.name}, `, time(at, now, true)));

const pending = ({ new_primary: primary, rpo_bytes: missing, lost_transactions: transactions, loss_limit_bytes: limit }) =>
  h("p", null,
    h("b", null, "Acknowledged commits may have been lost. "),
    transactions > 0 ? `${primary} lacks at least ${plural(transactions, "transaction")} of the former primary. `
      : missing > 0 ? `${primary} lacked at least ${bytes(missing)} of WAL when it was promoted. ` : `It could not be verified that ${primary} had all of them when it was promoted. `,
    limit > 0 && `The lease gate kept the loss within ${bytes(limit)} of WAL. `,
    place("lost").hidden ? "Check your application's latest writes. " : ["Check the ", h("a", { href: "#lost" }, "lost transactions"), ". "],
    !mayAct() && "An operator or admin must review the loss.");

on("submit", "#loss-review-form", async (form, event) => {
  event.preventDefault();
  const button = form.querySelector("button");
  const body = JSON.stringify({ note: place("loss-review-note").value });
  button.disabled = true;
  show(place("loss-review-error"));
  try {
    await ask(`/incidents/${form.dataset.id}/loss-review`, { method: "POST", headers: { "Content-Type": "application/json" }, body });
    form.reset();
  } catch (error) {
    show(place("loss-review-error"), h("span", { class: "ui-message-error" }, error.message));
  } finally {
    button.disabled = false;
  }
});
