import type {Operation} from "./batch.js";
import type {Bucket} from "./bucket.js";
import {encodeUtf8, isWellFormed, sha256, type Name} from "./bytes.js";
import type {Gramme} from "./client.js";
import {codecs} from "./codecs.js";
import {GrammeError} from "./errors.js";
import {siblingsCheck} from "./siblings-check.js";
import {Turns} from "./turns.js";

const MAX_KEY_BYTES = 1024;
const MAX_TTL_MS = 20 * 365 * 86_400_000;
const MAX_STALE_KEYS = 10_000;
/** Precedes the hash in a name. UTF-8 never has this byte, so no other key has that name. */
const HASHED = 0xff;
/** Every call takes a turn on this key, which no id equals, so that a clear keeps its place among them. */
const NAMESPACE = "";

/** The place of one of Keyv's keys. */
interface Slot {
  /** The namespace and the key. */
  id: string;
  name: Name;
  /** Precedes the stored value. Under a hashed name, it is a line with the key in JSON, for the iterator. */
  header: string;
}

/**
 * A store for Keyv 5 and 6, in a bucket with `siblings: "lww"`. Give each Keyv its own store, because Keyv sets the
 * store's namespace. The stores can share a client and a bucket; `disconnect` leaves the client open.
 */
export class KeyvGramme {
  /** Keyv 5 offers `iterator()` only if the store names one of the dialects that Keyv knows. */
  opts: Record<string, unknown> = {dialect: "etcd"};
  /** Is set by Keyv. Keys are stored as `NAMESPACE/KEY`, with a hash in place of a key that is too long. */
  namespace?: string | undefined;
  readonly #client: Gramme;
  readonly #bucket: Bucket<string>;
  /** In any other bucket, each `set` would add a sibling. */
  readonly #requireLastWriteWins: () => Promise<void>;
  /** The ids of the keys that may have an outdated value, because their deletion has failed. */
  readonly #stale = new Set<string>();
  readonly #turns = new Turns();
  readonly #errorListeners: ((error: unknown) => void)[] = [];

  constructor(client: Gramme, bucket = "keyv") {
    this.#client = client;
    this.#bucket = client.bucket(bucket, {codec: codecs.text});
    this.#requireLastWriteWins = siblingsCheck(this.#bucket, bucket, "lww");
  }

