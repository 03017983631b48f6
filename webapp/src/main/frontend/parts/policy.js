// Read-only view of a cluster's policy.

import { h } from "../lib/dom.js";
import { bytes, duration, plural } from "../lib/format.js";
import { path } from "../lib/links.js";
import { mayChange } from "../lib/rights.js";

const kept = (days) => (days === 0 ? "installation default" : `at least ${plural(days, "day")}`);

const KNOWN = {
  automatic_failover: ["Automatic failover", (value) => (value ? "on" : "off")],
  profile: ["Timing profile", String],
  shutdown_grace_ms: ["Shutdown grace period", duration],
  data_loss_delay_ms: ["Data loss delay", duration],
  silence_limit_ms: ["Unresponsive timeout", duration],
  observers_required: ["Instances that must agree", (value) => plural(value, "instance")],
  max_loss_bytes: ["Maximum data loss", (value) => (value === 0 ? "none" : bytes(value))],
  cool_down_ms: ["Cool-down", duration],
  warm_up_ms: ["Warm-up", duration],
  probe_interval_ms: ["Probe interval", duration],
  lag_warning_ms: ["Lag warning", duration],
  region_order: ["Preferred regions", (value) => (value.length === 0 ? "no preference" : value.join(", "))],
  home: ["Failback", (value) => ({ never: "never", ask: "suggest only" })[value] ?? `between ${value.replace("-", " and ")} UTC`],
  write_probe_interval_ms: ["Write probe interval", duration],
  write_stall_limit_ms: ["Write stall limit", duration],
  on_writes_stalled: ["When writes stall", (value) => (value === "fail_over" ? "fail over" : "alert")],
  on_silence_without_quorum: ["Unresponsive primary without a quorum", (value) => (value === "fail_over" ? "fail over" : "alert")],
  synchronous_goal: ["Synchronous replication goal", (value) => (value === "none" ? "not managed" : `survive the loss of a ${value}`)],
  on_no_standby: ["When no standby meets the goal", (value) => (value === "continue" ? "continue and alert" : "block commits")],
  preserve_logical_slots: ["Logical slots in a switchover", (value) => (value ? "preserved" : "not managed")],
  drills_allowed: ["Drills", (value) => (value ? "allowed" : "not allowed")],
  approval_required: ["Manual failover that may lose data", (value) => (value ? "requires approval" : "no approval required")],
  approval_minutes: ["Approval timeout", (value) => plural(value, "minute")],
  objective_percent: ["Availability objective", (value) => `${value} % of the time`],
  keep_raw_days: ["Raw sample retention", kept],
  keep_minutes_days: ["Per-minute sample retention", kept],
  keep_hours_days: ["Hourly sample retention", kept],
  wal_retention_bytes: ["WAL retention", (value) => (value === 0 ? "not managed" : bytes(value))],
  slot_limit_bytes: ["Slot limit", (value) => (value === 0 ? "no limit" : `${bytes(value)} of WAL`)],
};

export const policy = (declared, cluster) => [
  ...Object.keys({ ...KNOWN, ...declared })
    .map((name) => [name, declared[name] ?? null])
    .filter(([, value]) => value !== null)
    .map(([name, value]) => {
      const [words, format] = KNOWN[name] ?? [name.replaceAll("_", " "), String];
      return h("div", { "data-key": name }, h("dt", null, words), h("dd", null, format(value)));
    }),
  mayChange(cluster) && h("div", { "data-key": "edit" }, h("dt", null, h("a", { href: path(`/inventory/clusters/${encodeURIComponent(cluster)}`) }, "Edit in the inventory"))),
];
