import {duration, only, shown} from "./arguments.js";
import {RETRY_WINDOW_MS} from "./change.js";
import type {Cluster} from "./cluster.js";
import {expected, GrammeError, leastCertain, type Outcome} from "./errors.js";
import {Lease, lockCall, releaseGrant, type Grant} from "./lease.js";
import {jsonOf, request, type Call} from "./request.js";
import {MAX_TIMER_MS, now, onAbort} from "./waiting.js";
import {longPoll, pauseAfter, POLL_INTERVAL_MS} from "./watch.js";

/** The options for acquiring a lock. */
export interface LockOptions {
  /** The time for which the lease outlasts its last renewal, from 1 second to 24 hours; 10,000 by default. */
  ttlMs?: number;
  /** The time to wait in the lock's queue, which may be `Infinity`. By default, a held lock fails with `lock-held`. */
  waitMs?: number;
  /** Describes the holder to other clients. */
  owner?: string;
  /** Cancels the wait. It has no effect on a lease that has been returned. */
  signal?: AbortSignal;
}

const QUEUE_WAIT_SECONDS = 5;
const checkOptions = only("ttlMs waitMs owner signal");

/** One call that waits for a lock and acquires it (rule 10). */
export class Acquisition {
  readonly #cluster: Cluster;
  readonly #path: string;
  readonly #options: LockOptions;
  readonly #ttlMs: number;
  readonly #deadline: number;
  #ticket = "queue";
  /** The outcome of the acquires that were given up. */
  #outcome: Outcome = "none";
  /** The refusal of the queue, which needs the read permission. A free lock can be acquired without it. */
  #queueRefusal: GrammeError | undefined;

  constructor(cluster: Cluster, path: string, options: LockOptions) {
    checkOptions(options);
    const {ttlMs = 10_000, waitMs = 0} = options;
    if (typeof waitMs !== "number" || !(waitMs >= 0)) {
      throw new RangeError(`waitMs must be a number that is not negative, but is ${shown(waitMs)}`);
    }
    this.#cluster = cluster;
    this.#path = path;
    this.#options = options;
    this.#ttlMs = ttlMs;
    this.#deadline = now() + waitMs;
  }

  async run(): Promise<Lease> {
    const {signal, owner} = this.#options;
    const fields = {ttl: duration(this.#ttlMs, "ttlMs"), owner};
    let uncertain: {call: Call; startedAt: number} | undefined;
    for (let failures = 0; ;) {
      if (!uncertain) {
        await this.#awaitTurn();
      }
      const {call, startedAt} = uncertain ?? {call: lockCall("POST", this.#path, fields), startedAt: now()};
      try {
        return await this.#acquire(call, startedAt);
      } catch (thrown) {
        const error = expected(thrown);
        const isHeld = error.type === "lock-held";
        const {outcome} = error;
        if (now() >= this.#deadline || !(isHeld || error.retryable || error.type === "too-late")) {
          error.outcome = leastCertain(outcome, this.#outcome);
          throw error;
        }
        if (isHeld && this.#queueRefusal) {
          throw this.#queueRefusal;
        }
        // A new acquire would wait for the lease that an uncertain one may have obtained.
        const isRepeatable =
          error.type !== "too-late" && error.type !== "late-grant" && now() - startedAt < RETRY_WINDOW_MS;
        uncertain = outcome !== "none" && isRepeatable ? {call, startedAt} : undefined;
        this.#outcome = uncertain ? this.#outcome : leastCertain(outcome, this.#outcome);
        failures = isHeld ? 0 : failures + 1;
        await this.#cluster.sleep(Math.min(pauseAfter(error, failures), this.#deadline - now()), signal);
      }
    }
  }

  async #acquire(call: Call, startedAt: number): Promise<Lease> {
    const cluster = this.#cluster;
    const {signal} = this.#options;
    if (signal?.aborted || cluster.closing.aborted) {
      throw cluster.interruption(signal, call.change?.outcome ?? "none");
    }
    // The request outlives a cancellation, because only its response has the token that releases the lock.
    const granted = cluster.send(call, {}).then((reply): Grant => {
      const token = BigInt((jsonOf(reply) as {token: string}).token);
      return {path: this.#path, token, ttlMs: this.#ttlMs, startedAt};
    });
    const grant = await new Promise<Grant | undefined>((resolve, reject) => {
      const removers = [signal, cluster.closing].map((source) =>
        onAbort(source, () => {
          removers.forEach((remove) => remove());
          cluster.finishBeforeClose(granted.then((late) => releaseGrant(cluster, late)));
          resolve(undefined);
        }),
      );
      void granted.finally(() => removers.forEach((remove) => remove())).then(resolve, reject);
    });
    if (!grant) {
      throw cluster.interruption(signal, "unknown");
    }
    if (now() - startedAt >= this.#ttlMs) {
      const outcome = await releaseGrant(cluster, grant).then(
        (): Outcome => "none",
        (): Outcome => "unknown",
      );
      const message = `the lease was granted, but its TTL of ${this.#ttlMs} ms had passed by then; use a longer TTL`;
      throw new GrammeError(message, {type: "late-grant", outcome, retryable: true});
    }
    return new Lease(cluster, grant);
  }

  /** Waits in the queue until it is this client's turn, the wait is over, or the call is cancelled. */
  async #awaitTurn(): Promise<void> {
    if (now() >= this.#deadline) {
      return;
    }
    const ending = new AbortController();
    const timer = setTimeout(() => ending.abort(), Math.min(this.#deadline - now(), MAX_TIMER_MS));
    const forget = onAbort(this.#options.signal, () => ending.abort());
    try {
      await this.#poll(ending.signal);
    } finally {
      clearTimeout(timer);
      forget();
    }
  }

  async #poll(signal: AbortSignal): Promise<void> {
    const read = {...request("GET", this.#path), accepts: ["key-not-found", "lock-held"]};
    let etag: string | undefined;
    for (let failures = 0; ;) {
      const startedAt = now();
      try {
        const call = longPoll(read, etag, QUEUE_WAIT_SECONDS, this.#ticket);
        const {status, headers} = await this.#cluster.send(call, {signal});
        this.#ticket = /queue=\d+/.exec(headers["preference-applied"] ?? "")?.[0] ?? this.#ticket;
        if (status === 404) {
          return;
        }
        if (status !== 200 || headers.etag === etag) {
          await this.#cluster.sleep(startedAt + POLL_INTERVAL_MS - now(), signal);
        }
        etag = headers.etag ?? etag;
        failures = 0;
      } catch (thrown) {
        const error = expected(thrown);
        if (!error.retryable) {
          this.#queueRefusal = error.status === undefined ? undefined : error;
          return;
        }
        await this.#cluster.sleep(pauseAfter(error, ++failures), signal);
      }
    }
  }
}
