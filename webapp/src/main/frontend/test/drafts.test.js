import assert from "node:assert/strict";
import test from "node:test";
import { draftOutcome, drafts } from "../lib/drafts.js";

test("only changed fields have a draft, and a password is never part of it", () => {
  const loaded = new Map([["name", "old"], ["port", "5432"], ["check", true], ["password", ""]]);
  const fields = [{ id: "name", value: "" }, { id: "port", value: "5432" }, { id: "check", value: false }, { id: "password", value: "hunter2", secret: true }];
  assert.deepEqual(drafts(fields, loaded), [{ id: "name", input: "", loaded: "old" }, { id: "check", input: false, loaded: true }, { id: "password" }]);
});

test("a draft is restored unless it was saved or another user changed its field", () => {
  const edit = { input: "mine", loaded: "old" };
  for (const [draft, current, submitted, succeeded, expected] of [
    [edit, "old", false, true, "restore"],
    [edit, "old", true, false, "restore"],
    [edit, "mine", true, false, "restore"],
    [edit, "old", true, true, "ignore"],
    [edit, "theirs", true, false, "conflict"],
    [edit, "theirs", false, true, "conflict"],
    [{}, "", false, true, "retype"],
    [{}, "", true, false, "ignore"],
  ]) {
    assert.equal(draftOutcome(draft, current, submitted, succeeded), expected, JSON.stringify([draft, current, submitted, succeeded]));
  }
});
