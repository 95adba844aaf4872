import {randomId} from "./bytes.js";
import {leastCertain, type GrammeError, type Outcome} from "./errors.js";

/** With the outcome `none`, these prove that no attempt of a strong change was or will be applied. */
const REFUSALS = new Set([
  "precondition-failed",
  "fenced",
  "not-a-number",
  "conflict",
  "lock-held",
  "lock-lost",
  "quota-exceeded",
]);
const MAX_RESTARTS = 32;

/** A change is not retried later than this after its first attempt, because its receipt may be gone. */
export const RETRY_WINDOW_MS = 50_000;

/** The identity of one change, and the outcome of its attempts so far (rules 5, 6 and 9). */
export class Change {
  /** Is undefined for a change that can be repeated without harm, such as a step of a clear. */
  readonly id: string | undefined;
  outcome: Outcome = "none";
  /** The `Gramme-Since` of a strong change, which is fixed before its first attempt. */
  since: string | undefined;
  /**
   * Is set for the write of an update that nothing can have resent. A node reports the outcome `unknown` for a failed
   * condition if it cannot rule out an earlier copy, but then this client can (rule 7).
   */
  hasNoCopies = false;
  #restarts = 0;

  /** @param sequence the sender and number of a patch, which replace its request id */
  constructor(
    readonly kind: "plain" | "strong" | "idempotent",
    readonly sequence?: string,
  ) {
    this.id = kind === "idempotent" ? undefined : (sequence ?? randomId());
  }

  get isRepeat(): boolean {
    return this.id !== undefined && this.outcome !== "none";
  }

  addHeaders(headers: Record<string, string>): void {
    if (this.id !== undefined) {
      headers[this.sequence === undefined ? "idempotency-key" : "gramme-sequence"] = this.id;
    }
    if (this.since !== undefined) {
      headers["gramme-since"] = this.since;
    }
    if (this.isRepeat) {
      headers["gramme-repeat"] = "true";
    }
  }

  onFailed(error: GrammeError): void {
    if (this.hasNoCopies && error.type === "precondition-failed" && this.outcome === "none") {
      return;
    }
    const isSettled = this.kind === "strong" && error.outcome === "none" && REFUSALS.has(error.type);
    this.outcome = isSettled ? "none" : leastCertain(this.outcome, error.outcome);
    if (error.type === "too-late" && this.outcome !== "none") {
      this.outcome = "unknown";
    }
  }

  /** Adopts the node's `Gramme-Since` and returns true if the change was too late, but certainly had no effect. */
  restart(error: GrammeError, since: string | undefined): boolean {
    const isSafe = this.kind === "strong" && error.type === "too-late" && this.outcome === "none";
    if (!isSafe || since === undefined || ++this.#restarts > MAX_RESTARTS) {
      return false;
    }
    this.since = since;
    return true;
  }
}

const STRIPES = 1024;
const MAX_IDLE_PER_STRIPE = 1024;
/** After a longer pause, this process may be one of several copies of a snapshot. Only the wall clock shows that. */
const MAX_IDLE_MS = 10_000;

/**
 * The idle senders of a client (rule 8). A sender's next patch releases the receipt of its previous one, so it has one
 * patch in flight, and retires after an uncertain attempt. Each key gets the same senders again, and thus keeps about
 * one receipt per concurrent caller.
 */
export class Senders {
  readonly #stripes: {name: string; number: number; usedAt: number}[][] = [];

  async use<R>(path: string, send: (change: Change) => Promise<R>): Promise<R> {
    let hash = 0;
    for (let i = 0; i < path.length; i++) {
      hash = (Math.imul(hash, 31) + path.charCodeAt(i)) >>> 0;
    }
    const idle = (this.#stripes[hash % STRIPES] ??= []);
    while (idle.length > 0 && Math.abs(Date.now() - (idle.at(-1)?.usedAt ?? 0)) > MAX_IDLE_MS) {
      idle.pop();
    }
    const sender = idle.pop() ?? {name: randomId(), number: 0, usedAt: 0};
    sender.usedAt = Date.now();
    const change = new Change("plain", `${sender.name}:${++sender.number}`);
    try {
      return await send(change);
    } finally {
      if (change.outcome === "none" && idle.length < MAX_IDLE_PER_STRIPE) {
        idle.push(sender);
      }
    }
  }
}
