import {isObject} from "./json.js";

/** The effect of a failed change: it had none, reached some replicas, or may have been applied. */
export type Outcome = "none" | "partial" | "unknown";

/** The properties of a {@link GrammeError}. */
export interface Failure {
  /**
   * The last segment of the node's problem type, such as `precondition-failed`, or one of the client's own types:
   * `transport`, `cancelled`, `closed`, `siblings`, `undecodable`, `old-node`, `no-token` or `late-grant`.
   */
  type: string;
  /** The least certain outcome of all attempts. A failed read has the outcome `none`. */
  outcome: Outcome;
  /** Whether the cause is temporary. A new call can still apply a change twice, unless the outcome is `none`. */
  retryable: boolean;
  /** Distinguishes the causes of one type. */
  code?: string;
  /** The HTTP status of the last attempt. */
  status?: number;
  /** The endpoint of the last attempt. */
  node?: string;
  /** Identifies the last attempt in the node's log. */
  requestId?: string;
  /** The pause that the node requested. */
  retryAfterMs?: number;
  /** The node's problem document. */
  problem?: Record<string, unknown>;
}

/** Marks the errors of every copy of this class: a program can load both the CommonJS and the ES module build. */
const BRAND = Symbol.for("gramme-client.GrammeError");

/** A failed call. An invalid argument causes a `TypeError` or `RangeError` instead, before any request. */
export class GrammeError extends Error implements Failure {
  override name = "GrammeError";
  declare readonly type: Failure["type"];
  declare outcome: Outcome;
  declare readonly retryable: boolean;
  declare readonly code?: string;
  declare readonly status?: number;
  declare readonly node?: string;
  declare readonly requestId?: string;
  declare readonly retryAfterMs?: number;
  declare readonly problem?: Record<string, unknown>;

  constructor(message: string, failure: Failure, options?: {cause?: unknown}) {
    super(message, options);
    Object.assign(this, failure);
    if (failure.type === "cancelled") {
      this.name = "AbortError";
    }
  }
}

Object.defineProperty(GrammeError.prototype, BRAND, {value: true});
Object.defineProperty(GrammeError, Symbol.hasInstance, {
  value(this: object, value: unknown) {
    const isOwn = Function.prototype[Symbol.hasInstance].call(this, value);
    return isOwn || (this === GrammeError && BRAND in Object(value));
  },
});

const CERTAINTY: readonly Outcome[] = ["none", "partial", "unknown"];

export function leastCertain(a: Outcome, b: Outcome): Outcome {
  return CERTAINTY.indexOf(a) > CERTAINTY.indexOf(b) ? a : b;
}

/** Returns a permanent error that the client itself has detected. */
export function localError(type: string, message: string, cause?: unknown): GrammeError {
  return new GrammeError(message, {type, outcome: "none", retryable: false}, cause === undefined ? {} : {cause});
}

/** Converts a problem document. If it states no outcome, the outcome is unknown. */
export function problemError(problem: Record<string, unknown>, origin: Partial<Failure>): GrammeError {
  const text = (name: string) => (typeof problem[name] === "string" ? problem[name] : undefined);
  const type = text("type")?.split("/").pop() ?? "internal";
  if (type === "attempt-expired") {
    // Start times are the client's own concern. To a program, an expiry is a timeout.
    return problemError({...problem, type: "quorum-timeout", status: 504}, {...origin, status: 504});
  }
  // The node's remedies name HTTP headers, which a caller of this client does not set.
  const detail =
    type === "lock-held"
      ? `the lock is held by ${text("holder") || "another client"}; to wait for it, set or raise waitMs`
      : (text("detail") ?? text("title") ?? "the request failed");
  const remedy =
    origin.status === 401 ? "; check the option token, or GRAMME_TOKEN or GRAMME_TOKEN_FILE for fromEnv" : "";
  return new GrammeError(`${type}: ${detail}${remedy}`, {
    status: typeof problem.status === "number" ? problem.status : undefined,
    ...origin,
    type,
    code: text("code"),
    outcome: CERTAINTY.find((outcome) => outcome === problem.outcome) ?? "unknown",
    retryable: problem.retryable === true,
    problem,
  });
}

/** Returns a copy with another outcome, for one of several operations that share a failure. */
export function withOutcome(error: GrammeError, outcome: Outcome): GrammeError {
  const failure: Failure = error;
  return new GrammeError(error.message, {...failure, outcome}, "cause" in error ? {cause: error.cause} : {});
}

/** Returns a caught {@link GrammeError}, and throws anything else again. */
export function expected(error: unknown): GrammeError {
  if (error instanceof GrammeError) {
    return error;
  }
  throw error;
}

const NOT_TLS = new Set<unknown>(["EPROTO", "ERR_SSL_WRONG_VERSION_NUMBER", "ERR_SSL_PACKET_LENGTH_TOO_LONG"]);

/** Returns the most specific message. That of `fetch` is general, and that of several failed addresses is empty. */
export function describe(error: unknown): string {
  if (!isObject(error)) {
    return String(error);
  }
  if (NOT_TLS.has(error.code)) {
    return `the TLS handshake failed (${String(error.message).trim()}); if the node does not use TLS, use http://`;
  }
  return error.cause ? describe(error.cause) : String([error.message, error.code, error.name].find(Boolean));
}
