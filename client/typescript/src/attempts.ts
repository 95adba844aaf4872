import {positive} from "./arguments.js";
import {RETRY_WINDOW_MS} from "./change.js";
import type {Discovery, Waiter} from "./discovery.js";
import type {Endpoint, Endpoints} from "./endpoints.js";
import {describe, GrammeError, problemError, type Outcome} from "./errors.js";
import {MAX_HEDGES, type Hedging, type Latency} from "./hedging.js";
import {isObject} from "./json.js";
import {Observer, type Hooks} from "./observer.js";
import type {CallOptions} from "./options.js";
import type {Call, Reply} from "./request.js";
import type {Exchange, RawResponse, Transport} from "./transport.js";
import {backoffMs, ioTimeout, now, onAbort} from "./waiting.js";

const MAX_ATTEMPT_MS = 60_000;
const SLOW_TIMEOUT_MS = 30_000;
const SLOW_ATTEMPT_MS = 10_000;
/** Lets the node's own timeout arrive first, because it names the replicas that failed. */
const GRACE_MS = 50;
/** A node that has resumed from a pause refuses changes for this long. */
const RECOVERY_MS = 1000;
const NOT_SERVING = new Set(["starting", "draining", "region-not-serving", "wrong-cluster"]);
const MAX_SAVED_RETRIES = 100;
/** A long poll checks its endpoint this often, and leaves one that has been stalled for twice as long. */
const POLL_CHECK_MS = 500;

/** Limits retries to a tenth of the calls, so that they do not add to an overload. */
export class RetryBudget {
  #retries = MAX_SAVED_RETRIES;

  onCall(): void {
    this.#retries = Math.min(MAX_SAVED_RETRIES, this.#retries + 0.1);
  }

  allowsRetry(): boolean {
    const isAllowed = this.#retries >= 1;
    this.#retries -= isAllowed ? 1 : 0;
    return isAllowed;
  }
}

/** The settings and the state that the attempts of all calls of one client share. */
export interface AttemptContext {
  readonly endpoints: Endpoints;
  readonly transport: Transport;
  readonly timeoutMs: number;
  readonly attemptTimeoutMs: number;
  readonly maxAttempts: number;
  /** Whether the user has set `maxAttempts`. */
  readonly hasAttemptLimit: boolean;
  readonly budget: RetryBudget;
  readonly hedging: Hedging | undefined;
  readonly discovery: Discovery | undefined;
  readonly hooks: Hooks | undefined;
  /** Whether requests may be resent without the client's knowledge (rule 12). */
  readonly mayBeResent: boolean;
  readonly closed: AbortSignal;
  reportFailover(endpoint: Endpoint, reason: string): void;
  probeStalledEndpoints(time: number): void;
  headers(own: Record<string, string>): Record<string, string>;
  onSince(since: string | undefined): void;
  checkActive(signal: AbortSignal | undefined): void;
  interruption(signal: AbortSignal | undefined, outcome: Outcome): GrammeError;
  sleep(ms: number, signal: AbortSignal | undefined): Promise<void>;
}

/** Decides whether to replace an attempt before its time limit ends. */
interface Check {
  /** Returns the pause before the next check, which is infinite after the last. */
  pauseMs(elapsedMs: number): number;
  replaces(elapsedMs: number): boolean;
}

/** The attempts of one call: their endpoints, time limits and pauses (rules 3 to 5, 14 and 15). */
export class Attempts {
  /** The `Gramme-Since` of the last response. */
  since: string | undefined;
  readonly #cluster: AttemptContext;
  readonly #signal: AbortSignal | undefined;
  readonly #startedAt = now();
  readonly #tried: Endpoint[] = [];
  #deadline: number;
  #limitMs: number;
  #failures = 0;
  #hedges = 0;
  #hasStarted = false;
  #failsOver = false;
  #sentAt = -Infinity;
  #isHedged = false;
  /** Until then, a node may still start the last attempt. */
  #mayStartUntil = 0;
  /** The start time of the last attempt, if its endpoint accepts one on any change. */
  #startBy = -Infinity;
  #expiredEarlyAt: number | undefined;
  #excused = 0;
  #observer: Observer | undefined;

