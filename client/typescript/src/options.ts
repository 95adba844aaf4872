import {CALL, duration, only} from "./arguments.js";
import type {Name} from "./bytes.js";
import type {Report, Tracer} from "./observer.js";

/** The certificates of a client in Node.js, as the contents of PEM files. */
export interface TlsOptions {
  /** The certificate authorities to trust in place of the default ones. */
  ca?: string | Uint8Array;
  /** The client certificate. */
  cert?: string | Uint8Array;
  /** Its private key, unless `cert` contains it. */
  key?: string | Uint8Array;
}

/** The settings of a client. */
export interface GrammeOptions {
  /** The data addresses of some nodes of one region, as a list or separated by commas. */
  endpoints: string | readonly string[];
  /** The access token, or a function that returns the current one. */
  token?: string | (() => string);
  /** Also makes HTTPS the default for endpoints without a scheme. */
  tls?: TlsOptions;
  /** The deadline of a call with all its attempts; 2,000 by default. */
  timeoutMs?: number;
  /** The time after which a first attempt is abandoned for another node; 1,000 by default. It then doubles. */
  attemptTimeoutMs?: number;
  /** The limit of attempts per call; by default 8, not counting those that a node refuses as overloaded. */
  maxAttempts?: number;
  /** Whether a late attempt is repeated on another endpoint, for at most 5 % of the calls; true by default. */
  hedging?: boolean;
  /**
   * Must be set if a proxy may resend requests. Patches then use request ids, which detect copies for up to 11 writes
   * per second to one document. `fetch` implies it.
   */
  behindProxy?: boolean;
  /** Whether other members take over while an endpoint fails; true by default, except with `fetch` or `behindProxy`. */
  discovery?: boolean;
  /** Nodes of other clusters refuse all calls. By default, it is the id of the first cluster that responds. */
  clusterId?: string;
  /** The application's zone. With `discovery`, its members get all calls while one of them works. */
  zone?: string;
  /** Receives warnings, such as that of a failover; the console by default. */
  logger?: {warn(message: string): void};
  /** Receives each finished call, page or step. */
  onCall?: (report: Report) => unknown;
  /** Receives each finished attempt. */
  onAttempt?: (report: Report) => unknown;
  /** An OpenTelemetry tracer, for spans of calls and attempts that the nodes' spans join. */
  tracer?: Tracer;
  /** Sends all requests with this function, also in Node.js. */
  fetch?: typeof fetch;
}

/** The options of every call. */
export interface CallOptions {
  /** Cancels the call, which then fails with the type `cancelled` and its outcome. */
  signal?: AbortSignal;
  /** Replaces the client's deadline. If a call has several pages or steps, it applies to each. */
  timeoutMs?: number;
}

/** The regions that must reach their quorum. */
export type Regions = "local" | "majority" | "each";

/** The options of a read. The quorums default to the bucket's settings. */
export interface ReadOptions extends CallOptions {
  /** The number of replicas that must respond. */
  r?: number;
  /** The number of those that must be owners. */
  pr?: number;
  regions?: Regions;
  /** Stores the result on R owners before returning it. */
  consistent?: boolean;
}

/** The quorums of a write. They default to the bucket's settings. */
export interface WriteOptions extends CallOptions {
  /** The number of replicas that must acknowledge. */
  w?: number;
  /** The number of those that must be owners. */
  pw?: number;
  regions?: Regions;
}

/** The conditions of a write. They are exact only for strong keys. */
export interface Conditions {
  /** Requires this ETag. An explicit `undefined` is an error. */
  ifMatch?: string;
  /** Requires that the key is absent. */
  ifAbsent?: boolean;
}

/** The properties that are stored with a value. */
export interface ValueOptions {
  /** The value expires after this time. */
  ttlMs?: number;
  /** Replaces the codec's content type. */
  contentType?: string;
  /** Text that can be sent as headers. Names are case-insensitive, and values lose their surrounding spaces. */
  metadata?: Record<string, string>;
}

/** The options of a call that returns pages. */
export interface PageOptions extends CallOptions {
  /** The limit of each request, up to 1,000; 100 by default. */
  pageSize?: number;
  /** Continues after the page with this `next`. The selection must be the same. */
  cursor?: string;
}

/** The options of a list of keys. */
export interface ListOptions extends PageOptions {
  /** Selects the keys with this prefix. */
  prefix?: Name;
}

/** The options of one operation in a batch. The batch has the signal and the deadline. */
export type InBatch<Options> = Omit<Options, keyof CallOptions | "pr" | "consistent">;

/** The parameters and headers of a request, under the names that they have in a batch. */
export type Fields = Record<string, string | number | boolean | Uint8Array | Record<string, string> | undefined>;

export const checkCall = only(CALL);

/** Converts the conditions and the properties of a value. Pages and batches have ETags without quotes. */
export function writeFields({ifMatch, ifAbsent, ttlMs, contentType, metadata}: Conditions & ValueOptions): Fields {
  if (metadata) {
    checkNamesDiffer(Object.keys(metadata));
  }
  return {
    ifMatch: ifMatch === undefined || ifMatch === "*" || ifMatch.endsWith('"') ? ifMatch : `"${ifMatch}"`,
    ifNoneMatch: ifAbsent ? "*" : undefined,
    ttl: duration(ttlMs, "ttlMs"),
    contentType,
    metadata,
  };
}

function checkNamesDiffer(names: string[]): void {
  const byLowerCase = new Map<string, string>();
  for (const name of names) {
    const other = byLowerCase.get(name.toLowerCase());
    if (other !== undefined) {
      const both = `${JSON.stringify(other)} and ${JSON.stringify(name)}`;
      throw new TypeError(`the metadata names ${both} differ only in case, so one would be lost; rename one`);
    }
    byLowerCase.set(name.toLowerCase(), name);
  }
}
