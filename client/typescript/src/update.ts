import type {Cluster} from "./cluster.js";
import {expected} from "./errors.js";
import type {Reply} from "./request.js";
import {backoffMs, now} from "./waiting.js";

/** Computes a key's new value from its current one. It may run more than once, so it should have no other effect. */
export type Updater<T> = (value: T | undefined) => T | Promise<T>;

/** One read of an update, with the write that depends on it. */
export interface UpdateStep<T> {
  value: T | undefined;
  maxTries: number;
  write(changed: T): Promise<unknown>;
}

/** Reads, changes and writes. It starts again only if the write certainly had no effect (rule 7). */
export async function update<T>(
  cluster: Cluster,
  read: () => Promise<UpdateStep<T>>,
  updater: Updater<T>,
  signal: AbortSignal | undefined,
): Promise<T> {
  for (let tries = 1; ; tries++) {
    const step = await read();
    const changed = await updater(step.value);
    try {
      await step.write(changed);
      return changed;
    } catch (thrown) {
      const error = expected(thrown);
      const isOvertaken = error.type === "conflict" || error.type === "precondition-failed";
      if (!isOvertaken || error.outcome !== "none" || tries >= step.maxTries) {
        throw error;
      }
    }
    await cluster.sleep(backoffMs(tries), signal);
  }
}

/** Returns a function for the TTL with which a later write keeps the expiry time of a value that was just read. */
export function remainingTtl(reply: Reply): () => number | undefined {
  const ttl = reply.headers["gramme-ttl"];
  const readAt = now();
  return () => (ttl === undefined ? undefined : Math.max(1, parseInt(ttl, 10) - (now() - readAt)));
}
