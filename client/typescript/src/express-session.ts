import {Store, type Session, type SessionData} from "express-session";
import {only, positive} from "./arguments.js";
import type {Bucket} from "./bucket.js";
import {sha256} from "./bytes.js";
import type {Gramme} from "./client.js";
import {expected, localError} from "./errors.js";
import {siblingsCheck} from "./siblings-check.js";
import {attributesOf, changesBetween, EMPTY, merge, withChanges} from "./stored-session.js";
import type {Attributes, StoredSession} from "./stored-session.js";
import {Turns} from "./turns.js";
import {backoffMs, sleep} from "./waiting.js";

/** The options of a session store. */
export interface GrammeStoreOptions {
  /** A bucket that keeps siblings, as a new one does; `sessions` by default. */
  bucket?: string;
  /** The idle timeout of a session whose cookie has no `maxAge`; one day by default. */
  ttlMs?: number;
}

/** The state from which a request's changes count. */
interface Baseline {
  id: string;
  attributes: Attributes;
  accessedAt: number;
  /** The time before the last read that found the session valid. */
  readAt: number;
}

/** The stored members of a cookie. Its expiry time follows from the last access. */
interface StoredCookie {
  originalMaxAge?: number | null;
}

/** Allows for clock skew and for the duration of requests to the cluster. */
const TTL_MARGIN_MS = 600_000;
/** Keeps the TTL within the cluster's limit. */
const MAX_TIMEOUT_MS = 19 * 365 * 86_400_000;
/** A request without changes records its access once this part of the timeout has passed. */
const ACCESS_WRITE_FRACTION = 1 / 30;
/** express-session derives `originalMaxAge` from the clock whenever it touches a session, so that value drifts. */
const MAX_AGE_DRIFT_MS = 1000;
const MAX_ROUNDS = 26;
/** A node rewrites all siblings with each write, so saves of a large session first try to avoid creating one. */
const CONDITIONAL_ROUNDS = 10;
const LARGE_SESSION_CHARACTERS = 32_768;
const FIRST_PAUSE_MS = 50;
const MAX_PAUSE_MS = 500;
/** Differs from the JSON of every attribute, so that the next save stores or removes it. */
const UNCERTAIN = "";
const checkOptions = only("bucket ttlMs");

/**
 * A store for express-session. Parallel requests keep each other's attributes, a destroyed session stays destroyed,
 * and an outage is an error of the request. A session's key is the hash of its id.
 */
export class GrammeStore extends Store {
  /*
   * Each write reads the key and carries that context, so concurrent writes become siblings, which readers merge. A
   * logout or a removal takes effect by winning the merge, so its sibling must not expire while a concurrent one is
   * valid. Three rules ensure that, wherever a request pauses or fails:
   *
   * 1. A write keeps a session valid for one timeout from before its read. Every TTL covers the longest timeout.
   * 2. A request that wants a longer timeout first announces it, which extends only the TTL, and then reads again.
   * 3. A request that stores a change reads afterwards, and writes again if it finds a longer announcement
   *    or a logout, which it thereby also extends.
   *
   * Under rules 2 and 3 both requests write before they read, so at least one of them sees the other.
   */
  readonly #bucket: Bucket<StoredSession>;
  readonly #ttlMs: number;
  readonly #requireSiblings: () => Promise<void>;
  readonly #baselines = new WeakMap<object, Baseline>();
  /** express-session sends a redirect while it saves, so the browser's next request must wait for that save. */
  readonly #turns = new Turns();

  constructor(client: Gramme, options: GrammeStoreOptions = {}) {
    super();
    checkOptions(options);
    const {bucket = "sessions", ttlMs = 86_400_000} = options;
    this.#bucket = client.bucket(bucket, {resolve: merge});
    this.#ttlMs = positive(ttlMs, "ttlMs");
    this.#requireSiblings = siblingsCheck(this.#bucket, bucket, "keep");
  }

  /** Finds a session that has neither ended nor expired. */
  get(id: string, callback: (error: unknown, session?: SessionData | null) => void): void {
    respond(
      this.#turns.run({reads: [id]}, () => this.#load(id)),
      callback,
    );
  }

