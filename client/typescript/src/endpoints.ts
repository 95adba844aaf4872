import type {HeaderMap} from "./transport.js";
import {now} from "./waiting.js";

const FIRST_REST_MS = 250;
const MAX_REST_MS = 5000;
const TIME_LIFETIME_MS = 60_000;

/** One address of the cluster. After a failure it rests, which means that calls prefer the others. */
export class Endpoint {
  readonly url: URL;
  /** The path under which a proxy serves the API, if any. */
  readonly basePath: string;
  readonly name: string;
  /** Is false for a configured endpoint that has left the ring, and for another until a probe has confirmed it. */
  isUsable = true;
  /** The name under which a ring has listed this configured endpoint. */
  listedAs: string | undefined;
  zone: string | undefined;
  /** Whether its failure has been logged. */
  isReported = false;
  restsUntil = 0;
  /** It gets no turns until it has responded to a probe. */
  isStalled = false;
  stalledAt = -Infinity;
  respondedAt = -Infinity;
  /** Whether any change may have a start time, and not only one that may be hedged. */
  acceptsStartTimes = false;
  #restMs = 0;
  #time = 0;
  #timeReceivedAt = -Infinity;

  /** @param host the configured name and port, if this is one of that name's addresses */
  constructor(
    address: string,
    defaultScheme: string,
    readonly host?: string,
  ) {
    if (/[@?#]/.test(address)) {
      throw new TypeError("an endpoint must have no credentials, query or fragment; use the option token");
    }
    const hasScheme = address.includes("://");
    const text = hasScheme
      ? address
      : `${defaultScheme}://${address}${/:\d|\//.test(address.replace(/^\[.*]/, "")) ? "" : ":7070"}`;
    try {
      this.url = new URL(text);
    } catch {
      throw new TypeError(`the endpoint ${address} is not an address such as http://10.0.0.1:7070`);
    }
    if (this.url.protocol !== "http:" && this.url.protocol !== "https:") {
      throw new TypeError(`the endpoint ${address} must use http or https`);
    }
    this.basePath = this.url.pathname.replace(/\/$/, "");
    this.name = this.url.origin + this.basePath;
  }

  /** Whether its last call has failed. */
  get isFailing(): boolean {
    return this.#restMs > 0;
  }

  isAvoided(time: number): boolean {
    return this.isStalled || this.restsUntil > time;
  }

  readClock(headers: HeaderMap): void {
    const time = Number(headers["gramme-clock"] ?? headers["gramme-time"]);
    this.acceptsStartTimes = Number.isSafeInteger(time) && headers["gramme-clock"] !== undefined;
    if (Number.isSafeInteger(time)) {
      this.#time = time;
      this.#timeReceivedAt = now();
    }
  }

  /** Whether the reading of the clock is precise enough for a hedge. */
  hasRecentTime(time: number): boolean {
    return time - this.#timeReceivedAt < TIME_LIFETIME_MS;
  }

  /** Returns a time that the node's clock has certainly reached. Timers can fire a millisecond early. */
  timeAt(time: number): number {
    return this.#time + Math.floor(time - this.#timeReceivedAt) - 1;
  }

  /** Only one call per rest probes an endpoint that has failed. */
  onChosen(time: number): void {
    this.restsUntil = this.#restMs === 0 ? 0 : time + this.#restMs;
  }

  /** Calls in flight fail together, so only the first stall lengthens the rest. */
  onStalled(): void {
    if (!this.isStalled) {
      this.onFailed();
      this.isStalled = true;
      this.stalledAt = now();
    }
  }

  onFailed(): void {
    this.#restMs = Math.min(MAX_REST_MS, Math.max(FIRST_REST_MS, 2 * this.#restMs));
    this.restsUntil = now() + this.#restMs;
  }

  onResponded(): void {
    this.#restMs = 0;
    this.restsUntil = 0;
    this.isStalled = false;
    this.isReported = false;
    this.respondedAt = now();
  }
}

/** Spreads the attempts over the endpoints in turn. */
export class Endpoints {
  readonly configured: readonly Endpoint[];
  /** The discovered endpoints, which get calls only while a configured one fails (rule 16). */
  reserves: readonly Endpoint[] = [];
  #turn: number;

  constructor(
    addresses: string | readonly string[] | undefined,
    defaultScheme: string,
    readonly zone?: string,
  ) {
    const list = [addresses ?? []]
      .flat()
      .join(",")
      .split(/[,\s]+/)
      .filter(Boolean);
    if (list.length === 0) {
      throw new TypeError("no endpoints: set endpoints, or GRAMME_ENDPOINTS for fromEnv, such as to localhost:7070");
    }
    this.configured = list.map((address) => new Endpoint(address, defaultScheme));
    this.#turn = Math.floor(Math.random() * list.length);
  }

  /** The usable endpoints, of which there is at least one. */
  get all(): readonly Endpoint[] {
    const usable = [...this.configured, ...this.reserves].filter(({isUsable}) => isUsable);
    return usable.length > 0 ? usable : this.configured;
  }

  /** Returns the endpoints that take turns for an attempt. */
  #group(tried: readonly Endpoint[], time: number): readonly Endpoint[] {
    const {configured, zone} = this;
    const near = zone ? this.all.filter((endpoint) => endpoint.zone === zone) : [];
    if (near.some((endpoint) => !tried.includes(endpoint) && !endpoint.isAvoided(time))) {
      return near;
    }
    const areWell = configured.every(({isUsable, isFailing}) => isUsable && !isFailing);
    return areWell && tried.length < configured.length ? configured : this.all;
  }

  /** Whether an endpoint is left for a hedge. */
  hasAlternative(tried: readonly Endpoint[], time: number): boolean {
    return this.all.some((endpoint) => !tried.includes(endpoint) && !endpoint.isAvoided(time));
  }

  /** Prefers an endpoint that the call has not tried, and among those one that does not rest. */
  choose(tried: readonly Endpoint[], time: number): Endpoint {
    const group = this.#group(tried, time);
    const untried = tried.length === 0 ? group : group.filter((endpoint) => !tried.includes(endpoint));
    const candidates = untried.length > 0 ? untried : group;
    const awake = candidates.filter((endpoint) => !endpoint.isAvoided(time));
    const best = awake.length > 0 ? awake : leastStalled(candidates);
    const chosen = best[this.#turn++ % best.length] as Endpoint;
    chosen.onChosen(time);
    return chosen;
  }
}

/** The last to respond may only be late, as all are if one node is paused and a second collects garbage. */
function leastStalled(endpoints: readonly Endpoint[]): readonly Endpoint[] {
  const resting = endpoints.filter((endpoint) => !endpoint.isStalled);
  const latest = Math.max(...endpoints.map((endpoint) => endpoint.respondedAt));
  return resting.length > 0 ? resting : endpoints.filter((endpoint) => endpoint.respondedAt === latest);
}
