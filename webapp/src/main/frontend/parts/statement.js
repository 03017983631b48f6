// A command with a button that copies it.
import { h, on } from "../lib/dom.js";

/** The button keeps its confirmation across renders, until the command changes. */
export const copyable = (command, node) =>
  h(
    "div",
    { class: "statement", "data-key": `${node} ${command}` },
    h("code", null, command),
    h("button", { type: "button", class: "button", "data-do": "copy", "data-foreign": true, title: node ? `To run on ${node}` : null }, "Copy"),
  );

on("click", "[data-do=copy]", async (button) => {
  if (!navigator.clipboard) {
    // Browsers give it to pages over TLS and from this machine alone.
    getSelection().selectAllChildren(button.previousElementSibling);
    return;
  }
  await navigator.clipboard.writeText(button.previousElementSibling.textContent);
  button.textContent = "Copied";
});
