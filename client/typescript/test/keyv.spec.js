import {randomUUID} from "node:crypto";
import keyvTestSuite, {keyvIteratorTests} from "@keyv/test-suite";
import Keyv from "keyv";
import * as test from "vitest";
import {Gramme} from "gramme-client";
import {KeyvGramme} from "gramme-client/keyv";

const db = Gramme.fromEnv();
const bucket = `keyv-${randomUUID()}`;
const store = () => new KeyvGramme(db, bucket);

test.beforeAll(() => db.bucket(bucket).configure({siblings: "lww"}));
test.afterAll(() => db.close());

test.describe("Keyv's tests of stores", () => keyvTestSuite(test, Keyv, store));
test.describe("Keyv's tests of iterators", () => keyvIteratorTests(test, Keyv, store));

test.it("clears only its own namespace, also without key prefixes", async ({expect}) => {
  const [outer, inner] = ["a", "a/b"].map((namespace) => new Keyv({store: store(), namespace, useKeyPrefix: false}));
  await outer.setMany([{key: "k", value: 1}]);
  await inner.set("k", 2);
  await outer.clear();
  expect([await outer.get("k"), await inner.get("k")]).toEqual([undefined, 2]);
});

test.it("lets the cluster expire a value", async ({expect}) => {
  await new Keyv({store: store(), namespace: "ttl"}).set("k", 1, 1);
  await expect.poll(() => db.bucket(bucket).keys({prefix: "ttl/"}).toArray(), {timeout: 60_000}).toEqual([]);
});

test.it("refuses to write to a bucket that keeps siblings", async ({expect}) => {
  await expect(new KeyvGramme(db, randomUUID()).set("k", "v")).rejects.toThrow("not last-write-wins");
});