  /** Stores the attributes that the request has changed. They are dropped if the session has ended meanwhile. */
  set(id: string, session: SessionData, callback?: (error?: unknown) => void): void {
    respond(this.#enqueue(id, session, "set"), callback);
  }

  /** Restarts the idle timeout of a session that exists. */
  override touch(id: string, session: SessionData, callback?: (error?: unknown) => void): void {
    respond(this.#enqueue(id, session, "touch"), callback);
  }

  /** Ends a session, also for the requests in flight. Its id cannot be used again. */
  destroy(id: string, callback?: (error?: unknown) => void): void {
    // The end is stored even if no session is found, because its first write may be in flight.
    const end = (stored = {...EMPTY, longestMs: this.#timeoutMs(new Map())}) =>
      merge([stored, {...EMPTY, isEnded: true}]);
    respond(
      this.#turns.run({writes: [id]}, () => this.#change(id, end, true)),
      callback,
    );
  }

  /** express-session calls this with the result of `get`, to create `request.session`. */
  override createSession(request: Parameters<Store["createSession"]>[0], data: SessionData): Session & SessionData {
    const session = super.createSession(request, data);
    const baseline = this.#baselines.get(data);
    if (baseline) {
      this.#baselines.set(session, baseline);
    }
    return session;
  }

  async #load(id: string): Promise<SessionData | null> {
    const readAt = Date.now();
    const {value: stored} = await this.#bucket.get(await sha256(id));
    if (!stored || !this.#isValid(stored, readAt)) {
      return null;
    }
    const attributes = attributesOf(stored);
    const data = Object.fromEntries([...attributes].map(([name, json]) => [name, JSON.parse(json) as unknown]));
    const maxAge = cookieOf(attributes).originalMaxAge;
    const expires = typeof maxAge === "number" ? new Date(stored.accessedAt + maxAge).toISOString() : null;
    const session = {...data, cookie: {...cookieOf(attributes), expires}};
    this.#baselines.set(session, {id, attributes, accessedAt: stored.accessedAt, readAt});
    return session as unknown as SessionData;
  }

  /** Saves a session's present state after its earlier saves, which a request need not wait for. */
  async #enqueue(id: string, session: SessionData, operation: "set" | "touch"): Promise<void> {
    const json = JSON.stringify(session);
    const save = () => {
      const baseline = this.#baselines.get(session);
      if (baseline?.id === id) {
        return this.#save(id, session, json, baseline);
      }
      return operation === "set"
        ? this.#save(id, session, json, undefined)
        : this.#save(id, {}, json, {id, attributes: encode(json, undefined), accessedAt: 0, readAt: 0});
    };
    await this.#turns.run({writes: [id]}, save);
  }

  /** Without a baseline, the session is new or was not read through this store, and replaces what is stored. */
  async #save(id: string, session: object, json: string, baseline: Baseline | undefined): Promise<void> {
    const startedAt = Date.now();
    const attributes = encode(json, baseline?.attributes);
    const changes = baseline && changesBetween(baseline.attributes, attributes);
    const isUnchanged = changes?.size === 0;
    if (
      baseline &&
      isUnchanged &&
      startedAt - baseline.accessedAt < this.#timeoutMs(attributes) * ACCESS_WRITE_FRACTION
    ) {
      return;
    }
    const apply = (stored = EMPTY) => {
      if (stored.isEnded || (baseline && !this.#mayExtend(stored, baseline))) {
        return undefined;
      }
      const next = withChanges(stored, changes ?? changesBetween(attributesOf(stored), attributes), startedAt);
      return {...next, longestMs: Math.max(stored.longestMs, this.#timeoutMs(attributesOf(next)))};
    };
    if (baseline && changes) {
      // A write that fails may still be applied.
      const uncertain = [...changes.keys()].map((name) => [name, UNCERTAIN] as const);
      this.#baselines.set(session, {...baseline, attributes: new Map([...baseline.attributes, ...uncertain])});
    }
    if (await this.#change(id, apply, !isUnchanged)) {
      this.#baselines.set(session, {id, attributes, accessedAt: startedAt, readAt: startedAt});
    }
  }

  /** A slow request may extend a session that has expired under it, as long as a logout would still be stored. */
  #mayExtend(stored: StoredSession, {readAt}: Baseline): boolean {
    const time = Date.now();
    return stored !== EMPTY && (this.#isValid(stored, time) || time - readAt < stored.longestMs);
  }

  /** Reads a session and writes the function's result, under rules 2 and 3. Returns false if there is no result. */
  async #change(
    id: string,
    apply: (stored: StoredSession | undefined) => StoredSession | undefined,
    mustOutlastOthers: boolean,
  ): Promise<boolean> {
    await this.#requireSiblings();
    const key = await sha256(id);
    let written: StoredSession | undefined;
    for (let round = 1; round <= MAX_ROUNDS; round++) {
      const {value: stored, context, etag} = await this.#bucket.get(key);
      if (written && (!stored || (stored.longestMs <= written.longestMs && stored.isEnded === written.isEnded))) {
        return true;
      }
      const next = written ? merge([written, stored ?? EMPTY]) : apply(stored);
      if (!next) {
        return false;
      }
      const isAnnouncement = stored !== undefined && next.longestMs > stored.longestMs;
      const version = isAnnouncement ? {...stored, longestMs: next.longestMs} : next;
      const condition = stored && round <= CONDITIONAL_ROUNDS && isLarge(version) ? {ifMatch: etag} : {};
      try {
        await this.#bucket.put(key, version, {...condition, context, ttlMs: version.longestMs + TTL_MARGIN_MS});
        written = isAnnouncement ? undefined : next;
      } catch (error) {
        if (isLogoutOnFullDisks(error, stored, next)) {
          // Full disks accept deletes. The error stays, because a request in flight could undo this logout.
          await this.#bucket.delete(key, {context}).catch(expected);
        }
        if (!["too-many-siblings", "precondition-failed"].includes(expected(error).type)) {
          throw error;
        }
        await sleep(backoffMs(round, MAX_PAUSE_MS, FIRST_PAUSE_MS));
      }
      if (written && !mustOutlastOthers) {
        return true;
      }
    }
    const failure = localError("conflict", "cannot store the session: too many requests are writing it concurrently");
    throw Object.assign(failure, {outcome: "unknown"});
  }

  #isValid(stored: StoredSession, time: number): boolean {
    return !stored.isEnded && time - stored.accessedAt < this.#timeoutMs(attributesOf(stored));
  }

  #timeoutMs(attributes: Attributes): number {
    return Math.min(cookieOf(attributes).originalMaxAge ?? this.#ttlMs, MAX_TIMEOUT_MS);
  }
}

function isLarge(session: StoredSession): boolean {
  return [...attributesOf(session).values()].reduce((sum, json) => sum + json.length, 0) > LARGE_SESSION_CHARACTERS;
}

function cookieOf(attributes: Attributes | undefined): StoredCookie {
  const json = attributes?.get("cookie");
  return json ? (JSON.parse(json) as StoredCookie) : {};
}

/** Splits the result of `JSON.stringify`, which is also how express-session detects changes. */
function encode(json: string, before: Attributes | undefined): Attributes {
  type Plain = {cookie?: {expires?: unknown; originalMaxAge?: unknown}};
  const {cookie: {expires, originalMaxAge, ...cookie} = {}, ...data} = JSON.parse(json) as Plain;
  const untilExpiry = typeof expires === "string" ? Date.parse(expires) - Date.now() : null;
  const maxAge = typeof originalMaxAge === "number" ? originalMaxAge : untilExpiry;
  const old = cookieOf(before).originalMaxAge;
  const isDrift = typeof old === "number" && maxAge !== null && maxAge <= old && old - maxAge < MAX_AGE_DRIFT_MS;
  const all = {...data, cookie: {...cookie, originalMaxAge: isDrift ? old : maxAge}};
  return new Map(Object.entries(all).map(([name, value]) => [name, JSON.stringify(value)]));
}

/** Calls back outside the promise, so that an exception of the callback is not mistaken for a failure of the store. */
function respond<R>(result: Promise<R>, callback: ((error: unknown, result?: R) => void) | undefined): void {
  result.then(
    (value) => process.nextTick(() => callback?.(null, value)),
    (error: unknown) => process.nextTick(() => callback?.(error)),
  );
}

function isLogoutOnFullDisks(error: unknown, stored: StoredSession | undefined, next: StoredSession): boolean {
  return expected(error).type === "disk-full" && next.isEnded && stored?.isEnded === false;
}
