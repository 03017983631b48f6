import assert from "node:assert/strict";
import test from "node:test";
import { Preview } from "../lib/preview.js";

const REQUEST = { rest: "/switchover", body: {}, allows: ({ possible }) => possible };

/** Returns a preview whose requests the test answers. */
function watched({ mock }) {
  mock.timers.enable({ apis: ["setTimeout"] });
  const requests = [];
  const state = { shown: true };
  const preview = new Preview(() => requests[requests.push(Promise.withResolvers()) - 1].promise, () => state.shown, () => {});
  const answer = (digest, possible = true, request = requests.at(-1)) => {
    request.resolve({ preview_digest: digest, possible });
    return new Promise(setImmediate);
  };
  const refresh = (...response) => {
    mock.timers.tick(2_500);
    return answer(...response);
  };
  preview.watch(REQUEST);
  return { preview, requests, state, answer, refresh };
}

test("a changed preview blocks the action until it is accepted", async (context) => {
  const { preview, answer, refresh } = watched(context);
  assert.ok(!preview.ready);
  await answer("a");
  await refresh("a");
  assert.ok(preview.ready);

  await refresh("b");
  await refresh("b");
  assert.ok(preview.outdated && !preview.ready);
  assert.equal(preview.bind("/x"), "/x?preview_digest=a");

  preview.accept();
  assert.ok(preview.ready);
  assert.equal(preview.bind("/x"), "/x?preview_digest=b");
});

test("an action that becomes possible, or possible again, needs no extra step", async (context) => {
  const { preview, answer, refresh } = watched(context);
  await answer("blocked", false);
  await refresh("a");
  assert.ok(preview.ready);
  await refresh("blocked", false);
  assert.ok(preview.outdated);
  await refresh("a");
  assert.ok(preview.ready);
});

test("the user's own input starts a new preview, and a late response is ignored", async (context) => {
  const { preview, requests, answer } = watched(context);
  await answer("a");
  context.mock.timers.tick(2_500);
  preview.watch({ ...REQUEST, body: { target: "b" } });
  await answer("late", true, requests[1]);
  assert.ok(!preview.ready);

  await answer("b");
  assert.ok(preview.ready);
  assert.equal(preview.bind("/x"), "/x?preview_digest=b");
});

test("a conflict must be accepted even if the digest is the same again", async (context) => {
  const { preview, answer } = watched(context);
  await answer("a");
  assert.ok(!preview.refused({ status: 409 }) && preview.ready);
  assert.ok(preview.refused({ status: 412 }) && !preview.ready);
  await answer("a");
  assert.ok(preview.outdated);
  preview.accept();
  assert.ok(preview.ready);
});

test("a failed refresh blocks the action until the next one succeeds", async (context) => {
  const { preview, requests, answer, refresh } = watched(context);
  await answer("a");
  context.mock.timers.tick(2_500);
  requests.at(-1).reject(new Error("no response"));
  await new Promise(setImmediate);
  assert.ok(!preview.ready);
  await refresh("a");
  assert.ok(preview.ready);
});

test("refreshing waits for a slow response, and ends with the dialog", async (context) => {
  const { requests, state, answer } = watched(context);
  context.mock.timers.tick(14_000);
  assert.equal(requests.length, 1);
  context.mock.timers.tick(1_000);
  assert.equal(requests.length, 2);

  await answer("a");
  state.shown = false;
  context.mock.timers.tick(60_000);
  assert.equal(requests.length, 2);
});
