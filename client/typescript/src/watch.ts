import type {Cluster} from "./cluster.js";
import {expected, type GrammeError} from "./errors.js";
import type {Call, Reply} from "./request.js";
import {backoffMs, now} from "./waiting.js";

/** The options of a watch or a feed. */
export interface FollowOptions {
  /** Ends the iteration with an error of the type `cancelled`. */
  signal?: AbortSignal;
  /** Receives each temporary failure after the first element. The iteration continues by itself. */
  onRetry?: (error: GrammeError) => void;
}

const WAIT_SECONDS = 20;
const MAX_PAUSE_MS = 5000;
/** A busy node responds to a long poll at once, so unchanged polls start at least this far apart. */
export const POLL_INTERVAL_MS = 1000;

/** Turns a read into one that the node holds while the ETag is unchanged. */
export function longPoll(call: Call, etag: string | undefined, seconds: number, queue?: string): Call {
  const prefer = `${queue ? `${queue}, ` : ""}wait=${seconds}`;
  const headers = {...call.headers, prefer, ...(etag !== undefined && {"if-none-match": etag})};
  return {...call, headers, waitMs: seconds * 1000, isDedicated: true};
}

/** Returns the pause before a watch, a feed or a waiter for a lock tries again. */
export function pauseAfter(error: GrammeError, failures: number): number {
  return backoffMs(failures, MAX_PAUSE_MS) + (error.retryAfterMs ?? 0);
}

/** Yields the current state of a key, and then each changed one (rule 11). */
export async function* watch(cluster: Cluster, read: () => Call, options: FollowOptions): AsyncGenerator<Reply, never> {
  const {signal} = options;
  let last = await cluster.send(read(), {signal});
  yield last;
  for (let failures = 0; ;) {
    const startedAt = now();
    let reply;
    try {
      reply = await cluster.send(longPoll(read(), last.headers.etag, WAIT_SECONDS), {signal});
      failures = 0;
    } catch (thrown) {
      const error = expected(thrown);
      if (!error.retryable) {
        throw error;
      }
      options.onRetry?.(error);
      await cluster.sleep(pauseAfter(error, ++failures), signal);
      continue;
    }
    if (reply.status === 304 || reply.headers.etag === last.headers.etag) {
      await cluster.sleep(startedAt + POLL_INTERVAL_MS - now(), signal);
    } else {
      last = reply;
      yield reply;
    }
  }
}
