// The options and counts of secondary indexes.
import assert from "node:assert/strict";
import {test} from "node:test";
import {Gramme} from "gramme-client";
import {PATIENT, serve} from "./servers.js";

/** Returns an index on a server that sends these bodies in turn, and the requests that the server receives. */
async function scriptedIndex(t, ...responses) {
  const requests = [];
  const endpoints = await serve(t, ({url}, body) => {
    requests.push({url, body});
    return [200, responses.shift()];
  });
  const db = new Gramme({endpoints, ...PATIENT});
  t.after(() => db.close());
  return [db.bucket("b").index("i"), requests];
}

test("create sends ignoreCase only if it is set", async (t) => {
  const [index, requests] = await scriptedIndex(t, {}, {});
  await index.create(["/a"], {ignoreCase: true});
  await index.create(["/a"], {ignoreCase: false});
  assert.deepEqual(
    requests.map(({body}) => JSON.parse(body)),
    [{fields: ["/a"], ignoreCase: true}, {fields: ["/a"]}],
  );
});

test("count adds up all pages without values", async (t) => {
  const [index, requests] = await scriptedIndex(t, {rows: [{}, {}], next: "1"}, {rows: [], next: "2"}, {rows: [{}]});
  assert.equal(await index.count({equal: [7], from: 1}), 3);
  assert.match(requests.at(-1).url, /\?eq=%5B7%5D&from=1&values=false&limit=1000&cursor=2/u);
});
