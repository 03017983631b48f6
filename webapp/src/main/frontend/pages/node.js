// Node page: metrics charts.

import { moment, start } from "../frame/frame.js";
import { place } from "../lib/dom.js";
import { RangeCharts } from "../parts/range-charts.js";

const [cluster, , node] = location.pathname.split("/").slice(-3).map(decodeURIComponent);
const ranges = place("ranges") && new RangeCharts(place("ranges"), { own: () => [{ cluster, node }], now: moment });

start({ draw: (state) => ranges?.draw(state.clusters) });
