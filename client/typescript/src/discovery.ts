import {Addresses, isLoopback} from "./addresses.js";
import {decodeUtf8} from "./bytes.js";
import {Endpoint, type Endpoints} from "./endpoints.js";
import {isObject} from "./json.js";
import type {RawResponse, Transport} from "./transport.js";
import {now, sleep} from "./waiting.js";

const MIN_INTERVAL_MS = 1000;
const MAX_INTERVAL_MS = 30_000;
const TLS_REJECTION = /CERT|LEAF_SIGNATURE|^ERR_SSL_|^EPROTO$/;

/** The call that waits for a probe. A probe without one runs in the background. */
export interface Waiter {
  deadline: number;
  signal: AbortSignal | undefined;
}

/** What discovery needs from its client. */
export interface DiscoveryContext {
  readonly endpoints: Endpoints;
  readonly transport: Transport;
  readonly timeoutMs: number;
  readonly attemptTimeoutMs: number;
  askRing(endpoint: Endpoint, method: string, headers: Record<string, string>, waiter?: Waiter): Promise<RawResponse>;
  headers(own: Record<string, string>): Record<string, string>;
  warn(message: string): void;
}

interface Ring {
  epoch: string;
  members: {data: string; zone: string; state: string}[];
}

/** Finds the cluster's id and the reserves, and confirms them (rule 16). It never fails a call. */
export class Discovery {
  /** The header with the cluster's id, from the options or the first ring. */
  readonly identity: Record<string, string> = {};
  /** Whether a call has failed, and may have had no time or no attempt left to find another endpoint. */
  isSearchDue = false;
  readonly #client: DiscoveryContext;
  readonly #findsEndpoints: boolean;
  readonly #addresses: Addresses;
  /** The zone of each member, by its name as an endpoint. */
  #members = new Map<string, string>();
  /** Whether a ring has listed an endpoint or this machine, which shows that the client needs no tunnel. */
  #isAmongMembers = false;
  #epoch: string | undefined;
  // Times instead of flags, because some runtimes drop the work that outlives a call.
  #fetchedAt = -Infinity;
  #intervalMs = MAX_INTERVAL_MS;

  /** @param findsEndpoints if false, it learns only the cluster's id */
  constructor(client: DiscoveryContext, findsEndpoints: boolean, clusterId: string | undefined) {
    if (clusterId) {
      this.identity["gramme-cluster"] = clusterId.trim().toLowerCase();
    }
    this.#client = client;
    this.#findsEndpoints = findsEndpoints;
    this.#addresses = new Addresses(client.transport);
  }

