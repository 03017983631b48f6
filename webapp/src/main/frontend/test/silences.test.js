import assert from "node:assert/strict";
import test from "node:test";
import { drawn } from "./drawn.js";
import { Refused } from "../lib/links.js";
import { alerts } from "../parts/alerts.js";
import { scopeText } from "../parts/silences.js";

const alert = (id, summary) => ({ id, key: `orders/${id}`, severity: "WARNING", summary, cluster: "orders", told: [], opened_at: "2020-12-20T03:00:00Z" });
const text = (response) => drawn(alerts({ ended: [], silences: [], ...response })).text;

test("a silence's scope is a phrase", () => {
  for (const [matching, expected] of [
    [{}, "all alerts"],
    [{ clusters: ["orders", "crm"], severities: ["WARNING"] }, "all warnings of orders or crm"],
    [{ severities: ["WARNING", "CRITICAL"], regions: ["eu"], tags: ["tier-1"] }, "all alerts in the region eu with the tag tier-1"],
    [{ kinds: ["observer-lost"], severities: ["CRITICAL"], subjects: ["observer two"] }, "all “observer lost” critical alerts about observer two"],
  ]) assert.equal(scopeText(matching), expected);
});

test("a silenced alert is marked with its end", () => {
  const silenced = (state) => text({ open: [alert("lag", "A standby lags")], silenced: { lag: state } });
  assert.match(silenced({ until: "2020-12-21T12:00:00Z", maintenance: false }), /WarningSilenced orders.*Silenced until 2\d Dec 2020 [\d:]+\. /);
  assert.match(silenced({ until: "2020-12-21T12:00:00Z", maintenance: true }), /Silenced by node maintenance, at most until 2\d Dec/);
  assert.match(silenced({ until: null, maintenance: true }), /Silenced by node maintenance\. /);
  assert.doesNotMatch(silenced(undefined), /Silenced/);
});

test("a covered alert names its cause by its title", () => {
  const shown = text({ open: [alert("region-lost", "Region eu is unavailable"), alert("lag", "A standby lags")], covered_by: { lag: "orders/region-lost" } });
  assert.match(shown, /Covered by: Region eu is unavailable\. /);
  assert.doesNotMatch(shown, /region-lost/);
});

test("an error shows its timestamps in the user's format", () => {
  const { message, errors } = new Refused(409, { detail: "bob acknowledged it at 2020-12-20T12:00:00.123456Z.", errors: [{ reason: "is before 2020-12-20T12:00:00Z" }] });
  assert.match(message, /^bob acknowledged it at 2020-12-2\d \d\d:\d\d:00\.$/);
  assert.match(errors[0].reason, /^is before 2020-12-2\d \d\d:\d\d:00$/);
});
