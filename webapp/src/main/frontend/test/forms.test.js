import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { drawn } from "./drawn.js";
import { standbyCommand } from "../lib/setup-command.js";
import { alerts } from "../parts/alerts.js";
import { policy } from "../parts/policy.js";

test("the setup command contains only valid input", () => {
  assert.equal(standbyCommand("billing", { host: "db4.test", port: "5432", region: "eu" }), "failover setup db4.test --standby-of billing --region eu");
  for (const host of ["", "--yes", "two words", "a;b"]) {
    assert.equal(standbyCommand("billing", { host, port: "54 32", region: "" }), "failover setup HOST:PORT --standby-of billing");
  }
});

test("the policy view has the groups and order of the form, and keeps unknown fields", () => {
  const form = readFileSync(new URL("../../webapp/WEB-INF/policy-fields.xhtml", import.meta.url), "utf8").split("Other failover managers")[0];
  const entries = [...form.matchAll(/(?:name="name" value| id)="(\w+)"|<summary>(.+?) </g)];
  const declared = Object.fromEntries(entries.filter(([, field]) => field).map(([, field]) => [field, 1]));
  const view = drawn(policy({ ...declared, region_order: [], home: "never", new_field: 1 }, "billing"));
  assert.deepEqual(
    view.with("data-key").map(({ attributes }) => attributes["data-key"]),
    ["groups", "Failover", ...entries.map(([, field, title]) => field ?? title), "Other", "new_field", "edit"],
  );
});

test("a resolved alert shows its severity and duration", () => {
  const alert = { id: "a", severity: "CRITICAL", summary: "Commits are blocked", told: [], opened_at: "2026-12-20T03:00:00Z", resolved_at: "2026-12-20T03:01:11Z" };
  assert.match(drawn(alerts({ open: [], ended: [alert], silences: [] })).text, /Resolved Commits are blockedCritical for 1 min 11 s, until /);
});