  constructor(cluster: AttemptContext, options: CallOptions, {isSlow, waitMs = 0, avoid}: Partial<Call> = {}) {
    const timeoutMs = options.timeoutMs ?? Math.max(cluster.timeoutMs, isSlow ? SLOW_TIMEOUT_MS : 0);
    this.#cluster = cluster;
    this.#signal = options.signal;
    this.#deadline = this.#startedAt + positive(timeoutMs, "timeoutMs") + waitMs;
    this.#limitMs = Math.max(cluster.attemptTimeoutMs, isSlow ? SLOW_ATTEMPT_MS : 0);
    if (avoid) {
      this.#tried.push(avoid);
    }
    cluster.budget.onCall();
  }

  get remainingMs(): number {
    return Math.max(1, this.#deadline - now());
  }

  /** Reports the work that makes these attempts as one call. */
  observe<R>({method, target}: Pick<Call, "method" | "target">, work: () => Promise<R>): Promise<R> {
    const {hooks} = this.#cluster;
    this.#observer = hooks && new Observer(hooks, method, target);
    return this.#observer?.call(work) ?? work();
  }

  /** Makes one attempt. Its error has the outcome of this attempt alone. */
  send(call: Call): Promise<Reply> {
    const cluster = this.#cluster;
    cluster.checkActive(this.#signal);
    const probes = this.#hasStarted
      ? undefined
      : cluster.discovery?.prepare(Boolean(call.waitMs), () => this.#nextStep());
    this.#hasStarted = true;
    if (probes) {
      return probes.then(() => this.send(call));
    }
    const time = now();
    cluster.probeStalledEndpoints(time);
    const endpoint = cluster.endpoints.choose(this.#tried, time);
    this.#tried.push(endpoint);
    const send = (traceparent?: string) =>
      this.#sendTo(endpoint, traceparent ? {...call, headers: {...call.headers, traceparent}} : call, time);
    return this.#observer?.attempt(endpoint, send) ?? send();
  }

  #sendTo(endpoint: Endpoint, call: Call, time: number): Promise<Reply> {
    const cluster = this.#cluster;
    const hedges = this.#hedges;
    this.#failsOver = false;
    this.#sentAt = time;
    const remainingMs = Math.max(1, Math.ceil(this.#deadline - time));
    const limitMs = Math.min(Math.ceil(this.#limitMs), MAX_ATTEMPT_MS, remainingMs);
    const latency = cluster.hedging?.latencyOf(call);
    const hedge = this.#planHedge(call, endpoint, latency, time, limitMs);
    const startBy = this.#planStart(call, endpoint, time + (hedge?.delayMs ?? limitMs), hedge !== undefined);
    const exchange = this.#start(call, endpoint, limitMs, startBy);

    return new Promise((resolve, reject) => {
      let isOver = false;
      const end = (result: () => Reply | GrammeError) => {
        if (isOver) {
          return;
        }
        isOver = true;
        cancelTimeout();
        forgetSignal();
        forgetClose();
        const reply = result();
        this.#isHedged = this.#hedges > hedges;
        if (reply instanceof GrammeError) {
          reject(reply);
        } else {
          resolve(reply);
        }
      };
      const interrupt = () => end(() => cluster.interruption(this.#signal, abandon(exchange)));
      const timeoutMs = Math.min(limitMs + (call.waitMs ?? 0), remainingMs) + GRACE_MS;
      const check = call.waitMs ? this.#pollCheck(endpoint, time) : hedge?.check;
      const cancelTimeout = this.#watch(endpoint, exchange, check, timeoutMs, () =>
        end(() => this.#stallError(endpoint, exchange, Math.min(limitMs, Math.round(now() - time)))),
      );
      let forgetSignal = (): void => undefined;
      let forgetClose = forgetSignal;
      forgetSignal = onAbort(this.#signal, interrupt);
      forgetClose = onAbort(cluster.closed, interrupt);
      exchange.response.then(
        (response) =>
          end(() => {
            if (response.status <= 300 || response.status === 404) {
              latency?.add(now() - time, !call.change || response.headers["gramme-time"] !== undefined);
            }
            return this.#onResponse(call, endpoint, exchange, response);
          }),
        (cause: unknown) =>
          end(() => {
            this.#failsOver = !exchange.maybeSent;
            endpoint.onForeignResult(false);
            if (!exchange.maybeSent) {
              cluster.endpoints.onGone(endpoint);
            }
            return transportError(endpoint, describe(cause), abandon(exchange), cause);
          }),
      );
    });
  }

  /** Returns the start time of a change on the node's clock, given the time at which this client gives up on it. */
  #planStart({method}: Call, endpoint: Endpoint, end: number, mayHedge: boolean): number | undefined {
    const isChange = method !== "GET" && method !== "HEAD";
    const isFenced = isChange && endpoint.acceptsStartTimes && this.#expiredEarlyAt === undefined;
    this.#startBy = isFenced ? end : -Infinity;
    this.#mayStartUntil = isChange && mayHedge ? end : 0;
    return isFenced || (isChange && mayHedge) ? endpoint.timeAt(end) : undefined;
  }

  /** Returns whether the last attempt expired before its start time. If so, later attempts have none. */
  onExpired(): boolean {
    const isEarly = now() < this.#startBy;
    this.#expiredEarlyAt = isEarly ? now() : this.#expiredEarlyAt;
    return isEarly;
  }

  /** Calls back when the check replaces the attempt or the time limit ends. Returns a function that cancels this. */
  #watch(endpoint: Endpoint, exchange: Exchange, check: Check | undefined, timeoutMs: number, onEnd: () => void) {
    const startedAt = now();
    const after = (ms: number, onDue: () => void) => ioTimeout(ms, onDue, () => exchange.maybeSent);
    const onTimeout = () => {
      this.#limitMs *= 2;
      endpoint.onStalled();
      onEnd();
    };
    const onCheck = () => {
      if (check?.replaces(now() - startedAt)) {
        onEnd();
      } else {
        cancel = wait(now() - startedAt);
      }
    };
    const wait = (elapsedMs: number) => {
      const pauseMs = check?.pauseMs(elapsedMs) ?? Infinity;
      const restMs = Math.max(0, timeoutMs - elapsedMs);
      return pauseMs < restMs ? after(pauseMs, onCheck) : after(restMs, onTimeout);
    };
    let cancel = wait(0);
    return () => cancel();
  }

  /** A long poll is never late, so it relies on other calls to detect a stall, and on a probe to confirm it. */
  #pollCheck(endpoint: Endpoint, startedAt: number): Check {
    const cluster = this.#cluster;
    const replaces = () => {
      const time = now();
      cluster.probeStalledEndpoints(time);
      const isConfirmed = endpoint.isStalled && time - endpoint.stalledAt >= 2 * POLL_CHECK_MS;
      this.#failsOver = isConfirmed && cluster.endpoints.hasAlternative(this.#tried, time);
      // The next node waits for the whole time again.
      this.#deadline += this.#failsOver ? time - startedAt : 0;
      return this.#failsOver;
    };
    return {pauseMs: () => POLL_CHECK_MS, replaces};
  }

  /** Returns when a hedge may replace the attempt. */
  #planHedge(call: Call, endpoint: Endpoint, latency: Latency | undefined, time: number, limitMs: number) {
    const {endpoints, hedging, maxAttempts} = this.#cluster;
    const delayMs = Math.ceil((latency?.delayMs ?? Infinity) * 2 ** this.#hedges);
    const mayHedge = this.#failures === this.#hedges && this.#hedges < Math.min(MAX_HEDGES, maxAttempts - 1);
    if (!mayHedge || delayMs > limitMs / 2 || !hedging?.hasToken) {
      return undefined;
    }
    if (call.change && !(endpoint.hasRecentTime(time + delayMs) && endpoints.hasAlternative(this.#tried, time))) {
      return undefined;
    }
    // In a burst, all endpoints can be late at first, so the check is repeated.
    const pauseMs = (elapsedMs: number) =>
      elapsedMs > limitMs * 0.4 ? Infinity : Math.max(delayMs, Math.min(elapsedMs, limitMs / 10));
    const replaces = (elapsedMs: number) => {
      if (endpoint.respondedAt <= time) {
        endpoint.onStalled();
      }
      this.#cluster.probeStalledEndpoints(now());
      // A change that has reached no node by now will expire, so even a stalled endpoint completes it sooner.
      const isOverdue = call.change && elapsedMs > limitMs / 10 && endpoints.all.every(({isStalled}) => isStalled);
      return (isOverdue || endpoints.hasAlternative(this.#tried, now())) && this.#beginHedge();
    };
    return {delayMs, check: {pauseMs, replaces}};
  }

  #beginHedge(): boolean {
    this.#failsOver = this.#cluster.hedging?.takeToken() ?? false;
    this.#hedges += this.#failsOver ? 1 : 0;
    return this.#failsOver;
  }

  #stallError(endpoint: Endpoint, exchange: Exchange, elapsedMs: number): GrammeError {
    endpoint.onForeignResult(false);
    const failure = {type: "transport", outcome: abandon(exchange), retryable: true, node: endpoint.name};
    return new GrammeError(`${endpoint.name}: no response within ${elapsedMs} ms`, failure);
  }

  #start(call: Call, endpoint: Endpoint, limitMs: number, startBy: number | undefined): Exchange {
    const headers = this.#cluster.headers(call.headers);
    if (startBy !== undefined) {
      headers["gramme-start-by"] = String(startBy);
    }
    call.change?.addHeaders(headers);
    const timeout = call.isUntimed ? "" : `${call.target.includes("?") ? "&" : "?"}timeout=${limitMs}ms`;
    return this.#cluster.transport.send(endpoint.url, {
      method: call.method,
      target: endpoint.basePath + call.target + timeout,
      headers,
      body: call.body,
      isStream: call.isStream ?? false,
      isDedicated: call.isDedicated ?? false,
      host: endpoint.host,
    });
  }

  #onResponse(call: Call, endpoint: Endpoint, exchange: Exchange, response: RawResponse): Reply | GrammeError {
    const {status, headers, body, chunks} = response;
    const requestId = headers["gramme-request-id"];
    if (requestId === undefined) {
      exchange.abort();
      endpoint.onForeignResult(true);
      const outcome = status >= 300 && status < 500 ? "none" : "unknown";
      return transportError(endpoint, `the response with status ${status} is not from a Gramme node`, outcome);
    }
    const node = endpoint.name;
    if (headers["gramme-api"] === undefined) {
      exchange.abort();
      const failure = {type: "old-node", outcome: "unknown", retryable: false, status, node, requestId} as const;
      return new GrammeError(`${node} runs a release before 0.5.0; upgrade it to use this client`, failure);
    }
    this.since = headers["gramme-since"];
    this.#cluster.onSince(this.since);
    if (status !== 421) {
      this.#cluster.discovery?.refresh(endpoint, headers["gramme-ring-epoch"]);
    }
    endpoint.readClock(headers);
    const reply = {status, headers, body, chunks, endpoint, abort: () => exchange.abort()};
    if (status < 400 || call.method === "HEAD") {
      if (!call.isBatch) {
        this.onResult(endpoint, undefined);
      }
      return reply;
    }
    return this.#onProblem(call, reply, requestId);
  }

  #onProblem(call: Call, reply: Reply, requestId: string): Reply | GrammeError {
    const {status, headers, body, endpoint} = reply;
    const node = endpoint.name;
    const problem = problemIn(body);
    if (!problem) {
      return transportError(endpoint, `the response with status ${status} has no problem document`, "unknown");
    }
    const type = problem.type.slice(problem.type.lastIndexOf("/") + 1);
    if (type === "wrong-cluster" && !this.#cluster.mayBeResent) {
      Object.assign(problem, {outcome: "none"});
    }
    this.#failsOver = NOT_SERVING.has(type);
    this.onResult(endpoint, {type, status});
    if (type === "attempt-expired" && !this.onExpired()) {
      // The retry stands for the hedge that was about to be sent.
      this.#beginHedge();
      this.#failsOver = true;
    } else if (type === "overloaded") {
      this.#cluster.hedging?.onOverload();
    }
    if (call.accepts?.includes(type)) {
      return reply;
    }
    const retryAfterMs = Number(headers["retry-after"]) * 1000 || undefined;
    return this.returnToProxy(endpoint, status) ?? problemError(problem, {status, node, requestId, retryAfterMs});
  }

  /** Returns a retryable error in place of a member's refusal of the credentials, which a gateway may add. */
  returnToProxy(member: Endpoint, status: number): GrammeError | undefined {
    const {endpoints, maxAttempts} = this.#cluster;
    const isRefusedDetour = (status === 401 || status === 403) && endpoints.isDetour(member);
    return isRefusedDetour && this.#failures + 2 < maxAttempts && endpoints.endReferrals()
      ? transportError(member, `the member refused the call with ${status}`, "none")
      : undefined;
  }

  /** Records whether the last attempt's node has served it. One that responds but cannot serve loses its turn. */
  onResult(endpoint: Endpoint, failure: {type: string; status?: number | undefined} | undefined): void {
    const {endpoints} = this.#cluster;
    endpoint.onNodeResult(failure?.type);
    // An overloaded node keeps its share of the calls, but not the whole zone's.
    const keepsTurn = failure?.type === "overloaded" && !(endpoints.zone && endpoint.zone === endpoints.zone);
    if (keepsTurn || ![421, 503, 504].includes(failure?.status ?? 200)) {
      endpoint.onResponded();
      return;
    }
    endpoint.onFailed(this.#sentAt);
    if (endpoint.state === "foreign") {
      endpoints.onGone(endpoint);
    }
  }

  /** Reports a failure within a successful response as the call's error. */
  report(error: unknown): void {
    this.#observer?.onError(error);
  }

  /** Each step of a search for an endpoint leaves half of the time to the call. */
  #nextStep(): Waiter {
    return {deadline: now() + Math.min(this.#cluster.attemptTimeoutMs, this.remainingMs / 2), signal: this.#signal};
  }

  /** Looks for another endpoint, if that of the last attempt has failed. */
  async #failOver(error: GrammeError): Promise<void> {
    const cluster = this.#cluster;
    const failed = this.#tried.at(-1);
    const isNextLast = this.#failures + 1 >= cluster.maxAttempts;
    if (failed?.isFailing && !this.#isHedged && (isNextLast || !failed.mayOfferOtherNode(this.#tried))) {
      await cluster.discovery?.findAlternative(this.#tried, () => this.#nextStep());
      cluster.reportFailover(failed, error.message);
    }
  }

  /** Pauses and returns true if the call may make another attempt after this error. */
  async retries(error: GrammeError, isChange: boolean): Promise<boolean> {
    const mayRetry = await this.#pause(error, isChange);
    const {discovery} = this.#cluster;
    if (discovery && !mayRetry && this.#tried.at(-1)?.isFailing) {
      discovery.isSearchDue = true;
    }
    return mayRetry;
  }

  async #pause(error: GrammeError, isChange: boolean): Promise<boolean> {
    const cluster = this.#cluster;
    const isExcused = error.status === 504 && now() - (this.#expiredEarlyAt ?? -Infinity) < RECOVERY_MS;
    const isOverloaded = error.type === "overloaded";
    this.#excused += isExcused || (isOverloaded && !cluster.hasAttemptLimit) ? 1 : 0;
    if (!error.retryable || ++this.#failures - this.#excused >= cluster.maxAttempts) {
      return false;
    }
    if (error.status === 504) {
      this.#limitMs *= 2;
    }
    await this.#failOver(error);
    const fenceMs = error.outcome === "none" ? 0 : Math.ceil(this.#mayStartUntil - now());
    const pauseMs = Math.max(isOverloaded ? this.#overloadPauseMs(error) : this.#pauseMs(error), fenceMs);
    const end = Math.min(this.#deadline, isChange ? this.#startedAt + RETRY_WINDOW_MS : Infinity);
    const isFree = this.#failsOver || isExcused || isOverloaded || error.status === 429;
    if (now() + pauseMs >= end || !(isFree || cluster.budget.allowsRetry())) {
      return false;
    }
    if (pauseMs > 0) {
      await cluster.sleep(pauseMs, this.#signal);
    }
    // The process may have been paused for longer than it asked.
    return now() < end;
  }

  #pauseMs(error: GrammeError): number {
    const isRateLimited = error.status === 429;
    const isImmediate = this.#failsOver && this.#cluster.endpoints.all.some((other) => !this.#tried.includes(other));
    return isImmediate ? 0 : backoffMs(this.#failures) + (isRateLimited ? (error.retryAfterMs ?? 1000) : 0);
  }

  /** Doubles up to `Retry-After`. Beyond the default attempts or the retry budget, it is that of a 429. */
  #overloadPauseMs({retryAfterMs = 1000}: GrammeError): number {
    const {maxAttempts, budget} = this.#cluster;
    const isShort = this.#failures < maxAttempts && budget.allowsRetry();
    return isShort ? backoffMs(this.#failures, retryAfterMs) : retryAfterMs + backoffMs(this.#failures);
  }
}

/** Closes the connection of an attempt, and returns its outcome. */
function abandon(exchange: Exchange): Outcome {
  exchange.abort();
  return exchange.maybeSent ? "unknown" : "none";
}

/** Returns the error for an endpoint without a usable response, and lets that endpoint rest. */
export function transportError(endpoint: Endpoint, detail: string, outcome: Outcome, cause?: unknown): GrammeError {
  endpoint.onFailed();
  const failure = {type: "transport", outcome, retryable: true, node: endpoint.name};
  return new GrammeError(`${endpoint.name}: ${detail}`, failure, cause === undefined ? {} : {cause});
}

const lenientDecoder = new TextDecoder();

function problemIn(body: Uint8Array): {type: string} | undefined {
  try {
    const problem: unknown = JSON.parse(lenientDecoder.decode(body));
    return isObject(problem) && typeof problem.type === "string" ? (problem as {type: string}) : undefined;
  } catch {
    return undefined;
  }
}
