// User and API key pages: replaces the permissions text field with a picker.

import { start } from "../frame/frame.js";
import { place } from "../lib/dom.js";
import { Grants } from "../parts/grants.js";

// The frame restores unsaved input, so the picker reads its field afterwards.
start({ draw: (state) => grants?.offer(state.clusters.map(({ name }) => name)) });
const field = place("form:grants");
const grants = field && new Grants(field);
