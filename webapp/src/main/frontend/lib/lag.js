// Describes a standby's lag from the server's analysis. Pure.
import { bytes, duration } from "./format.js";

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
