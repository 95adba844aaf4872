import {decodeUtf8} from "./bytes.js";
import {Endpoint, type Endpoints} from "./endpoints.js";
import type {RawResponse} from "./transport.js";
import {now} from "./waiting.js";

const MIN_INTERVAL_MS = 1000;
const MAX_INTERVAL_MS = 30_000;

/** What discovery needs from its client. */
export interface DiscoveryContext {
  readonly endpoints: Endpoints;
  /** Sends one request for the ring, outside any call. */
  askRing(endpoint: Endpoint, method: string, headers: Record<string, string>): Promise<RawResponse>;
  headers(own: Record<string, string>): Record<string, string>;
  resolve(name: string): Promise<string[]>;
  warn(message: string): void;
}

interface Ring {
  epoch: string;
  members: {data: string; zone: string}[];
}

/**
 * Learns the cluster's id, its members and the addresses of the configured names, in the background (rule 16). It
 * makes a discovered endpoint usable once a probe without the token has found the same cluster there.
 */
export class Discovery {
  /** The header with the cluster's id, from the options or the first ring. */
  readonly identity: Record<string, string> = {};
  readonly #client: DiscoveryContext;
  readonly #findsEndpoints: boolean;
  readonly #addresses = new Map<Endpoint, string[]>();
  /** The zone of each member, by its name as an endpoint. */
  #members = new Map<string, string>();
  #epoch: string | undefined;
  // Times instead of flags, because some runtimes drop the work that outlives a call.
  #fetchedAt = -Infinity;
  #checkedAt = Infinity;
  #checkDueAt = Infinity;

  /** @param findsEndpoints if false, it learns only the cluster's id */
  constructor(client: DiscoveryContext, findsEndpoints: boolean, clusterId: string | undefined) {
    if (clusterId) {
      this.identity["gramme-cluster"] = clusterId.trim().toLowerCase();
    }
    this.#client = client;
    this.#findsEndpoints = findsEndpoints;
    for (const endpoint of client.endpoints.configured) {
      if (findsEndpoints && !/^[\d.]+$|:/.test(endpoint.url.hostname)) {
        this.#addresses.set(endpoint, []);
        this.#checkDueAt = -Infinity;
      }
    }
  }

  onAttempt(time: number): void {
    if (time >= this.#checkDueAt) {
      this.#checkedAt = Infinity;
      this.#checkDueAt = time + MAX_INTERVAL_MS;
      this.#check().catch(ignore);
    }
  }

  onResponse(endpoint: Endpoint, {status, headers}: RawResponse): void {
    const hasChanged = (headers["gramme-ring-epoch"] ?? this.#epoch) !== this.#epoch;
    if (hasChanged && (status < 400 || status === 404) && now() - this.#fetchedAt >= MIN_INTERVAL_MS) {
      this.#fetchedAt = now();
      this.#fetchRing(endpoint).catch(ignore);
    }
  }

  /** Brings the next check forward. A reserve whose node is gone must be confirmed again. */
  onFailure(endpoint: Endpoint, isGone: boolean): void {
    endpoint.isUsable &&= !(isGone && this.#client.endpoints.reserves.includes(endpoint));
    this.#checkDueAt = Math.min(this.#checkDueAt, this.#checkedAt + MIN_INTERVAL_MS);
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
    if (cluster !== undefined && this.#findsEndpoints) {
      const scheme = this.#client.endpoints.configured.some(({url}) => url.protocol === "https:") ? "https" : "http";
      this.#members = new Map(members.map(({data, zone}) => [new URL(`${scheme}://${data}`).origin, zone]));
      const {zone} = this.#client.endpoints;
      if (zone && this.#epoch === undefined && !members.some((member) => member.zone === zone)) {
        this.#client.warn(`no member is in the zone ${zone}; gramme cluster status lists the zones`);
      }
      this.#checkDueAt = now() + MAX_INTERVAL_MS;
      this.#update();
    }
    this.#epoch = epoch;
  }

  async #check(): Promise<void> {
    for (const endpoint of this.#addresses.keys()) {
      const {protocol, hostname, port} = endpoint.url;
      const found = await this.#client.resolve(hostname).catch(() => []);
      const hosts = [...new Set(found)].map((address) => (address.includes(":") ? `[${address}]` : address));
      if (hosts.length > 0) {
        const names = hosts.map((host) => new URL(`${protocol}//${host}:${port}`).origin + endpoint.basePath);
        this.#addresses.set(endpoint, names);
      }
    }
    this.#update();
  }

  #update(): void {
    const {endpoints} = this.#client;
    const members = this.#members;
    const hosts = new Map<string, string | undefined>([...members.keys()].map((name) => [name, undefined]));
    const aliases: string[] = [];
    for (const endpoint of endpoints.configured) {
      const addresses = this.#addresses.get(endpoint) ?? [];
      const names = [endpoint.name, ...(addresses.length === 1 ? addresses : [])];
      aliases.push(...names);
      addresses.forEach((address) => hosts.set(address, endpoint.url.host));
      const listedAs = (endpoint.listedAs = names.find((name) => members.has(name)) ?? endpoint.listedAs);
      const hasLeft = listedAs !== undefined && names.includes(listedAs) && !members.has(listedAs);
      if (hasLeft && endpoint.isUsable) {
        this.#client.warn(`the endpoint ${endpoint.name} has left the ring; replace it in the configuration`);
      }
      endpoint.isUsable = !hasLeft;
    }
    aliases.forEach((name) => hosts.delete(name));
    const former = new Map(endpoints.reserves.map((reserve) => [reserve.name, reserve]));
    endpoints.reserves = [...hosts].map(
      ([name, host]) => former.get(name) ?? Object.assign(new Endpoint(name, "", host), {isUsable: false}),
    );
    for (const endpoint of [...endpoints.configured, ...endpoints.reserves]) {
      endpoint.zone = members.get(endpoint.listedAs ?? endpoint.name);
    }
    this.#checkedAt = now();
    for (const reserve of endpoints.reserves.filter(({isUsable}) => !isUsable)) {
      this.#confirm(reserve).catch(ignore);
    }
  }

  /** Until the cluster's id is known, the only reserves are the addresses of names, and any node will do. */
  async #confirm(reserve: Endpoint): Promise<void> {
    const identity = {...this.identity};
    const {headers} = await this.#client.askRing(reserve, "OPTIONS", identity);
    if (headers["gramme-request-id"] !== undefined && headers["gramme-cluster"] === identity["gramme-cluster"]) {
      reserve.isUsable = true;
      reserve.onResponded();
    }
  }
}

/** Calls do not depend on discovery, and a later one starts it again. */
function ignore(): void {
  return undefined;
}
