import {checkName, decodeUtf8, isBytes, percentEncode} from "./bytes.js";
import type {Change} from "./change.js";
import type {Endpoint} from "./endpoints.js";
import {localError} from "./errors.js";
import {parseJson} from "./json.js";
import type {Fields} from "./options.js";
import type {RawResponse} from "./transport.js";

/** A request, which is encoded once for all its attempts. */
export interface Call {
  method: string;
  target: string;
  headers: Record<string, string>;
  body?: Uint8Array;
  /** Is absent for a read. */
  change?: Change;
  /** The problem types that are results, such as `key-not-found`. */
  accepts?: readonly string[];
  /** The route has no parameter `timeout`. */
  isUntimed?: boolean;
  /** The work takes longer than a request for one key, so the default time limits are higher. */
  isSlow?: boolean;
  /** The time for which the node may hold a long poll. */
  waitMs?: number;
  /** Only the results in the response show whether the node has served it. */
  isBatch?: boolean;
  isStream?: boolean;
  isDedicated?: boolean;
  /** An endpoint to try last. */
  avoid?: Endpoint;
}

/** A node's response. */
export interface Reply extends RawResponse {
  endpoint: Endpoint;
  /** Closes a stream. */
  abort(): void;
}

const HEADERS: Record<string, string | undefined> = {
  context: "gramme-context",
  contentType: "content-type",
  fence: "gramme-fence",
  ifMatch: "if-match",
  ifNoneMatch: "if-none-match",
  prefer: "prefer",
  readAfter: "gramme-read-after",
};

export const METADATA_PREFIX = "gramme-meta-";

export function isHeader(name: string, value: unknown): value is string {
  return /^[\w!#$%&'*+.^`|~-]+$/.test(name) && typeof value === "string" && /^[\t\x20-\x7e\x80-\xff]*$/.test(value);
}

/** Builds a request, with each field as a header or a query parameter. */
export function request(method: string, path: string, fields: Fields = {}, body?: Uint8Array): Call {
  const headers: Record<string, string> = {};
  let query = "";
  for (const name in fields) {
    const value = fields[name];
    const header = HEADERS[name];
    if (value === undefined) {
      continue;
    }
    if (name === "prefix" || name === "from" || name === "to") {
      checkName(value, `option ${name}`);
    }
    if (header !== undefined) {
      setHeader(headers, header, value);
    } else if (name === "metadata") {
      Object.entries(value).forEach(([key, text]) => setHeader(headers, METADATA_PREFIX + key.toLowerCase(), text));
    } else if (typeof value !== "object" || isBytes(value)) {
      query += `${query ? "&" : "?"}${name}=${percentEncode(isBytes(value) ? value : String(value))}`;
    } else {
      throw new TypeError(`the option ${name} must not be null or an object`);
    }
  }
  return {method, target: path + query, headers, body};
}

function setHeader(headers: Record<string, string>, name: string, value: unknown): void {
  if (!isHeader(name, value)) {
    throw new TypeError(`the header ${JSON.stringify(name)} needs a valid name, and one line of Latin-1 text`);
  }
  headers[name] = value;
}

/** Parses the body of a successful response. */
export function jsonOf(reply: Reply): unknown {
  try {
    return parseJson(decodeUtf8(reply.body));
  } catch (error) {
    const failure = localError("undecodable", `the response of ${reply.endpoint.name} is not JSON`, error);
    failure.outcome = "unknown";
    throw failure;
  }
}
