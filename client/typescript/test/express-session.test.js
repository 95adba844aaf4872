import assert from "node:assert/strict";
import {createHash, randomUUID} from "node:crypto";
import {readFileSync} from "node:fs";
import {after, test} from "node:test";
import {Gramme} from "gramme-client";
import {GrammeStore} from "gramme-client/express-session";
import {call, HOUR, startApplication} from "./session-app.js";

const db = Gramme.fromEnv();
after(() => db.close());

/** A point at which a request waits until the test opens it. */
function gate() {
  let arrive, open;
  const [reached, opened] = [new Promise((resolve) => (arrive = resolve)), new Promise((resolve) => (open = resolve))];
  return {reached, open, pass: () => (arrive(), opened)};
}

/** Starts an application with a user who is logged in. `cluster.intercept` sees each request to a node first. */
async function setUp(t, options) {
  const bucket = randomUUID();
  const cluster = {intercept() {}, puts: []};
  const send = async (url, init) => {
    const response = await cluster.intercept(init);
    if (response instanceof Response) {
      return response;
    }
    if (init.method === "PUT") {
      cluster.puts.push({...JSON.parse(Buffer.from(init.body)), ttlMs: parseInt(new URL(url).searchParams.get("ttl"))});
    }
    return fetch(url, init);
  };
  const store = new GrammeStore(Gramme.fromEnv({fetch: send, maxAttempts: 1}), {bucket});
  const app = await startApplication(store, options);
  t.after(app.close);
  // One process keeps the order of its calls, so a request that is held runs in a second one.
  const other = await startApplication(
    new GrammeStore(Gramme.fromEnv({fetch: send, maxAttempts: 1}), {bucket}),
    options,
  );
  t.after(other.close);
  // The clock stands still unless the test moves it. The cluster's own clock keeps every version stored.
  const clock = {now: Date.now()};
  t.mock.method(Date, "now", () => clock.now);
  const user = {};
  let id;
  await app.visit(user, (session) => ((session.user = "ann"), (id = session.id)));
  const key = createHash("sha256").update(id).digest("hex");
  return {
    ...{store, id, key, cluster, clock, bucket: db.bucket(bucket)},
    visit: (action) => app.visit({...user}, action),
    /** Starts a request, and holds it after it has read the session. */
    async slow(action) {
      const {reached, open, pass} = gate();
      const response = app.visit({...user}, async (session) => (await pass(), action(session)));
      await reached;
      return () => (open(), response);
    },
    /** Starts a request, and holds its nth write on the way to the cluster. */
    async held(action, nth = 1) {
      const {reached, open, pass} = gate();
      let puts = 0;
      cluster.intercept = ({method}) => method === "PUT" && ++puts === nth && pass();
      const response = other.visit({...user}, action);
      await reached;
      return () => (open(), response);
    },
  };
}

const logOut = (session) => call(session, "destroy");
const rememberMe = (session) => (session.cookie.maxAge = 100 * HOUR);

test("stores a session under the hash of its id, and writes nothing for a request that only reads", async (t) => {
  const {visit, bucket, key, cluster} = await setUp(t, {resave: true});
  assert.deepEqual(await visit(), [200, {user: "ann"}]);
  assert.deepEqual([await bucket.keys().toArray(), cluster.puts.length], [[key], 1]);
});

test("an outage is an error, and the session survives it", async (t) => {
  const {visit, cluster} = await setUp(t);
  cluster.intercept = () => Promise.reject(new Error("down"));
  assert.deepEqual(await visit(), [500, "transport"]);
  cluster.intercept = ({method}) => method === "PUT" && Promise.reject(new Error("down"));
  assert.deepEqual(await visit((session) => call(Object.assign(session, {a: 1}), "save")), [500, "transport"]);
  assert.deepEqual(await visit(logOut), [500, "transport"]);
  cluster.intercept = () => {};
  assert.deepEqual(await visit(), [200, {user: "ann"}]);
});

