import assert from "node:assert/strict";
import test from "node:test";
import { title } from "../parts/lost-transactions.js";

test("the transactions of a lossless failover are not titled as lost", () => {
  assert.equal(title([{ loss_excluded: true }]), "Unacknowledged transactions");
  assert.equal(title([{ loss_excluded: true }, { loss_excluded: false }]), "Lost transactions");
  assert.equal(title([]), "Lost transactions");
});
