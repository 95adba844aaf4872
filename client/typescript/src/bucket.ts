import {CALL, only} from "./arguments.js";
import type {Name} from "./bytes.js";
import type {Codec} from "./codecs.js";
import {Collection} from "./collection.js";
import {keyOf, type KeyedEntry} from "./entries.js";
import {feed, type ChangePage, type FeedOptions} from "./feed.js";
import {Keyspace, type Scope} from "./keyspace.js";
import type {CallOptions, ListOptions, Regions} from "./options.js";
import {clear, count, paged, type Count, type Pages} from "./pages.js";
import {definition, Index, keyedEntry, type IndexStatus} from "./secondary-index.js";

/** The settings of a bucket, in the form of the HTTP API. `null` stands for the node's default. */
export interface BucketSettings {
  /** Keeps concurrent values, keeps the last one, or merges them as documents. It is fixed once set. */
  siblings: "keep" | "lww" | "merge" | null;
  /** The default TTL with its unit, such as `30m`. */
  ttl: string | null;
  r: number | null;
  w: number | null;
  pr: number | null;
  pw: number | null;
  sloppy: boolean | null;
  requireContext: boolean | null;
  maxValueBytes: number | null;
  availability: string | null;
  latency: string | null;
  expiryEvents: boolean | null;
  readRegions: Regions | null;
  writeRegions: Regions | null;
}

const checkConfigure = only(CALL, "discardSiblings");
const checkList = only("prefix r pageSize cursor", CALL);
const checkStep = only("prefix", CALL);
const checkItems = only("sort");

/** The plain keys or documents of a bucket, with its collections, indexes, feed and settings. */
export class Bucket<T> extends Keyspace<T, Name> {
  readonly #scope: Scope<T>;

  /** @internal */
  constructor(scope: Scope<T>) {
    super(scope, (key) => ({
      path: `/v1/kv/${scope.segment}/${scope.cluster.segment(key, "key")}`,
      names: {bucket: scope.bucket, key},
    }));
    this.#scope = scope;
  }

  /** Returns the collection under a key. `sort` converts its sort keys, for example `sortKeys.instants`. */
  items<S = Name>(key: Name, options: {sort?: Codec<S>} = {}): Collection<T, S> {
    checkItems(options);
    return new Collection(this.#scope, key, options.sort);
  }

  /** Returns a secondary index of this bucket. */
  index(name: string): Index<T> {
    return new Index(this.#scope, name);
  }

  /** Lists the indexes of this bucket. */
  async indexes(options: CallOptions = {}): Promise<IndexStatus[]> {
    const route = {method: "GET", path: `/v1/indexes/${this.#scope.segment}`};
    return ((await definition(this.#scope.cluster, route, options)) as {indexes: IndexStatus[]}).indexes;
  }

  /** Iterates over the keys, in no order. It fails instead of omitting keys that are unavailable. */
  keys(options: ListOptions & {r?: number} = {}): Pages<Name> {
    return paged(this.#scope.cluster, this.#list(options, undefined), options, keyOf);
  }

  /** Like `keys`, but with the values. */
  entries(options: ListOptions & {r?: number} = {}): Pages<KeyedEntry<T>> {
    return paged(this.#scope.cluster, this.#list(options, true), options, (entry) => keyedEntry(this.#scope, entry));
  }

  /** Counts the plain keys and items. */
  async count(options: CallOptions & {prefix?: Name} = {}): Promise<Count> {
    checkStep(options);
    return count(this.#scope.cluster, {path: this.#scope.segment, fields: {prefix: options.prefix}}, options);
  }

  /** Deletes the plain keys and items, and returns their number. It is not atomic. */
  async clear(options: CallOptions & {prefix?: Name} = {}): Promise<number> {
    checkStep(options);
    return clear(this.#scope.cluster, {path: this.#scope.segment, fields: {prefix: options.prefix}}, options);
  }

  /** Follows the bucket's changes, each at least once. An outdated cursor fails with the type `cursor-too-old`. */
  changes(options: FeedOptions = {}): AsyncGenerator<ChangePage<T>, void> {
    return feed(this.#scope, options);
  }

  /** Returns the settings. */
  async settings(options: CallOptions = {}): Promise<BucketSettings> {
    const route = {method: "GET", path: `/v1/buckets/${this.#scope.segment}`};
    return (await definition(this.#scope.cluster, route, options)) as BucketSettings;
  }

  /**
   * Changes the given settings, and returns all of them, with the nodes that have not received them yet. `siblings: "lww"`
   * and `"merge"` permanently leave one value of each key, so a bucket that has keys accepts them only with
   * `discardSiblings: true`, unless it has that setting already.
   */
  async configure(
    settings: Partial<BucketSettings>,
    options: CallOptions & {discardSiblings?: boolean} = {},
  ): Promise<BucketSettings & {pendingNodes?: string[]}> {
    checkConfigure(options);
    const {discardSiblings, ...call} = options;
    const fields = {discardSiblings: discardSiblings === true || undefined};
    const route = {method: "PATCH", path: `/v1/buckets/${this.#scope.segment}`, json: settings, fields};
    return (await definition(this.#scope.cluster, route, call)) as BucketSettings;
  }

  #list(options: ListOptions & {r?: number}, values: true | undefined) {
    checkList(options);
    const fields = {prefix: options.prefix, r: options.r, values, partial: "fail"};
    return {path: `/v1/kv/${this.#scope.segment}`, fields, member: "keys"};
  }
}