test("a logout on full disks deletes the session", async (t) => {
  const {visit, cluster} = await setUp(t);
  const headers = {"Content-Type": "application/problem+json", "Gramme-Api": "1", "Gramme-Request-Id": "1"};
  const problem = JSON.stringify({type: "x/disk-full", status: 507, outcome: "none"});
  cluster.intercept = ({method}) => method === "PUT" && new Response(problem, {status: 507, headers});
  assert.deepEqual(await visit((session) => call(Object.assign(session, {a: 1}), "save")), [500, "disk-full"]);
  assert.deepEqual(await visit(), [200, {user: "ann"}]);
  assert.deepEqual(await visit(logOut), [500, "disk-full"]);
  assert.deepEqual(await visit(), [200, {}]);
});

for (const pause of ["slow", "held"]) {
  test(`a ${pause} request keeps the attributes, removals and timeout of a parallel one`, async (t) => {
    const {visit, clock, [pause]: start} = await setUp(t, {resave: true});
    await visit((session) => Object.assign(session, {flash: "hello", cart: []}));
    const finish = await start((session) => (session.cart.push("pear"), (session.cookie.originalMaxAge -= 1)));
    await visit((session) => (delete session.flash, (session.theme = "dark"), rememberMe(session)));
    await finish();
    clock.now += 99 * HOUR;
    assert.deepEqual(await visit(), [200, {user: "ann", cart: ["pear"], theme: "dark"}]);
  });

  test(`a ${pause} request cannot bring back a session after its logout`, async (t) => {
    const {visit, bucket, key, [pause]: start} = await setUp(t);
    const finish = await start((session) => (session.seen = true));
    await visit(logOut);
    await finish();
    assert.deepEqual(await visit(), [200, {}]);
    assert.deepEqual(
      (await bucket.siblings(key)).values.flatMap(({attributes}) => attributes),
      [],
    );
  });
}

test("an overtaken save of a large session leaves no sibling", async (t) => {
  const {visit, held, bucket, key} = await setUp(t);
  await visit((session) => (session.draft = "x".repeat(40_000)));
  const finish = await held((session) => (session.a = 1));
  await visit((session) => (session.b = 2));
  await finish();
  assert.equal((await bucket.siblings(key)).values.length, 1);
  assert.deepEqual(Object.keys((await visit())[1]).sort(), ["a", "b", "draft", "user"]);
});

test("a save of a large session succeeds although it is always overtaken", async (t) => {
  const {visit, cluster, bucket, key} = await setUp(t);
  await visit((session) => (session.draft = "x".repeat(40_000)));
  t.mock.method(Math, "random", () => 0);
  cluster.intercept = ({method}) => method === "PUT" && bucket.update(key, (stored) => stored);
  await visit((session) => (session.a = 1));
  assert.equal((await visit())[1].a, 1);
});

test("twenty parallel requests keep each other's attributes", async (t) => {
  const {visit} = await setUp(t);
  const names = Array.from({length: 20}, (_, i) => `a${i}`);
  await Promise.all(names.map((name) => visit((session) => (session[name] = 1))));
  assert.deepEqual(Object.keys((await visit())[1]).sort(), [...names, "user"].sort());
});

test("a slow request cannot bring back a session whose logout has expired", async (t) => {
  const {visit, slow, bucket, key} = await setUp(t);
  const finish = await slow((session) => (session.seen = true));
  await visit(logOut);
  await bucket.delete(key, {force: true});
  await finish();
  assert.deepEqual(await visit(), [200, {}]);
});

test("a logout outlasts a longer timeout that it did not read", async (t) => {
  const {visit, held, cluster} = await setUp(t);
  const finishLogout = await held(logOut);
  await visit(rememberMe);
  await finishLogout();
  assert.ok(cluster.puts.findLast(({isEnded}) => isEnded).ttlMs > 100 * HOUR);
});

