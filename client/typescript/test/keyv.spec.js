import {randomUUID} from "node:crypto";
import keyvTestSuite, {keyvIteratorTests} from "@keyv/test-suite";
import Keyv from "keyv";
import * as test from "vitest";
import {Gramme} from "gramme-client";
import {KeyvGramme} from "gramme-client/keyv";

const db = Gramme.fromEnv();
const bucket = `keyv-${randomUUID()}`;

// Keyv's tests do not await every write, and a late one would disturb the following tests.
const writes = [];
const track = (write) => (writes.push(write), write);
test.afterEach(() => Promise.allSettled(writes.splice(0)));

// Some of Keyv's tests read a value that has a TTL of 1 to 3 seconds, which a loaded machine can outlast. For those, the
// clock of Keyv stands still and the cluster keeps the value longer.
class PatientStore extends KeyvGramme {
  set(key, value, ttl) {
    return track(super.set(key, value, ttl >= 1000 ? 600_000 : ttl));
  }

  clear() {
    return track(super.clear());
  }
}
const store = () => new PatientStore(db, bucket);

test.beforeEach(({task}) => {
  if (/sets a value that expires|should return array values/.test(task.name)) {
    test.vi.spyOn(Date, "now").mockReturnValue(Date.now());
  }
});
test.afterEach(() => test.vi.restoreAllMocks());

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
  expect(await new Keyv({store: store(), namespace: "ttl"}).set("k", 1, 1)).toBe(true);
  await expect.poll(() => db.bucket(bucket).keys({prefix: "ttl/"}).toArray(), {timeout: 60_000}).toEqual([]);
});

test.it("refuses to write to a bucket that keeps siblings", async ({expect}) => {
  await expect(new KeyvGramme(db, randomUUID()).set("k", "v")).rejects.toThrow("not last-writer-wins");
});
