// The driver for client/conformance. With the argument "fetch", the client uses fetch instead of node:http.
import {readFileSync} from "node:fs";
import {createInterface} from "node:readline";
import {Gramme, GrammeError} from "gramme-client";

const usesFetch = process.argv[2] === "fetch";
const clients = new Map();
const handles = new Map();
const pending = new Map();

const latin1 = {
  contentType: "application/octet-stream",
  encode: (text) => Buffer.from(text, "latin1"),
  decode: (bytes) => Buffer.from(bytes).toString("latin1"),
};
const joinSiblings = (values) => values.sort().join("+");

function bucket(call) {
  const {db, session} = clients.get(call.client);
  return (call.session ? session : db).bucket(call.bucket, {
    codec: latin1,
    resolve: call.resolve ? joinSiblings : undefined,
  });
}

const db = (call) => clients.get(call.client).db;
const json = (call) => db(call).bucket(call.bucket);
const strong = (call) => db(call).strong(call.bucket, {codec: latin1});
const items = (call) => bucket(call).items(call.key);
const valuesOf = ({values, context}) => ({values, context});
const given = (options) => Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
const nothing = () => null;
const append = (call) => (value) => (value ?? "") + call.append;
const setFields = (call) =>
  json(call)
    .update(call.key, (value) => ({...value, ...call.fields}))
    .then(nothing);
const getJson = async (call) => (await json(call).get(call.key)).value;

function open({client, endpoints, token, tokenFile, timeoutMillis, attemptTimeoutMillis, hedging = false, ca, zone}) {
  const transport = usesFetch ? {fetch} : {tls: ca && {ca: readFileSync(ca)}};
  const settings = {endpoints, token, timeoutMs: timeoutMillis, attemptTimeoutMs: attemptTimeoutMillis, hedging};
  if (tokenFile) {
    process.env.GRAMME_TOKEN_FILE = tokenFile;
  }
  const opened = Gramme.fromEnv({...settings, ...transport, zone});
  delete process.env.GRAMME_TOKEN_FILE;
  clients.set(client, {db: opened, session: opened.session()});
}

async function batch(call) {
  const {op} = bucket(call);
  const create = {
    siblings: ({key}) => op.get(key),
    put: ({key, value, context}) => op.put(key, value, {context}),
    delete: ({key, context}) => op.delete(key, {context}),
  };
  const results = await db(call).batch(call.operations.map((operation) => create[operation.op](operation)));
  return results.map(({value, reason}) => (reason ? {error: describe(reason)} : {ok: valuesOf(value)}));
}

function keep(call, iterator, convert) {
  handles.set(call.handle, async () => convert((await iterator.next()).value));
}

const operations = {
  open,
  close: (call) => db(call).close(),
  cancel: (call) => pending.get(call.call)?.abort(),
  get: async (call, signal) => (await bucket(call).get(call.key, {signal})).value,
  siblings: (call) => bucket(call).siblings(call.key).then(valuesOf),
  put: (call) => bucket(call).put(call.key, call.value, {context: call.context, ttlMs: call.ttlMillis}),
  delete: (call) => bucket(call).delete(call.key, {context: call.context}).then(nothing),
  update: (call) => bucket(call).update(call.key, append(call)),
  keys: (call) => bucket(call).keys({prefix: call.prefix, pageSize: call.pageSize}).toArray(),
  count: (call) => bucket(call).count({prefix: call.prefix}),
  clear: (call) => bucket(call).clear(given({prefix: call.prefix})),
  batch,
  "item.siblings": (call) => items(call).siblings(call.sort).then(valuesOf),
  "item.put": (call) => items(call).put(call.sort, call.value, {context: call.context}),
  "item.delete": (call) => items(call).delete(call.sort, {context: call.context}).then(nothing),
  "item.range": (call) => {
    const {from, to, reverse, pageSize} = call;
    return items(call).range({from, to, reverse, pageSize}).toArray();
  },
  "json.get": getJson,
  "json.update": setFields,
  "doc.get": getJson,
  "doc.put": (call) => json(call).put(call.key, call.value),
  "doc.patch": (call) => {
    const {inc, set, add, remove, unset} = call;
    return json(call).patch(call.key, {inc, set, add, remove, unset});
  },
  "doc.update": setFields,
  "doc.delete": (call) => json(call).delete(call.key, {force: true}),
  "index.create": async (call) => {
    await json(call).index(call.index).create(call.fields);
    await json(call).index(call.index).ready();
  },
  "index.find": (call) => {
    const {equal, from, to, pageSize} = call;
    return json(call).index(call.index).find({equal, from, to, pageSize}).toArray();
  },
  "index.drop": (call) => json(call).index(call.index).drop(),
  "strong.get": async (call) => {
    const entry = await strong(call).get(call.key);
    return entry.value === undefined ? null : entry;
  },
  "strong.put": (call) => strong(call).put(call.key, call.value, given({ifMatch: call.ifMatch, fence: call.fence})),
  "strong.create": (call) => strong(call).put(call.key, call.value, {ifAbsent: true}),
  "strong.delete": (call) => strong(call).delete(call.key),
  "strong.add": (call) => strong(call).add(call.key, call.amount),
  "strong.update": (call) => strong(call).update(call.key, append(call)),
  "lock.acquire": async (call, signal) => {
    const lease = await db(call).lock(call.bucket, call.key, {ttlMs: call.ttlMillis, waitMs: call.waitMillis, signal});
    handles.set(call.handle, lease);
    return {token: lease.token};
  },
  "lock.valid": (call) => handles.get(call.handle).valid,
  "lock.lost": async (call) => {
    const {signal} = handles.get(call.handle);
    if (!signal.aborted) {
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
    }
  },
  "lock.release": (call) => handles.get(call.handle).release(),
  watch: (call) => keep(call, bucket(call).watch(call.key), (entry) => entry.values),
  feed: (call) => {
    const {from, cursor, prefix, heartbeatMillis: heartbeatMs} = call;
    keep(call, bucket(call).changes({from, cursor, prefix, heartbeatMs}), (page) => page);
  },
  next: (call) => handles.get(call.handle)(),
};

function describe(error) {
  if (error instanceof GrammeError) {
    return {type: error.type, outcome: error.outcome, code: error.code, message: error.message};
  }
  const isArgument = error instanceof TypeError || error instanceof RangeError;
  return {type: isArgument ? "argument" : error.name, message: error.stack};
}

function write(message) {
  const text = JSON.stringify(message, (_name, value) => {
    if (typeof value === "bigint") {
      return {$int: String(value)};
    }
    return value instanceof Uint8Array ? {$bytes: latin1.decode(value)} : value;
  });
  process.stdout.write(`${text}\n`);
}

async function respond(line) {
  const call = JSON.parse(line, (_name, value) => (value?.$int === undefined ? value : BigInt(value.$int)));
  const controller = new AbortController();
  pending.set(call.id, controller);
  try {
    write({id: call.id, ok: (await operations[call.op](call, controller.signal)) ?? null});
  } catch (error) {
    write({id: call.id, error: describe(error)});
  } finally {
    pending.delete(call.id);
  }
}

write(
  usesFetch
    ? {name: "typescript-fetch", capabilities: ["cancel"]}
    : {name: "typescript-node", capabilities: ["cancel", "dot-names", "unsent", "discovery"]},
);
createInterface({input: process.stdin})
  .on("line", respond)
  .on("close", () => process.exit());
