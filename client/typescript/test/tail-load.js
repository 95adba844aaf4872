// The load of `bench/run tail`. ProcessLoad.java describes the arguments and the output.
import {randomBytes} from "node:crypto";
import {subscribe} from "node:diagnostics_channel";
import {setTimeout} from "node:timers/promises";
import {codecs, Gramme} from "gramme-client";

const [endpoints, bucketName] = process.argv.slice(2);
const [keys, valueBytes, rate] = process.argv.slice(4).map(Number);
const client = new Gramme({endpoints});
const bucket = client.bucket(bucketName, {codec: codecs.bytes});
const value = randomBytes(valueBytes);
const micros = (ms) => Math.round((performance.timeOrigin + ms) * 1000);
const lines = [];
const pending = new Set();
let isStopped = false;

async function send(number, dueAt) {
  const key = `k${Math.floor(Math.random() * keys)}`;
  let result = "ok";
  try {
    await (number % 2 ? bucket.get(key) : bucket.put(key, value));
  } catch (error) {
    console.error("typescript:", error.message);
    result = "failed";
  }
  lines.push(`${result} ${micros(dueAt)} ${micros(performance.now()) - micros(dueAt)}`);
}

subscribe("http.client.request.start", () => lines.push(`sent ${micros(performance.now())}`));
process.stdin.on("end", () => (isStopped = true)).resume();
const start = performance.now();
for (let number = 0; !isStopped; number++) {
  const dueAt = start + (number * 1000) / rate;
  while (performance.now() < dueAt) {
    await setTimeout(dueAt - performance.now());
  }
  const request = send(number, dueAt).finally(() => pending.delete(request));
  pending.add(request);
}
await Promise.all(pending);
await client.close();
console.log(lines.join("\n"));
