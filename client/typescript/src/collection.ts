import {CALL, only} from "./arguments.js";
import {bytesOf, type Name} from "./bytes.js";
import type {Codec} from "./codecs.js";
import {sortOf, storedInJson, toEntry, withDecoded, type Entry} from "./entries.js";
import {Keyspace, type Scope} from "./keyspace.js";
import type {CallOptions, Fields, PageOptions} from "./options.js";
import {clear, count, paged, type Count, type Pages} from "./pages.js";

/** Selects items by their sort keys, in the same way for both directions. */
export interface SortRange<S> {
  prefix?: Name;
  /** The lowest sort key. */
  from?: S;
  /** The upper bound, which is excluded. */
  to?: S;
}

/** The options of a range. */
export interface RangeOptions<S> extends SortRange<S>, PageOptions {
  /** Returns the items in descending order. */
  reverse?: boolean;
  /** The number of replicas that must respond. */
  r?: number;
}

/** An item of a collection. */
export interface Item<T, S> extends Entry<T> {
  readonly sort: S;
}

const checkRange = only("prefix from to reverse r pageSize cursor", CALL);
const checkStep = only("prefix from to", CALL);

/** The items under one key, ordered by their sort keys of type `S`. */
export class Collection<T, S = Name> extends Keyspace<T, S> {
  readonly #scope: Scope<T>;
  readonly #key: Name;
  readonly #path: string;
  readonly #sortCodec: Codec<S> | undefined;

  /** @internal */
  constructor(scope: Scope<T>, key: Name, sortCodec: Codec<S> | undefined) {
    const path = `${scope.segment}/${scope.cluster.segment(key, "key")}`;
    super(scope, (sort) => {
      const name = sortCodec ? sortCodec.encode(sort) : (sort as Name);
      const names = {bucket: scope.bucket, key, sort: name};
      return {path: `/v1/items/${path}/${scope.cluster.segment(name, "sort key")}`, names};
    });
    this.#scope = scope;
    this.#key = key;
    this.#path = path;
    this.#sortCodec = sortCodec;
  }

  /** Iterates over the selected items in order. A range is not a snapshot. */
  range(options: RangeOptions<S> = {}): Pages<Item<T, S>> {
    checkRange(options);
    const {cluster, codec, resolve} = this.#scope;
    const fields = {...this.#bounds(options), reverse: options.reverse, r: options.r};
    return paged(cluster, {path: `/v1/items/${this.#path}`, fields, member: "items"}, options, (item) => {
      const names = {key: this.#key, sort: sortOf(item) ?? ""};
      const sort = () => (this.#sortCodec ? this.#sortCodec.decode(bytesOf(names.sort)) : (names.sort as S));
      return withDecoded(toEntry(storedInJson(item), names, codec, resolve), "sort", names, sort);
    });
  }

  /** Counts the selected items. */
  async count(options: SortRange<S> & CallOptions = {}): Promise<Count> {
    checkStep(options);
    return count(this.#scope.cluster, {path: this.#path, fields: this.#bounds(options)}, options);
  }

  /** Deletes the selected items, and returns their number. It is not atomic. */
  async clear(options: SortRange<S> & CallOptions = {}): Promise<number> {
    checkStep(options);
    return clear(this.#scope.cluster, {path: this.#path, fields: this.#bounds(options)}, options);
  }

  #bounds({prefix, from, to}: SortRange<S>): Fields {
    const encode = (sort: S | undefined) =>
      sort === undefined || !this.#sortCodec ? (sort as Name | undefined) : this.#sortCodec.encode(sort);
    const end = encode(to);
    if (end?.length === 0) {
      throw new RangeError(
        "the bound to must not be empty, because a node would select all items; omit it for no bound",
      );
    }
    return {prefix, from: encode(from), to: end};
  }
}