test("a logout outlasts a longer timeout whose request stops right after its write", async (t) => {
  const {visit, held, cluster} = await setUp(t);
  const extension = ({body}) => body && Buffer.from(body).includes(`:${100 * HOUR}}`);
  const {reached, open, pass} = gate();
  cluster.intercept = (init) => extension(init) && pass();
  const extending = visit(rememberMe);
  await reached;
  await (
    await held(logOut)
  )();
  cluster.intercept = () => Promise.reject(new Error("down"));
  open();
  await extending;
  assert.ok(cluster.puts.findLast(({isEnded}) => isEnded).ttlMs > 100 * HOUR);
});

test("requests restart the idle timeout, also one that outlasts it", async (t) => {
  const {visit, slow, clock} = await setUp(t);
  clock.now += 0.9 * HOUR;
  await visit();
  clock.now += 0.9 * HOUR;
  const finish = await slow(() => {});
  clock.now += 0.2 * HOUR;
  await finish();
  assert.deepEqual(await visit(), [200, {user: "ann"}]);
  const finishLate = await slow(() => {});
  clock.now += 1.1 * HOUR;
  await finishLate();
  assert.deepEqual(await visit(), [200, {}]);
});

test("a session without maxAge lasts for a day", async (t) => {
  const {store, id, clock} = await setUp(t, {cookie: {}});
  clock.now += 24 * HOUR - 1;
  assert.equal((await call(store, "get", id)).cookie.expires, null);
  clock.now += 1;
  assert.equal(await call(store, "get", id), null);
});

test("a change replaces an earlier one from an application whose clock is ahead, and old removals are forgotten", async (t) => {
  const {visit, held, clock, cluster} = await setUp(t, {cookie: {maxAge: 100 * HOUR}});
  const finish = await held((session) => (session.other = 1));
  clock.now -= 60_000;
  await visit((session) => delete session.user);
  await finish();
  assert.deepEqual(await visit(), [200, {other: 1}]);
  clock.now += 25 * HOUR;
  await visit();
  assert.deepEqual(
    cluster.puts
      .at(-1)
      .attributes.map(([name]) => name)
      .sort(),
    ["cookie", "other"],
  );
});

test("regenerate ends the old id, and reload and a second save count from the latest state", async (t) => {
  const {visit, store} = await setUp(t);
  await visit(async (session, request) => {
    await visit((other) => (other.theme = "dark"));
    await call(session, "reload");
    await call(Object.assign(request.session, {step: 1}), "save");
    await visit((other) => Object.assign(other, {step: 2, theme: "light"}));
    request.session.last = true;
  });
  assert.deepEqual(await visit(), [200, {user: "ann", theme: "light", step: 2, last: true}]);
  let id;
  await visit(
    async (session, request) => (
      await call(session, "regenerate"),
      (request.session.user = "bob"),
      (id = request.sessionID)
    ),
  );
  assert.deepEqual([await visit(), (await call(store, "get", id)).user], [[200, {}], "bob"]);
});

test("the saves of one request apply in order, also if it does not wait for them", async (t) => {
  const {visit, store} = await setUp(t);
  await visit((session) => (session.busy = false));
  const saveAll = (session, ...states) => Promise.all(states.map((s) => call(Object.assign(session, s), "save")));
  await visit((session) => saveAll(session, {busy: true, step: 2}, {busy: false, step: 10}));
  assert.deepEqual(await visit(), [200, {user: "ann", busy: false, step: 10}]);
  const created = {cookie: {}, draft: 1};
  const first = call(store, "set", "new", created);
  delete created.draft;
  await Promise.all([first, call(store, "set", "new", created)]);
  assert.deepEqual(Object.keys(await call(store, "get", "new")), ["cookie"]);
});

