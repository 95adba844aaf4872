// Unit tests of the keys page's addresses, and of counts and clears, without a browser.
import assert from "node:assert/strict";
import {test} from "node:test";
import {cliCommand, hasDotSegment, hashOf, parseAddress, queryString, valuePath} from "./ui/address.js";
import {mergeHotKeys} from "./ui/metrics.js";
import {previewsOfItems} from "./ui/rows.js";
import {runSteps, describeClear, describeCount, emptyTotals} from "./ui/steps.js";

/** @param {string} path */
const addressOf = (path) => parseAddress(path.split("/"));

test("every kind of address survives parsing and formatting", () => {
  for (const path of [
    "b",
    "b//p",
    "b///plain",
    "b//p/plain",
    "b/k",
    "b/k/s",
    "b/k/",
    "b/k//p",
    "b/k///reverse",
    "b/%FF//%2F/reverse",
  ]) {
    assert.equal(hashOf(addressOf(path)), `#/keys/${path}`);
  }
});

test("a plain key, an item and a collection have different addresses", () => {
  assert.equal(valuePath(addressOf("b/k")), "v1/kv/b/k");
  assert.equal(valuePath(addressOf("b/k/a%2Fb")), "v1/items/b/k/a%2Fb");
  assert.deepEqual(
    ["b/k", "b/k/reverse", "b/k/", "b//"].map((path) => addressOf(path).collection),
    [false, false, true, false],
  );
  assert.deepEqual([addressOf("b/k//reverse").prefix, addressOf("b/k//reverse").reverse], ["reverse", false]);
});

test("strong keys have addresses of their own, without sort keys or collections", () => {
  /** @param {string} path */
  const strong = (path) => parseAddress(path.split("/"), true);
  for (const path of ["b", "b//p", "b///locks", "b//p/locks", "b/%FF"]) {
    assert.equal(hashOf(strong(path)), `#/strong/${path}`);
  }
  assert.deepEqual(
    ["b/k", "b/k/", "b/k/s"].map((path) => valuePath(strong(path))),
    Array(3).fill("v1/strong/b/k"),
  );
  assert.equal(strong("b/k/").collection, false);
  assert.equal(addressOf("b///locks").locks, false);
  assert.equal(cliCommand(strong("b/..")), "gramme get --strong b/..");
});

test("a crafted link cannot change a request", () => {
  assert.equal(valuePath(addressOf("b/k?force=true/\\")), "v1/items/b/k%3Fforce%3Dtrue/%5C");
  assert.equal(
    queryString({prefix: addressOf("b//a&w=1+").prefix, reverse: false, cursor: "", limit: 5}),
    "?prefix=a%26w%3D1%2B&limit=5",
  );
  assert.deepEqual(
    ["b/%2e%2E/", "b/k/.", "b/k//.."].map((path) => hasDotSegment(addressOf(path))),
    [true, true, false],
  );
});

test("names in a suggested command are quoted", () => {
  assert.equal(cliCommand(addressOf("b/k/..")), "gramme get --sort=.. b/k");
  assert.equal(cliCommand(addressOf("b/../';x")), "gramme get --sort=$'\\x27\\x3Bx' b/..");
  assert.equal(cliCommand(addressOf("-b/../")), "gramme range -- -b/..");
});

test("the items of a collection are separate hot keys", () => {
  const key = {bucket: "b", key: "k", writes: 0};
  const keys = [
    {...key, requests: 1},
    {...key, sort: "a/b", requests: 3},
    {...key, sortBase64: "/w==", requests: 2},
  ];
  assert.deepEqual(
    mergeHotKeys([{seconds: 1, requests: 6, keys}]).map((hotKey) => hotKey.path),
    ["b/k/a%2Fb", "b/k/%FF", "b/k"],
  );
});

test("a hot strong key is not merged with the plain key of its name", () => {
  const plain = {bucket: "b", key: "k", requests: 2, writes: 0};
  const hot = mergeHotKeys([{seconds: 1, requests: 3, keys: [plain, {...plain, strong: true, requests: 1}]}]);
  assert.deepEqual(
    hot.map((hotKey) => hotKey.strong),
    [false, true],
  );
});

test("a count adds up its steps and continues after an empty one", async () => {
  /** @type {Record<string, StepDocument>} */
  const steps = {
    "": {keys: 1, items: 1000, bytes: 1024, complete: false, next: "a"},
    a: {keys: 0, items: 0, bytes: 0, complete: false, next: "b"},
    b: {keys: 0, items: 5, bytes: 1024, complete: true},
  };
  const totals = emptyTotals();
  await runSteps(
    totals,
    async (cursor) => steps[cursor],
    () => true,
  );
  assert.ok(totals.complete);
  assert.equal(describeCount(totals, false), "1 key and 1,005 items, about 2 KiB");
});

test("a clear that is stopped or fails keeps the number deleted so far", async () => {
  const step = {deleted: 2, complete: false, next: "a"};
  const stopped = emptyTotals();
  await runSteps(
    stopped,
    async () => step,
    () => stopped.deleted < 4,
  );
  assert.deepEqual([describeClear(stopped, true), stopped.complete], ["4 items", false]);
  const failed = emptyTotals();
  await assert.rejects(
    runSteps(
      failed,
      async (cursor) => (cursor ? Promise.reject(new Error("no quorum")) : step),
      () => true,
    ),
    /no quorum/u,
  );
  assert.equal(describeClear(failed, false), "2 keys and items");
});

test("a clear with unconfirmed deletes reports a lower bound", async () => {
  const totals = emptyTotals();
  await runSteps(
    totals,
    async () => ({deleted: 2, unconfirmed: 1, complete: true}),
    () => true,
  );
  assert.equal(describeClear(totals, true), "at least 2 items");
});

test("each item shows the start of its own values, with all digits", () => {
  const siblings = [1, 2, 3, 4].map((n) => `{"value":${n}}`).join();
  const page = `{"items":[{"sort":"value","siblings":[${siblings}]},{"siblings":[{"text":"${"x".repeat(200)}"},{"base64":"AA=="}]},
    {"siblings":[{"metadata":{"value":"no"},"value":{"value":12345678901234567890}}]}]}`;
  assert.deepEqual(
    previewsOfItems(JSON.parse(page).items, page).map((values) => values.map((value) => value.text)),
    [["1", "2", "3"], [`${"x".repeat(160)}…`, null], ['{"value":12345678901234567890}']],
  );
});
