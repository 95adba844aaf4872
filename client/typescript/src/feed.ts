import {duration, only} from "./arguments.js";
import {transportError} from "./attempts.js";
import type {Name} from "./bytes.js";
import type {Cluster} from "./cluster.js";
import type {Endpoint} from "./endpoints.js";
import type {KeyedEntry, WireEntry} from "./entries.js";
import {describe, expected, problemError, type GrammeError} from "./errors.js";
import type {Scope} from "./keyspace.js";
import {Observer} from "./observer.js";
import {request, type Reply} from "./request.js";
import {keyedEntry} from "./secondary-index.js";
import {ioTimeout, now, onAbort} from "./waiting.js";
import {pauseAfter, type FollowOptions} from "./watch.js";

/** The options of a change feed. */
export interface FeedOptions extends FollowOptions {
  /** With `start`, the feed also delivers a copy of all existing keys. The default is `now`. */
  from?: "now" | "start";
  /** Resumes after a saved page, in place of `from`. `prefix`, `part` and `strong` must be the same. */
  cursor?: string;
  /** Selects the keys with this prefix. */
  prefix?: Name;
  /** Divides the feed among consumers: `2/8` is the second of eight parts. */
  part?: `${number}/${number}`;
  /** Also delivers the strong keys. */
  strong?: boolean;
  /** With `false`, the iteration ends as soon as the feed has caught up. */
  follow?: boolean;
  /** The interval between the empty pages of an idle feed; 5,000 by default. */
  heartbeatMs?: number;
}

/** The state of a key or item after a change. */
export interface KeyChange<T> extends KeyedEntry<T> {
  /** The reason why the key has no value. It is undefined if it has one. */
  readonly deleted: "deleted" | "expired" | "purged" | undefined;
  readonly strong: boolean;
}

/** A page of a feed. Save its cursor after applying its changes. */
export interface ChangePage<T> {
  changes: KeyChange<T>[];
  cursor: string;
  /** This page completes the initial copy. Discard any keys that the feed has not delivered since its start. */
  synced: boolean;
  /** All changes from before the current connection have been delivered. */
  caughtUp: boolean;
  /** All changes that are older than this have been delivered. */
  behindMs: number;
}

type Line =
  | (WireEntry & {type: "value" | "deleted"; reason?: KeyChange<unknown>["deleted"]; strong?: boolean})
  | {type: "cursor"; cursor: string; behindMillis: number; caughtUp: boolean; silent: string[]}
  | {type: "synced"}
  | {type: "error"; problem: Record<string, unknown>};

/** A feed that has gone around a proxy reconnects this often, because only a new connection tries the proxy. */
const DETOUR_MS = 10_000;
const checkOptions = only("from cursor prefix part strong follow heartbeatMs signal onRetry");

/** Yields the complete pages of a feed, and reconnects with the last cursor (rule 11). */
export async function* feed<T>(scope: Scope<T>, options: FeedOptions): AsyncGenerator<ChangePage<T>, void> {
  checkOptions(options);
  const {cluster} = scope;
  const {prefix, part, strong, follow, signal, heartbeatMs = 5000} = options;
  const fields = {prefix, part, strong, follow, heartbeat: duration(heartbeatMs, "heartbeatMs"), encoding: "base64"};
  let {cursor} = options;
  let endpoint: Endpoint | undefined;
  for (let failures = 0; ;) {
    const start = cursor === undefined ? {from: options.from} : {cursor};
    const call = request("GET", `/v1/changes/${scope.segment}`, {...fields, ...start});
    const token = cluster.token();
    let reply: Reply | undefined;
    try {
      const stream = {...call, isUntimed: true, isStream: true, isDedicated: true, avoid: endpoint};
      reply = await cluster.send(stream, {signal});
      endpoint = reply.endpoint;
      const openedAt = now();
      let pages = 0;
      for await (const page of pagesOf(scope, reply, 3 * heartbeatMs, signal)) {
        cursor = page.cursor;
        // No line of a feed announces a new ring.
        cluster.discovery?.refresh(endpoint, undefined, heartbeatMs);
        // The opening page does not reset the backoff, because a node may fail right after it every time.
        failures = ++pages > 1 ? 0 : failures;
        yield page;
        if (follow === false && page.caughtUp) {
          return;
        }
        if (pages > 1 && now() - openedAt >= DETOUR_MS && cluster.endpoints.isDetour(endpoint)) {
          break;
        }
      }
    } catch (thrown) {
      const error = expected(thrown);
      if (reply && !signal?.aborted) {
        reportBreak(cluster, call.target, reply, error);
      }
      // Until a node has accepted the feed, a failure may be a wrong address, which no retry mends.
      if (!endpoint || !isTemporary(cluster, error, token)) {
        throw withoutEffect(error);
      }
      options.onRetry?.(withoutEffect(error));
      await cluster.sleep(pauseAfter(error, ++failures), signal);
    }
  }
}

