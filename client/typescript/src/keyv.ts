import type {Operation} from "./batch.js";
import type {Bucket} from "./bucket.js";
import type {Gramme} from "./client.js";
import {codecs} from "./codecs.js";

/**
 * A store for Keyv 5, in a bucket with `siblings: "lww"`. Give each Keyv its own store, because Keyv sets the store's
 * namespace. The stores can share a client and a bucket; `disconnect` leaves the client open.
 */
export class KeyvGramme {
  /** Keyv offers `iterator()` only if the store names one of the dialects that Keyv knows. */
  opts: Record<string, unknown> = {dialect: "etcd"};
  /** Is set by Keyv. Keys are stored as `NAMESPACE/KEY`. */
  namespace?: string | undefined;
  readonly #client: Gramme;
  readonly #name: string;
  readonly #bucket: Bucket<string>;
  #checked: Promise<void> | undefined;

  constructor(client: Gramme, bucket = "keyv") {
    this.#client = client;
    this.#name = bucket;
    this.#bucket = client.bucket(bucket, {codec: codecs.text});
  }

  /** Returns the serialised value. */
  async get<Value>(key: string): Promise<Value | undefined> {
    return (await this.#bucket.get(this.#key(key))).value as Value | undefined;
  }

  /** Reads the keys in one batch. */
  async getMany<Value>(keys: string[]): Promise<(Value | undefined)[]> {
    const entries = await this.#all(keys.map((key) => this.#bucket.op.get(this.#key(key))));
    return entries.map((entry) => entry.value as Value | undefined);
  }

  /** Stores a serialised value, which the cluster removes after `ttl` milliseconds. */
  async set(key: string, value: string, ttl?: number): Promise<boolean> {
    const name = this.#key(key);
    await this.#requireLastWriteWins();
    await this.#bucket.put(name, value, {ttlMs: ttlOf(ttl)});
    return true;
  }

  /** Stores the values in one batch. */
  async setMany(entries: {key: string; value: string; ttl?: number}[]): Promise<void> {
    const puts = entries.map(({key, value, ttl}) => this.#bucket.op.put(this.#key(key), value, {ttlMs: ttlOf(ttl)}));
    await this.#requireLastWriteWins();
    await this.#all(puts);
  }

  /** Deletes a key, and returns whether it existed. */
  delete(key: string): Promise<boolean> {
    return this.deleteMany([key]);
  }

  /** Deletes the keys, and returns whether any of them existed. */
  async deleteMany(keys: string[]): Promise<boolean> {
    const {op} = this.#bucket;
    const names = keys.map((key) => this.#key(key));
    const entries = await this.#all(names.map((name) => op.get(name)));
    const deletes = entries.flatMap(({values, context}, i) =>
      values.length > 0 ? [op.delete(names[i] as string, {context})] : [],
    );
    await this.#all(deletes);
    return deletes.length > 0;
  }

  /** Deletes the keys of this namespace. */
  async clear(): Promise<void> {
    await this.#bucket.clear({prefix: this.#key("")});
  }

  /** Iterates over the keys of this namespace with their serialised values, in no order. */
  async *iterator<Value>(): AsyncGenerator<[string, Awaited<Value>], void> {
    const prefix = this.#key("");
    for await (const {key, value} of this.#bucket.entries({prefix})) {
      if (typeof key === "string") {
        yield [key.slice(prefix.length), value as Awaited<Value>];
      }
    }
  }

  /** Keyv listens for the errors of a connection. This store has none: each call reports its own. */
  on(): this {
    return this;
  }

  #key(key: string): string {
    return `${encodeURIComponent(this.namespace ?? "")}/${key}`;
  }

  /** In any other bucket, each `set` would add a sibling. A failed check is repeated by the next write. */
  #requireLastWriteWins(): Promise<void> {
    const check = async () => {
      if ((await this.#bucket.settings()).siblings !== "lww") {
        const remedy = `configure({siblings: "lww"}) on an unused bucket`;
        throw new TypeError(`the bucket ${JSON.stringify(this.#name)} is not last-writer-wins; call ${remedy}`);
      }
    };
    return (this.#checked ??= check().catch((error: unknown) => {
      this.#checked = undefined;
      throw error;
    }));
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

/** For Keyv, 0 means no expiry, and a negative TTL has already passed. */
function ttlOf(ttl: number | undefined): number | undefined {
  return ttl && ttl !== Infinity ? Math.max(1, ttl) : undefined;
}
