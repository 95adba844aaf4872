// Hooks and spans.
import assert from "node:assert/strict";
import {test} from "node:test";
import {Gramme} from "gramme-client";
import {PATIENT, problem, serve} from "./servers.js";

test("hooks and spans describe a call and its attempts", async (t) => {
  const [parents, calls, attempts, spans] = [[], [], [], []];
  const endpoints = await serve(t, ({headers}) =>
    parents.push(headers.traceparent) === 1 ? [503, problem("draining", "none", true)] : [200, {}],
  );
  const startSpan = (name) => ({
    name,
    spanContext: () => ({traceId: "abc", spanId: String(spans.length), traceFlags: 1}),
    setAttributes(attributes) {
      this.attributes = attributes;
    },
    setStatus() {},
    end() {
      spans.push([name, this.attributes["error.type"]]);
    },
  });
  const tracer = {startSpan, startActiveSpan: (name, _options, work) => work(startSpan(name))};
  const hooks = {onCall: (report) => calls.push(report), onAttempt: ({status}) => attempts.push(status)};
  const db = new Gramme({endpoints, ...PATIENT, ...hooks, tracer});
  t.after(() => db.close());
  await db.bucket("my carts").put("secret", 1);

  assert.deepEqual(
    [attempts, parents],
    [
      [503, 200],
      ["00-abc-0-01", "00-abc-1-01"],
    ],
  );
  assert.deepEqual(
    calls.map(({operation, bucket, attempts, error}) => [operation, bucket, attempts, error]),
    [["PUT kv", "my carts", 2, undefined]],
  );
  assert.deepEqual(spans, [
    ["PUT kv", "draining"],
    ["PUT kv", undefined],
    ["PUT kv my carts", undefined],
  ]);
});

test("a batch is one call, and an exception of a hook does not change its result", async (t) => {
  const warnings = [];
  const endpoints = await serve(t, () => [503, problem("draining", "none", true)]);
  const onCall = ({operation, attempts, error}) => assert.fail(`${operation} ${attempts} ${error.type}`);
  const db = new Gramme({endpoints, ...PATIENT, maxAttempts: 2, onCall, logger: {warn: (text) => warnings.push(text)}});
  t.after(() => db.close());
  assert.equal((await db.batch([db.bucket("b").op.get("k")]))[0].reason.type, "draining");
  assert.match(warnings.join(), /POST batch 2 draining$/);
});

test("a failure within a successful response is reported", async (t) => {
  const forbidden = {...problem("forbidden", "none", false), status: 403};
  const line = `${JSON.stringify({type: "error", problem: forbidden})}\n`;
  const endpoints = await serve(t, ({method}) => [
    200,
    method === "GET" ? line : {results: [{status: 403, problem: forbidden}]},
  ]);
  const failures = [];
  const db = new Gramme({
    endpoints,
    ...PATIENT,
    onCall: ({operation, error}) => error && failures.push([operation, error.type]),
  });
  t.after(() => db.close());
  await db.batch([db.bucket("b").op.get("k")]);
  await assert.rejects(db.bucket("b").changes().next());
  assert.deepEqual(failures, [
    ["POST batch", "forbidden"],
    ["GET changes", "forbidden"],
  ]);
});
