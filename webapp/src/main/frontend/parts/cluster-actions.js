// The menus and dialogs of the cluster page.

import { deeds } from "../lib/deeds.js";
import { h, on } from "../lib/dom.js";
import { path } from "../lib/links.js";
import { maintained } from "../lib/nodes.js";
import { mayAct, mayChange } from "../lib/rights.js";
import { actionLink } from "./action-link.js";
import { SetSwitchover } from "./appointments.js";
import { DismissArchiveGap } from "./archive-gap.js";
import { Maintenance, Pause, TakeOver } from "./hands-off.js";
import { AcceptNoArchiving } from "./no-archiving.js";
import { menu } from "./menu.js";
import { Order } from "./order.js";

const WRITERS = new Set(["PRIMARY", "STRAY", "FENCED"]);
const JOB_DIALOGS = { rejoin: "rejoin", rebuild: "rebuild", rewind: "rewind", "resume-job": "resume" };

const button = ({ does, word, title, node }) => h("button", { type: "button", class: "button", "data-do": does, "data-key": does, "data-node": node, title }, word);

/** Renders the switchover, which is the routine action, and a menu with the others. */
export function clusterActions(cluster, policy) {
  const { name, primary, nodes } = cluster;
  const [switchover, ...others] = mayAct(name) ? deeds(cluster, policy).map(button) : [];
  return [
    switchover,
    menu(`Actions for ${name}`, [
      ...others,
      mayAct() && h("button", { type: "button", class: "button", "data-do": "silence-cluster", "data-key": "silence", value: name }, "Silence alerts …"),
      mayAct() && h("a", { class: "button", href: path(`/simulate?target=${encodeURIComponent(`node:${name}/${primary ?? nodes[0]?.name}`)}`) }, "Simulate …"),
      mayChange() && actionLink(name, { inventory: "/standby", word: "Add a standby" }),
      actionLink(name, { inventory: "", word: "Edit" }),
    ]),
  ];
}

export function nodeActions(cluster, node) {
  const operations = [
    ["STREAMING", "LAGGING"].includes(node.state) && { does: "switchover", word: "Switch over to this node …" },
    { does: "maintenance", word: maintained(node) ? "End maintenance …" : "Maintenance …" },
    node.name !== cluster.primary && { does: "rebuild", word: "Rebuild …" },
  ];
  return menu(`Actions for ${node.name}`, [
    ...operations.map((operation) => operation && mayAct(cluster.name) && button({ ...operation, node: node.name })),
    actionLink(cluster.name, { inventory: `/nodes/${encodeURIComponent(node.name)}`, word: "Edit" }),
  ]);
}

/** Lists the standby clusters that could take over. The dry run shows whether one belongs to this cluster. */
function standbyClusters({ cluster, definition, state }) {
  if (!definition?.patroni && !definition?.cloudnativepg) return [];
  const isStandby = ({ nodes }) => nodes.some((node) => node.streaming) && !nodes.some((node) => WRITERS.has(node.state));
  return state.clusters.filter((other) => other.name !== cluster.name && isStandby(other) && mayAct(other.name)).map(({ name }) => name);
}

/**
 * Creates the dialogs, and opens the one that the URL requests, as in ?do=maintenance&node=billing-2.
 * @param view returns the current { cluster, definition, state }
 */
export function startDialogs(view, jobs) {
  const cluster = () => view().cluster;
  const dialogs = {
    switchover: new Order("switchover", cluster, () => standbyClusters(view())),
    ...Object.fromEntries(["failover", "adopt", "commit-alone", "drill"].map((kind) => [kind, new Order(kind, cluster)])),
    set: new SetSwitchover(cluster), pause: new Pause(cluster), maintenance: new Maintenance(cluster), "take-over": new TakeOver(cluster),
    "dismiss-archive-gap": new DismissArchiveGap("dismiss-archive-gap", cluster),
    "accept-no-archiving": new AcceptNoArchiving("accept-no-archiving", cluster),
    ...Object.fromEntries(Object.entries(JOB_DIALOGS).map(([does, action]) => [does, { open: (subject) => subject && jobs.open(cluster(), action, subject) }])),
  };
  on("click", Object.keys(dialogs).map((does) => `[data-do=${does}]`).join(), ({ dataset }, event) => {
    event.preventDefault();
    dialogs[dataset.do].open(dataset.node);
  });

  const query = new URLSearchParams(location.search);
  const [does, node] = [query.get("do"), query.get("node") ?? undefined];
  if (does === null) return;
  for (const key of ["do", "node"]) query.delete(key);
  history.replaceState(null, "", `${location.pathname}${query.size > 0 ? `?${query}` : ""}${location.hash}`);
  if (Object.hasOwn(dialogs, does) && mayAct(cluster().name)) dialogs[does].open(node);
}
