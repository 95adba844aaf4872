// The start times of attempts that are not hedged (rule 15), and overloads, in virtual time and without a network.
import assert from "node:assert/strict";
import {test} from "node:test";
import {Gramme} from "gramme-client";
import {never, NODE_HEADERS} from "./servers.js";

const EXPIRED = {type: "attempt-expired", outcome: "none", retryable: true};
const OVERLOADED = {type: "overloaded", outcome: "none", retryable: true};

/** Returns a client that has written once. `node.allowed` has the milliseconds that each later attempt had to start. */
async function simulate(t, {sendsClock = true, ...options} = {}) {
  const node = {time: 0, allowed: [], respond: () => [200, {}]};
  t.mock.timers.enable({apis: ["setTimeout"]});
  t.mock.method(performance, "now", () => node.time);
  t.mock.method(Math, "random", () => 0.5);
  const fetch = async (_, {headers, body}) => {
    const startBy = headers["gramme-start-by"];
    node.allowed.push(startBy && Number(startBy) - node.time);
    const [status, json] = await node.respond(startBy !== undefined, new TextDecoder().decode(body));
    const clock = sendsClock ? {"gramme-clock": String(node.time)} : {};
    return Response.json(json, {status, headers: {...NODE_HEADERS, ...clock, "gramme-context": "c", etag: '"1"'}});
  };
  const run = async (promise) => {
    let isSettled = false;
    const result = promise.finally(() => (isSettled = true));
    result.catch(() => {});
    while (!isSettled) {
      assert.ok(++node.time < 20_000, "the promise has not settled");
      t.mock.timers.tick(1);
      await new Promise(setImmediate);
    }
    return result;
  };
  const client = new Gramme({endpoints: "a", fetch, timeoutMs: 10_000, ...options});
  t.after(() => client.close());
  const bucket = client.bucket("b");
  await run(bucket.put("first", 1));
  node.allowed = [];
  return {client, bucket, node, run};
}

for (const [sendsClock, allowed] of [
  [true, [999, 1999]],
  [false, [undefined, undefined]],
]) {
  test(`attempts have ${sendsClock ? "their limit as the start time" : "no start time without a clock"}`, async (t) => {
    const {bucket, node, run} = await simulate(t, {sendsClock});
    node.respond = () => (node.allowed.length === 1 ? never() : [200, {}]);
    await run(bucket.put("k", 1));
    assert.deepEqual(node.allowed, allowed);
  });
}

test("a write outlasts the refusals of a node that has resumed", async (t) => {
  const {bucket, node, run} = await simulate(t, {maxAttempts: 1});
  const recoveredAt = node.time + 990;
  node.respond = (hasStartTime) =>
    hasStartTime ? [408, EXPIRED] : node.time < recoveredAt ? [504, {...EXPIRED, type: "quorum-timeout"}] : [200, {}];
  await run(bucket.put("k", 1));
  assert.deepEqual(node.allowed.filter(Boolean), [999]);
  assert.ok(node.allowed.length < 20);
});

test("a batch repeats an expired operation and the later ones on its key", async (t) => {
  const {client, bucket, node, run} = await simulate(t);
  const sent = [];
  node.respond = (hasStartTime, body) => {
    const operations = JSON.parse(body).operations.map(({op, key}) => `${op} ${key}`);
    sent.push(operations);
    const resultOf = (name) =>
      hasStartTime && name === "put k" ? {status: 408, problem: EXPIRED} : {status: 200, context: "c", siblings: []};
    return [200, {results: operations.map(resultOf)}];
  };
  await run(client.batch([bucket.op.put("other", 1), bucket.op.put("k", 1), bucket.op.get("k")]));
  assert.deepEqual(sent.slice(1), [["put k", "get k"]]);
});

test("an explicit attempt limit applies to an overload", async (t) => {
  const {bucket, node, run} = await simulate(t, {maxAttempts: 8});
  node.respond = () => [503, OVERLOADED];
  await assert.rejects(run(bucket.put("k", 1)), {type: "overloaded"});
  assert.equal(node.allowed.length, 8);
});

test("beyond the retry budget, an overload is retried once a second until the timeout", async (t) => {
  const {bucket, node, run} = await simulate(t, {timeoutMs: 3000});
  node.respond = () => [503, OVERLOADED];
  await run(Promise.allSettled(Array.from({length: 200}, () => bucket.get("k"))));
  assert.ok(node.allowed.length >= 600 && node.allowed.length <= 700, `${node.allowed.length} attempts`);
});
