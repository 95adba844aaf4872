/** Headers by their lower-case names. */
export type HeaderMap = Record<string, string | undefined>;

export interface RawRequest {
  method: string;
  /** The path and query, already percent-encoded. */
  target: string;
  headers: Record<string, string>;
  body: Uint8Array | undefined;
  /** Delivers the body of a 200 as `chunks`. */
  isStream: boolean;
  /** Never waits behind other requests for a connection. */
  isDedicated: boolean;
  /** Replaces the endpoint's host and port in the `Host` header and for TLS. */
  host: string | undefined;
  /** Gets a new connection, so that its failure concerns the endpoint. */
  isProbe?: boolean;
  /** Does not keep the process alive. */
  isBackground?: boolean;
}

export interface RawResponse {
  status: number;
  headers: HeaderMap;
  body: Uint8Array;
  chunks?: AsyncIterable<Uint8Array>;
}

/** One request in flight. */
export interface Exchange {
  response: Promise<RawResponse>;
  /** Is false only if no byte of the request can have left. */
  maybeSent: boolean;
  /** Closes the connection, so that no other request can receive this response. */
  abort(): void;
}

/** An HTTP library. It follows no redirects. */
export interface Transport {
  /** Whether the library normalises URLs (rule 1) and may resend requests (rule 12). */
  readonly isFetch: boolean;
  send(endpoint: URL, request: RawRequest): Exchange;
  /** Returns the addresses of a name, if the library can connect to a chosen one. */
  resolve?(name: string): Promise<string[]>;
  /** Returns the addresses of this machine. */
  ownAddresses?(): string[];
  close(): void;
}

export const NO_BYTES = new Uint8Array();

export function fetchTransport(fetcher: typeof fetch): Transport {
  // A browser's cache would serialise equal requests, and keep values on disk.
  const cache = acceptsCacheOption() ? ({cache: "no-store"} as const) : {};

  async function exchange(url: string, request: RawRequest, signal: AbortSignal): Promise<RawResponse> {
    const {method, headers} = request;
    const body = request.body as BodyInit | undefined;
    const response = await fetcher(url, {method, headers, body, signal, redirect: "manual", ...cache});
    const raw: RawResponse = {status: response.status, headers: Object.fromEntries(response.headers), body: NO_BYTES};
    if (request.isStream && response.status === 200 && response.body) {
      raw.chunks = chunksOf(response.body.getReader());
    } else if (response.body) {
      raw.body = new Uint8Array(await response.arrayBuffer());
    }
    return raw;
  }

  return {
    isFetch: true,
    send(endpoint, request) {
      const controller = new AbortController();
      const response = exchange(endpoint.origin + request.target, request, controller.signal);
      return {response, maybeSent: true, abort: () => controller.abort()};
    },
    close: () => undefined,
  };
}

/** Cloudflare Workers with an older compatibility date reject the option. */
function acceptsCacheOption(): boolean {
  try {
    return new Request("http://localhost", {cache: "no-store"}).cache === "no-store";
  } catch {
    return false;
  }
}

/** Not every browser can iterate over a stream. */
async function* chunksOf(reader: ReadableStreamDefaultReader<Uint8Array>): AsyncGenerator<Uint8Array> {
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    yield read.value;
  }
}
