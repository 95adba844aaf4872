import type {HeaderMap} from "./transport.js";
import {now} from "./waiting.js";

const FIRST_REST_MS = 250;
const MAX_REST_MS = 5000;
const PROXY_ATTEMPTS = 3;
const TIME_LIFETIME_MS = 60_000;
/** If a stalled endpoint's probe is overdue by more, the client has been idle, and knows nothing about that endpoint. */
const PROBE_DELAY_MS = 1000;
/** With these, a node of the client's own cluster refers it to the other members, even through a proxy. */
const REFERRALS = new Set<unknown>(["draining", "region-not-serving", "not-enough-replicas"]);

/** One address of the cluster. After a failure it rests, which means that calls prefer the others. */
export class Endpoint {
  readonly url: URL;
  /** The path under which a proxy serves the API, if any. */
  readonly basePath: string;
  readonly name: string;
  /** Is false for a configured endpoint that has left the ring, and for another until a probe has confirmed it. */
  isUsable = true;
  /** Whether this is a configured endpoint that no ring has shown to be a member. */
  isProxy = false;
  /** The addresses that this configured endpoint had when a ring last listed it. */
  listedAt: readonly string[] = [];
  /**
   * It is `silent` after an attempt without a response, which may concern only one connection. It is `unreachable` if a
   * new connection got no response either, `referring` if the node behind it cannot serve, and `foreign` in another
   * cluster.
   */
  state: "responds" | "silent" | "unreachable" | "referring" | "foreign" = "responds";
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
  #failedAt = -Infinity;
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

  get isBypassed(): boolean {
    return this.isProxy && (this.state === "unreachable" || this.state === "referring");
  }

  /** Whether to retry this proxy before probing the members, which may be unreachable and cost a timeout. */
  mayOfferOtherNode(tried: readonly Endpoint[]): boolean {
    return this.isProxy && this.state === "referring" && tried.filter((each) => each === this).length < PROXY_ATTEMPTS;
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

  /** Records a result that is not from a node. */
  onForeignResult(hasResponded: boolean): void {
    if (hasResponded && this.state !== "foreign") {
      this.state = "responds";
    } else if (this.state === "responds" || this.state === "referring") {
      this.state = "silent";
    }
  }

  /** Records the problem type of a node's response, if any. A node that is starting may not know its cluster yet. */
  onNodeResult(type: string | undefined): void {
    if (type !== "starting") {
      this.state = type === "wrong-cluster" ? "foreign" : REFERRALS.has(type) ? "referring" : "responds";
    }
  }

  /** An attempt that began before the last failure does not lengthen the rest. */
  onFailed(startedAt = Infinity): void {
    if (startedAt <= this.#failedAt && this.isFailing) {
      return;
    }
    this.#failedAt = now();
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
    this.configured = list.map((address) => Object.assign(new Endpoint(address, defaultScheme), {isProxy: true}));
    this.#turn = Math.floor(Math.random() * list.length);
  }

  /** The endpoints that decide whether members may be used. There are none while one endpoint is a member. */
  get #proxies(): readonly Endpoint[] {
    const current = this.configured.filter(({isUsable}) => isUsable);
    return current.every(({isProxy, state}) => isProxy || state === "foreign") ? current : [];
  }

  /** Whether all endpoints lead to another cluster. */
  get isSwitched(): boolean {
    const proxies = this.#proxies;
    return proxies.length > 0 && proxies.every(({state}) => state === "foreign");
  }

  /** The reserves that the configured endpoints permit at present, whether or not they are confirmed. */
  get permitted(): readonly Endpoint[] {
    const mayUseMembers = this.#proxies.every(({isBypassed}) => isBypassed);
    return this.isSwitched ? [] : this.reserves.filter(({host}) => mayUseMembers || host);
  }

  /** The usable endpoints, of which there is at least one. */
  get all(): readonly Endpoint[] {
    const usable = [...this.configured, ...this.permitted].filter(({isUsable}) => isUsable);
    return usable.length > 0 ? usable : this.configured;
  }

  /** Returns the endpoints that take turns for an attempt. */
  #group(tried: readonly Endpoint[], time: number): readonly Endpoint[] {
    const {configured, zone} = this;
    const near = zone ? this.all.filter((endpoint) => endpoint.zone === zone) : [];
    const referring = configured.filter(({isProxy, state}) => isProxy && state === "referring");
    for (const preferred of [referring, near]) {
      if (preferred.some((endpoint) => !tried.includes(endpoint) && !endpoint.isAvoided(time))) {
        return preferred;
      }
    }
    const areWell = configured.every(({isUsable, isFailing}) => isUsable && !isFailing);
    return areWell && tried.length < configured.length ? configured : this.all;
  }

  /** Whether this is a member that stands in for the proxies. */
  isDetour(endpoint: Endpoint): boolean {
    return endpoint.host === undefined && this.reserves.includes(endpoint) && this.#proxies.length > 0;
  }

  /** Returns the calls to the proxies that respond, if there are any. */
  endReferrals(): boolean {
    const responding = this.#proxies.filter(({state}) => state === "responds" || state === "referring");
    responding.forEach((proxy) => (proxy.state = "responds"));
    return responding.length > 0;
  }

  /** Returns the proxies that a call would go around, except those that have just hung. */
  bypassedProxies(time: number, isLongPoll: boolean): Endpoint[] {
    if (!this.configured.every(({isBypassed, isUsable}) => isBypassed || !isUsable) || this.reserves.length === 0) {
      return [];
    }
    return this.#proxies.filter(
      ({isStalled, restsUntil}) => !(isStalled && (isLongPoll || time < restsUntil + PROBE_DELAY_MS)),
    );
  }

  /** A reserve whose node is gone must be confirmed again before it receives the token. */
  onGone(endpoint: Endpoint): void {
    endpoint.isUsable &&= !this.reserves.includes(endpoint);
  }

  /** Whether an endpoint is left for a hedge or a failover. */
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
