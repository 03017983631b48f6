// Chart time ranges, their URL parameters, and chart data conversion. Pure.

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** Relative ranges: label and length. */
export const RANGES = { hour: ["Hour", HOUR_MS], day: ["Day", DAY_MS], week: ["Week", 7 * DAY_MS], month: ["Month", 30 * DAY_MS] };

/** Zoom limit. Raw samples are one second apart. */
const SHORTEST_MS = 60_000;
const LONGEST_MS = 3_660 * DAY_MS;

/** @returns { name, from, to } in ms, with a null name for an absolute range; null if the URL has no range */
export function asked(search, now) {
  const address = new URLSearchParams(search);
  const [from, to] = [Date.parse(address.get("from")), Date.parse(address.get("to"))];
  // An oversized range keeps its most recent part.
  if (from < to) return within({ from: Math.max(from, to - LONGEST_MS), to });
  const name = address.get("range");
  return Object.hasOwn(RANGES, name ?? "") ? named(name, now) : null;
}

export const named = (name, now) => ({ name, from: now - RANGES[name][1], to: now });

/** Returns the query string with the given range; null removes it. */
export function written(search, range) {
  const address = new URLSearchParams(search);
  for (const key of ["range", "from", "to"]) address.delete(key);
  if (range?.name) address.set("range", range.name);
  else if (range) for (const key of ["from", "to"]) address.set(key, new Date(range[key]).toISOString());
  return address.toString();
}

const within = ({ from, to }) => {
  const length = Math.min(LONGEST_MS, Math.max(SHORTEST_MS, to - from));
  const middle = (from + to) / 2;
  return length === to - from ? { name: null, from, to } : { name: null, from: middle - length / 2, to: middle + length / 2 };
};

/** Scales a range around its center, without extending into the future. */
export function zoomed({ from, to }, times, now) {
  const next = within({ from: (from + to) / 2 - ((to - from) * times) / 2, to: (from + to) / 2 + ((to - from) * times) / 2 });
  return shifted(next, 0, now);
}

/** Shifts a range by a fraction of its length, without extending into the future. */
export function shifted({ from, to }, share, now) {
  const by = Math.min((to - from) * share, now - to);
  return { name: null, from: from + by, to: to + by };
}

/**
 * Times in seconds and one column for each chart, as uPlot takes them: null where a chart has a gap, undefined where
 * only another one has a point.
 *
 * @param charts as GET /clusters/CLUSTER/nodes/NODE/samples answers
 * @param value takes the number out of a point; null where it was not known
 */
export function columns(charts, value) {
  const newest = Math.max(...charts.flatMap(({ points }) => points.slice(-1).map(({ at }) => Date.parse(at))));
  const lines = charts.map((chart) => broken(chart, value, newest));
  const times = [...new Set(lines.flatMap((line) => [...line.keys()]))].sort((a, b) => a - b);
  return [times, ...lines.map((line) => times.map((seconds) => line.get(seconds)))];
}

/** Steps without a sample have no point: the line breaks off there. */
function broken({ points, step_ms: step }, value, newest) {
  const line = new Map();
  let before = null;
  for (const point of points) {
    const at = Date.parse(point.at);
    if (before !== null && at - before > step * 1.5) line.set((before + step) / 1000, null);
    line.set(at / 1000, value(point));
    before = at;
  }
  // Keeps the legend from showing the last value of an ended line as current.
  if (Number.isFinite(line.get(before / 1000)) && newest - before > step * 1.5) line.set((before + step) / 1000, null);
  return line;
}

/** Returns a column's value at the cursor's index, or its latest value without a cursor; null in a gap. */
export const legendValue = (column, cursor) => column?.findLast((value, index) => value !== undefined && index <= (cursor ?? index)) ?? null;

/** The longest delay of all; null where none was known. */
export function longest(charts) {
  let found = null;
  for (const { node, points } of charts) {
    for (const { at, lag_ms: lag } of points) if (lag && lag.max > (found?.ms ?? -1)) found = { node, at, ms: lag.max };
  }
  return found;
}
