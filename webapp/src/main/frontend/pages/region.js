// Region page: nodes, metrics, evacuation, failback and the impact of a region failure.

import { isFrozen, moment, soon, start } from "../frame/frame.js";
import { h, on, place, show } from "../lib/dom.js";
import { regionsOf } from "../lib/fleet.js";
import { plural, time } from "../lib/format.js";
import { badge } from "../lib/icons.js";
import { ask, path, subject } from "../lib/links.js";
import { asOf } from "../lib/past.js";
import { mayAct, mayChange, seesAll } from "../lib/rights.js";
import { nodeLook } from "../lib/words.js";
import { confirmed } from "../parts/confirmation.js";
import { watchGroup } from "../parts/group.js";
import { LinkTable } from "../parts/link-table.js";
import { CONSEQUENCES, current, moveBadge, MoveOrder, movePath, moveTitle } from "../parts/moves.js";
import { nodeTable } from "../parts/node-table.js";
import { RangeCharts } from "../parts/range-charts.js";
import { simulatedBadge } from "../parts/simulations.js";
import { tags } from "../parts/tags.js";
import { dark, WhatIf } from "../parts/what-if.js";

const code = subject();
const network = asOf() ? null : new LinkTable(soon, isFrozen);
const nodes = nodeTable(place("nodes-table"), "Cluster");
/** The region's nodes, highest lag first. */
let standing = [];
const ranges = new RangeCharts(place("ranges"), { own: () => standing, now: moment, past: Boolean(asOf()) });
/** Polling interval for region operations. */
const AGAIN_MS = 5_000;
/** Operations on this region, newest first; null until loaded, or if the user cannot see all clusters. */
let moves = null;
let refused = null;
let group = null;

const isFailed = ({ node }) => nodeLook(node.state).tone === "failed";

function draw(state, now) {
  const here = regionsOf(state, group).find(({ region }) => region.code === code);
  if (!here) {
    show(place("about"), "This region is no longer in the inventory.");
    return;
  }
  const { region, look, simulated } = here;
  show(place("badges"), badge(look), simulated.map((fault) => simulatedBadge({ simulated: fault })));
  show(place("tags"), tags(region.tags));
  const closing = moves?.find(({ closed }) => closed);
  const inside = closing?.ended_at ? here.nodes.filter(({ node, cluster }) => cluster.primary === node.name).map(({ cluster }) => cluster.name) : [];
  show(place("actions"), ...(moves && mayAct() ? acts(closing, inside) : []), mayAct() && h("a", { class: "button", href: path(`/simulate?target=${encodeURIComponent(`region:${code}`)}`) }, "Simulate …"));
  show(place("about"), `${region.name} · ${position(region)} · failure domain ${region.failure_domain}`);
  show(place("move"), current(moves ?? []).map((move) => h("p", { "data-key": move.id }, moveBadge(move), " ", h("a", { href: movePath(move) }, moveTitle(move)), move.closed && " · The region is closed: no node in it is promoted until you fail back.")), inside.length > 0 && h("p", { class: "doubt" }, `Primaries still in this region: ${inside.join(", ")}.`), refused && h("p", { class: "ui-messages-error", role: "alert" }, refused));
  place("moves-card").hidden = !moves?.length;
  show(place("moves"), (moves ?? []).map((each) => h("li", { "data-key": each.id }, moveBadge(each), " ", h("a", { href: movePath(each) }, moveTitle(each)), " ", time(each.ordered_at, now))));
  show(place("nodes-count"), plural(here.nodes.length, "node"));
  place("nodes-table").hidden = here.nodes.length === 0;
  place("no-nodes").hidden = here.nodes.length > 0;
  nodes(here.nodes.toSorted((a, b) => isFailed(b) - isFailed(a)), now);
  network?.draw((each) => each === code, now);
  // Sorted once, because the order would change every second.
  if (standing.length !== here.nodes.length) standing = [...here.nodes].sort((a, b) => (b.node.lag_ms ?? 0) - (a.node.lag_ms ?? 0)).map(({ node, cluster }) => ({ cluster: cluster.name, node: node.name }));
  ranges.draw(state.clusters);
  domain = { name: region.failure_domain, regions: state.regions.filter(({ failure_domain: theirs }) => theirs === region.failure_domain).length };
  begin();
}

/**
 * Renders the region's action buttons.
 * @param closing the evacuation that closed the region
 * @param inside the clusters whose primaries are still here after it ended
 */
const acts = (closing, inside) => [
  ...(closing ? [act("return", "Fail back …")] : [act("evacuate", "Evacuate …"), act("drill", "Evacuation drill …")]),
  inside.length > 0 && act("retry", "Move remaining primaries …"),
];

const act = (what, word) => h("button", { type: "button", class: "button", "data-do": what, "data-key": what }, word);

const orders = {};
/** The region's failure domain and its size. */
let domain = { name: "", regions: 1 };

on("click", "[data-do=evacuate], [data-do=drill], [data-do=return]", ({ dataset }) => (orders[dataset.do] ??= new MoveOrder(dataset.do, code)).open(dataset.do === "return" && moves.some(({ closed, regions }) => closed && regions.length > 1), domain));

on("click", "[data-do=retry]", async () => {
  const evacuation = moves.find(({ closed }) => closed);
  if (!(await confirmed(CONSEQUENCES.retry))) return;
  ask(`/moves/${evacuation.id}/retry`, { method: "POST" }).then(({ move }) => location.assign(movePath(move)), ({ message }) => {
    refused = message;
    soon();
  });
});

/** Opens the dialog for ?do=evacuate once, as soon as it is known whether the region is closed. */
function begin() {
  const asked = new URLSearchParams(location.search);
  if (!moves || asked.get("do") !== "evacuate") return;
  asked.delete("do");
  history.replaceState(null, "", `${location.pathname}${asked.size > 0 ? `?${asked}` : ""}${location.hash}`);
  place("actions").querySelector("[data-do=evacuate]")?.click();
}

const askMoves = () =>
  Promise.all([ask("/moves"), ask("/moves?kind=LOSS")]).then((answers) => {
    moves = answers.flatMap(({ items }) => items).filter(({ regions }) => regions.includes(code)).sort((a, b) => Date.parse(b.ordered_at) - Date.parse(a.ordered_at));
    soon();
  }, () => {});

const position = ({ latitude, longitude }) =>
  `${Math.abs(latitude).toFixed(2)}° ${latitude < 0 ? "S" : "N"}, ${Math.abs(longitude).toFixed(2)}° ${longitude < 0 ? "W" : "E"}`;

start({ draw });
if (!asOf()) {
  new WhatIf(`/regions/${encodeURIComponent(code)}/explain`, place("dark"), dark);
  watchGroup((latest) => (group = latest), isFrozen);
}
if (!asOf() && seesAll()) {
  askMoves();
  setInterval(() => document.hidden || document.body.classList.contains("frozen") || askMoves(), AGAIN_MS);
}
show(place("no-nodes"), "This region has no nodes. ", mayChange() && [h("a", { href: path("/inventory") }, "Add one to a cluster"), " in the inventory."]);
