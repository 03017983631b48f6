// Entry point for pages that need only the shared frame.

import { start } from "../frame/frame.js";

start();
