import {Attempts} from "./attempts.js";
import {encodeUtf8, toBase64, type Name} from "./bytes.js";
import {Change} from "./change.js";
import type {Cluster} from "./cluster.js";
import type {WireEntry} from "./entries.js";
import {expected, localError, problemError, withOutcome, type GrammeError} from "./errors.js";
import type {CallOptions, Fields} from "./options.js";
import {jsonOf, request} from "./request.js";

const EXPIRED = 408;
const MAX_OPERATIONS = 1000;
const MAX_PART_LENGTH = 1 << 20;

/** The result of one operation, as the node sends it. */
export interface WireResult extends WireEntry {
  status: number;
  version?: string;
  sum?: string;
  problem?: Record<string, unknown>;
}

/** One operation for `Gramme.batch`, from the `op` of a bucket or collection. Each batch executes it anew. */
export interface Operation<R> {
  /** @internal The route of its key. */
  readonly path: string;
  /** @internal */
  readonly kind: "read" | "plain" | "strong";
  /** @internal Its JSON members, without braces. */
  readonly members: string;
  /** Converts the node's result. Only the client calls it. */
  readonly decode: (result: never) => R;
}

/** The results of a batch, in the form of `Promise.allSettled`. */
export type BatchResults<Operations extends readonly Operation<unknown>[]> = {
  -readonly [I in keyof Operations]:
    | {status: "fulfilled"; value: Operations[I] extends Operation<infer R> ? R : never}
    | {status: "rejected"; reason: GrammeError};
};

/** Encodes fields as the JSON members of an operation. Names are sent as they are, or in Base64 if they are bytes. */
export function membersOf(names: Record<string, Name>, fields: Fields): string {
  const all = {...fields};
  for (const [role, name] of Object.entries(names)) {
    all[typeof name === "string" ? role : `${role}Base64`] = typeof name === "string" ? name : toBase64(name);
  }
  return JSON.stringify(all).slice(1, -1);
}

interface Slot {
  readonly operation: Operation<unknown>;
  readonly change: Change | undefined;
  /** The final result, or the failure of the latest attempt. */
  result?: PromiseSettledResult<unknown>;
}

/** Sends the operations in parts, one after another (rule 13). */
export async function batch(
  cluster: Cluster,
  operations: readonly Operation<unknown>[],
  options: CallOptions,
): Promise<unknown[]> {
  const slots = operations.map((operation): Slot => {
    if (typeof (operation as Partial<typeof operation> | undefined)?.members !== "string") {
      throw new TypeError('a batch needs operations such as bucket.op.get("key"), not promises or other values');
    }
    return {operation, change: operation.kind === "read" ? undefined : new Change(operation.kind)};
  });
  for (const part of split(slots)) {
    await sendPart(cluster, part, options);
  }
  return slots.map((slot) => slot.result);
}

function split(slots: Slot[]): Slot[][] {
  const parts: Slot[][] = [];
  let part: Slot[] = [];
  let length = Infinity;
  for (const slot of slots) {
    length += slot.operation.members.length;
    if (part.length === MAX_OPERATIONS || length > MAX_PART_LENGTH) {
      parts.push((part = []));
      length = slot.operation.members.length;
    }
    part.push(slot);
  }
  return parts;
}

async function sendPart(cluster: Cluster, part: Slot[], options: CallOptions): Promise<void> {
  const attempts = new Attempts(cluster, options);
  return attempts.observe({method: "POST", target: "/v1/batch"}, async () => {
    await complete(cluster, attempts, part, options);
    attempts.report(part.map(({result}) => result).find((result) => result?.status === "rejected")?.reason);
  });
}

async function complete(cluster: Cluster, attempts: Attempts, part: Slot[], options: CallOptions): Promise<void> {
  for (let pending = part; pending.length > 0;) {
    let results: (WireResult | GrammeError)[];
    try {
      results = await attempt(cluster, attempts, pending, options.signal);
    } catch (thrown) {
      results = pending.map(() => expected(thrown));
    }
    const {unresolved, cause} = settle(cluster, pending, results);
    const isChange = unresolved.some((slot) => slot.change);
    pending = cause && !(await attempts.retries(cause, isChange)) ? [] : unresolved;
  }
}

