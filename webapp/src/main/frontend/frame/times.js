// Converts server-rendered UTC times to the user's time zone. Printouts keep UTC.

import { h, show } from "../lib/dom.js";
import { stamp, utc } from "../lib/format.js";
import { setting } from "../lib/settings.js";

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(?::[\d.]+)?Z$/;

/** A time, a request, a form action or the name of a field or setting. */
const LITERAL = /(\d{4}-\d\d-\d\dT\d\d:\d\d(?::[\d.]+)?Z|\b(?:GET|POST|PUT|PATCH|DELETE) \/\S*|\b[a-z][A-Za-z]*Page\.\w+|\b[A-Za-z]+(?:_[A-Za-z\d]+)+\b)/;

export function startTimes() {
  for (const element of document.querySelectorAll("[data-recorded], .ui-message-error-detail")) element.dataset.recorded = element.textContent;
  write();
  addEventListener("preferred", write);
}

/** Returns the IANA name of the user's time zone. */
export const zoneName = () => (setting("zone") === "utc" ? "UTC" : Intl.DateTimeFormat().resolvedOptions().timeZone);

/** Renders a sentence that the server wrote for the API or the log: times in the user's zone, other literals as code. */
export function readable(text) {
  return (text ?? "").split(LITERAL).map((part, index, parts) => {
    if (index % 2 === 0) return part;
    // An example must stay as it has to be typed.
    const time = TIME.test(part) && !Number.isNaN(Date.parse(part)) && !parts[index - 1].endsWith("such as ");
    return time ? h("time", { datetime: part, title: utc(part) }, stamp(part)) : h("code", null, part);
  });
}

function write() {
  for (const element of document.querySelectorAll("time.utc[datetime]:not([datetime=''])")) {
    const at = element.dateTime;
    element.title = utc(at);
    // Only a record of events needs milliseconds.
    const exact = element.closest(".report, #audit") !== null;
    show(element, h("span", { class: "on-screen" }, stamp(at, exact)), h("span", { class: "on-paper" }, utc(at)));
  }
  for (const element of document.querySelectorAll("[data-recorded]")) show(element, readable(element.dataset.recorded));
  for (const field of document.querySelectorAll("input[data-user-zone]")) field.value = zoneName();
}
