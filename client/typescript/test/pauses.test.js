// A client after a long pause.
import assert from "node:assert/strict";
import {test} from "node:test";
import {Gramme} from "gramme-client";
import {never, PATIENT, serve} from "./servers.js";

test("connections that a gateway has forgotten cost one attempt", async (t) => {
  const sockets = new Set();
  let [pauseMs, open] = [0];
  const allHaveArrived = new Promise((resolve) => (open = resolve));
  const realNow = performance.now.bind(performance);
  t.mock.method(performance, "now", () => realNow() + pauseMs);
  const endpoints = await serve(t, async ({socket}) => {
    if (pauseMs === 0 && sockets.add(socket).size === 20) {
      open();
    }
    await allHaveArrived;
    return pauseMs > 0 && sockets.has(socket) ? (socket.destroy(), never()) : [200, 1];
  });
  const db = new Gramme({endpoints, ...PATIENT, maxAttempts: 2});
  t.after(() => db.close());
  await Promise.all(Array.from({length: 20}, () => db.bucket("b").get("k")));
  await new Promise(setImmediate);
  pauseMs = 5000;
  assert.equal((await db.bucket("b").get("k")).value, 1);
});

test("a sender is not used after a pause, because the process may have been copied", async (t) => {
  const senders = [];
  let time = 0;
  t.mock.method(Date, "now", () => time);
  const endpoints = await serve(t, ({headers}) => (senders.push(headers["gramme-sequence"].split(":")[0]), [200, {}]));
  const db = new Gramme({endpoints, ...PATIENT});
  t.after(() => db.close());
  for (time of [0, 9000, 20_000]) {
    await db.bucket("b").patch("k", {inc: {"/n": 1}});
  }
  assert.deepEqual([senders[1] === senders[0], senders[2] === senders[0]], [true, false]);
});
