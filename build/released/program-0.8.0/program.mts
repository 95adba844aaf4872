// Relies on what release 0.8.0 changed in the TypeScript client. Throws if the client behaves differently.
import {Gramme, GrammeError, type Report, stringifyJson} from "gramme-client";
import {startNode} from "gramme-client/testing";

function expect(actual: unknown, expected: unknown): void {
  if (stringifyJson(actual) !== stringifyJson(expected)) {
    throw new Error(stringifyJson({actual, expected}));
  }
}

const node = await startNode();
const calls: Report[] = [];
const db = new Gramme({
  endpoints: [node.endpoint],
  timeoutMs: 60_000,
  attemptTimeoutMs: 60_000,
  onCall: (report) => calls.push(report),
});
const carts = db.bucket<string>("carts");
await carts.put("ann", "apples");
const [bob, ann] = await db.batch([carts.op.put("bob", "pears"), carts.op.put("ann", "plums", {ifAbsent: true})]);
expect([bob.status, ann.status], ["fulfilled", "rejected"]);
const report = calls.at(-1);
expect([report?.operation, report?.status], ["POST batch", 200]);
expect(report?.error instanceof GrammeError && report.error.type, "precondition-failed");
await db.close();
await node.stop();
