import {only, positive} from "./arguments.js";
import {Attempts, RetryBudget, type AttemptContext} from "./attempts.js";
import {checkName, isBytes, percentEncode, type Name} from "./bytes.js";
import {Senders} from "./change.js";
import {Discovery, isTlsRejection, type Waiter} from "./discovery.js";
import {Endpoints, type Endpoint} from "./endpoints.js";
import {describe, expected, GrammeError, localError, type Outcome} from "./errors.js";
import {Hedging} from "./hedging.js";
import {isNode, nodeTransport} from "./node-transport.js";
import type {Hooks} from "./observer.js";
import type {CallOptions, GrammeOptions} from "./options.js";
import {jsonOf, request, type Call, type Reply} from "./request.js";
import {fetchTransport, type RawResponse, type Transport} from "./transport.js";
import {Turns} from "./turns.js";
import {MAX_TIMER_MS, now, onAbort, sleep} from "./waiting.js";

const SINCE_LIFETIME_MS = 5000;
const checkOptions = only(
  "endpoints token tls timeoutMs attemptTimeoutMs maxAttempts hedging behindProxy fetch",
  "discovery clusterId zone logger onCall onAttempt tracer",
);
const checkTls = only("ca cert key");

/** The state that all handles of one client share, and the loop that sends a call. */
export class Cluster implements AttemptContext {
  readonly endpoints: Endpoints;
  readonly transport: Transport;
  readonly timeoutMs: number;
  readonly attemptTimeoutMs: number;
  readonly maxAttempts: number;
  readonly hasAttemptLimit: boolean;
  readonly budget = new RetryBudget();
  readonly updates = new Turns();
  readonly hedging: Hedging | undefined;
  readonly mayBeResent: boolean;
  readonly senders: Senders | undefined;
  /** Is undefined with `fetch`, unless the user asks for it: a browser may reject further headers and origins. */
  readonly discovery: Discovery | undefined;
  readonly hooks: Hooks | undefined;
  readonly #logger: NonNullable<GrammeOptions["logger"]>;
  readonly #token: GrammeOptions["token"];
  readonly #closing = new AbortController();
  readonly #closed = new AbortController();
  /** Aborts when `close` begins. Leases and acquires then start their releases. */
  readonly closing = this.#closing.signal;
  /** Aborts when those have finished. It ends all other calls. */
  readonly closed = this.#closed.signal;
  readonly #releases = new Set<Promise<unknown>>();
  #since = "";
  #sinceReceivedAt = -Infinity;

  constructor(options: GrammeOptions) {
    checkOptions(options);
    this.endpoints = new Endpoints(options.endpoints, options.tls ? "https" : "http", options.zone);
    this.timeoutMs = positive(options.timeoutMs ?? 2000, "timeoutMs");
    this.attemptTimeoutMs = positive(options.attemptTimeoutMs ?? 1000, "attemptTimeoutMs");
    this.maxAttempts = positive(options.maxAttempts ?? 8, "maxAttempts");
    this.hasAttemptLimit = options.maxAttempts !== undefined;
    this.hedging = (options.hedging ?? true) && this.endpoints.all.length > 1 ? new Hedging() : undefined;
    this.#token = typeof options.token === "string" ? checkToken(options.token) : options.token;
    this.transport = transportFor(options);
    this.mayBeResent = Boolean(options.behindProxy) || this.transport.isFetch;
    this.senders = this.mayBeResent ? undefined : new Senders();
    this.#logger = options.logger ?? console;
    const {onCall, onAttempt, tracer} = options;
    this.hooks = (onCall ?? onAttempt ?? tracer) && {onCall, onAttempt, tracer, warn: (text) => this.warn(text)};
    const findsEndpoints = options.discovery ?? !this.mayBeResent;
    const namesCluster = findsEndpoints || !this.transport.isFetch || options.clusterId;
    this.discovery = namesCluster ? new Discovery(this, findsEndpoints, options.clusterId) : undefined;
  }

