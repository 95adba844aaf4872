// Compares the client's throughput with that of the bare HTTP library, which sends equivalent requests.
import {randomUUID} from "node:crypto";
import http from "node:http";
import {parseArgs} from "node:util";
import {Gramme} from "gramme-client";

const {values: settings} = parseArgs({
  options: {
    warm: {type: "string", default: "4"},
    rounds: {type: "string", default: "11"},
    millis: {type: "string", default: "300"},
  },
});
const KEYS = 1000;
const VALUE = {text: "x".repeat(89)};
const BUCKET = "typescript-benchmark";
const endpoints = process.env.GRAMME_ENDPOINTS.split(",").map((endpoint) => new URL(endpoint));
const common = {accept: "*/*", ...(process.env.GRAMME_TOKEN && {authorization: `Bearer ${process.env.GRAMME_TOKEN}`})};
const agent = new http.Agent({keepAlive: true});

function withHttp({hostname, port}, path, {method, headers, body}) {
  return new Promise((resolve, reject) => {
    const request = http.request({agent, host: hostname, port, path, method, headers}, (response) => {
      const chunks = [];
      response.on("data", (chunk) => chunks.push(chunk));
      response.on("end", () => resolve({status: response.statusCode, text: Buffer.concat(chunks).toString()}));
    });
    request.on("error", reject).end(body);
  });
}

async function withFetch({origin}, path, init) {
  const response = await fetch(origin + path, init);
  return {status: response.status, text: await response.text()};
}

function bare(library) {
  const send = async (i, query, init) => {
    const path = `/v1/kv/${BUCKET}/k${i % KEYS}?${query}timeout=30000ms`;
    const {status, text} = await library(endpoints[i % endpoints.length], path, init);
    if (status >= 300) {
      throw new Error(`status ${status}: ${text}`);
    }
    return text;
  };
  return {
    get: async (i) => JSON.parse(await send(i, "encoding=base64&", {method: "GET", headers: common})),
    put: (i) => {
      const headers = {...common, "content-type": "application/json", "idempotency-key": randomUUID()};
      return send(i, "", {method: "PUT", headers, body: JSON.stringify(VALUE)});
    },
  };
}

let sequence = 0;

async function turn(call, callers, millis) {
  const [first, start, cpu] = [sequence, performance.now(), process.cpuUsage()];
  const work = async () => {
    while (performance.now() < start + millis) {
      await call(sequence++);
    }
  };
  await Promise.all(Array.from({length: callers}, work));
  const {user, system} = process.cpuUsage(cpu);
  return {rate: ((sequence - first) * 1000) / (performance.now() - start), cpu: (user + system) / (sequence - first)};
}

/** Prints medians over pairs of turns, whose order alternates. */
async function compare(label, calls, callers) {
  const pairs = [];
  const warmUp = Math.ceil((settings.warm * 1000) / (2 * settings.millis));
  for (let round = -warmUp; round < Number(settings.rounds); round++) {
    const pair = {};
    for (const side of round % 2 ? ["bare", "client"] : ["client", "bare"]) {
      pair[side] = await turn(calls[side], callers, Number(settings.millis));
    }
    pairs.push(pair);
  }
  const median = (figure) => {
    const sorted = pairs.slice(warmUp).map(figure);
    return sorted.sort((a, b) => a - b)[sorted.length >> 1];
  };
  const ratio = median((pair) => pair.client.rate / pair.bare.rate).toFixed(2);
  const figures = ["rate", "cpu"].flatMap((name) =>
    ["bare", "client"].map((side) => median((pair) => pair[side][name])),
  );
  console.log(`| ${[label, callers, ratio, ...figures.map(Math.round)].join(" | ")} |`);
}

console.log(`${JSON.stringify(VALUE).length}-byte JSON values\n`);
console.log("| requests | callers | ratio | bare, op/s | client, op/s | bare, CPU µs | client, CPU µs |");
console.log(`${"|---".repeat(7)}|`);
for (const [name, library, options] of [
  ["node:http", withHttp, {}],
  ["fetch", withFetch, {fetch}],
]) {
  const db = Gramme.fromEnv({timeoutMs: 60_000, attemptTimeoutMs: 30_000, ...options});
  const bucket = db.bucket(BUCKET);
  await bucket.configure({siblings: "lww"});
  await db.batch(Array.from({length: KEYS}, (_, i) => bucket.op.put(`k${i}`, VALUE)));
  const client = {get: (i) => bucket.get(`k${i % KEYS}`), put: (i) => bucket.put(`k${i % KEYS}`, VALUE)};
  for (const operation of ["get", "put"]) {
    for (const callers of [32, 1]) {
      await compare(`${name}, ${operation}`, {bare: bare(library)[operation], client: client[operation]}, callers);
    }
  }
  await db.close();
}
