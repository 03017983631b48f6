import assert from "node:assert/strict";
import test from "node:test";
import { Reasoned } from "../parts/reasoned.js";

test("a scheduled time must be in the future", () => {
  let field = null;
  const dialog = { setAttribute() {}, append() {}, addEventListener() {}, querySelector: () => field };
  globalThis.document = { body: dialog, createElement: () => dialog };
  const pause = new Reasoned("pause");
  assert.equal(pause.wrong(), null);
  for (const value of ["", "2020-01-01T00:00"]) {
    field = { value };
    assert.equal(pause.wrong(), "Choose a time in the future.", value);
  }
  field = { value: "2199-01-01T00:00" };
  assert.equal(pause.wrong(), null);
});
