import {CALL, only} from "./arguments.js";
import {Change} from "./change.js";
import {codecs} from "./codecs.js";
import type {Cluster} from "./cluster.js";
import {keyOf, sortOf, storedInJson, toEntry, type KeyedEntry, type WireEntry} from "./entries.js";
import {stringifyJson} from "./json.js";
import type {Scope} from "./keyspace.js";
import {checkCall, type CallOptions, type Fields, type PageOptions} from "./options.js";
import {paged, type Pages, type Selection} from "./pages.js";
import type {Scalar} from "./patch.js";
import {jsonOf, request} from "./request.js";

/** The definition of an index and the progress of its build. */
export interface IndexStatus {
  name: string;
  fields: string[];
  ignoreCase?: boolean;
  /** Not true for an index from below feature level 6, in which a field inside an array matches nothing. */
  entersArrays?: boolean;
  state: "building" | "ready";
  /** Whether so many keys cannot be indexed that finds fail. */
  overflow?: boolean;
  readyPartitions: number;
  partitions: number;
  /** The nodes that are still building or did not respond. */
  pendingNodes: string[];
  /** After `create`, the cases in which a find in this bucket can miss a row. */
  warnings?: string[];
}

/** The options of a new index. */
export interface IndexOptions extends CallOptions {
  /** Ignores the letter case of strings in values and conditions. Needs feature level 6. */
  ignoreCase?: boolean;
}

/** Selects rows: `equal` fixes the first fields, and `prefix`, `from` and `to` restrict the next one. */
export interface FindOptions extends PageOptions {
  equal?: readonly Scalar[];
  prefix?: string;
  /** The lowest value. */
  from?: Scalar;
  /** The upper bound, which is excluded. */
  to?: Scalar;
  /** Returns the rows in descending order. */
  reverse?: boolean;
  /** The number of replicas that must respond. */
  r?: number;
}

/** A key or item that a find has matched. */
export interface Row<T> extends KeyedEntry<T> {
  /** The values of the index's fields. */
  readonly term: Scalar[];
}

const READY_POLL_MS = 250;
const checkFind = only("equal prefix from to reverse r pageSize cursor", CALL);
const checkCount = only("equal prefix from to r", CALL);
const checkCreate = only("ignoreCase", CALL);

/** Reads or changes a definition, which takes effect on all nodes before the response. */
export async function definition(
  cluster: Cluster,
  {method, path, json, fields}: {method: string; path: string; json?: object; fields?: Fields},
  options: CallOptions,
): Promise<unknown> {
  checkCall(options);
  const contentType = json && (method === "PATCH" ? "application/merge-patch+json" : "application/json");
  const call = request(method, path, {...fields, contentType}, json && codecs.json.encode(json));
  const change = method === "GET" ? undefined : new Change("idempotent");
  return jsonOf(await cluster.send({...call, change, isUntimed: true, isSlow: true}, options));
}

export function keyedEntry<T>({codec, resolve}: Scope<T>, entry: WireEntry): KeyedEntry<T> {
  const names = {key: keyOf(entry), sort: sortOf(entry)};
  return Object.assign(toEntry(storedInJson(entry), names, codec, resolve), names);
}

/** A secondary index over the JSON values of a bucket. */
export class Index<T> {
  readonly #scope: Scope<T>;
  readonly #path: string;

  /** @internal */
  constructor(scope: Scope<T>, name: string) {
    this.#scope = scope;
    this.#path = `${scope.segment}/${scope.cluster.segment(name, "name of the index")}`;
  }

  /** Creates the index on one to three JSON Pointers, unless it exists. The nodes build it in the background. */
  async create(fields: readonly string[], options: IndexOptions = {}): Promise<IndexStatus> {
    checkCreate(options);
    if (!Array.isArray(fields) || fields.some((field) => typeof field !== "string")) {
      throw new TypeError('the fields of an index must be an array of JSON Pointers, such as ["/author"]');
    }
    const {ignoreCase, ...call} = options;
    return this.#send("PUT", call, ignoreCase ? {fields, ignoreCase} : {fields});
  }

  /** Returns the definition and the progress of the build. */
  status(options: CallOptions = {}): Promise<IndexStatus> {
    return this.#send("GET", options);
  }

  /** Waits until the index is built. Only the signal bounds the wait. */
  async ready(options: CallOptions = {}): Promise<void> {
    while ((await this.status(options)).state !== "ready") {
      await this.#scope.cluster.sleep(READY_POLL_MS, options.signal);
    }
  }

  /** Drops the index. Keys are not affected. */
  async drop(options: CallOptions = {}): Promise<void> {
    await this.#send("DELETE", options);
  }

  /** Iterates over the matching rows, ordered by their terms. */
  find(options: FindOptions = {}): Pages<Row<T>> {
    checkFind(options);
    return paged(this.#scope.cluster, this.#selection(options), options, (row) =>
      Object.assign(keyedEntry(this.#scope, row), {term: (row as {term: Scalar[]}).term}),
    );
  }

  /** Counts the matching rows. The nodes read each of them, and the timeout applies to each page. */
  async count(options: Omit<FindOptions, "reverse" | "pageSize" | "cursor"> = {}): Promise<number> {
    checkCount(options);
    const selection = this.#selection(options, {values: "false"});
    let total = 0;
    for await (const page of paged(this.#scope.cluster, selection, {...options, pageSize: 1000}, () => 0).pages()) {
      total += page.items.length;
    }
    return total;
  }

  #selection({equal, prefix, from, to, reverse, r}: FindOptions, further: Fields = {}): Selection & {member: string} {
    if (equal !== undefined && (!Array.isArray(equal) || equal.includes(undefined))) {
      throw new TypeError("equal must be an array with a value for each of the first fields of the index");
    }
    const json = (value: unknown) => (value === undefined ? undefined : stringifyJson(value));
    const fields = {eq: json(equal), prefix, from: json(from), to: json(to), reverse, r, ...further};
    return {path: `/v1/find/${this.#path}`, fields, member: "rows"};
  }

  async #send(method: string, options: CallOptions, json?: object): Promise<IndexStatus> {
    const path = `/v1/indexes/${this.#path}`;
    return (await definition(this.#scope.cluster, {method, path, json}, options)) as IndexStatus;
  }
}
