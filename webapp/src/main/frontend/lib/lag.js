// Describes a standby's lag from the server's analysis. Pure.
import { bytes, duration, moment } from "./format.js";
import { nodeLook } from "./words.js";

/** The stages that WAL passes through, in order. */
export const STAGES = [
  { field: "send_bytes", label: "Send", meaning: "not yet sent" },
  { field: "write_bytes", label: "Write", meaning: "sent, not yet written" },
  { field: "flush_bytes", label: "Flush", meaning: "written, not yet on disk" },
  { field: "replay_bytes", label: "Replay", meaning: "on disk, not yet replayed" },
];

export const lagLook = ({ cause, label }) => ({ word: `Lag: ${cause === "UNKNOWN" ? "Unknown cause" : label}`, icon: "lagging", tone: "warning" });

/** A delay from recovery_min_apply_delay is usually intended. */
export const lagNeedsAttention = ({ state, lag_analysis: analysis }) => state === "LAGGING" && Boolean(analysis) && analysis.cause !== "REPLAY_DELAYED";

export const lagAmount = ({ name, lag_ms: ms, lag_bytes: size }) => `${name} is ${duration(ms)} (${bytes(size)}) behind.`;

/** Returns a standby's WAL removal forecast from the readiness response, if it has one. */
export const walRemovalOf = (item, name) => item?.wal_removal?.find(({ node }) => node === name);

const DAY_MS = 86_400_000;

export const walRemovalIsUrgent = ({ state, remaining_ms: ms }) => state !== "RETAINED" || (ms ?? Infinity) < DAY_MS;

/** Returns the SQL that lets replay continue, to run on the standby; null if there is none. */
export function lagStatement({ cause, blockers = [] }) {
  if (cause === "REPLAY_PAUSED") return "SELECT pg_wal_replay_resume();";
  return blockers.map(({ pid }) => `SELECT pg_terminate_backend(${pid});`).join("\n") || null;
}

/**
 * Describes the current lag of standbys. Their live state decides, because the stored samples are older.
 * @param standbys each with the `onset` of its lag, if that is stored yet
 * @returns [{ text, warns }]
 */
export function lagSentences(standbys, now) {
  const lags = ({ state, streaming, lag_analysis: analysis }) => state === "LAGGING" || (streaming && Boolean(analysis));
  const lagging = standbys.filter(lags).map(({ name, state, onset }) => {
    if (!onset || state !== "LAGGING") return `${name} is lagging.`;
    // The start is known only to the minute.
    const minutes = Math.floor((now - Date.parse(onset.since)) / 60_000);
    const lasted = minutes > 1 ? ` (about ${duration(minutes * 60_000).replace(/ 0 s$/, "")})` : "";
    return `${name} has been lagging since ${onset.at_least ? "before " : ""}${moment(onset.since, now).slice(0, -3)}${lasted}, more than ${duration(onset.limit)} behind.`;
  });
  const absent = standbys.filter(({ streaming }) => !streaming).map(({ name, state }) => `${name} (${nodeLook(state).word})`);
  return [
    ...lagging.map((text) => ({ text, warns: true })),
    absent.length > 0 && { text: `Not seen streaming: ${absent.join(", ")}.`, warns: true },
    lagging.length === 0 && standbys.some(({ state }) => state === "STREAMING") && { text: "The streaming standbys shown here are not lagging.", warns: false },
  ].filter(Boolean);
}
