// The policy fields that can be changed when replaying recorded decisions. Pure.

const YES_NO = [["", "unchanged"], ["true", "on"], ["false", "off"]];
const RESPONSES = [["", "unchanged"], ["alert", "alert"], ["fail_over", "fail over"]];

/** Name, label, and what there is to choose from; without choices a number, or region codes. */
export const FIELDS = [
  ["automatic_failover", "Automatic failover", YES_NO],
  ["profile", "Timing profile", [["", "unchanged"], ["balanced", "balanced"], ["fastest", "fastest"]]],
  ["silence_limit_ms", "Unresponsive timeout (ms)"],
  ["shutdown_grace_ms", "Shutdown grace period (ms)"],
  ["data_loss_delay_ms", "Data loss delay (ms)"],
  ["observers_required", "Instances that must agree"],
  ["max_loss_bytes", "Maximum data loss (bytes)"],
  ["cool_down_ms", "Cool-down (ms)"],
  ["on_writes_stalled", "When writes stall", RESPONSES],
  ["on_silence_without_quorum", "Unresponsive primary without a quorum", RESPONSES],
  ["region_order", "Preferred regions (comma-separated)"],
];

/** Reads the filled-in fields from form data. Invalid numbers are passed on, so that the server reports the error. */
export function changes(data) {
  const policy = {};
  for (const [name, , choices] of FIELDS) {
    const value = String(data.get(name) ?? "").trim();
    if (value === "") continue;
    if (name === "region_order") policy[name] = value.split(",").map((code) => code.trim()).filter(Boolean);
    else if (choices === YES_NO) policy[name] = value === "true";
    else policy[name] = choices || !/^-?\d+$/.test(value) ? value : Number(value);
  }
  return policy;
}