function reportBreak({hooks, closed}: Cluster, target: string, {endpoint}: Reply, error: GrammeError): void {
  if (hooks && !closed.aborted) {
    new Observer(hooks, "GET", target).fail(endpoint.name, error);
  }
}

function isTemporary(cluster: Cluster, error: GrammeError, usedToken: string | undefined): boolean {
  const isRotated = error.status === 401 && cluster.token() !== usedToken;
  return !cluster.endpoints.isSwitched && (error.retryable || isRotated || (error.status ?? 0) >= 500);
}

function withoutEffect<E extends object>(error: E): E {
  return Object.assign(error, {outcome: "none"});
}

/** Yields the pages of one connection, and throws when it ends. */
async function* pagesOf<T>(scope: Scope<T>, reply: Reply, patienceMs: number, signal: AbortSignal | undefined) {
  const {cluster} = scope;
  const connectedAt = now();
  let changes: KeyChange<T>[] = [];
  let synced = false;
  let members: number | undefined;
  for await (const line of linesOf(cluster, reply, patienceMs, signal)) {
    switch (line.type) {
      case "value":
      case "deleted":
        changes.push(Object.assign(keyedEntry(scope, line), {deleted: line.reason, strong: line.strong ?? false}));
        break;
      case "synced":
        synced = true;
        break;
      case "error":
        throw problemError(line.problem, {node: reply.endpoint.name});
      case "cursor":
        yield {changes, cursor: line.cursor, synced, caughtUp: line.caughtUp, behindMs: line.behindMillis};
        changes = [];
        synced = false;
        if (line.silent.length > 0 && Math.min(line.behindMillis, now() - connectedAt) >= patienceMs) {
          members ??= (await cluster.members({signal})).length;
          if (2 * line.silent.length > members) {
            throw transportError(reply.endpoint, `the node cannot reach ${line.silent.join(", ")}`, "none");
          }
        }
    }
  }
}

/** Reads only on demand, so a slow consumer holds the node back, and its own time does not count as silence. */
async function* linesOf(cluster: Cluster, reply: Reply, patienceMs: number, signal: AbortSignal | undefined) {
  const chunks = reply.chunks?.[Symbol.asyncIterator]();
  const decoder = new TextDecoder();
  const removers = [signal, cluster.closed].map((source) => onAbort(source, () => reply.abort()));
  let silence: string | undefined;
  let cancelTimeout: (() => void) | undefined;
  try {
    for (let unfinished = ""; ;) {
      cancelTimeout = ioTimeout(patienceMs, () => {
        silence = `no data for ${patienceMs} ms`;
        reply.abort();
      });
      const read = await chunks?.next();
      cancelTimeout();
      if (!read || read.done) {
        throw new Error("the node closed the connection");
      }
      const [first = "", ...rest] = decoder.decode(read.value, {stream: true}).split("\n");
      unfinished += first;
      for (const next of rest) {
        cluster.checkActive(signal);
        if (unfinished.trim() !== "") {
          yield JSON.parse(unfinished) as Line;
        }
        unfinished = next;
      }
    }
  } catch (cause) {
    cluster.checkActive(signal);
    throw transportError(reply.endpoint, `the feed broke: ${silence ?? describe(cause)}`, "none", cause);
  } finally {
    cancelTimeout?.();
    removers.forEach((remove) => remove());
    reply.abort();
  }
}