  /** Sends a call until it succeeds or may not be retried. Its error has the outcome of all attempts. */
  async send(call: Call, options: CallOptions): Promise<Reply> {
    const attempts = new Attempts(this, options, call);
    return attempts.observe(call, () => this.#complete(call, attempts, options));
  }

  async #complete(call: Call, attempts: Attempts, options: CallOptions): Promise<Reply> {
    const {change} = call;
    if (change?.kind === "strong") {
      change.since ??= await this.since(options.signal, attempts, call.isDedicated);
    }
    for (;;) {
      try {
        return await attempts.send(call);
      } catch (thrown) {
        const error = expected(thrown);
        change?.onFailed(error);
        if (change?.restart(error, attempts.since)) {
          this.resetSince(change.since);
        } else if (!(await attempts.retries(error, change !== undefined))) {
          error.outcome = change?.outcome ?? "none";
          throw error;
        }
      }
    }
  }

  /** Probes in the background, so that no call waits for a node that may still be stalled. */
  probeStalledEndpoints(time: number): void {
    const {all} = this.endpoints;
    for (const endpoint of all) {
      if (endpoint.isStalled && endpoint.restsUntil <= time && all.length > 1) {
        // A time instead of a flag, because some runtimes drop the work that outlives a call.
        endpoint.restsUntil = time + 2 * this.attemptTimeoutMs;
        this.#probe(endpoint).catch(() => {
          endpoint.onFailed();
          this.reportFailover(endpoint, `${endpoint.name}: it has stalled`);
        });
      }
    }
  }

  async #probe(endpoint: Endpoint): Promise<void> {
    try {
      const {headers} = await this.askRing(endpoint, "HEAD", this.headers({}));
      if (headers["gramme-request-id"] === undefined && !endpoint.isBypassed) {
        endpoint.onFailed();
        return;
      }
    } catch (error) {
      if (!isTlsRejection(error)) {
        throw error;
      }
    }
    endpoint.isStalled = false;
    endpoint.restsUntil = 0;
  }

  /** Sends one request for the ring. Unless a call waits for it, it does not keep the process alive. */
  async askRing(
    endpoint: Endpoint,
    method: string,
    headers: Record<string, string>,
    waiter?: Waiter,
  ): Promise<RawResponse> {
    this.checkActive(waiter?.signal);
    const target = `${endpoint.basePath}/v1/ring`;
    const raw = {method, target, headers, body: undefined, isStream: false, isDedicated: true, isProbe: true};
    const limitMs = waiter ? waiter.deadline - now() : method === "HEAD" ? this.attemptTimeoutMs : this.timeoutMs;
    const exchange = this.transport.send(endpoint.url, {...raw, host: endpoint.host, isBackground: !waiter});
    const timer = setTimeout(() => exchange.abort(), Math.max(1, Math.min(limitMs, MAX_TIMER_MS)));
    (timer as {unref?(): void}).unref?.();
    const removers = [this.closed, waiter?.signal].map((source) => onAbort(source, () => exchange.abort()));
    try {
      return await exchange.response;
    } finally {
      clearTimeout(timer);
      removers.forEach((remove) => remove());
    }
  }

  /** Logs a failover, once until the endpoint serves a call again. */
  reportFailover(endpoint: Endpoint, reason: string): void {
    if (!endpoint.isReported && this.endpoints.all.length > 1 && !this.closed.aborted) {
      endpoint.isReported = true;
      this.warn(`failing over from ${reason.startsWith(endpoint.name) ? reason : `${endpoint.name}: ${reason}`}`);
    }
  }

  warn(message: string): void {
    this.#logger.warn(`gramme: ${message}`);
  }

  /** Returns the `Gramme-Since` for a new strong change, within the deadline of its call (rule 9). */
  async since(signal: AbortSignal | undefined, attempts: Attempts, isDedicated = false): Promise<string> {
    if (now() - this.#sinceReceivedAt > SINCE_LIFETIME_MS) {
      const call = {...request("HEAD", "/v1/ring"), isUntimed: true, isDedicated};
      await this.send(call, {signal, timeoutMs: attempts.remainingMs});
    }
    return this.#since;
  }

  /** Returns the members of the ring, as the responding node reports them. */
  async members(options: CallOptions): Promise<{state: string}[]> {
    const reply = await this.send({...request("GET", "/v1/ring"), isUntimed: true}, options);
    return (jsonOf(reply) as {members: {state: string}[]}).members;
  }

  /** Keeps the highest suggestion. They are decimal numbers without leading zeros. */
  onSince(since: string | undefined): void {
    if (since !== undefined) {
      const kept = this.#since;
      this.#since = since.length > kept.length || (since.length === kept.length && since > kept) ? since : kept;
      this.#sinceReceivedAt = now();
    }
  }

  resetSince(since: string | undefined): void {
    this.#since = since ?? this.#since;
  }

  token(): string | undefined {
    return typeof this.#token === "function" ? currentToken(this.#token) : this.#token;
  }

  /** Returns the headers for one attempt. */
  headers(own: Record<string, string>): Record<string, string> {
    const headers: Record<string, string> = {accept: "*/*", ...this.discovery?.identity, ...own};
    const token = this.token();
    if (token !== undefined) {
      headers.authorization = `Bearer ${token}`;
    }
    return headers;
  }

  /** Validates a name and encodes it for a path (rule 1). */
  segment(name: Name, role: string): string {
    checkName(name, role);
    if (name.length === 0) {
      throw new TypeError(`the ${role} must not be empty`);
    }
    const encoded = percentEncode(name);
    if (this.transport.isFetch && (encoded === "%2E" || encoded === "%2E%2E")) {
      throw new TypeError(`the ${role} cannot be "." or "..", because fetch removes these from a URL`);
    }
    return encoded;
  }

  checkActive(signal: AbortSignal | undefined): void {
    if (signal?.aborted || this.closed.aborted) {
      throw this.interruption(signal, "none");
    }
  }

  /** Returns the error of a call that its signal or the closing of the client has ended. */
  interruption(signal: AbortSignal | undefined, outcome: Outcome): GrammeError {
    return signal?.aborted
      ? new GrammeError(
          "the call was cancelled",
          {type: "cancelled", outcome, retryable: false},
          {cause: signal.reason},
        )
      : new GrammeError("the client is closed", {type: "closed", outcome, retryable: false});
  }

  /** Pauses. If the signal or the closing of the client ends the pause, the next attempt fails. */
  sleep(ms: number, signal: AbortSignal | undefined): Promise<void> {
    return sleep(ms, signal, this.closed);
  }

  /** Makes `close` wait for the release of a lock, whose caller may not wait for it. */
  finishBeforeClose(release: Promise<unknown>): void {
    const forget = () => this.#releases.delete(release);
    this.#releases.add(release);
    release.then(forget, forget);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    while (this.#releases.size > 0) {
      await Promise.allSettled(this.#releases);
    }
    this.#closed.abort();
    this.transport.close();
  }
}

