// A CommonJS user of the package. `check --all` compiles it with each module resolution, and runs it in Jest.
import {Gramme, GrammeError} from "gramme-client";
import {GrammeStore} from "gramme-client/express-session";
import {KeyvGramme} from "gramme-client/keyv";

declare function test(name: string, body: () => Promise<void>, timeoutMs: number): void;
declare function expect(actual: unknown): {toEqual(expected: unknown): void};

test("the client and its stores work", async () => {
  const db = Gramme.fromEnv();
  const name = crypto.randomUUID();
  await db.bucket(name).configure({siblings: "lww"});
  await db.bucket(name).put("k", {n: 2n ** 60n});
  expect(await db.bucket<object>(name).update("k", (value) => ({...value, m: 1}))).toEqual({n: 2n ** 60n, m: 1});
  const refusal = await db
    .bucket(name)
    .put("k", 1, {ifAbsent: true})
    .catch((error: unknown) => error);
  expect(refusal instanceof GrammeError).toEqual(true);
  expect(await new KeyvGramme(db, name).set("k".repeat(2000), "v")).toEqual(true);
  expect(await new Promise((resolve) => new GrammeStore(db).get(name, (...result) => resolve(result)))).toEqual([
    null,
    null,
  ]);
  await db.close();
}, 120_000);
