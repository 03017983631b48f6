// The "Add a standby" guide.

import { start } from "../frame/frame.js";
import { place } from "../lib/dom.js";
import { ask } from "../lib/links.js";
import { standbyCommand } from "../lib/setup-command.js";
// Handles the Copy buttons.
import "../parts/readiness.js";

start();
const command = place("setup-command");
if (command) {
  showCommand();
  showVersion();
  place("form").addEventListener("input", showCommand);
  if (place("form").querySelector(".ui-message-error, .ui-messages-error")) place("manual").open = true;
}

function showCommand() {
  const value = (name) => place(`form:${name}`).value.trim();
  command.textContent = standbyCommand(command.dataset.clusterName, { host: value("host"), port: value("port"), region: value("region") });
}

/** Keeps the general wording if the primary cannot be queried. */
async function showVersion() {
  const label = place("postgres-version");
  const { items } = await ask(`/clusters/${encodeURIComponent(command.dataset.clusterName)}/versions`).catch(() => ({ items: [] }));
  const version = items.find(({ node }) => node === label.dataset.primary)?.version;
  if (version) label.textContent = `PostgreSQL ${parseInt(version, 10)}`;
}
