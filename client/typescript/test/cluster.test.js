// The parts of the API that the conformance suite's driver does not reach, against the nodes in GRAMME_ENDPOINTS.
import assert from "node:assert/strict";
import {randomUUID} from "node:crypto";
import {after, test} from "node:test";
import {codecs, Gramme, path, sortKeys} from "gramme-client";

const db = Gramme.fromEnv();
after(() => db.close());

const outcomes = (results) => results.map(({value, reason}) => reason?.type ?? value);

test("a bucket with keys gets lww only with consent", async () => {
  const bucket = db.bucket(randomUUID());
  await bucket.put("k", 1);
  await assert.rejects(bucket.configure({siblings: "lww"}), {type: "conflict", message: /discardSiblings/u});
  assert.equal((await bucket.configure({siblings: "lww"}, {discardSiblings: true})).siblings, "lww");
  assert.equal((await bucket.configure({siblings: "lww"})).siblings, "lww");
});

test("an update of a document writes only the fields that it changes", async () => {
  const name = randomUUID();
  const documents = db.bucket(name);
  assert.equal((await documents.configure({siblings: "merge"})).siblings, "merge");
  const raw = db.bucket(name, {codec: codecs.text});
  await raw.put("k", '{"a/b":{"c":1,"gone":1},"price":1.50}');
  await documents.update("k", (value) => ({"a/b": {c: null}, price: value.price, list: [{}]}), {ttlMs: 3e6});
  assert.equal((await raw.get("k")).value, '{"a/b":{"c":null},"list":[{}],"price":1.50}');
  assert.equal(await documents.update("number", (value = 0) => value + 1), 1);
  assert.equal(await documents.update("number", (value = 0) => value + 1), 2);
  const [patched] = await db.batch([documents.op.patch("number", {inc: {"": 2n ** 55n}})]);
  assert.ifError(patched.reason);
  assert.equal((await documents.get("number")).value, 2n ** 55n + 2n);
});

test("a batch mixes strong keys, items and binary names", async () => {
  const name = randomUUID();
  const [strong, items] = [db.strong(name), db.bucket(name).items(Uint8Array.of(255))];
  const [sum, created, refused, read, absent, put, item] = outcomes(
    await db.batch([
      strong.op.add("n", 2n ** 60n),
      strong.op.put("k", "v", {ifAbsent: true, fence: 5n, metadata: {by: "me"}}),
      strong.op.delete("k", {fence: 4n}),
      strong.op.get("k"),
      strong.op.get("absent"),
      items.op.put("s", 1, {ttlMs: 3e6, w: 3}),
      items.op.get("s", {r: 3}),
    ]),
  );
  assert.deepEqual([sum, refused, absent.value, item.value], [2n ** 60n, "fenced", undefined, 1]);
  assert.deepEqual([read.value, read.version, read.metadata], ["v", created.version, {by: "me"}]);
  await strong.put("k", "w", {ifMatch: read.etag});
  const {etag} = await strong.get("k", {settle: true});
  assert.deepEqual(outcomes(await db.batch([strong.op.delete("k", {ifMatch: etag})])), [undefined]);
  await items.delete("s", {context: put.context, ifMatch: item.etag});
  assert.deepEqual(await strong.keys().toArray(), ["n"]);
});

test("a range resumes from the cursor of a page, and a collection counts and clears a range", async () => {
  const items = db.bucket(randomUUID()).items("k", {sort: sortKeys.longs});
  await db.batch([-5n, 2n, 10n].map((sort) => items.op.put(sort, String(sort))));
  const {value: first} = await items.range({pageSize: 1}).pages().next();
  const rest = await items.range({cursor: first.next}).toArray();
  assert.deepEqual(
    [...first.items, ...rest].map(({sort}) => sort),
    [-5n, 2n, 10n],
  );
  assert.equal(await items.clear({to: 3n}), 2);
  assert.equal((await items.count()).items, 1);
});

