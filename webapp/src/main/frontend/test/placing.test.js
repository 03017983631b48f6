import assert from "node:assert/strict";
import test from "node:test";
import { Placing } from "../lib/placing.js";

/** A program that answers so, one after the other: with a status, or the order's state. */
function program(...answers) {
  const heard = [];
  const ask = async (path, { headers, body }) => {
    heard.push({ path, key: headers["Idempotency-Key"], reason: JSON.parse(body).reason });
    const answer = answers.shift();
    if (typeof answer === "number") throw Object.assign(new Error("no"), { status: answer });
    return { operation: { state: answer } };
  };
  return { heard, placing: new Placing(ask, "orders", "switchover") };
}

const different = (heard, what) => new Set(heard.map((each) => each[what])).size;

test("an unanswered request is resent with the same key", async () => {
  const { heard, placing } = program(0, 503, 429, "RUNNING");
  for (const reason of ["first", "second", "third"]) {
    await placing.place({ reason });
    assert.ok(placing.unknown && placing.pending, reason);
  }
  await placing.place({ reason: "fourth" });

  assert.equal(heard.length, 4);
  assert.equal(heard[3].reason, "first");
  assert.equal(different(heard, "reason"), 1);
  assert.equal(different(heard, "key"), 1);
  assert.ok(!placing.unknown && !placing.pending && placing.operation);
});

test("a new request after a rejection gets a new key", async () => {
  const { heard, placing } = program(429, 409, "EXPIRED");
  for (const reason of ["first", "second"]) {
    await placing.place({ reason });
    assert.ok(!placing.unknown && !placing.pending && placing.refusal, reason);
  }
  await placing.place({ reason: "third" });

  assert.equal(different(heard, "key"), 3);
  assert.equal(placing.refusal, null);
  assert.equal(placing.operation.state, "EXPIRED");
});

test("a rejection also settles an earlier unanswered attempt", async () => {
  for (const status of [409, 412]) {
    const { heard, placing } = program(0, status);
    await placing.place({}, "/first");
    await placing.place({}, "/second");

    assert.ok(!placing.unknown && !placing.pending);
    assert.equal(heard[1].path, "/first");
  }
});

test("attaches to an operation already in progress", async () => {
  const of = (cluster, kind, state) => ({ cluster, kind, state });
  const items = [of("catalog", "SWITCHOVER", "RUNNING"), of("orders", "FAILOVER", "RUNNING"), of("orders", "SWITCHOVER", "COMPLETED")];
  const placing = new Placing(async () => ({ items }), "orders", "switchover");
  await placing.find();
  assert.equal(placing.operation, null);

  items.push(of("orders", "SWITCHOVER", "AWAITS_APPROVAL"));
  await placing.find();
  assert.equal(placing.operation, items[3]);
});
