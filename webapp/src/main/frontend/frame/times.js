// Converts server-rendered UTC times to the user's time zone. Printouts keep UTC.

import { h, show } from "../lib/dom.js";
import { stamp, utc } from "../lib/format.js";

export function startTimes() {
  write();
  addEventListener("preferred", write);
}

function write() {
  for (const element of document.querySelectorAll("time.utc[datetime]:not([datetime=''])")) {
    const at = element.dateTime;
    element.title = utc(at);
    show(element, h("span", { class: "on-screen" }, stamp(at, true)), h("span", { class: "on-paper" }, utc(at)));
  }
}
