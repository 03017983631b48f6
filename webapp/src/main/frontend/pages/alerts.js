// Alerts page.

import { start } from "../frame/frame.js";
import { place } from "../lib/dom.js";
import { alerts, startAlerts } from "../parts/alerts.js";
import { WhatIf } from "../parts/what-if.js";

start({ draw() {} });
const asked = new WhatIf("/alerts", place("alerts"), alerts);
startAlerts(asked);
