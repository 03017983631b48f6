// Region operation page: progress per cluster, with pause, resume and retry controls.

import { soon, start } from "../frame/frame.js";
import { h, on, place, show } from "../lib/dom.js";
import { duration, millis, time } from "../lib/format.js";
import { ask, regionPath, subject } from "../lib/links.js";
import { mayAct } from "../lib/rights.js";
import { confirmed } from "../parts/confirmation.js";
import { begun, changes, choices, CONSEQUENCES, members, moveBadge, moveTitle, period } from "../parts/moves.js";

const id = encodeURIComponent(subject());
/** Retry delay until the first successful load. */
const UNKNOWN_MS = 5_000;

let told = null;
let refused = null;

function draw(state, now) {
  show(place("refused"), refused && h("p", { class: "ui-messages-error", role: "alert" }, refused));
  if (!told) return;
  const { move } = told;
  const ended = move.ended_at !== null;
  show(place("title"), moveTitle(move));
  show(place("badges"), moveBadge(move));
  const [before, after] = begun(move);
  show(place("when"), before, time(move.ordered_at, now), after);
  show(place("actions"), ...(mayAct() ? choices(move).map((what) => act(what, ...ACTS[what])) : []), ended && act("print", "Print", "Print this report"), move.regions.map((code) => h("a", { class: "button", href: regionPath(code) }, `Region ${code}`)));
  show(
    place("figures"),
    figure("Moved", `${told.moved} of ${move.clusters.length}`),
    figure("Not moved", told.left),
    figure(changes(told) ? "Longest outage so far" : "Longest outage", millis(told.longest_ms)),
    figure("Last cluster writable after", millis(told.last_writable_ms)),
    figure(ended ? "Duration" : "Running for", duration(Math.max(0, (ended ? Date.parse(move.ended_at) : now) - Date.parse(move.ordered_at)))),
  );
  show(place("clusters"), move.clusters.length > 0 ? members(told, state.incidents, now) : h("p", { class: "nothing" }, NONE[move.kind]));
}

const figure = (name, value) => h("div", { class: "counter", "data-key": name }, h("dt", null, name), h("dd", null, h("b", null, String(value))));

const ACTS = {
  pause: ["Pause", "Starts no new switchovers. Running switchovers finish"],
  resume: ["Resume"],
  end: ["Stop …", "Queued clusters are not moved"],
  retry: ["Retry …", "Retries clusters that were not moved or whose primary has returned to the region"],
};

/** Empty states by operation kind. */
const NONE = {
  EVACUATE: "The region had no primaries to move.",
  RETURN: "No primaries to move. They are already back, or another operation is moving them.",
};

const act = (what, word, title) => h("button", { type: "button", class: "button strong", "data-do": what, "data-key": what, title }, word);

function learn(answer) {
  told = answer;
  refused = null;
  soon();
}

function refuse({ message }) {
  refused = message;
  soon();
}

on("click", "[data-do=pause], [data-do=resume], [data-do=end], [data-do=retry]", async ({ dataset: { do: action } }, { detail: clicks }) => {
  // The second click of a double-click would repeat the action, or undo it with the button that replaced this one.
  if (clicks > 1 || (CONSEQUENCES[action] && !(await confirmed(CONSEQUENCES[action])))) return;
  ask(`/moves/${id}/${action}`, { method: "POST" }).then(learn, refuse);
});

on("click", "[data-do=print]", () => print());

start({ draw });

/** Polls the queue state. Incident phases arrive over the WebSocket. */
async function watch() {
  const seen = !document.hidden && !document.body.classList.contains("frozen");
  if (!told || (changes(told) && seen)) await ask(`/moves/${id}`).then(learn, refuse);
  setTimeout(watch, told ? period(told) : UNKNOWN_MS);
}

watch();
