import type {Cluster} from "./cluster.js";
import {expected, type GrammeError} from "./errors.js";
import type {CallOptions} from "./options.js";
import type {Reply} from "./request.js";
import {backoffMs, now} from "./waiting.js";

/** Computes a key's new value from its current one. It may run more than once, so it should have no other effect. */
export type Updater<T> = (value: T | undefined) => T | Promise<T>;

/** One read of an update, with the write that depends on it. */
export interface UpdateStep<T> {
  value: T | undefined;
  /** Writes on the condition that the key is still in the state of the read. */
  write(changed: T): Promise<unknown>;
  /** Repeats the refused write, and throws instead if it would overwrite another update or undo a delete. */
  writeSibling?(refusal: GrammeError): Promise<unknown>;
}

const MAX_TRIES = 100;
const DEADLINE_MS = 30_000;
const FIRST_PAUSE_MS = 4;
const MAX_PAUSE_MS = 200;

/**
 * Reads, changes and writes, after this client's earlier updates of the key. It starts again only if the write
 * certainly had no effect (rule 7).
 */
export function update<T>(
  cluster: Cluster,
  path: string,
  read: () => Promise<UpdateStep<T>>,
  updater: Updater<T>,
  {signal, timeoutMs = cluster.timeoutMs}: CallOptions,
): Promise<T> {
  const deadline = now() + Math.max(DEADLINE_MS, timeoutMs);
  const impatience = {patienceMs: timeoutMs, deadline, signals: [signal, cluster.closed]};
  return cluster.updates.run({writes: [path], impatience}, async () => {
    for (let tries = 1; ; tries++) {
      const step = await read();
      const changed = await updater(step.value);
      try {
        await step.write(changed);
        return changed;
      } catch (thrown) {
        const error = expected(thrown);
        if (error.type === "precondition-failed" && error.outcome !== "none" && step.writeSibling) {
          await step.writeSibling(error);
          return changed;
        }
        const isOvertaken = error.type === "conflict" || error.type === "precondition-failed";
        if (!isOvertaken || error.outcome !== "none" || tries >= MAX_TRIES || now() >= deadline) {
          throw error;
        }
      }
      await cluster.sleep(backoffMs(tries, MAX_PAUSE_MS, FIRST_PAUSE_MS), signal);
    }
  });
}

/** Returns a function for the TTL with which a later write keeps the expiry time of a value that was just read. */
export function remainingTtl(reply: Reply): () => number | undefined {
  const ttl = reply.headers["gramme-ttl"];
  const readAt = now();
  return () => (ttl === undefined ? undefined : Math.max(1, parseInt(ttl, 10) - (now() - readAt)));
}
