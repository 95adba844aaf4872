import {fromBase64, isBytes, type Name} from "./bytes.js";
import type {Codec} from "./codecs.js";
import {localError} from "./errors.js";
import {isHeader, jsonOf, METADATA_PREFIX, type Reply} from "./request.js";

/**
 * The state of a key or item. An absent one has no values, but may have a context. If the codec cannot decode a value,
 * reading `value` or `values` throws an error of the type `undecodable`.
 */
export interface Entry<T> {
  /** The value, or the resolver's result for siblings. Without a resolver, reading it throws if there are siblings. */
  readonly value: T | undefined;
  /** All concurrent values. */
  readonly values: T[];
  /** Pass it to the next write of this key, which then replaces these values. */
  readonly context: string | undefined;
  /** The condition `ifMatch` for this state. An absent key needs `ifAbsent` instead. */
  readonly etag: string | undefined;
  /** The metadata of the newest value. */
  readonly metadata: Record<string, string>;
}

/** An entry with its name. */
export interface KeyedEntry<T> extends Entry<T> {
  readonly key: Name;
  /** The sort key, if this is an item of a collection. */
  readonly sort: Name | undefined;
}

/** The representation of a bucket's values. */
export interface BucketOptions<T> {
  /** JSON by default. */
  codec?: Codec<T>;
  /** Merges siblings. The result must not depend on their order or on duplicates. */
  resolve?: (siblings: T[]) => T;
}

/** A key in a page, a feed or the results of a batch. */
export interface WireEntry {
  key?: string;
  keyBase64?: string;
  sort?: string;
  sortBase64?: string;
  context?: string;
  etag?: string;
  siblings?: {base64: string; lastModified: string; contentType?: string; metadata?: Record<string, string>}[];
}

/** The state of a key before decoding. The content type and metadata are those of the newest value. */
export interface Stored {
  values: Uint8Array[];
  context: string | undefined;
  etag: string | undefined;
  contentType: string | undefined;
  metadata: Record<string, string>;
}

export function keyOf({key, keyBase64}: WireEntry): Name {
  return key ?? fromBase64(keyBase64 ?? "");
}

export function sortOf({sort, sortBase64}: WireEntry): Name | undefined {
  return sortBase64 === undefined ? sort : fromBase64(sortBase64);
}

export function storedInJson({siblings = [], context, etag}: WireEntry): Stored {
  const newest = [...siblings].sort((a, b) => Date.parse(b.lastModified) - Date.parse(a.lastModified))[0];
  // A batch can store metadata that no header can carry. A read of a single value omits that too.
  const metadata = Object.entries(newest?.metadata ?? {}).filter(([name, value]) => isHeader(name, value));
  return {
    values: siblings.map((sibling) => fromBase64(sibling.base64)),
    context,
    etag,
    contentType: newest?.contentType,
    metadata: Object.fromEntries(metadata),
  };
}

/** Reads a response with the status 200, 300 or 404, or the 204 of a patch that has left no document. */
export function storedInReply(reply: Reply): Stored {
  const {status, headers} = reply;
  const {etag, "gramme-context": context} = headers;
  if (status === 300) {
    return {...storedInJson(jsonOf(reply) as WireEntry), context, etag};
  }
  if (status === 404 || status === 204) {
    return {values: [], context, etag, contentType: undefined, metadata: {}};
  }
  const metadata: [string, string][] = [];
  for (const name in headers) {
    if (name.startsWith(METADATA_PREFIX)) {
      metadata.push([name.slice(METADATA_PREFIX.length), headers[name] ?? ""]);
    }
  }
  return {
    values: [reply.body],
    context,
    etag,
    contentType: headers["content-type"],
    metadata: Object.fromEntries(metadata),
  };
}

/** The key and, for an item, the sort key. */
export type Names = {key: Name; sort?: Name};

/** Adds a decoded property. If decoding fails, only reading that property throws, so an iteration can continue. */
export function withDecoded<O extends object, P extends string, V>(
  target: O,
  property: P,
  names: Names,
  decode: () => V,
): O & Record<P, V> {
  try {
    (target as Record<P, V>)[property] = decode();
  } catch (error) {
    const subject = property === "sort" ? show(names) : `the value of ${show(names)}`;
    const get = () => {
      throw localError(
        "undecodable",
        `the codec cannot decode ${subject}; use the codec that wrote it, or codecs.bytes`,
        error,
      );
    };
    Object.defineProperty(target, property, {enumerable: true, get});
  }
  return target as O & Record<P, V>;
}

/** Decodes the values, and leaves the resolution of siblings until `value` is read (rule 3). */
export function toEntry<T>(
  stored: Stored,
  names: Names,
  codec: Codec<T>,
  resolve: BucketOptions<T>["resolve"],
): Entry<T> {
  const {values, context, etag, metadata} = stored;
  const entry = withDecoded({value: undefined, context, etag, metadata}, "values", names, () =>
    values.map((bytes) => codec.decode(bytes)),
  );
  if (values.length <= 1) {
    return withDecoded(entry, "value", names, () => entry.values[0]);
  }
  let resolved: {value: T} | undefined;
  return Object.defineProperty(entry, "value", {
    enumerable: resolve !== undefined,
    get() {
      if (!resolve) {
        const remedy = `give the bucket a resolve function, or read all values with siblings(). To avoid siblings, change values with update(), or configure({siblings: "lww"}) on a new bucket so that a put overwrites`;
        throw localError("siblings", `${show(names)} has ${values.length} siblings; ${remedy}`);
      }
      return (resolved ??= {value: resolve([...entry.values])}).value;
    },
  });
}

function show({key, sort}: Names): string {
  const quote = (name: Name) => JSON.stringify(isBytes(name) ? new TextDecoder().decode(name) : name);
  return `${sort === undefined ? "" : `the sort key ${quote(sort)} of `}the key ${quote(key)}`;
}
