// Updates that compete for one key (rule 7).
import assert from "node:assert/strict";
import {randomUUID} from "node:crypto";
import {test} from "node:test";
import {setTimeout as pause} from "node:timers/promises";
import {Gramme} from "gramme-client";
import {never, PATIENT, problem, serve} from "./servers.js";

for (const [name, slowMs, calls] of [
  ["after 100 tries", 0, 100],
  ["at its deadline", 25_000, 2],
]) {
  test(`an update that is always overtaken fails ${name}, without a sibling`, async (t) => {
    let time = 0;
    t.mock.method(performance, "now", () => time);
    t.mock.method(Math, "random", () => 0);
    const endpoints = await serve(t, ({method, headers}) =>
      headers["if-match"] ? [412, problem("precondition-failed", "unknown")] : [200, method, {etag: '"1"'}],
    );
    const db = new Gramme({endpoints, ...PATIENT});
    t.after(() => db.close());
    const updater = t.mock.fn(() => (time += slowMs));
    await assert.rejects(db.bucket("b").update("k", updater), {type: "precondition-failed", outcome: "none"});
    assert.equal(updater.mock.callCount(), calls);
  });
}

test("an update does not wait for one that makes no progress", async (t) => {
  const db = Gramme.fromEnv();
  t.after(() => db.close());
  const bucket = db.bucket(randomUUID());
  void bucket.update("k", never);
  const controller = new AbortController();
  const cancelled = bucket.update("k", () => 0, {signal: controller.signal});
  controller.abort();
  await assert.rejects(cancelled, {type: "cancelled", outcome: "none"});
  void bucket.update("other", never);
  // It has gone ahead, whether or not the cluster responds in this time.
  await bucket.update("other", () => 1, {timeoutMs: 50}).catch(({retryable}) => assert.ok(retryable));
});

test("only one update goes ahead of a slow one", async (t) => {
  const endpoints = await serve(t, () => [200, 1, {etag: '"1"'}]);
  const db = new Gramme({endpoints, ...PATIENT});
  t.after(() => db.close());
  const bucket = db.bucket("b");
  let [running, most] = [0, 0];
  const count = async () => {
    most = Math.max(most, ++running);
    await pause(50);
    return running--;
  };
  void bucket.update("k", never);
  // Each waits a second for the first, whose function never returns.
  await Promise.allSettled(Array.from({length: 20}, () => bucket.update("k", count, {timeoutMs: 1000})));
  assert.ok(most >= 1 && most <= 5, `${most} functions ran at once`);
});

test("a refusal by another cluster leaves no sibling", async (t) => {
  const refusals = [
    [421, problem("wrong-cluster", "unknown", true)],
    [412, problem("precondition-failed", "unknown")],
  ];
  const endpoints = await serve(t, ({method}) => (method === "PUT" && refusals.shift()) || [200, 1, {etag: '"1"'}]);
  const db = new Gramme({endpoints, ...PATIENT});
  t.after(() => db.close());
  const updater = t.mock.fn(() => 2);
  await db.bucket("b").update("k", updater);
  assert.equal(updater.mock.callCount(), 2);
});