  /** Fetches the ring in the background, if that is due, from an endpoint that has just responded with this epoch. */
  refresh(source: Endpoint, epoch: string | undefined, maxAgeMs = Infinity): void {
    const hasChanged = (epoch ?? this.#epoch) !== this.#epoch;
    const intervalMs = hasChanged ? 0 : this.#members.size > 0 ? Math.min(this.#intervalMs, maxAgeMs) : Infinity;
    const ageMs = now() - this.#fetchedAt;
    if (intervalMs < Infinity && ageMs >= Math.max(MIN_INTERVAL_MS, intervalMs)) {
      this.#fetchedAt = now();
      this.#fetchRing(source).catch(ignore);
    }
  }

  /** Precedes a call, which must not go around a proxy that has been switched. Returns its probes, if it needs any. */
  prepare(isLongPoll: boolean, nextStep: () => Waiter): Promise<unknown> | undefined {
    const {endpoints} = this.#client;
    const proxies = endpoints.bypassedProxies(now(), isLongPoll);
    const {isSearchDue} = this;
    this.isSearchDue = false;
    const failed = () => endpoints.all.filter(({isFailing}) => isFailing);
    const search = () => (isSearchDue ? this.findAlternative(failed(), nextStep) : undefined);
    const checks = proxies.map((proxy) => this.check(proxy, nextStep()));
    return checks.length > 0 ? Promise.all(checks).then(search) : search();
  }

  /** Confirms a reserve, if a call has no other endpoint left. Each step gets the time that `nextStep` allows. */
  async findAlternative(tried: readonly Endpoint[], nextStep: () => Waiter): Promise<void> {
    const {endpoints} = this.#client;
    if (!this.#findsEndpoints || endpoints.hasAlternative(tried, now())) {
      return;
    }
    const lookups = new AbortController();
    const {deadline, signal} = nextStep();
    void this.#resolveEndpoints().finally(() => lookups.abort());
    await sleep(deadline - now(), signal, lookups.signal);
    this.#update();
    for (const proxy of endpoints.configured) {
      if (proxy.isProxy && proxy.state === "silent" && this.#members.size > 0) {
        await this.check(proxy, nextStep());
      }
    }
    const waiter = nextStep();
    for (const reserve of this.#unconfirmed()) {
      if (now() < waiter.deadline && !endpoints.hasAlternative(tried, now())) {
        await this.#confirm(reserve, waiter).catch(ignore);
      }
    }
  }

  /**
   * Determines whether a proxy is unreachable, or leads to another cluster. If the call has too little time for that,
   * it goes on in the background.
   */
  async check(proxy: Endpoint, waiter?: Waiter): Promise<void> {
    const client = this.#client;
    const startedAt = now();
    const probe = client.askRing(proxy, "OPTIONS", {...this.identity}, waiter);
    const [response, isRejected] = await Promise.all([probe.catch(ignore), probe.then(() => false, isTlsRejection)]);
    const elapsedMs = now() - startedAt;
    const hasHung = elapsedMs >= Math.min(client.attemptTimeoutMs / 2, client.timeoutMs / 8);
    if (response?.status === 421) {
      proxy.state = "foreign";
    } else if (response) {
      proxy.state = proxy.state === "referring" && response.headers["gramme-cluster"] ? "referring" : "responds";
    } else if (isRejected) {
      // Another cluster has another certificate authority, so it fails before it can report its id.
      proxy.state = "responds";
    } else if (waiter && !hasHung && elapsedMs >= 0.9 * (waiter.deadline - startedAt) - 1) {
      void this.check(proxy);
    } else if (proxy.state !== "foreign" && !waiter?.signal?.aborted) {
      proxy.state = "unreachable";
      proxy.onFailed();
      proxy.isStalled = hasHung;
    }
  }

  async #fetchRing(source: Endpoint): Promise<void> {
    const {status, headers, body} = await this.#client.askRing(source, "GET", this.#client.headers({}));
    const cluster = headers["gramme-cluster"];
    if (status !== 200) {
      return;
    }
    const {epoch, members} = JSON.parse(decodeUtf8(body)) as Ring;
    // A node before release 0.7.0 does not send the id, and could not confirm it.
    if (cluster !== undefined && (this.identity["gramme-cluster"] ??= cluster) !== cluster) {
      return;
    }
    // A node that has left the ring receives no newer ones.
    if (
      source.state === "referring" &&
      (termOf(epoch) - termOf(this.#epoch) || numberOf(epoch) - numberOf(this.#epoch)) < 0
    ) {
      return;
    }
    const {configured, zone} = this.#client.endpoints;
    const isFirst = this.#epoch === undefined;
    const mayBeCopy = source.isProxy || termOf(epoch) !== termOf(this.#epoch);
    this.#epoch = epoch;
    if (cluster === undefined || !this.#findsEndpoints) {
      return;
    }
    if (zone && isFirst && !members.some((member) => member.zone === zone)) {
      this.#client.warn(`no member is in the zone ${zone}; gramme cluster status lists the zones`);
    }
    const scheme = configured.some(({url}) => url.protocol === "https:") ? "https" : "http";
    // A restored copy lists the original's address for a member that it has never seen.
    const seen = members
      .map((member) => ({...member, url: new URL(`${scheme}://${member.data}`)}))
      .filter(({url, state}) => state !== "unknown" || (this.#members.has(url.origin) && !mayBeCopy));
    this.#members = new Map(seen.map((member) => [member.url.origin, member.zone]));
    this.#intervalMs = seen.length === members.length ? MAX_INTERVAL_MS : MIN_INTERVAL_MS;
    await this.#resolveEndpoints();
    const unlisted = configured.filter(({name}) => !this.#members.has(name));
    for (const {url} of seen.filter((member) => unlisted.some((endpoint) => endpoint.url.port === member.url.port))) {
      await this.#addresses.resolve(url);
    }
    this.#update();
    await Promise.allSettled(this.#unconfirmed().map((reserve) => this.#confirm(reserve)));
  }

  async #resolveEndpoints(): Promise<void> {
    await Promise.all(this.#client.endpoints.configured.map(({url}) => this.#addresses.resolve(url)));
  }

  /** Determines which endpoints are members, and lists the reserves. */
  #update(): void {
    const {endpoints} = this.#client;
    const members = [...this.#members.keys()].map((name) => new URL(name));
    const hosts = new Map<string, string | undefined>(members.map(({origin}) => [origin, undefined]));
    const aliases: (string | undefined)[] = [];
    for (const endpoint of endpoints.configured) {
      const {name, url, basePath} = endpoint;
      const addresses = this.#addresses.of(url);
      const isAlias = (other: URL) => !basePath && this.#addresses.areSame(url, other);
      const member = this.#members.has(name) ? name : members.find(isAlias)?.origin;
      if (addresses.length === 1 || member === name) {
        aliases.push(name, member);
        endpoint.zone = this.#members.get(member ?? "");
      }
      for (const address of addresses.length > 1 ? addresses : []) {
        hosts.set(new URL(`${url.protocol}//${address}:${url.port}`).origin + basePath, url.host);
      }
      this.#isAmongMembers ||= member !== undefined || members.some((other) => this.#addresses.isBeside(url, other));
      endpoint.listedAt = member ? addresses : endpoint.listedAt;
      const hasLeft = !member && addresses.some((address) => endpoint.listedAt.includes(address));
      if (hasLeft && endpoint.isUsable) {
        this.#client.warn(`the endpoint ${name} has left the ring; replace it in the configuration`);
      }
      endpoint.isUsable = !hasLeft;
      endpoint.isProxy = !member && !hasLeft;
    }
    // A proxy on this machine may be a tunnel that encrypts, so nothing may leave the machine in plain text.
    const mayBeTunnel = !this.#isAmongMembers && endpoints.configured.some(({url}) => isLoopback(url));
    const former = new Map(endpoints.reserves.map((reserve) => [reserve.name, reserve]));
    endpoints.reserves = [...hosts]
      .map(([name, host]) => former.get(name) ?? Object.assign(new Endpoint(name, "", host), {isUsable: false}))
      .filter(
        ({name, url}) => !aliases.includes(name) && !(mayBeTunnel && url.protocol === "http:" && !isLoopback(url)),
      );
    endpoints.reserves.forEach((reserve) => (reserve.zone = this.#members.get(reserve.name)));
  }

  /** Returns the reserves to probe, with those that have failed last. */
  #unconfirmed(): Endpoint[] {
    const reserves = this.#client.endpoints.permitted.filter(
      ({isUsable, restsUntil}) => !isUsable && restsUntil <= now(),
    );
    return reserves.sort((first, second) => first.restsUntil - second.restsUntil || Math.random() - 0.5);
  }

  /** Until the cluster's id is known, the only reserves are the addresses of names, and any node will do. */
  async #confirm(reserve: Endpoint, waiter?: Waiter): Promise<void> {
    const client = this.#client;
    const identity = {...this.identity};
    const headers = (await client.askRing(reserve, "OPTIONS", identity, waiter).catch(ignore))?.headers ?? {};
    let isConfirmed =
      headers["gramme-request-id"] !== undefined && headers["gramme-cluster"] === identity["gramme-cluster"];
    // A restored copy has the original's id, but begins a new term.
    isConfirmed &&= termOf(headers["gramme-ring-epoch"] ?? this.#epoch) >= termOf(this.#epoch);
    if (isConfirmed && reserve.host === undefined) {
      const response = await client.askRing(reserve, "HEAD", client.headers({}), waiter).catch(ignore);
      isConfirmed = response !== undefined && ![401, 403, 421].includes(response.status);
    }
    if (isConfirmed) {
      reserve.isUsable = true;
      reserve.onResponded();
    } else if (!reserve.isUsable) {
      reserve.onFailed();
    }
  }
}

/** An epoch is a term, a dot and a number. One of the first term has only the number. */
const termOf = (epoch = "") => Number(/^(\d+)\.\d+$/.exec(epoch)?.[1] ?? 1);
const numberOf = (epoch = "") => Number(epoch.split(".").at(-1));

/** Whether the peer has responded in the TLS handshake, but one side did not accept the other. */
export function isTlsRejection(error: unknown): boolean {
  return isObject(error) && (TLS_REJECTION.test(String(error.code)) || isTlsRejection(error.cause));
}

/** Calls do not depend on discovery, and a later one starts it again. */
function ignore(): undefined {
  return undefined;
}
