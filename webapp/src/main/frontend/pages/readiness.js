// Which clusters could be failed over now, and what the others need.

import { start } from "../frame/frame.js";
import { place } from "../lib/dom.js";
import { checklist } from "../parts/checklist.js";
import { members } from "../parts/group.js";
import { fleet } from "../parts/readiness.js";
import { losses, WhatIf } from "../parts/what-if.js";

start({ draw() {} });
new WhatIf("/readiness", place("readiness"), fleet);
new WhatIf("/readiness/regions", place("regions"), losses);
new WhatIf("/group", place("group"), members);
// A role on single clusters gets no checklist. Each request predicts three failures of every cluster.
if (place("checklist")) new WhatIf("/checklist", place("checklist"), checklist, 30_000);
