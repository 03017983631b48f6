// A short list of incidents, for the overview and a cluster's history.

import { h, showList } from "../lib/dom.js";
import { calendar, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { headline, kindLabel } from "../lib/incidents.js";
import { incidentPath } from "../lib/links.js";
import { incidentLook } from "../lib/words.js";
import { figures } from "./banners.js";

export function incidentList(holder, incidents, now, emptyText = "No incidents yet. Failovers appear here with their outage and data loss.") {
  if (incidents.length === 0) {
    showList(holder, [emptyText], String, String, (text) => h("li", { class: "nothing" }, text));
    return;
  }
  const today = calendar(now);
  showList(holder, incidents, ({ id }) => id, (incident) => [incident, today, incidentLook(incident, now).word, headline(incident)], (incident) =>
    h(
      "li",
      { "data-incident": incident.state },
      h("span", { class: "row" }, badge(incidentLook(incident, now)), h("span", null, kindLabel(incident)), h("span", { class: "quiet" }, time(incident.started_at, now)), figures(incident)),
      h("a", { href: incidentPath(incident.id) }, headline(incident)),
    ));
}
