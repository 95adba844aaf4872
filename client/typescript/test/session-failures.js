// Checks that no user is logged out, and no logout is undone, while each of three nodes in turn is killed, restarted and
// paused. Two applications share the sessions, with the client's default settings. `try-sessions` starts the cluster.
import assert from "node:assert/strict";
import {execFile} from "node:child_process";
import {readFileSync} from "node:fs";
import {setTimeout as sleep} from "node:timers/promises";
import {promisify} from "node:util";
import {Gramme} from "gramme-client";
import {GrammeStore} from "gramme-client/express-session";
import {call, startApplication} from "./session-app.js";

const USERS = 20;
const VISITS_PER_PHASE = 10;
const PAUSE_MS = 5000;
const [gramme, directory] = process.argv.slice(2);

const local = (...words) => promisify(execFile)(gramme, ["-q", "-y", "local", ...words, "--dir", directory]);
const pidOf = (node) => parseInt(readFileSync(`${directory}/${node}/pid`, "utf8"));
const apps = await Promise.all([1, 2].map(() => startApplication(new GrammeStore(Gramme.fromEnv()))));
const totals = {succeeded: 0, failed: 0};
let isOver = false;

/** Repeats a request while it fails with an error, which is the right result of an outage. */
async function visit(user, action) {
  for (let tries = 0; tries < 50; tries++) {
    const [status, body] = await apps[totals.succeeded % 2].visit(user, action);
    totals[status === 200 ? "succeeded" : "failed"]++;
    if (status === 200) {
      return body;
    }
  }
  assert.fail("fifty requests of one user failed in a row");
}

const save = (attributes) => (session) => call(Object.assign(session, attributes), "save");
const users = Array.from({length: USERS}, (_, name) => ({name, visits: 0}));
await Promise.all(users.map((user) => visit(user, save({name: user.name, visits: 0}))));
const loggedOut = {};
await visit(loggedOut, save({name: "gone"}));
await visit(loggedOut, (session) => call(session, "destroy"));

const browsing = users.map(async (user) => {
  while (!isOver) {
    assert.deepEqual(await visit(user), {name: user.name, visits: user.visits});
    await visit(user, save({visits: user.visits + 1}));
    user.visits++;
    await sleep(100);
  }
});

async function everyUserContinues(phase) {
  const targets = users.map(({visits}) => visits + VISITS_PER_PHASE);
  while (users.some(({visits}, i) => visits < targets[i])) {
    await sleep(100);
  }
  assert.deepEqual(await visit(loggedOut), {});
  console.log(`${phase}: ${totals.succeeded} requests have succeeded, and ${totals.failed} failed with an error`);
}

let paused;
process.on("exit", () => paused && process.kill(paused, "SIGCONT"));
for (const node of ["n1", "n2", "n3"]) {
  await local("kill", node);
  await everyUserContinues(`${node} is killed`);
  await local("start", node);
  await everyUserContinues(`${node} has restarted`);
  process.kill((paused = pidOf(node)), "SIGSTOP");
  await Promise.all([everyUserContinues(`${node} is paused`), sleep(PAUSE_MS)]);
  process.kill(paused, "SIGCONT");
  paused = undefined;
  await everyUserContinues(`${node} has resumed`);
}
isOver = true;
await Promise.all(browsing);
apps.forEach((app) => app.close());
console.log(`all ${USERS} users stayed logged in, and read each of their changes`);
