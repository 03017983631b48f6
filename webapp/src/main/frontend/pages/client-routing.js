// The client routing forms, with the live state of what they declare.

import { start } from "../frame/frame.js";
import { h, place } from "../lib/dom.js";
import { clients } from "../parts/clients.js";

start();
const routing = place("routing");
// This page has no Connect panel, so that part goes to a detached element.
if (routing) clients(routing.dataset.clusterName, routing, h("div"))({ poolers: true });
