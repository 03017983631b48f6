// Inventory pages: copyable SQL, the cluster's readiness, and the timing profile comparison.

import { start } from "../frame/frame.js";
import { h, place, show } from "../lib/dom.js";
import { ask, subject } from "../lib/links.js";
import { profileComparison } from "../parts/profiles.js";
import { listed } from "../parts/readiness.js";
import { WhatIf } from "../parts/what-if.js";

start();
if (place("readiness")) new WhatIf(`/clusters/${encodeURIComponent(subject())}/readiness`, place("readiness"), listed);
if (place("profiles")) {
  ask(`/clusters/${encodeURIComponent(subject())}/profile-comparison`).then(
    (comparison) => show(place("profiles"), profileComparison(comparison)),
    (error) => show(place("profiles"), h("p", { class: "nothing" }, error.message)),
  );
}