test("siblings keep their metadata in an update, and a value that is not JSON names its key", async () => {
  const name = randomUUID();
  const bucket = db.bucket(name, {resolve: (values) => Math.max(...values)});
  await bucket.put("k", 1, {metadata: {Owner: "ops"}});
  await bucket.put("k", 2, {metadata: {Owner: "ops"}});
  await assert.rejects(bucket.put("k", 3, {rejectSiblings: true}), {type: "conflict", code: "stale-context"});
  await bucket.update("k", (value) => value * 10);
  const [{values, metadata}] = await bucket.entries().toArray();
  assert.deepEqual([values, metadata], [[20], {owner: "ops"}]);
  await db.bucket(name, {codec: codecs.text}).put("text", "hello");
  const text = await bucket.get("text", {consistent: true, pr: 2});
  assert.throws(() => text.value, {type: "undecodable", message: /"text"/});
});

test("an undecodable value or sort key fails only when it is read", async () => {
  const name = randomUUID();
  await db.bucket(name, {codec: codecs.text}).items("k").put("word", "hello");
  await db.strong(name, {codec: codecs.text}).put("k", "hello");
  const items = db.bucket(name).items("k", {sort: sortKeys.longs});
  await items.put(1n, "one");
  const [good, bad] = await items.range().toArray();
  assert.deepEqual([good.sort, good.value], [1n, "one"]);
  assert.throws(() => bad.sort, {type: "undecodable", message: /decode the sort key "word" of the key "k"/});
  assert.throws(() => bad.values, {type: "undecodable", message: /value of the sort key "word".*codecs\.bytes/});
  const strong = await db.strong(name).get("k");
  assert.throws(() => strong.value, {type: "undecodable"});
});

test("the missing ETag of an absent key in a batch does not make a write unconditional", async () => {
  const strong = db.strong(randomUUID());
  const [{value: absent}] = await db.batch([strong.op.get("k")]);
  await strong.put("k", "theirs");
  await assert.rejects(strong.put("k", "mine", {ifMatch: absent.etag}), /use ifAbsent/);
  assert.equal((await strong.get("k")).value, "theirs");
});

test("a patch removes a set's element that another client wrote as 1.0", async () => {
  const name = randomUUID();
  const documents = db.bucket(name);
  await documents.configure({siblings: "merge"});
  const asFloat = (url, init) => fetch(url, {...init, body: '{"add":{"/s":[1.0,2,3]}}'});
  await Gramme.fromEnv({fetch: asFloat}).bucket(name).patch("k", {});
  await documents.patch("k", {remove: {"/s": [1, 2]}});
  assert.deepEqual((await documents.get("k")).value, {s: [3]});
});

test("a signal ends a watch of a strong key and a feed", async () => {
  const name = randomUUID();
  const controller = new AbortController();
  const {signal} = controller;
  const [watch, feed] = [db.strong(name).watch("k", {signal}), db.bucket(name).changes({signal, heartbeatMs: 60_000})];
  await feed.next();
  assert.equal((await watch.next()).value.value, undefined);
  await db.strong(name).add("k", 3);
  assert.equal((await watch.next()).value.value, 3);
  const drain = async (iterator) => {
    while (!(await iterator.next()).done) {
      // Only the error matters.
    }
  };
  const endings = Promise.allSettled([drain(watch), drain(feed)]);
  controller.abort();
  assert.deepEqual(outcomes(await endings), ["cancelled", "cancelled"]);
});

test("waiters hold a lock one at a time, and a wait that runs out fails with lock-held", async () => {
  const name = randomUUID();
  const order = [];
  const work = async ({token}) => {
    order.push(token);
    await assert.rejects(db.lock(name, "job", {waitMs: 50}), {type: "lock-held", outcome: "none", message: /waitMs/});
    order.push(token);
  };
  await Promise.all([1, 2, 3].map(() => db.withLock(name, "job", {ttlMs: 600_000, waitMs: Infinity}, work)));
  assert.equal(new Set(order).size, 3);
  assert.deepEqual(order, order.toSorted());
});

