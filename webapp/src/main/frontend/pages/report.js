// Incident report page. The server renders it; this adds the print button.

import { start } from "../frame/frame.js";
import { on } from "../lib/dom.js";

on("click", "[data-do=print]", () => print());
start();
