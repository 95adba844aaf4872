import assert from "node:assert/strict";
import {test} from "node:test";
import {codecs, Gramme, parseJson, path, sortKeys, stringifyJson} from "gramme-client";

const text = (bytes) => Buffer.from(bytes).toString("latin1");

test("JSON keeps large integers exact, and leaves strings and other numbers alone", () => {
  const json =
    '{"a":[9007199254740991,9007199254740992,-9007199254740993],"b":"\\" 9007199254740993","c":0.1234567890123456}';
  const value = {a: [2 ** 53 - 1, 2n ** 53n, -(2n ** 53n) - 1n], b: '" 9007199254740993', c: 0.1234567890123456};
  assert.deepEqual(parseJson(json), value);
  assert.equal(stringifyJson(value), json);
  assert.equal(parseJson(stringifyJson(1e20)), 1e20);
  assert.throws(() => parseJson("{9007199254740993:1}"), SyntaxError);
});

test("a bigint stays a number although the application has given it a toJSON", (t) => {
  BigInt.prototype.toJSON = function () {
    return String(this);
  };
  t.after(() => delete BigInt.prototype.toJSON);
  assert.equal(stringifyJson({a: 12n}), '{"a":12}');
});

test("JSON rejects values that it would change silently", () => {
  assert.throws(() => stringifyJson({price: NaN}), /NaN, the value of "price"/);
  assert.throws(() => stringifyJson(undefined), /delete its key/);
});

test("the JSON codec accepts a byte order mark, and the text codec keeps it", () => {
  assert.equal(codecs.json.decode(Buffer.from("\uFEFF1\r\n")), 1);
  assert.equal(codecs.text.decode(Buffer.from("\uFEFFa")), "\uFEFFa");
});

test("sort keys have the encodings of the Java SDK", () => {
  const {longs, doubles, instants, pair} = sortKeys;
  for (const [codec, value, encoded] of [
    [longs, 42n, "0000000000000000042"],
    [longs, -1n, "-9223372036854775807"],
    [longs, -(2n ** 63n), "-0000000000000000000"],
    [doubles, 1, "bff0000000000000"],
    [doubles, -0, "7fffffffffffffff"],
    [doubles, NaN, "fff8000000000000"],
    [instants, new Date("2026-03-01T10:00:00.5Z"), "2026-03-01T10:00:00.500000000Z"],
    [pair(longs, codecs.text), [7n, "a_b"], "0000000000000000007_a_b"],
    [pair(codecs.text, codecs.text), ["a\0\0\x01", "\0\x01"], "a\0\x02\0\x02\x01\0\x01\0\x01"],
  ]) {
    assert.equal(text(codec.encode(value)), encoded);
    assert.deepEqual(codec.decode(Buffer.from(encoded, "latin1")), value);
  }
  const precise = "2026-03-01T10:00:00.123456789Z";
  assert.equal(text(instants.encode(instants.decode(Buffer.from(precise)))), precise);
  assert.throws(() => longs.encode(2n ** 63n), RangeError);
});

test("invalid arguments fail before any request", async (t) => {
  const fetch = test.mock.fn();
  const db = new Gramme({endpoints: "127.0.0.1", fetch});
  const [bucket, strong, promise] = [db.bucket("b"), db.strong("b"), Promise.resolve()];
  for (const [call, message] of [
    [() => bucket.put("k", 1, {ttl: 5}), /unknown option "ttl".*ttlMs/],
    [() => bucket.put("k", 1, {ttlMs: 0}), /ttlMs must be a positive number/],
    [() => bucket.put("k", 1, {metadata: {a: "b\r\nc: d"}}), /gramme-meta-a/],
    [() => bucket.put("k", 1, {metadata: {By: "a", by: "b"}}), /"By" and "by" differ only in case/],
    [() => strong.op.put("k", 1, {metadata: {By: "a", by: "b"}}), /"By" and "by" differ only in case/],
    [() => path("items", undefined), /name of a field.*undefined/],
    [() => bucket.get(7), /key must be a string/],
    [() => bucket.delete("k"), /needs the context/],
    [() => bucket.items("k").clear({to: ""}), /must not be empty/],
    [() => bucket.clear("prefix"), /options must be an object/],
    [() => bucket.patch("k", {inc: {"/n": 2 ** 53}}), /safe integer/],
    [() => db.strong("b").add("k", 2 ** 53), /safe integer/],
    [() => db.batch([Promise.resolve()]), /bucket\.op\.get/],
    [() => db.lock("b", "k", {waitMs: -1}), /waitMs/],
    [() => bucket.put("k", promise), /await missing/],
    [() => bucket.put("k", {id: promise}), /await missing.*"id"/],
    [() => bucket.put("k", 1, promise), /await missing/],
    [() => bucket.delete("k", {force: promise}), /force.*await missing/],
    [() => bucket.clear(promise), /await missing/],
    [() => bucket.patch("k", promise), /await missing/],
    [() => bucket.put("k", [new Set([1])]), /of type Set/],
    [() => bucket.put("k", {at: new Date(NaN)}), /invalid date.*"at"/],
    [() => bucket.patch("k", {inc: new Map([["/n", 1]])}), /inc.*of type Map/],
    [() => strong.put("k", 1, {fence: undefined}), /fence is undefined/],
    [() => bucket.op.put("k", 1, {ifMatch: undefined}), /ifMatch is undefined/],
    [() => bucket.clear({prefix: ""}), /prefix of a clear/],
    [() => bucket.clear({prefix: undefined}), /prefix of a clear/],
    [() => bucket.items("k").clear({from: new Uint8Array()}), /from of a clear/],
    [() => bucket.items("k").clear({to: undefined}), /to of a clear/],
    [() => bucket.items("k").get(9), /sort key must be.*sortKeys/],
    [() => bucket.items("k").range({from: 9}).toArray(), /from must be.*sortKeys/],
    [() => bucket.items("k").count({to: 9n}), /to must be.*sortKeys/],
    [() => bucket.count({prefix: 9}), /prefix must be a string/],
    [() => bucket.index("i").create("/author"), /array of JSON Pointers/],
    [() => strong.add("k", "1"), /but is the string "1"/],
  ]) {
    await t.test(String(call), () => assert.rejects(async () => call(), message));
  }
  assert.equal(fetch.mock.callCount(), 0);
});
