/// <reference lib="esnext.disposable" preserve="true" />
import {duration} from "./arguments.js";
import {Change} from "./change.js";
import type {Cluster} from "./cluster.js";
import {expected, localError, type GrammeError} from "./errors.js";
import {request, type Call} from "./request.js";
import {backoffMs, now, onAbort} from "./waiting.js";

/** A lock that a node has granted. */
export interface Grant {
  path: string;
  token: bigint;
  ttlMs: number;
  /** The time before the first attempt of the acquire. */
  startedAt: number;
}

/** Builds a change of a lock. It never waits for a connection behind ordinary requests. */
export function lockCall(method: string, path: string, fields: Record<string, string | undefined>): Call {
  return {...request(method, path, fields), change: new Change("strong"), isDedicated: true};
}

/** Releases a lock, unless it has been lost already. */
export async function releaseGrant(cluster: Cluster, {path, token}: Grant): Promise<void> {
  const release = cluster.send({...lockCall("DELETE", path, {token: String(token)}), accepts: ["lock-lost"]}, {});
  cluster.finishBeforeClose(release);
  await release;
}

/** A held lock, which renews itself until it is released or lost (rule 10). It does not keep a process alive. */
export class Lease implements AsyncDisposable {
  /** The fencing token. Pass it as `fence` to the writes that the lock protects. */
  readonly token: bigint;
  /** Aborts when the lease ends. Its reason has the type `lock-lost`, or `cancelled` after a release. */
  readonly signal: AbortSignal;
  readonly #cluster: Cluster;
  readonly #grant: Grant;
  readonly #ending = new AbortController();
  #expiresAt = 0;
  #expiryTimer: ReturnType<typeof setTimeout> | undefined;
  #renewalTimer: ReturnType<typeof setTimeout> | undefined;
  #release: Promise<void> | undefined;

  /** @internal */
  constructor(cluster: Cluster, grant: Grant) {
    this.#cluster = cluster;
    this.#grant = grant;
    this.token = grant.token;
    this.signal = this.#ending.signal;
    this.#extend(grant.startedAt);
    const forgetClose = onAbort(cluster.closing, () => {
      // The holder may still be working, so the lease counts as lost.
      this.#lose("its client was closed");
      this.release().catch(() => undefined);
    });
    onAbort(this.signal, forgetClose);
  }

  /** Whether the lease is neither lost nor released. It checks the clock, so it is right after a blocked event loop. */
  get valid(): boolean {
    if (now() >= this.#expiresAt) {
      this.#lose("it was not renewed within its TTL");
    }
    return !this.signal.aborted;
  }

  /** Ends the lease and frees the lock. If this fails, call it again, or the lock stays held until its TTL has passed. */
  release(): Promise<void> {
    this.#end(localError("cancelled", "the lease was released"));
    return (this.#release ??= releaseGrant(this.#cluster, this.#grant).catch((error: unknown) => {
      this.#release = undefined;
      throw error;
    }));
  }

  /** Releases the lock at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  #extend(startedAt: number): void {
    const {ttlMs} = this.#grant;
    this.#expiresAt = startedAt + ttlMs;
    clearTimeout(this.#expiryTimer);
    this.#expiryTimer = background(() => this.#lose("it was not renewed within its TTL"), this.#expiresAt);
    this.#renewalTimer = background(() => void this.#renew(0), startedAt + ttlMs / 3);
  }

  async #renew(failures: number): Promise<void> {
    const {path, token, ttlMs} = this.#grant;
    const startedAt = now();
    try {
      const call = lockCall("PUT", path, {token: String(token), ttl: duration(ttlMs, "ttlMs")});
      await this.#cluster.send(call, {signal: this.signal, timeoutMs: ttlMs / 3});
      if (this.valid) {
        this.#extend(startedAt);
      }
    } catch (error) {
      const {type, retryAfterMs = 0} = error as Partial<GrammeError>;
      if (type === "lock-lost") {
        this.#end(expected(error));
      } else if (this.valid) {
        const pauseMs = backoffMs(failures + 1, ttlMs / 10) + Math.min(retryAfterMs, ttlMs / 10);
        this.#renewalTimer = background(() => void this.#renew(failures + 1), now() + pauseMs);
      }
    }
  }

  #lose(cause: string): void {
    this.#end(localError("lock-lost", `the lease with the token ${this.token} is lost: ${cause}`));
  }

  #end(reason: GrammeError): void {
    clearTimeout(this.#expiryTimer);
    clearTimeout(this.#renewalTimer);
    this.#ending.abort(reason);
  }
}

/** Starts a timer that does not keep Node.js running. */
function background(action: () => void, time: number): ReturnType<typeof setTimeout> {
  const timer = setTimeout(action, Math.max(0, time - now()));
  (timer as {unref?: () => void}).unref?.();
  return timer;
}
