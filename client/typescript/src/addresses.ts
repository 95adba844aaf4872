import type {Transport} from "./transport.js";

export const isLoopback = ({hostname}: URL): boolean => /^(localhost|127\.[\d.]+|\[::1])$/.test(hostname);

/** The addresses of host names, as they appear in a URL. They show whether two names mean the same node. */
export class Addresses {
  readonly #transport: Transport;
  readonly #byName = new Map<string, string[]>();

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  of({hostname}: URL): readonly string[] {
    return this.#byName.get(hostname) ?? [hostname];
  }

  /** Looks a name up. A failed lookup keeps its addresses. */
  async resolve({hostname}: URL): Promise<void> {
    const found = /^[\d.]+$|:/.test(hostname) ? [] : await this.#transport.resolve?.(hostname).catch(() => []);
    if (found?.length) {
      this.#byName.set(hostname, [...new Set(found)].map(inUrl));
    }
  }

  areSame(endpoint: URL, member: URL): boolean {
    return endpoint.port === member.port && this.of(member).some((address) => this.of(endpoint).includes(address));
  }

  /** Such an endpoint is either that member, if it listens on all interfaces, or a proxy on its machine. */
  isBeside(endpoint: URL, member: URL): boolean {
    const isCandidate = endpoint.port === member.port && isLoopback(endpoint) && !isLoopback(member);
    const own = isCandidate ? this.#transport.ownAddresses?.().map(inUrl) : undefined;
    return this.of(member).some((address) => own?.includes(address));
  }
}

function inUrl(address: string): string {
  return address.includes(":") ? `[${address}]` : address;
}
