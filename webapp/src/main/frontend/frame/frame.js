// Shared page frame: live connection, incident banners, search, shortcuts and display settings.

import { on, place, show } from "../lib/dom.js";
import { age } from "../lib/format.js";
import { running } from "../lib/incidents.js";
import { Link } from "../lib/link.js";
import { asOf } from "../lib/past.js";
import { after, empty } from "../lib/state.js";
import { approvals, heardOfApprovals, startApprovals } from "../parts/approvals.js";
import { banners } from "../parts/banners.js";
import "../parts/menu.js";
import { heardOfAlerts, openAlerts } from "../parts/open-alerts.js";
import { simulations, startSimulations } from "../parts/simulations.js";
import { startStormBrake } from "../parts/storm-brake.js";
import { heardOfRegions, switchedOff } from "../parts/switched-off.js";
import { startDisplay } from "./display.js";
import { startForms } from "./forms.js";
import { startKeys } from "./keys.js";
import { PastLink, pastNotice, pastStatus, startPast } from "./past.js";
import { startSearch } from "./search.js";
import { fresh, linkStatus, notices } from "./status.js";
import { startTimes } from "./times.js";

const title = document.title;
/** The point in time that this page shows; null for the live view. */
const past = asOf();

let state = empty();
/** The state shown while the user has frozen the page. */
let frozen = null;
let link = null;
let drawing = false;
let draw = () => {};

/**
 * Starts the page.
 *
 * @param options.draw is called with the state and the server's time, at most once per frame, after every change
 * @param options.phases whether a running incident is shown with all its phases
 * @param options.banners replaces the function that renders the incident banners
 */
export function start(options = {}) {
  link = past ? new PastLink(past, heard, soon) : new Link(() => (state.epoch ? { epoch: state.epoch, seq: state.seq } : null), heard);
  draw = () => {
    const seen = frozen ?? state;
    const now = moment();
    document.body.classList.toggle("aged", seen.loaded && !past && !fresh(link));
    document.body.classList.toggle("loaded", seen.loaded);
    document.body.classList.toggle("past", Boolean(past));
    show(place("link"), past ? pastStatus() : linkStatus(link, seen, frozen && Date.now() - frozen.frozenAt));
    show(place("notices"), past ? pastNotice(past, link) : [...notices(link, state, frozen), ...switchedOff(seen, now)]);
    show(place("simulations"), simulations(seen, now));
    show(place("approvals"), approvals(now));
    show(place("incidents"), (options.banners ?? banners)(seen, now, options.phases));
    if (!frozen) show(place("open-alerts"), openAlerts());
    if (seen.loaded) options.draw?.(seen, now);
  };
  on("click", "[data-do=freeze], [data-do=unfreeze]", freeze);
  startApprovals(soon);
  startSimulations(soon);
  startStormBrake();
  startPast(past);
  startDisplay();
  startForms();
  startTimes();
  warn();
  // The navigation scrolls horizontally in narrow windows.
  document.querySelector(".bar nav [aria-current=page]")?.scrollIntoView({ block: "nearest", inline: "center" });
  startKeys({ freeze });
  startSearch(() => state, { freeze });
  addEventListener("preferred", soon);
  // Refreshes relative times.
  setInterval(() => {
    if (!frozen) age(moment());
    soon();
  }, 500);
  soon();
}

function heard(message) {
  state = after(state, message);
  heardOfApprovals(message);
  heardOfAlerts(message, past, soon);
  if (!past) heardOfRegions(message, soon);
  warn();
  soon();
}

/** Shows the number of active incidents in the tab title, which stays visible for background tabs. */
function warn() {
  const open = state.incidents.filter(running).length;
  document.title = past ? `Historical view: ${title}` : open > 0 ? `(${open}) ${title}` : title;
}

/** Returns the server time, or the selected time in a historical view. */
export const moment = () => (past ? past.ms : (link?.serverTime() ?? Date.now()));

export const isFrozen = () => frozen !== null;

/** Schedules a render. Calls within one frame are coalesced. */
export function soon() {
  if (drawing) return;
  drawing = true;
  requestAnimationFrame(() => {
    drawing = false;
    draw();
  });
}

/** Freezes or resumes the display. Messages are still applied while it is frozen. */
function freeze() {
  frozen = frozen ? null : { ...state, frozenAt: Date.now() - (past ? 0 : link.age()) };
  document.querySelector("[data-do=freeze]").textContent = frozen ? "Resume updates" : "Freeze updates";
  document.body.classList.toggle("frozen", Boolean(frozen));
  soon();
}
