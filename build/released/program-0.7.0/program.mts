// Uses the APIs that release 0.7.0 added to the TypeScript client. Throws if the client behaves differently.
import {Gramme, type Report, stringifyJson} from "gramme-client";
import {startNode} from "gramme-client/testing";

function expect(actual: unknown, expected: unknown): void {
  if (stringifyJson(actual) !== stringifyJson(expected)) {
    throw new Error(stringifyJson({actual, expected}));
  }
}

const node = await startNode();
expect(await node.db.strong("ids").add("orders", 1), 1);

const ring = (await (await globalThis.fetch(`${node.endpoint}/v1/ring`)).json()) as {cluster: string};
const calls: Report[] = [];
const attempts: Report[] = [];
const db = new Gramme({
  endpoints: [node.endpoint],
  timeoutMs: 60_000,
  attemptTimeoutMs: 60_000,
  clusterId: ring.cluster,
  zone: "a",
  discovery: true,
  onCall: (report) => calls.push(report),
  onAttempt: (report) => attempts.push(report),
});
expect(await db.strong("ids").add("orders", 1), 2);
expect([calls.at(-1)?.bucket, calls.at(-1)?.status], ["ids", 200]);
expect(attempts.length >= calls.length, true);
await db.close();
await node.stop();
