// Read-only view of a cluster's policy.

import { h } from "../lib/dom.js";
import { bytes, duration, plural } from "../lib/format.js";
import { path } from "../lib/links.js";
import { mayChange } from "../lib/rights.js";

const kept = (days) => (days === 0 ? "installation default" : `at least ${plural(days, "day")}`);

const GOALS = {
  none: "not managed",
  node: "survive the loss of a node",
  region: "survive the loss of a region",
  domain: "survive the loss of a failure domain",
  bounded: "limit the loss of a failure domain",
};

/** Each field's label and format, in the groups of WEB-INF/policy-fields.xhtml. */
const GROUPS = {
  "Failover": {
    automatic_failover: ["Automatic failover", (value) => (value ? "on" : "off")],
    profile: ["Timing profile", String],
    other_domains: ["Failover to another failure domain", (value) => (value === "manual" ? "on approval" : "automatic")],
    max_loss_bytes: ["Maximum data loss", (value) => (value === 0 ? "none" : bytes(value))],
    synchronous_goal: ["Synchronous replication goal", (value) => GOALS[value] ?? value],
    on_no_standby: ["When no standby meets the goal", (value) => (value === "continue" ? "continue and alert" : "block commits")],
  },
  "Failure detection": {
    silence_limit_ms: ["Unresponsive timeout", duration],
    shutdown_grace_ms: ["Shutdown grace period", duration],
    observers_required: ["Instances that must agree", (value) => plural(value, "instance")],
    on_silence_without_quorum: ["Unresponsive primary without a quorum", (value) => (value === "fail_over" ? "fail over" : "alert")],
    write_stall_limit_ms: ["Write stall limit", duration],
    on_writes_stalled: ["When writes stall", (value) => (value === "fail_over" ? "fail over" : "alert")],
  },
  "Safeguards": {
    data_loss_delay_ms: ["Data loss delay", duration],
    cool_down_ms: ["Cool-down", duration],
    warm_up_ms: ["Warm-up", duration],
    approval_minutes: ["Approval timeout", (value) => plural(value, "minute")],
    approval_required: ["Manual failover that may lose data", (value) => (value ? "requires approval" : "no approval required")],
    drills_allowed: ["Drills", (value) => (value ? "allowed" : "not allowed")],
  },
  "Regions": {
    region_order: ["Preferred regions", (value) => (value.length === 0 ? "no preference" : value.join(", "))],
    home: ["Failback", (value) => ({ never: "never", ask: "suggest only" })[value] ?? `between ${value.replace("-", " and ")} UTC`],
    evacuate_after_ms: ["Leave a degraded region", (value) => (value === 0 ? "never" : `after ${duration(value)}`)],
  },
  "WAL and slots": {
    wal_retention_bytes: ["WAL retention", (value) => (value === 0 ? "not managed" : bytes(value))],
    slot_limit_bytes: ["Slot limit", (value) => (value === 0 ? "no limit" : `${bytes(value)} of WAL`)],
    max_backup_age_ms: ["Maximum backup age", (value) => (value === 0 ? "not checked" : duration(value))],
    preserve_logical_slots: ["Logical slots in a switchover", (value) => (value ? "preserved" : "not managed")],
  },
  "Monitoring": {
    probe_interval_ms: ["Probe interval", duration],
    write_probe_interval_ms: ["Write probe interval", (value) => (value === 0 ? "off" : duration(value))],
    lag_warning_ms: ["Lag warning", duration],
    objective_percent: ["Availability objective", (value) => `${value} % of the time`],
    keep_raw_days: ["Raw sample retention", kept],
    keep_minutes_days: ["Per-minute sample retention", kept],
    keep_hours_days: ["Hourly sample retention", kept],
  },
};

export const policy = (declared, cluster) => [
  h("div", { class: "policy-groups", "data-key": "groups" }, Object.entries({ ...GROUPS, Other: ungrouped(declared) }).map(([title, fields]) => group(title, fields, declared))),
  mayChange(cluster) && h("p", { class: "rest", "data-key": "edit" }, h("a", { class: "button", href: path(`/inventory/clusters/${encodeURIComponent(cluster)}`) }, "Edit the policy")),
];

/** During an upgrade, a newer instance may send fields that this page does not know. */
const ungrouped = (declared) =>
  Object.fromEntries(
    Object.keys(declared)
      .filter((name) => !Object.values(GROUPS).some((fields) => name in fields))
      .map((name) => [name, [name.replaceAll("_", " "), String]]),
  );

function group(title, fields, declared) {
  const rows = Object.entries(fields)
    .filter(([name]) => (declared[name] ?? null) !== null)
    .map(([name, [label, format]]) => h("div", { "data-key": name }, h("dt", null, label), h("dd", null, format(declared[name]))));
  return rows.length > 0 && h("div", { "data-key": title }, h("h3", null, title), h("dl", { class: "facts" }, rows));
}