test("an update keeps the digits of the numbers that it does not change", async () => {
  const [plain, documents] = [randomUUID(), randomUUID()];
  await db.bucket(documents).configure({siblings: "merge"});
  const numbers = "1.0,-0,1e-400,1e400,9007199254740993.0,0.10000000000000000001";
  for (const open of [(o) => db.bucket(plain, o), (o) => db.strong(plain, o), (o) => db.bucket(documents, o)]) {
    const raw = open({codec: codecs.text});
    await raw.put("k", `{"__proto__":{"a":1.50},"b":2.0,"list":[${numbers}]}`);
    const result = await open({}).update("k", (value) => ({...value, b: 3, list: [...value.list, 1]}));
    assert.equal((await raw.get("k")).value, `{"__proto__":{"a":1.50},"b":3,"list":[${numbers},1]}`);
    assert.equal(result.list[0], 1);
  }
});

test("an update keeps the digits of the numbers in each sibling", async () => {
  const name = randomUUID();
  const raw = db.bucket(name, {codec: codecs.text});
  await raw.put("k", '{"a":1.0}');
  await raw.put("k", '{"b":2.0}');
  await db.bucket(name, {resolve: (all) => Object.assign({a: 0, b: 0}, ...all)}).update("k", (value) => value);
  assert.equal((await raw.get("k")).value, '{"a":1.0,"b":2.0}');
});

test("metadata may have the name __proto__", async () => {
  const bucket = db.bucket(randomUUID());
  await bucket.put("k", 1, {metadata: {["__proto__"]: "x"}});
  assert.deepEqual(Object.entries((await bucket.get("k")).metadata), [["__proto__", "x"]]);
});

for (const siblings of ["keep", "lww", "merge"]) {
  test(`concurrent updates are all applied with siblings=${siblings}`, async () => {
    const bucket = db.bucket(randomUUID());
    await bucket.configure({siblings});
    for (const keys of [bucket, bucket.items("k")]) {
      await Promise.all(Array.from({length: 10}, () => keys.update("n", (n = 0) => n + 1)));
      assert.deepEqual((await keys.siblings("n")).values, [10]);
    }
  });
}

test("the error for siblings names its remedies", async () => {
  const bucket = db.bucket(randomUUID());
  await bucket.put("k", 1);
  await bucket.put("k", 2);
  await assert.rejects(bucket.get("k"), {type: "siblings", message: /resolve.*update\(\).*"lww"/});
});

test("a patch takes any text as the name of a field, and returns the document", async () => {
  const carts = db.bucket(randomUUID());
  await carts.configure({siblings: "merge"});
  const names = ["CD/1", "~1", "~", "", "__proto__", 42];
  const patch = {inc: Object.fromEntries(names.map((name) => [path("items", name), 1]))};
  await carts.patch("k", patch);
  const {value, etag} = await carts.patchAndGet("k", patch);
  assert.deepEqual(value, {items: Object.fromEntries(names.map((name) => [name, 2]))});
  const emptied = await carts.patchAndGet("k", {unset: [path("items")]}, {ifMatch: etag});
  assert.deepEqual(emptied.values, (await carts.get("k")).values);
  assert.deepEqual((await carts.patchAndGet("absent", {unset: [path("items")]})).values, []);
});

test("health reports the members of the ring", async () => {
  assert.equal((await db.health()).nodes, 3);
});

test("an update of a document stores a codec's changed default completely", async () => {
  const name = randomUUID();
  await db.bucket(name).configure({siblings: "merge"});
  await db.bucket(name).put("k", {vip: true});
  const decode = (bytes) => ({visits: 0, quota: codecs.json.decode(bytes).quota ?? {disk: 5, mail: 9}});
  const profiles = db.bucket(name, {codec: {...codecs.json, decode}});
  await profiles.update("k", (profile) => ({...profile, quota: {...profile.quota, disk: 6}}));
  assert.deepEqual((await db.bucket(name).get("k")).value, {vip: true, quota: {disk: 6, mail: 9}});
});
