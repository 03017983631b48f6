// The "Add a standby" guide.

import { start } from "../frame/frame.js";
import { place } from "../lib/dom.js";
import { ask } from "../lib/links.js";
import { standbyCommand } from "../lib/setup-command.js";
import { revealErrors } from "../parts/form-errors.js";
// Handles the Copy buttons.
import "../parts/readiness.js";

start();
const command = place("setup-command");
if (command) {
  showCommand();
  showVersion();
  place("form").addEventListener("input", showCommand);
  // Enter in the host field must not press the hidden button of the manual steps.
  place("form").addEventListener("keydown", (event) => {
    if (event.key === "Enter" && event.target.matches("input") && !place("manual").open) event.preventDefault();
  });
  if (place("form").querySelector(".ui-message-error, .ui-messages-error")) place("manual").open = true;
  revealErrors();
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
