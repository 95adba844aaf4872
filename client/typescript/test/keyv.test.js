// The store under Keyv 5 and 6. keyv.spec.js runs Keyv's own tests.
import assert from "node:assert/strict";
import {randomUUID} from "node:crypto";
import {after, test} from "node:test";
import Keyv5 from "keyv";
import Keyv6 from "keyv6";
import {Gramme} from "gramme-client";
import {KeyvGramme} from "gramme-client/keyv";
import {PATIENT, problem, serve} from "./servers.js";

let isDown = false;
const db = Gramme.fromEnv({
  maxAttempts: 1,
  fetch: (url, init) => (isDown ? Promise.reject(new Error("down")) : fetch(url, init)),
});
const bucket = randomUUID();
await db.bucket(bucket).configure({siblings: "lww", maxValueBytes: 1500});
after(() => db.close());

for (const [version, Keyv] of Object.entries({5: Keyv5, 6: Keyv6})) {
  const large = "x".repeat(2000);
  const errors = [];
  const open = (namespace) =>
    new Keyv({store: new KeyvGramme(db, bucket), namespace}).on("error", (e) => errors.push(e.type));
  const create = () => ((errors.length = 0), open(randomUUID()));

  test(`Keyv ${version} clears only its own namespace, also if it has none`, async () => {
    const [named, unnamed] = [create(), open(undefined)];
    await Promise.all([named.set("k", 1), unnamed.set("k", 2)]);
    await unnamed.clear();
    assert.deepEqual([await named.get("k"), await unnamed.get("k")], [1, undefined]);
    assert.deepEqual([await named.has("k"), await named.hasMany(["absent", "k"])], [true, [false, true]]);
  });

  test(`Keyv ${version} deletes the old value if the new one is too large`, async () => {
    const cache = create();
    assert.deepEqual(await cache.setMany(["a", "b"].map((key) => ({key, value: "old"}))), [true, true]);
    assert.equal(await cache.set("a", large), false);
    assert.deepEqual(await cache.setMany([{key: "b", value: large}]), [false]);
    assert.deepEqual(errors, ["value-too-large", "value-too-large"]);
    assert.deepEqual(await open(cache.namespace).getMany(["a", "b"]), [undefined, undefined]);
  });

  test(`Keyv ${version} does not return the old value after a write or a delete has failed in an outage`, async (t) => {
    const cache = create();
    await cache.setMany(["a", "b", "c"].map((key) => ({key, value: "old"})));
    t.after(() => (isDown = false));
    isDown = true;
    assert.deepEqual(
      [await cache.set("a", "new"), await cache.delete("b"), await cache.has("c")],
      [false, false, false],
    );
    assert.deepEqual(errors, Array(3).fill("transport"));
    isDown = false;
    assert.deepEqual(await entriesOf(cache), [["c", "old"]]);
    assert.deepEqual([await cache.get("a"), await cache.getMany(["b", "c"])], [undefined, [undefined, "old"]]);
    assert.deepEqual(await entriesOf(open(cache.namespace)), [["c", "old"]]);
  });

  test(`Keyv ${version} stores any key, and iterates over it`, async () => {
    const cache = create();
    const entries = [
      [`${"é".repeat(600)}\n1`, 1],
      [`${"é".repeat(600)}\n2`, 2],
      ["\ud83d", 3],
    ];
    assert.equal(await cache.set(...entries[0]), true);
    await cache.setMany(entries.slice(1).map(([key, value]) => ({key, value})));
    assert.deepEqual(
      [await cache.get(entries[1][0]), await cache.getMany(entries.map(([key]) => key))],
      [2, [1, 2, 3]],
    );
    assert.deepEqual(await entriesOf(cache), entries);
    assert.equal(await cache.delete(entries[0][0]), true);
    await cache.clear();
    assert.deepEqual([await entriesOf(cache), errors], [[], []]);
  });

  test(`Keyv ${version} accepts a TTL of 20 years or more`, async () => {
    const cache = create();
    for (const years of [20, 21]) {
      assert.equal(await cache.set("k", years, years * 365 * 86_400_000), true);
      assert.equal(await cache.get("k"), years);
    }
  });
}

test("the store deletes nothing in a bucket that is not a cache", async () => {
  const name = randomUUID();
  await db.bucket(name).put("/k", "data");
  await assert.rejects(new KeyvGramme(db, name).set("k", "v"), /not last-writer-wins/);
  assert.equal((await db.bucket(name).get("/k")).value, "data");
});

async function entriesOf(cache) {
  const entries = [];
  for await (const entry of cache.iterator()) {
    entries.push(entry);
  }
  return entries.sort();
}

test("calls that are not awaited take effect in their order", async () => {
  const store = Object.assign(new KeyvGramme(db, bucket), {namespace: randomUUID()});
  // The long key needs a hash, which takes longer.
  const keys = ["k", "k".repeat(1100)];
  const series = (key) => [
    ...[store.set(key, "old"), store.delete(key), store.get(key)],
    ...[store.set(key, "1"), store.setMany([{key, value: "2"}]), store.get(key), store.set(key, "3")],
  ];
  const [first, second] = keys.map((key) => Promise.all(series(key)));
  const rest = Promise.all([store.getMany(keys), store.clear(), store.set("k", "4"), store.getMany(keys)]);
  for (const results of [await first, await second]) {
    assert.deepEqual(results, [true, true, undefined, true, [true], "2", true]);
  }
  assert.deepEqual(await rest, [["3", "3"], undefined, true, ["4", undefined]]);
});

test("an iterator follows the earlier calls", async () => {
  const store = Object.assign(new KeyvGramme(db, bucket), {namespace: randomUUID()});
  const calls = [store.set("old", "1"), store.clear(), store.set("new", "2")];
  assert.deepEqual((await store.iterator().next()).value, ["new", "2"]);
  await Promise.all(calls);
});

test("an outage fails the waiting calls in their order, without sending them", async (t) => {
  const values = [];
  const endpoints = await serve(t, ({method, url}) => {
    if (url.startsWith("/v1/buckets")) {
      return [200, {siblings: "lww"}];
    }
    values.push(...(method === "PUT" ? [url] : []));
    return [503, problem("not-enough-replicas", "unknown", true)];
  });
  const down = new Gramme({endpoints, ...PATIENT, maxAttempts: 1});
  t.after(() => down.close());
  const store = new KeyvGramme(down, "b");
  const results = await Promise.allSettled(Array.from({length: 10}, (_, i) => store.set("k", `${i}`)));
  assert.ok(values.length <= 2);
  assert.ok(results.slice(2).every(({reason}) => reason.type === "not-enough-replicas" && reason.outcome === "none"));
});
