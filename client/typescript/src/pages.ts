import type {Name} from "./bytes.js";
import {Change} from "./change.js";
import type {Cluster} from "./cluster.js";
import type {WireEntry} from "./entries.js";
import {leastCertain} from "./errors.js";
import type {CallOptions, Fields, PageOptions} from "./options.js";
import {jsonOf, request} from "./request.js";

/** One page of a result. It may be empty although more follow. */
export interface Page<T> {
  items: T[];
  /** The `cursor` of the next page. It is undefined at the end. */
  next: string | undefined;
}

/** A result that is fetched page by page during the iteration. Each iteration starts from the beginning. */
export interface Pages<T> extends AsyncIterable<T> {
  /** Iterates over whole pages, with their cursors. */
  pages(): AsyncGenerator<Page<T>, void>;
  /** Fetches all pages. */
  toArray(): Promise<T[]>;
}

/** The size of a bucket or collection. */
export interface Count {
  keys: number;
  items: number;
  /** The approximate stored size on one replica. */
  bytes: number;
}

/** A route with a selection. */
export interface Selection {
  path: string;
  fields: Fields;
}

/** Follows `next` until a page has none (rule 11). `member` names the array of a page. */
export function paged<T>(
  cluster: Cluster,
  {path, fields, member}: Selection & {member: string},
  options: PageOptions,
  convert: (entry: WireEntry) => T,
): Pages<T> {
  async function* pages(): AsyncGenerator<Page<T>, void> {
    let {cursor} = options;
    do {
      const call = request("GET", path, {...fields, limit: options.pageSize, cursor, encoding: "base64"});
      const page = jsonOf(await cluster.send(call, options)) as Record<string, WireEntry[]> & {next?: string};
      cursor = page.next;
      yield {items: (page[member] ?? []).map(convert), next: cursor};
    } while (cursor !== undefined);
  }
  return {
    pages,
    async *[Symbol.asyncIterator]() {
      for await (const page of pages()) {
        yield* page.items;
      }
    },
    async toArray() {
      const all: T[] = [];
      for await (const page of pages()) {
        all.push(...page.items);
      }
      return all;
    },
  };
}

export async function count(cluster: Cluster, {path, fields}: Selection, options: CallOptions): Promise<Count> {
  const total = {keys: 0, items: 0, bytes: 0};
  let cursor: string | undefined;
  do {
    const call = {...request("GET", `/v1/count/${path}`, {...fields, cursor}), isSlow: true};
    const step = jsonOf(await cluster.send(call, options)) as Count & {next?: string};
    total.keys += step.keys;
    total.items += step.items;
    total.bytes += step.bytes;
    cursor = step.next;
  } while (cursor !== undefined);
  return total;
}

export async function clear(cluster: Cluster, {path, fields}: Selection, options: CallOptions): Promise<number> {
  for (const [name, value] of Object.entries(fields)) {
    if (name in options && (value === undefined || (value as Name | null)?.length === 0)) {
      throw new RangeError(
        `the option ${name} of a clear must not be empty or undefined; omit it to clear without that limit`,
      );
    }
  }
  let deleted = 0;
  let cursor: string | undefined;
  const change = new Change("idempotent");
  do {
    const call = {...request("POST", `/v1/clear/${path}`, {...fields, cursor}), change, isSlow: true};
    const step = jsonOf(await cluster.send(call, options)) as {deleted: number; unconfirmed?: number; next?: string};
    deleted += step.deleted;
    cursor = step.next;
    // The outcome of a later failure covers the earlier steps too.
    change.outcome = leastCertain(change.outcome, step.unconfirmed ? "unknown" : deleted > 0 ? "partial" : "none");
  } while (cursor !== undefined);
  return deleted;
}