async function attempt(cluster: Cluster, attempts: Attempts, slots: Slot[], signal: AbortSignal | undefined) {
  const fresh = slots.flatMap(({change}) => (change?.kind === "strong" && change.since === undefined ? [change] : []));
  if (fresh.length > 0) {
    const since = await cluster.since(signal, attempts);
    fresh.forEach((change) => (change.since = since));
  }
  const hasRepeat = slots.some(({change}) => change?.isRepeat);
  const operations = slots.map(({operation, change}) => {
    // The header is the default of each repeat, and false would rule out copies, so it is never sent (rule 12).
    const identity = change && {idempotencyKey: change.id, since: change.since, repeat: change.isRepeat || undefined};
    return `{${operation.members}${identity ? `,${JSON.stringify(identity).slice(1, -1)}` : ""}}`;
  });
  const body = encodeUtf8(`{"operations":[${operations.join(",")}]}`);
  const call = request("POST", "/v1/batch", {contentType: "application/json", encoding: "base64"}, body);
  if (hasRepeat) {
    call.headers["gramme-repeat"] = "true";
  }
  const reply = await attempts.send({...call, isBatch: true});
  const {results} = jsonOf(reply) as {results?: WireResult[]};
  if (results?.length !== slots.length) {
    throw withOutcome(localError("undecodable", `${reply.endpoint.name} omitted results of a batch`), "unknown");
  }
  if (results.some(({status}) => status === EXPIRED)) {
    attempts.onExpired();
  }
  const retry = results.every(({status}) => status === 403) && attempts.returnToProxy(reply.endpoint, 403);
  if (retry) {
    throw retry;
  }
  const [first] = results;
  const hasFailed = first && results.every(({status}) => status >= 500);
  attempts.onResult(reply.endpoint, hasFailed ? problemError(first.problem ?? {}, {status: first.status}) : undefined);
  return results.map((result) => ({...result, node: reply.endpoint.name}));
}

/** Records the results of an attempt, and returns the operations to send again with the error that causes a pause. */
function settle(cluster: Cluster, slots: Slot[], results: (WireResult | GrammeError)[]) {
  const unresolved: Slot[] = [];
  let cause: GrammeError | undefined;
  // An operation is not retried after a later one on its key has finished, because that would reverse their order.
  const finishedPaths = new Set<string>();
  // Only reads can finish after an expiry, and those on its key are sent again with it.
  const expiredPaths = new Set<string>();
  const followsExpiry = slots.map(({operation: {path}}, index) => {
    const result = results[index];
    return (result?.status === EXPIRED ? expiredPaths.add(path) : expiredPaths).has(path);
  });
  for (const [index, slot] of [...slots.entries()].reverse()) {
    const result = results[index] as (WireResult & {node: string}) | GrammeError;
    const {operation, change} = slot;
    const error = result instanceof Error ? result : failureOf(result, operation);
    if (!error) {
      slot.result = decoded(operation, result as WireResult);
      if (followsExpiry[index]) {
        unresolved.push(slot);
      } else {
        finishedPaths.add(operation.path);
      }
      continue;
    }
    change?.onFailed(error);
    slot.result = {status: "rejected", reason: withOutcome(error, change?.outcome ?? "none")};
    if (finishedPaths.has(operation.path)) {
      continue;
    }
    if (change?.restart(error, "version" in result ? result.version : undefined)) {
      cluster.resetSince(change.since);
      unresolved.push(slot);
    } else if (error.retryable) {
      const keepsCause = cause?.status === 429 || (cause?.type === "overloaded" && error.status !== 429);
      cause = keepsCause ? cause : error;
      unresolved.push(slot);
    } else {
      finishedPaths.add(operation.path);
    }
  }
  return {unresolved: unresolved.reverse(), cause};
}

function failureOf(result: WireResult & {node: string}, operation: Operation<unknown>): GrammeError | undefined {
  if (result.status < 400) {
    return undefined;
  }
  const requestId = result.problem?.requestId as string | undefined;
  const error = problemError(result.problem ?? {}, {status: result.status, node: result.node, requestId});
  return operation.kind === "read" && error.type === "key-not-found" ? undefined : error;
}

function decoded(operation: Operation<unknown>, result: WireResult): PromiseSettledResult<unknown> {
  try {
    return {status: "fulfilled", value: operation.decode(result as never)};
  } catch (reason) {
    return {status: "rejected", reason};
  }
}
