// Uses the TypeScript client of release 0.5.0. Needs strong keys. Throws if the client behaves differently.
import {codecs, Gramme, GrammeError, sortKeys, stringifyJson} from "gramme-client";

const name = `run-${crypto.randomUUID()}`;
const db = Gramme.fromEnv();

function expect(actual: unknown, expected: unknown): void {
  if (stringifyJson(actual) !== stringifyJson(expected)) {
    throw new Error(stringifyJson({actual, expected}));
  }
}

const carts = db.session().bucket<string[]>(name, {resolve: (siblings) => [...new Set(siblings.flat())].sort()});
const {context} = await carts.get("cart");
await carts.put("cart", ["apple"], {context, ttlMs: 3_600_000});
await carts.put("cart", ["pear"], {context});
expect((await carts.siblings("cart")).values.length, 2);
expect(await carts.update("cart", (items = []) => [...items, "plum"]), ["apple", "pear", "plum"]);
const [read] = await db.batch([carts.op.get("cart")]);
expect(read.status === "fulfilled" && read.value.value, ["apple", "pear", "plum"]);

const posts = db.bucket<{views: bigint}>(`${name}-posts`);
await posts.configure({siblings: "merge"});
await posts.patch("42", {set: {"/city": "Ghent"}, inc: {"/views": 2n ** 58n + 1n}, add: {"/tags": ["web"]}});
expect((await posts.get("42")).value?.views, 2n ** 58n + 1n);
const byCity = posts.index("by-city");
await byCity.create(["/city"]);
await byCity.ready();
const rows = await byCity.find({equal: ["Ghent"]}).toArray();
expect(rows[0]?.key, "42");
await byCity.drop();

const room = db.bucket(`${name}-chat`, {codec: codecs.text}).items("room", {sort: sortKeys.longs});
await room.put(9n, "message 9");
await room.put(10n, "message 10");
const newestFirst = (await room.range({reverse: true}).toArray()).map((item) => item.value);
expect(newestFirst, ["message 10", "message 9"]);

const stock = db.strong(name);
const sum = await db.withLock(name, "job", {ttlMs: 60_000, waitMs: 60_000}, ({token, signal}) =>
  stock.add("apples", 2, {fence: token, signal}),
);
expect(sum, 2n);
const refusal = await stock.put("apples", 0, {ifAbsent: true}).catch((error: unknown) => error);
expect(refusal instanceof GrammeError && [refusal.type, refusal.outcome], ["precondition-failed", "none"]);

const keys = new Set<unknown>();
for await (const page of carts.changes({from: "start", follow: false})) {
  page.changes.forEach((change) => keys.add(change.key));
}
expect([...keys], ["cart"]);
await db.close();
