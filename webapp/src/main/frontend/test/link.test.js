import assert from "node:assert/strict";
import test, { beforeEach } from "node:test";
import { setImmediate } from "node:timers/promises";
import { deflateRawSync } from "node:zlib";

/** As much of a browser as a link needs; its time goes on only when told. */
const browser = { now: 0, sockets: [], every: [], later: [], heard: {} };

class FakeSocket {
  constructor() {
    browser.sockets.push(this);
  }
  close() {
    this.closed = true;
  }
}

Object.assign(globalThis, {
  WebSocket: FakeSocket,
  location: new URL("http://dashboard.example/"),
  document: { documentElement: { dataset: {} }, hidden: false, addEventListener: (type, run) => (browser.heard[type] = run) },
  addEventListener: (type, run) => (browser.heard[type] = run),
  reportError: (error) => {
    throw error;
  },
  setInterval: (run) => browser.every.push(run),
  setTimeout: (run) => browser.later.push(run),
});
performance.now = () => browser.now;

const { Link, unpacked } = await import("../lib/link.js");

function pass(seconds) {
  for (let second = 0; second < seconds; second++) {
    browser.now += 1_000;
    for (const run of browser.every) run();
    for (const run of browser.later.splice(0)) run();
  }
}

const open = () => browser.sockets.filter(({ closed }) => !closed).length;

beforeEach(() => Object.assign(browser, { sockets: [], every: [], later: [] }));

test("a socket that never says a word is given up, and another one opened", () => {
  const link = new Link(() => null, () => {});
  pass(9);
  assert.equal(browser.sockets.length, 1);
  pass(3);
  assert.equal(browser.sockets.length, 2);
  assert.equal(open(), 1);
  assert.equal(link.status, "lost");
});

const SERVER_START = Date.parse("2030-01-01T00:00:00Z");

/** Delivers a message that the server wrote delayMs ago. */
async function deliver(message, delayMs = 0) {
  browser.sockets.at(-1).onmessage({ data: JSON.stringify({ at: new Date(SERVER_START + browser.now - delayMs), ...message }) });
  await setImmediate();
}

const ageSeconds = (link) => Math.round(link.age() / 1_000);

test("a socket that speaks is kept", async () => {
  new Link(() => null, () => {});
  for (let second = 0; second < 30; second++) {
    await deliver({ type: "pulse" });
    pass(1);
  }
  assert.equal(browser.sockets.length, 1);
});

test("a backlog counts toward the age and is dropped with its socket", async () => {
  const link = new Link(() => null, () => {});
  await deliver({ type: "snapshot" });
  for (let second = 1; second <= 7; second++) {
    pass(1);
    await deliver({ type: "pulse" }, second * 990);
    assert.equal(ageSeconds(link), second);
  }
  pass(3);
  assert.deepEqual([browser.sockets.length, open()], [2, 1]);
});

test("the state is current only after all missed changes or snapshot parts", async () => {
  const link = new Link(() => null, () => {});
  await deliver({ type: "snapshot" });
  pass(8);
  await deliver({ type: "resumed" });
  await deliver({ type: "snapshot", parts: 1 });
  assert.equal(ageSeconds(link), 8);
  await deliver({ type: "part" });
  assert.equal(ageSeconds(link), 0);
});

test("a new connection adopts a server clock that was set back", async () => {
  const link = new Link(() => null, () => {});
  await deliver({ type: "snapshot" });
  pass(8);
  await deliver({ type: "snapshot" }, 3_600_000);
  pass(4);
  assert.equal(ageSeconds(link), 4);
});

for (const type of ["online", "visibilitychange"]) {
  test(`${type}: what hangs since before is given up at once, what was just opened is not`, () => {
    new Link(() => null, () => {});
    browser.heard[type]();
    assert.equal(browser.sockets.length, 1);
    pass(4);
    browser.heard[type]();
    assert.equal(browser.sockets.length, 2);
    assert.equal(open(), 1);
  });
}

const buffer = (bytes) => bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.byteLength);

test("what was deflated is the same text again", async () => {
  const text = JSON.stringify({ type: "pulse", name: "Zürich", padding: "x".repeat(100_000) });
  assert.equal(await unpacked(buffer(deflateRawSync(text))), text);
});

test("what is cut off is refused, not half read", async () => {
  const bytes = deflateRawSync("x".repeat(1_000) + "y".repeat(1_000));
  await assert.rejects(unpacked(buffer(bytes.subarray(0, bytes.length - 4))));
});

test("an ended session redirects to the sign-in page, but not while a form is loading the next page", async (t) => {
  t.mock.method(globalThis, "fetch", async () => new Response(null, { status: 401 }));
  location.replace = t.mock.fn();
  const redirectsAfterTwoDisconnects = async (defaultPrevented) => {
    new Link(() => null, () => {});
    browser.heard.submit({ defaultPrevented });
    for (let attempt = 0; attempt < 2; attempt++) {
      browser.sockets.at(-1).onclose();
      pass(1);
    }
    await setImmediate();
    return location.replace.mock.callCount();
  };
  assert.equal(await redirectsAfterTwoDisconnects(false), 0);
  assert.equal(await redirectsAfterTwoDisconnects(true), 1);
});
