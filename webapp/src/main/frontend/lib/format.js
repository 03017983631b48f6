// Formats numbers and times for display.

import { h } from "./dom.js";
import { setting } from "./settings.js";

const NONE = "–";

/** 0 B, 512 B, 16.4 kB, 3.1 MB: 1 kB is 1024 bytes, as in PostgreSQL. */
export function bytes(value) {
  if (value === null || value === undefined) return NONE;
  let amount = value;
  for (const unit of ["B", "kB", "MB", "GB", "TB"]) {
    if (amount < 1024 || unit === "TB") return `${short(amount, unit === "B")} ${unit}`;
    amount /= 1024;
  }
  return NONE;
}

/** 0.4 ms, 143 ms, 2.5 s, 3 min 20 s, 4 h 5 min. */
export function duration(ms) {
  if (ms === null || ms === undefined) return NONE;
  if (ms < 1000) return `${short(ms)} ms`;
  const seconds = ms / 1000;
  if (seconds < 60) return `${short(seconds)} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return both(minutes, "min", Math.floor(seconds % 60), "s");
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? both(hours, "h", minutes % 60, "min") : both(Math.floor(hours / 24), "d", hours % 24, "h");
}

/** Tick intervals for duration axes. Whole units keep labels short enough to avoid clipping. */
export const ROUND_MS = [
  ...[0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500],
  ...[1, 2, 5, 10, 20, 60, 120, 300, 600, 1_200, 3_600, 7_200, 10_800, 21_600, 43_200].map((seconds) => seconds * 1000),
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500].map((days) => days * 86_400_000),
];

const both = (many, unit, rest, smaller) => `${many} ${unit}${rest === 0 ? "" : ` ${rest} ${smaller}`}`;

/** As {@link duration}, without fractions of a millisecond: 143 ms, 2.5 s. */
export const millis = (ms) => duration(ms && Math.round(ms));

/** How long ago, in whole steps so that it does not flicker. */
export function ago(at, now) {
  if (!at) return "never";
  const seconds = Math.max(0, Math.floor((now - Date.parse(at)) / 1000));
  if (seconds < 2) return "now";
  return `${seconds < 60 ? `${seconds} s` : duration(seconds * 1000)} ago`;
}

/** How long until something is, in whole steps. */
export function until(at, now) {
  const left = Math.floor((Date.parse(at) - now) / 1000);
  return left <= 0 ? "now" : `in ${duration(left < 3600 ? left * 1000 : Math.floor(left / 60) * 60_000)}`;
}

/** Formats a time for a datetime-local input. */
export const field = (at) => stamp(at).slice(0, 19).replace(" ", "T");

const two = (number) => String(number).padStart(2, "0");

const inUtc = () => setting("zone") === "utc";

/**
 * Splits a time into parts in the preferred zone. Shifting by an offset would be wrong around daylight saving
 * changes.
 */
function parts(at) {
  const date = new Date(at);
  const read = (part) => date[`get${inUtc() ? "UTC" : ""}${part}`]();
  return { year: read("FullYear"), month: read("Month") + 1, day: read("Date"), hours: read("Hours"), minutes: read("Minutes"), seconds: read("Seconds"), millis: read("Milliseconds") };
}

const dayOf = ({ year, month, day }) => [year, month, day].map(two).join("-");

/** 24 Nov, and with the year when that is asked for. */
const named = (at, year) => new Date(at).toLocaleDateString("en-GB", { day: "numeric", month: "short", year, timeZone: inUtc() ? "UTC" : undefined });

/** The time of day: 03:14:07, or with milliseconds. */
export function clock(at, withMillis = false) {
  const { hours, minutes, seconds, millis: ms } = parts(at);
  const time = [hours, minutes, seconds].map(two).join(":");
  return withMillis ? `${time}.${String(ms).padStart(3, "0")}` : time;
}

/** The day and the month: 24 Nov. */
export const day = (at) => named(at);

/** As {@link clock}, with the day when it is not today, and the year when it is another one. */
export function moment(at, now, withMillis = false) {
  const [date, today] = [parts(at), parts(now)];
  if (dayOf(today) === dayOf(date)) return clock(at, withMillis);
  return `${named(at, today.year === date.year ? undefined : "numeric")} ${clock(at, withMillis)}`;
}

/**
 * Formats a full timestamp in the preferred zone: 2026-11-24 03:14:07.
 * @param exact adds milliseconds and the UTC offset: 2026-11-24 03:14:07.123 +01:00
 */
export function stamp(at, exact = false) {
  const zone = inUtc() ? " UTC" : exact ? ` ${offset(new Date(at))}` : "";
  return `${dayOf(parts(at))} ${clock(at, exact)}${zone}`;
}

function offset(date) {
  const minutes = -date.getTimezoneOffset();
  return `${minutes < 0 ? "-" : "+"}${two(Math.floor(Math.abs(minutes) / 60))}:${two(Math.abs(minutes) % 60)}`;
}

/** Cache key for {@link moment}. It changes with the time zone and the date. */
export const calendar = (now) => `${setting("zone")} ${dayOf(parts(now))}`;

/** Renders a time in the preferred zone, with UTC as its tooltip. */
export const time = (at, now, withMillis = false) =>
  h("time", { datetime: at, title: utc(at) }, moment(at, now, withMillis));

/** 2026-11-24 03:14:07.123 UTC */
export const utc = (at) => new Date(at).toISOString().replace("T", " ").replace("Z", " UTC");

/** Renders a relative time that {@link age} keeps current. */
export const since = (at, now) => h("time", { "data-ago": at ?? "", datetime: at, title: at ? utc(at) : null }, ago(at, now));

/** Refreshes every {@link since} element on the page. */
export function age(now) {
  for (const element of document.querySelectorAll("[data-ago]")) {
    const text = ago(element.dataset.ago, now);
    if (element.firstChild?.data !== text) element.textContent = text;
  }
}

export const plural = (count, word) => `${count.toLocaleString("en")} ${word}${count === 1 ? "" : "s"}`;

function short(value, whole = false) {
  if (whole || value >= 100 || Number.isInteger(value)) return String(Math.round(value));
  return value.toFixed(1);
}

/** Appends a period unless the text already ends a sentence. */
export const ended = (reason) => (/[.!?]$/.test(reason) ? reason : `${reason}.`);

/** Capitalizes a message, unless it starts with one of the given names. */
export const capitalized = (text, names) => (names.includes(text.split(/[\s:,']/, 1)[0]) ? text : text.charAt(0).toUpperCase() + text.slice(1));

/** Turns an id, such as an event type or an alert kind, into words: node.state_changed becomes "node state changed". */
export const words = (id) => id.replace(/[._-]/g, " ");

/** An example must stay as it has to be typed. */
const ISO_TIME = /(?<!such as )\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g;

/** Formats the timestamps in a message from the server, which does not know the user's time zone. */
export const readableTimes = (text) => text?.replace(ISO_TIME, (at) => (Number.isNaN(Date.parse(at)) ? at : stamp(at)));