  /** Returns the serialised value. */
  async get<Value>(key: string): Promise<Value | undefined> {
    return this.#read([key], async (slots) => {
      const [{name, header}] = slots as [Slot];
      return (await this.#bucket.get(name)).value?.slice(header.length) as Value | undefined;
    });
  }

  /** Reads the keys in one batch. */
  async getMany<Value>(keys: string[]): Promise<(Value | undefined)[]> {
    return this.#read(keys, async (slots) => {
      const entries = await this.#all(slots.map(({name}) => this.#bucket.op.get(name)));
      return slots.map(({header}, i) => entries[i]?.value?.slice(header.length) as Value | undefined);
    });
  }

  /** Returns whether the key has a value. */
  async has(key: string): Promise<boolean> {
    return (await this.hasMany([key])).includes(true);
  }

  /** Returns whether each key has a value. A failure goes to Keyv's `error` event, and the keys count as absent. */
  async hasMany(keys: string[]): Promise<boolean[]> {
    try {
      return (await this.getMany(keys)).map((value) => value !== undefined);
    } catch (error) {
      // Keyv 5 catches the errors of a store's get, but not those of its has.
      if (this.#errorListeners.length === 0) {
        throw error;
      }
      this.#errorListeners.forEach((listener) => listener(error));
      return keys.map(() => false);
    }
  }

  /** Stores a serialised value, which the cluster removes after `ttl` milliseconds. A failure deletes the old value. */
  async set(key: string, value: string, ttl?: number): Promise<boolean> {
    const put = (slot: Slot) => this.#bucket.put(slot.name, withHeader(slot, value), {ttlMs: ttlOf(ttl)});
    await this.#write([key], (slots) => this.#replace(slots, () => put(slots[0] as Slot)));
    return true;
  }

  /** Stores the values in one batch, and returns `true` for each. A failure deletes all of its keys. */
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- Keyv 5 declares void here, but returns it as boolean[]
  async setMany(entries: {key: string; value: string; ttl?: number}[]): Promise<any> {
    const keys = entries.map(({key}) => key);
    const put = (slot: Slot, i: number) => {
      const {value, ttl} = entries[i] as (typeof entries)[number];
      return this.#bucket.op.put(slot.name, withHeader(slot, value), {ttlMs: ttlOf(ttl)});
    };
    await this.#write(keys, (slots) => this.#replace(slots, () => this.#all(slots.map(put))));
    return entries.map(() => true);
  }

  /** Deletes a key, and returns whether it existed. */
  delete(key: string): Promise<boolean> {
    return this.deleteMany([key]);
  }

  /** Deletes the keys, and returns whether any of them existed. */
  async deleteMany(keys: string[]): Promise<boolean> {
    return this.#write(keys, (slots) => this.#delete(slots));
  }

  /** Deletes the keys of this namespace. */
  async clear(): Promise<void> {
    const prefix = this.#prefix();
    await this.#turns.run({writes: [NAMESPACE]}, () => this.#bucket.clear({prefix}));
  }

  /** Iterates over the keys of this namespace with their serialised values, in no order. */
  async *iterator<Value>(): AsyncGenerator<[string, Awaited<Value>], void> {
    const prefix = this.#prefix();
    await this.#turns.run({writes: [NAMESPACE]}, () => Promise.resolve());
    for await (const {key: name, value = ""} of this.#bucket.entries({prefix})) {
      const start = typeof name === "string" ? 0 : value.indexOf("\n") + 1;
      const key = typeof name === "string" ? name.slice(prefix.length) : (JSON.parse(value.slice(0, start)) as string);
      if (!this.#stale.has(prefix + key)) {
        yield [key, value.slice(start) as Awaited<Value>];
      }
    }
  }

  /** Keyv listens for `error`. Only `has` and `hasMany` emit it; the other calls throw. */
  on(event?: string, listener?: (error: unknown) => void): this {
    if (event === "error" && listener) {
      this.#errorListeners.push(listener);
    }
    return this;
  }

  #prefix(): string {
    return `${encodeURIComponent(this.namespace ?? "")}/`;
  }

  #slots(keys: string[]): Promise<Slot[]> {
    const prefix = this.#prefix();
    return Promise.all(
      keys.map(async (key) => {
        const id = prefix + key;
        if (isWellFormed(id) && encodeUtf8(id).length <= MAX_KEY_BYTES) {
          return {id, name: id, header: ""};
        }
        const header = `${JSON.stringify(key)}\n`;
        return {id, name: Uint8Array.of(...encodeUtf8(prefix), HASHED, ...encodeUtf8(await sha256(header))), header};
      }),
    );
  }

  #write<R>(keys: string[], write: (slots: Slot[]) => Promise<R>): Promise<R> {
    const ids = keys.map((key) => this.#prefix() + key);
    const call = async () => write(await this.#slots(keys));
    return this.#turns.run({reads: [NAMESPACE], writes: ids}, call, () => this.#markStale(ids));
  }

  /** First completes the failed deletions among the keys. */
  #read<R>(keys: string[], read: (slots: Slot[]) => Promise<R>): Promise<R> {
    return this.#turns.run({reads: [NAMESPACE, ...keys.map((key) => this.#prefix() + key)]}, async () => {
      const slots = await this.#slots(keys);
      const stale = slots.filter(({id}) => this.#stale.has(id));
      if (stale.length > 0) {
        await this.#delete(stale);
      }
      return read(slots);
    });
  }

  async #replace(slots: Slot[], write: () => Promise<unknown>): Promise<void> {
    let isCache = false;
    try {
      await this.#requireLastWriteWins();
      isCache = true;
      await write();
      slots.forEach(({id}) => this.#stale.delete(id));
    } catch (error) {
      // A bucket that has failed the check may hold other data.
      if (isCache || error instanceof GrammeError) {
        await this.#delete(slots).catch(() => undefined);
      }
      throw error;
    }
  }

  async #delete(slots: Slot[]): Promise<boolean> {
    const {op} = this.#bucket;
    try {
      const entries = await this.#all(slots.map(({name}) => op.get(name)));
      const deletes = entries.flatMap(({values, context}, i) =>
        values.length > 0 ? [op.delete((slots[i] as Slot).name, {context})] : [],
      );
      await this.#all(deletes);
      slots.forEach(({id}) => this.#stale.delete(id));
      return deletes.length > 0;
    } catch (error) {
      this.#markStale(slots.map(({id}) => id));
      throw error;
    }
  }

  #markStale(ids: string[]): void {
    ids.forEach((id) => this.#stale.add(id));
    for (const oldest of this.#stale) {
      if (this.#stale.size <= MAX_STALE_KEYS) {
        break;
      }
      this.#stale.delete(oldest);
    }
  }

  async #all<R>(operations: Operation<R>[]): Promise<R[]> {
    return (await this.#client.batch(operations)).map((result) => {
      if (result.status === "rejected") {
        throw result.reason;
      }
      return result.value;
    });
  }
}

/** Leaves a value that is not a string to the codec, which refuses it. */
function withHeader({header}: Slot, value: string): string {
  return typeof value === "string" ? header + value : value;
}

/** For Keyv, 0 means no expiry, and a negative TTL has already passed. Keyv itself applies a TTL that is too long. */
function ttlOf(ttl: number | undefined): number | undefined {
  return ttl && ttl <= MAX_TTL_MS ? Math.max(1, ttl) : undefined;
}
