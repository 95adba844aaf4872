// Members and addresses that the client discovers (rule 16), on stand-ins for nodes.
import assert from "node:assert/strict";
import dns from "node:dns";
import {test} from "node:test";
import {setTimeout as pause} from "node:timers/promises";
import {Gramme} from "gramme-client";
import {never, PATIENT, problem, serve} from "./servers.js";

/** Returns a function that starts a member of one ring. A member responds to a get with its own address. */
function cluster(t) {
  const ring = new Set();
  return async ({id = "ours", zone = "a", at} = {}) => {
    const member = {ring, id, zone, requests: []};
    const respond = ({method, url, headers: sent, socket}) => {
      member.requests.push({method, url, ...sent});
      const epoch = [...ring].map(({data}) => data).join();
      const [headers, expected] = [{"gramme-ring-epoch": epoch}, sent["gramme-cluster"]];
      if (member.isDown) {
        return (socket.destroy(), never());
      }
      if (expected !== undefined && expected !== member.id) {
        return [421, problem("wrong-cluster", "none", true), headers];
      }
      if (url !== "/v1/ring") {
        return [200, member.data, headers];
      }
      const members = [...ring].map(({data, zone}) => ({data, zone}));
      return [200, {epoch, members}, method === "GET" || expected ? {...headers, "gramme-cluster": member.id} : {}];
    };
    member.data = await serve(t, respond, undefined, at);
    ring.add(member);
    return member;
  };
}

function connect(t, endpoints, options) {
  const warnings = [];
  const logger = {warn: (message) => warnings.push(message)};
  const db = new Gramme({endpoints, token: "t", hedging: false, logger, ...PATIENT, ...options});
  t.after(() => db.close());
  const get = async () => (await db.bucket("b").get("k")).value;
  return {
    get,
    warnings,
    /** Returns the members that serve some calls. */
    servers: async () => [...new Set([await get(), await get(), await get(), await get()])].sort(),
    /** Keeps calling until the condition holds. */
    async until(condition) {
      const deadline = performance.now() + 45_000;
      while (!condition(await get())) {
        assert.ok(performance.now() < deadline, `never true: ${condition}`);
        await pause(10);
      }
    },
  };
}

const wasProbed = (member) => member.requests.some(({method}) => method === "OPTIONS");

test("a client outlasts the replacement of every node", async (t) => {
  const start = cluster(t);
  let old = await start();
  const {get, until, warnings} = connect(t, old.data);
  const left = `${old.data} has left the ring`;
  for (let i = 0; i < 2; i++) {
    const next = await start();
    await until(() => wasProbed(next));
    old.ring.delete(old);
    old.isDown = true;
    assert.equal(await get(), next.data);
    old = next;
  }
  await until(() => warnings.join().includes(left));
});

test("calls stay with a load balancer while it works", async (t) => {
  const start = cluster(t);
  const [balancer, member] = [await start(), await start()];
  balancer.ring.delete(balancer);
  const {servers, until} = connect(t, balancer.data);
  await until(() => wasProbed(member));
  assert.deepEqual(await servers(), [balancer.data]);
});

test("an address of another cluster gets no token", async (t) => {
  const start = cluster(t);
  const [seed, stranger, member] = [await start(), await start({id: "theirs"}), await start()];
  const {servers, until, warnings} = connect(t, seed.data);
  await until(() => wasProbed(stranger) && wasProbed(member));
  // The response to the probe is ahead of these.
  await servers();
  seed.isDown = true;
  assert.deepEqual(await servers(), [member.data]);
  assert.equal(warnings.filter((text) => text.includes(`failing over from http://${seed.data}`)).length, 1);
  assert.ok(stranger.requests.every(({method, authorization}) => method === "OPTIONS" && !authorization));
});

for (const options of [{discovery: false}, {behindProxy: true}, {fetch}]) {
  test(`the option ${Object.keys(options)} keeps a client with its endpoints`, async (t) => {
    const start = cluster(t);
    const [seed, member] = [await start(), await start()];
    const {get, servers} = connect(t, seed.data, options);
    await servers();
    seed.isDown = true;
    await assert.rejects(get(), {type: "transport"});
    assert.deepEqual(member.requests, []);
  });
}

test("each address of a name is an endpoint", async (t) => {
  const port = Number((await serve(t, never)).split(":")[1]);
  const healthy = await cluster(t)({at: ["127.0.0.2", port]});
  const addresses = ["127.0.0.1", "127.0.0.2"].map((address) => ({address, family: 4}));
  t.mock.method(dns.promises, "lookup", async () => addresses);
  t.mock.method(dns, "lookup", (_name, _options, callback) => callback(null, addresses.slice(0, 1)));
  const {get} = connect(t, `nodes.test:${port}`, {attemptTimeoutMs: 300});
  assert.equal(await get(), healthy.data);
  assert.ok(healthy.requests.every(({host}) => host === `nodes.test:${port}`));
});

test("the members of the client's zone get all calls while they work", async (t) => {
  const start = cluster(t);
  const [seed, near] = [await start(), await start({zone: "b"}), await start({zone: "c"})];
  const {servers, until} = connect(t, seed.data, {zone: "b"});
  await until((server) => server === near.data);
  assert.deepEqual(await servers(), [near.data]);
  near.isDown = true;
  assert.ok(!(await servers()).includes(near.data));
  near.isDown = false;
  await until((server) => server === near.data);
});

test("a configured id keeps the first call from another cluster", async (t) => {
  const [stranger, member] = [await cluster(t)({id: "theirs"}), await cluster(t)()];
  const {servers} = connect(t, [stranger.data, member.data], {clusterId: "ours"});
  assert.deepEqual(await servers(), [member.data]);
});

test("a zone without members is reported", async (t) => {
  const {until, warnings} = connect(t, (await cluster(t)()).data, {zone: "A"});
  await until(() => warnings.join().includes("no member is in the zone A"));
});