/** Fails with a `GrammeError`, which can carry the outcome of the call's earlier attempts. */
function currentToken(source: () => string): string {
  try {
    return checkToken(source());
  } catch (error) {
    throw localError("no-token", `there is no valid access token: ${describe(error)}`, error);
  }
}

function checkToken(token: unknown): string {
  const trimmed = typeof token === "string" ? token.trim() : "";
  if (!/^[\x21-\x7e]+$/.test(trimmed)) {
    throw new TypeError(
      "the access token must be a string of printable ASCII characters without spaces, and not empty",
    );
  }
  return trimmed;
}

function transportFor({tls, fetch: fetcher}: GrammeOptions): Transport {
  if (tls) {
    checkTls(tls);
    for (const [name, pem] of Object.entries(tls) as [string, string | Uint8Array | undefined][]) {
      if (pem !== undefined && !(isBytes(pem) ? new TextDecoder().decode(pem) : pem).includes("-----BEGIN ")) {
        throw new TypeError(`tls.${name} must be the contents of a PEM file`);
      }
    }
    if (tls.key && !tls.cert) {
      throw new TypeError("tls.key is a key without a certificate: set tls.cert too");
    }
  }
  if (!fetcher && isNode()) {
    return nodeTransport(tls);
  }
  if (tls) {
    throw new TypeError("the option tls needs Node.js without the option fetch; fetch uses its own certificates");
  }
  return fetchTransport(fetcher ?? ((url, init) => fetch(url, init)));
}
