/// <reference lib="esnext.disposable" preserve="true" />
import {only} from "./arguments.js";
import {batch, type BatchResults, type Operation} from "./batch.js";
import {Bucket} from "./bucket.js";
import type {Name} from "./bytes.js";
import {Cluster} from "./cluster.js";
import {codecs, type Codec} from "./codecs.js";
import type {BucketOptions} from "./entries.js";
import {optionsFromEnvironment} from "./environment.js";
import type {Scope} from "./keyspace.js";
import type {Lease} from "./lease.js";
import {Acquisition, type LockOptions} from "./lock.js";
import {checkCall, type CallOptions, type GrammeOptions} from "./options.js";
import {SeenContexts} from "./session.js";
import {StrongBucket} from "./strong.js";

/** A series of calls in which each read of a key reflects the earlier reads and writes of that key. */
export interface Session {
  /** Like `Gramme.bucket`. Lists, ranges, finds and feeds are not part of the session. */
  bucket<T = unknown>(name: Name, options?: BucketOptions<T>): Bucket<T>;
}

/** The members of a region's ring, as one node reports them. */
export interface Health {
  /** The number of members. */
  nodes: number;
  /** The number of those that the node considers alive. */
  alive: number;
}

const checkBucket = only("codec resolve");
const checkStrong = only("codec");

/** A client of one cluster. Share it: it connects on demand, and its handles are cheap. */
export class Gramme implements AsyncDisposable {
  readonly #cluster: Cluster;

  constructor(options: GrammeOptions) {
    this.#cluster = new Cluster(options);
  }

  /** Creates a client from `GRAMME_ENDPOINTS` and the other `GRAMME_*` variables, which `overrides` replaces. */
  static fromEnv(overrides: Partial<GrammeOptions> = {}): Gramme {
    const defined = Object.entries(overrides as Record<string, unknown>).filter(([, value]) => value !== undefined);
    return new Gramme({...optionsFromEnvironment(), ...Object.fromEntries(defined)} as GrammeOptions);
  }

  /** Returns a bucket's plain keys or, if it has `siblings: "merge"`, its documents. Values are not checked against `T`. */
  bucket<T = unknown>(name: Name, options: BucketOptions<T> = {}): Bucket<T> {
    return new Bucket(this.#scope(name, options));
  }

  /** Returns a bucket's strong keys. */
  strong<T = unknown>(name: Name, options: {codec?: Codec<T>} = {}): StrongBucket<T> {
    checkStrong(options);
    return new StrongBucket(this.#scope(name, options));
  }

  /** Starts a session, which remembers the 10,000 keys that it used last. */
  session(): Session {
    const seen = new SeenContexts();
    return {bucket: (name, options = {}) => new Bucket(this.#scope(name, options, seen))};
  }

  /**
   * Executes any number of operations in few requests. A batch is not atomic, and each operation has its own result.
   * Operations on one key run in order.
   */
  async batch<const Operations extends readonly Operation<unknown>[]>(
    operations: Operations,
    options: CallOptions = {},
  ): Promise<BatchResults<Operations>> {
    checkCall(options);
    return (await batch(this.#cluster, operations, options)) as BatchResults<Operations>;
  }

  /** Acquires a lock, which is not reentrant. The caller must release the lease. */
  async lock(bucket: Name, name: Name, options: LockOptions = {}): Promise<Lease> {
    const cluster = this.#cluster;
    const path = `/v1/locks/${cluster.segment(bucket, "bucket")}/${cluster.segment(name, "name of the lock")}`;
    return new Acquisition(cluster, path, options).run();
  }

  /** Holds a lock while the function runs. If the lease is lost meanwhile, the error `lock-lost` replaces its result. */
  async withLock<R>(bucket: Name, name: Name, options: LockOptions, work: (lease: Lease) => R): Promise<Awaited<R>> {
    if (typeof work !== "function") {
      throw new TypeError("withLock needs a bucket, a name, options and a function");
    }
    const lease = await this.lock(bucket, name, options);
    try {
      const result = await work(lease);
      const reason = lease.valid ? undefined : (lease.signal.reason as Error & {type: string});
      if (reason?.type === "lock-lost") {
        // The function's own changes may have been applied.
        throw Object.assign(reason, {outcome: "unknown"});
      }
      return result;
    } finally {
      // A failed release must not hide the function's result. The lease then expires.
      await lease.release().catch(() => undefined);
    }
  }

  /** Checks that a node responds and accepts the token, and throws otherwise. It reads no key, so it needs no quorum. */
  async health(options: CallOptions = {}): Promise<Health> {
    checkCall(options);
    const members = await this.#cluster.members(options);
    return {nodes: members.length, alive: members.filter(({state}) => state === "alive").length};
  }

  /** Releases the held leases, and ends all calls, watches and feeds with an error of the type `closed`. */
  close(): Promise<void> {
    return this.#cluster.close();
  }

  /** Closes the client at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #scope<T>(bucket: Name, options: BucketOptions<T>, seen?: SeenContexts): Scope<T> {
    checkBucket(options);
    const {codec = codecs.json as Codec<T>, resolve} = options;
    return {cluster: this.#cluster, bucket, segment: this.#cluster.segment(bucket, "bucket"), codec, resolve, seen};
  }
}
