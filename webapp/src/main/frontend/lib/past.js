// Reads and writes the time of a historical view: ?at=2026-11-24T12:00:00Z.

/** Pages without a historical view ignore the parameter. */
const address = () => (globalThis.document?.documentElement.dataset.travels === "true" ? location.search : "");

/** Returns the selected time as text and epoch ms (NaN if invalid), or null for the live view. */
export function asOf(search = address()) {
  const text = new URLSearchParams(search).get("at");
  return text === null ? null : { text, ms: Date.parse(text) };
}

/** Adds the selected time to a link. */
export function kept(path, search) {
  const past = asOf(search);
  return past ? `${path}?at=${encodeURIComponent(past.text)}` : path;
}

/** Converts a datetime-local value in the given zone to ISO 8601. Returns null if it is invalid. */
export function written(value, zone) {
  const at = new Date(zone === "utc" ? `${value}Z` : value);
  return Number.isNaN(at.getTime()) ? null : at.toISOString();
}
