import assert from "node:assert/strict";
import test from "node:test";
import "./drawn.js";
import { readable } from "../frame/times.js";
import { stamp } from "../lib/format.js";

const marked = (text) => readable(text).map((part) => (part.tag ? `<${part.tag}>${part.text}</>` : part)).join("");

test("a recorded sentence shows times in the user's zone, and other literals as code", () => {
  const at = "2026-11-24T03:14:07.123456Z";
  for (const [text, expected] of [
    [`the history begins at ${at}.`, `the history begins at <time>${stamp(at)}</>.`],
    [`must be a time such as ${at}`, `must be a time such as <code>${at}</>`],
    ["typed 2026-99-99T00:00Z", "typed <code>2026-99-99T00:00Z</>"],
    ["ann may not POST /clusters/{name}/drill", "ann may not <code>POST /clusters/{name}/drill</>"],
    ["ann may not nodePage.save", "ann may not <code>nodePage.save</>"],
    ["raise max_loss_bytes first", "raise <code>max_loss_bytes</> first"],
    ["A fibre was cut", "A fibre was cut"],
  ]) assert.equal(marked(text), expected);
});