test("a save reverts the changes of an earlier one whose outcome is unknown", async (t) => {
  const {visit, cluster} = await setUp(t);
  await visit(async (session) => {
    let isWritten = false;
    cluster.intercept = ({method}) => (isWritten ? Promise.reject(new Error("down")) : (isWritten = method === "PUT"));
    await call(Object.assign(session, {user: "bob", step: 1}), "save").catch(() => {});
    cluster.intercept = () => {};
    delete session.step;
    await call(Object.assign(session, {user: "ann"}), "save");
  });
  assert.deepEqual(await visit(), [200, {user: "ann"}]);
});

test("a direct set replaces a session, and a direct touch neither changes nor creates one", async (t) => {
  const {store, id, visit} = await setUp(t);
  await call(store, "set", id, {cookie: {}, role: "guest"});
  await call(store, "touch", id, {cookie: {}, role: "admin"});
  await call(store, "touch", "absent", {cookie: {}});
  assert.deepEqual([await visit(), await call(store, "get", "absent")], [[200, {role: "guest"}], null]);
});

test("a write waits out too many siblings, but not for ever", async (t) => {
  const refuse = () => {
    const headers = {"gramme-request-id": "r", "gramme-api": "1"};
    return Response.json({type: "too-many-siblings", outcome: "none"}, {status: 409, headers});
  };
  let refusals = 2;
  const client = Gramme.fromEnv({
    fetch: (url, init) => (init.method === "PUT" && refusals-- > 0 ? refuse() : fetch(url, init)),
  });
  const store = new GrammeStore(client, {bucket: randomUUID()});
  t.mock.method(Math, "random", () => 0);
  await call(store, "set", "id", {cookie: {}});
  refusals = Infinity;
  await assert.rejects(call(store, "destroy", "id"), /too many requests/);
});

test("refuses a bucket in which a request in flight could undo a logout", async () => {
  const bucket = randomUUID();
  await db.bucket(bucket).configure({siblings: "lww"});
  await assert.rejects(call(new GrammeStore(db, {bucket}), "set", "id", {cookie: {}}), /does not keep siblings/);
});

test("300 logins with a redirect lose none", async (t) => {
  const app = await startApplication(new GrammeStore(db, {bucket: randomUUID()}));
  t.after(app.close);
  const lost = [];
  for (let i = 0; i < 300; i++) {
    if ((await app.logIn(`user${i}`)) !== `user${i}`) {
      lost.push(i);
    }
  }
  assert.equal(lost.length, 0);
});

// Each scenario begins with a session that has the attribute `user`. Every request runs in a process of its own.
const scenarios = JSON.parse(readFileSync(process.env.SESSION_SCENARIOS, "utf8"));
for (const [name, steps] of Object.entries(scenarios)) {
  test(name, async () => {
    const [bucket, id, requests] = [randomUUID(), randomUUID(), {}];
    const open = async () => {
      const store = new GrammeStore(db, {bucket});
      return {store, data: await call(store, "get", id)};
    };
    const actions = {
      open: async (request) => (requests[request] = await open()),
      set: (request, attribute, length) => (requests[request].data[attribute] = "x".repeat(length)),
      remove: (request, attribute) => delete requests[request].data[attribute],
      save: (request) => call(requests[request].store, "set", id, requests[request].data),
      logout: (request) => call(requests[request].store, "destroy", id),
      async saveAtOnce(...names) {
        await Promise.all(names.map(actions.open));
        await Promise.all(names.map((each) => (actions.set(each, each, 1), actions.save(each))));
      },
      expect: async (...names) =>
        assert.deepEqual(
          Object.keys((await open()).data ?? {})
            .filter((each) => each !== "cookie")
            .sort(),
          names,
        ),
      length: async (attribute, length) => assert.equal((await open()).data[attribute].length, length),
      async copies(count) {
        const key = createHash("sha256").update(id).digest("hex");
        assert.equal((await db.bucket(bucket).siblings(key)).values.length, count);
      },
    };
    await call(new GrammeStore(db, {bucket}), "set", id, {user: "ann", cookie: {}});
    for (const [action, ...values] of steps) {
      await actions[action](...values);
    }
  });
}
