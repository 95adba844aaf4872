// Members and addresses that the client discovers (rule 16), on stand-ins for nodes.
import assert from "node:assert/strict";
import {spawn} from "node:child_process";
import dns from "node:dns";
import {once} from "node:events";
import net from "node:net";
import os from "node:os";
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
        return member.respond?.(headers) ?? [200, member.data, headers];
      }
      const members = [...ring].map(({data, listed = data, zone, state}) => ({data: listed, zone, state}));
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
    db,
    get,
    warnings,
    /** Returns the members that serve some calls. */
    servers: async () => [...new Set([await get(), await get(), await get(), await get()])].sort(),
    /** Keeps calling until the condition holds. */
    async until(condition, call = get) {
      const deadline = performance.now() + 45_000;
      while (!condition(await call())) {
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
  await until(() => balancer.requests.some(({url}) => url === "/v1/ring"));
  assert.deepEqual([await servers(), member.requests], [[balancer.data], []]);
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

test("an endpoint under another name is a member", async (t) => {
  const start = cluster(t);
  const [seed, near] = [await start(), await start({zone: "b"})];
  await connect(t, seed.data.replace("127.0.0.1", "localhost"), {zone: "b"}).until((server) => server === near.data);
});

for (const isOwnNode of [false, true]) {
  test(`members on other machines are ${isOwnNode ? "used beside a local node" : "not used around a tunnel"}`, async (t) => {
    const start = cluster(t);
    const [endpoint, other, local] = [await start(), await start(), await start()];
    // Only their names suggest that these two are on other machines.
    endpoint.listed = endpoint.data.replace("127.0.0.1", "first.test");
    other.listed = other.data.replace("127.0.0.1", "second.test");
    const addressOf = (name) => ({address: name === "first.test" ? "127.0.0.9" : "127.0.0.1", family: 4});
    t.mock.method(dns.promises, "lookup", async (name) => [addressOf(name)]);
    t.mock.method(dns, "lookup", (name, _options, callback) => callback(null, [addressOf(name)]));
    t.mock.method(os, "networkInterfaces", () => ({eth0: isOwnNode ? [addressOf("first.test")] : []}));
    const {get, until} = connect(t, endpoint.data, {zone: "b"});
    other.zone = "b";
    let calls = 0;
    await until((found) => (assert.equal(found, endpoint.data), ++calls === 20));
    endpoint.respond = (headers) => [503, problem("draining", "none", true), headers];
    local.respond = endpoint.respond;
    const server = () => get().catch(() => undefined);
    if (isOwnNode) {
      await until((found) => found === other.data, server);
    } else {
      await until(() => wasProbed(local), server);
      assert.deepEqual([await server(), other.requests], [undefined, []]);
    }
  });
}

test("calls with one attempt leave a proxy that has failed", async (t) => {
  const start = cluster(t);
  const [balancer, member] = [await start(), await start()];
  balancer.ring.delete(balancer);
  const {get, until} = connect(t, balancer.data, {maxAttempts: 1});
  await until(() => balancer.requests.at(-1)["gramme-cluster"]);
  balancer.isDown = true;
  const server = () => get().catch(() => undefined);
  await until((found) => found === member.data, server);
});

test("a load balancer is retried before the members are probed", async (t) => {
  const start = cluster(t);
  const [balancer, member] = [await start(), await start()];
  balancer.ring.delete(balancer);
  const {get, until} = connect(t, balancer.data);
  await until(() => balancer.requests.at(-1)["gramme-cluster"]);
  let refusals = 2;
  balancer.respond = (headers) => (refusals-- > 0 ? [503, problem("draining", "none", true), headers] : undefined);
  assert.deepEqual([await get(), member.requests], [balancer.data, []]);
});

test("a call keeps its last attempt for the members", async (t) => {
  const start = cluster(t);
  const [port, member] = [await start(), await start()];
  port.ring.delete(port);
  const {get, until} = connect(t, port.data, {maxAttempts: 2});
  await until(() => port.requests.at(-1)["gramme-cluster"]);
  port.respond = (headers) => [503, problem("draining", "none", true), headers];
  assert.equal(await get(), member.data);
});

test("a member is forgotten if the cluster behind a proxy has never seen it", async (t) => {
  const start = cluster(t);
  const [balancer, member] = [await start(), await start()];
  balancer.ring.delete(balancer);
  const {get, until} = connect(t, balancer.data);
  await until(() => balancer.requests.at(-1)["gramme-cluster"]);
  member.state = "unknown";
  const other = await start();
  other.isDown = true;
  // The client has adopted one ring by the time that it fetches the next.
  const rings = () => balancer.requests.filter(({method, url}) => method === "GET" && url === "/v1/ring").length;
  const before = rings();
  balancer.respond = (headers) => [200, balancer.data, {...headers, "gramme-ring-epoch": "next"}];
  await until(() => rings() >= before + 2);
  balancer.isDown = true;
  await assert.rejects(get(), {type: "transport"});
  assert.deepEqual(member.requests, []);
});

test("a feed follows the replacement of its only node", async (t) => {
  const start = cluster(t);
  const old = await start();
  const page = (member) => (headers) => [
    200,
    `${JSON.stringify({type: "cursor", cursor: member.data, silent: []})}\n`,
    headers,
  ];
  old.respond = page(old);
  const pages = connect(t, old.data)
    .db.bucket("b")
    .changes({signal: AbortSignal.timeout(45_000)});
  assert.equal((await pages.next()).value.cursor, old.data);
  const next = await start();
  next.respond = page(next);
  old.ring.delete(old);
  old.respond = (headers) => [503, problem("region-not-serving", "none", true), headers];
  assert.equal((await pages.next()).value.cursor, next.data);
  await pages.return();
});

test("a feed returns to its proxy", async (t) => {
  const start = cluster(t);
  const [balancer, member] = [await start(), await start()];
  balancer.ring.delete(balancer);
  const {db, until} = connect(t, balancer.data);
  await until(() => balancer.requests.some(({url}) => url === "/v1/ring"));
  balancer.isDown = true;
  await until(
    (server) => server === member.data,
    () =>
      db
        .bucket("b")
        .get("k")
        .then(({value}) => value, String),
  );
  for (const node of [balancer, member]) {
    const page = `${JSON.stringify({type: "cursor", cursor: node.data, silent: []})}\n`;
    node.respond = (headers) => [200, page.repeat(100), headers];
  }
  const pages = db.bucket("b").changes({signal: AbortSignal.timeout(45_000)});
  const next = async () => (await pages.next()).value.cursor;
  assert.equal(await next(), member.data);
  balancer.isDown = false;
  const realNow = performance.now.bind(performance);
  t.mock.method(performance, "now", () => realNow() + 10_000);
  assert.deepEqual([await next(), await next()], [member.data, balancer.data]);
  await pages.return();
});

test("an overloaded member of the zone loses its preference", async (t) => {
  const start = cluster(t);
  const [seed, near] = [await start(), await start({zone: "b"})];
  const {get, until} = connect(t, seed.data, {zone: "b"});
  await until((server) => server === near.data);
  near.respond = (headers) => [503, problem("overloaded", "none", true), headers];
  near.requests.length = 0;
  for (let i = 0; i < 60; i++) {
    assert.equal(await get(), seed.data);
  }
  assert.ok(near.requests.length < 20, `${near.requests.length} requests`);
});

test("a member that drops connections does not delay the exit", async (t) => {
  // A stopped process accepts no connections, so the kernel drops further ones once its queue is full.
  const listen = `const server = net.createServer().listen({host: "127.0.0.1", port: 0, backlog: 1}, () => {
    fs.writeSync(1, String(server.address().port));
    process.kill(process.pid, "SIGSTOP");
  });`;
  const hole = spawn(process.execPath, ["-e", listen]);
  t.after(() => hole.kill("SIGKILL"));
  const port = Number((await once(hole.stdout, "data"))[0]);
  const fillers = Array.from({length: 4}, () => net.connect(port, "127.0.0.1").on("error", () => {}));
  t.after(() => fillers.forEach((socket) => socket.destroy()));

  const start = cluster(t);
  const [seed, unreachable, member] = [await start(), await start(), await start()];
  unreachable.listed = `127.0.0.1:${port}`;
  const program = `const {Gramme} = require("gramme-client");
    new Gramme({endpoints: "${seed.data}", timeoutMs: 600_000}).bucket("b").get("k");
    process.stdin.resume();`;
  const child = spawn(process.execPath, ["-e", program], {timeout: 45_000});
  while (!wasProbed(member) && child.exitCode === null) {
    await pause(10);
  }
  child.stdin.end();
  assert.deepEqual(await once(child, "exit"), [0, null]);
});
