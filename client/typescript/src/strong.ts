import {CALL, only, toInt64} from "./arguments.js";
import {membersOf, type Operation, type WireResult} from "./batch.js";
import {decodeUtf8, toBase64, type Name} from "./bytes.js";
import {Change} from "./change.js";
import {keepDigits} from "./codecs.js";
import {keyOf, storedInJson, storedInReply, withDecoded, type Stored} from "./entries.js";
import type {Scope} from "./keyspace.js";
import {writeFields} from "./options.js";
import type {CallOptions, Conditions, Fields, InBatch, ListOptions, ValueOptions} from "./options.js";
import {paged, type Pages} from "./pages.js";
import {request, type Call, type Reply} from "./request.js";
import {remainingTtl, update, type Updater} from "./update.js";
import {watch, type FollowOptions} from "./watch.js";

/** The state of a strong key. An absent key has neither a value nor a version. */
export interface StrongEntry<T> {
  value: T | undefined;
  /** Grows with every change. */
  version: bigint | undefined;
  /** The condition `ifMatch` for this state. An absent key needs `ifAbsent` instead. */
  etag: string | undefined;
  metadata: Record<string, string>;
}

/** The result of a put of a strong key. */
export interface StrongWritten {
  version: bigint;
  etag: string;
}

/** The options of every change of a strong key. */
export interface StrongOptions extends CallOptions, Conditions {
  /** A lease's token. The change fails with `fenced` if the key has accepted a higher one. */
  fence?: bigint;
}

/** The options of an add. `ttlMs` applies only if it creates the key. */
export type AddOptions = StrongOptions & Pick<ValueOptions, "ttlMs">;

/** Creates the operations of a batch. They work like the methods of the same names. */
export interface StrongOperations<T> {
  get(key: Name): Operation<StrongEntry<T>>;
  put(key: Name, value: T, options?: InBatch<StrongOptions & ValueOptions>): Operation<StrongWritten>;
  delete(key: Name, options?: InBatch<StrongOptions>): Operation<undefined>;
  add(key: Name, amount: bigint | number, options?: InBatch<AddOptions>): Operation<bigint>;
}

const DELETE = "ifMatch ifAbsent fence";
const ADD = `${DELETE} ttlMs`;
const PUT = `${ADD} contentType metadata`;
const check = {
  get: only("settle", CALL),
  put: only(PUT, CALL),
  delete: only(DELETE, CALL),
  add: only(ADD, CALL),
  update: only("ttlMs fence", CALL),
  watch: only("signal onRetry"),
  keys: only("prefix pageSize cursor", CALL),
};
const checkInBatch = {put: only(PUT), delete: only(DELETE), add: only(ADD)};

/** The strong keys of a bucket, which are linearizable and independent of its plain keys. */
export class StrongBucket<T> {
  readonly #scope: Scope<T>;

  /** @internal */
  constructor(scope: Scope<T>) {
    this.#scope = scope;
  }

  /** Reads a key. With `settle`, no earlier write with an unknown outcome that has reached an owner can appear later. */
  async get(key: Name, options: CallOptions & {settle?: boolean} = {}): Promise<StrongEntry<T>> {
    check.get(options);
    return this.#entryIn(key, await this.#scope.cluster.send(this.#readCall(key, options.settle), options));
  }

  /** Stores a value. A condition that does not hold fails with `precondition-failed`. */
  async put(key: Name, value: T, options: StrongOptions & ValueOptions = {}): Promise<StrongWritten> {
    check.put(options);
    const {codec} = this.#scope;
    const call = request("PUT", this.#path(key), fieldsOf(options, codec.contentType), codec.encode(value));
    const {headers} = await this.#change(call, options);
    return written({version: headers["gramme-version"], etag: headers.etag});
  }

  /** Deletes a key. Deleting an absent key succeeds. */
  async delete(key: Name, options: StrongOptions = {}): Promise<void> {
    check.delete(options);
    await this.#change(request("DELETE", this.#path(key), fieldsOf(options)), options);
  }

  /** Adds to a 64-bit integer atomically, and returns the sum. An absent key counts as 0. */
  async add(key: Name, amount: bigint | number, options: AddOptions = {}): Promise<bigint> {
    check.add(options);
    const fields = {add: String(toInt64(amount, "the amount")), ...fieldsOf(options)};
    const reply = await this.#change(request("POST", this.#path(key), fields), options);
    return BigInt(decodeUtf8(reply.body));
  }

  /** Applies the function atomically, by compare-and-set, and returns the new value. Metadata and expiry time stay. */
  async update(key: Name, updater: Updater<T>, options: Omit<AddOptions, keyof Conditions> = {}): Promise<T> {
    check.update(options);
    const read = async () => {
      const reply = await this.#scope.cluster.send(this.#readCall(key), options);
      const ttlMs = remainingTtl(reply);
      const {value, etag, metadata} = this.#entryIn(key, reply);
      const kept =
        reply.status === 404 ? {ifAbsent: true} : {ifMatch: etag, metadata, contentType: reply.headers["content-type"]};
      const exact = (changed: T) => keepDigits(this.#scope.codec, storedInReply(reply).values, changed);
      const write = (changed: T) =>
        this.put(key, exact(changed), {...options, ...kept, ttlMs: options.ttlMs ?? ttlMs()});
      return {value, write};
    };
    return update(this.#scope.cluster, this.#readCall(key).target, read, updater, options);
  }

  /** Yields the current state, and then the state after each change. Quick changes may coalesce. */
  async *watch(key: Name, options: FollowOptions = {}): AsyncGenerator<StrongEntry<T>, void> {
    check.watch(options);
    for await (const reply of watch(this.#scope.cluster, () => this.#readCall(key), options)) {
      yield this.#entryIn(key, reply);
    }
  }

  /** Iterates over the strong keys and held locks, in no order. The list is not linearizable. */
  keys(options: ListOptions = {}): Pages<Name> {
    check.keys(options);
    const fields = {prefix: options.prefix, partial: "fail"};
    return paged(
      this.#scope.cluster,
      {path: `/v1/strong/${this.#scope.segment}`, fields, member: "keys"},
      options,
      keyOf,
    );
  }

  /** Creates operations for `Gramme.batch`. */
  get op(): StrongOperations<T> {
    const {bucket, codec} = this.#scope;
    const operation = <R>(key: Name, fields: Fields, convert: (result: WireResult) => R): Operation<R> => ({
      path: this.#path(key),
      kind: fields.op === "get" ? "read" : "strong",
      members: membersOf({bucket, key}, {...fields, strong: true}),
      decode: convert,
    });
    return {
      get: (key) => operation(key, {op: "get"}, (result) => this.#entry(key, storedInJson(result), result.version)),
      put(key, value, options = {}) {
        checkInBatch.put(options);
        const base64 = toBase64(codec.encode(value));
        return operation(key, {op: "put", ...fieldsOf(options, codec.contentType), base64}, written);
      },
      delete(key, options = {}) {
        checkInBatch.delete(options);
        return operation(key, {op: "delete", ...fieldsOf(options)}, () => undefined);
      },
      add(key, amount, options = {}) {
        checkInBatch.add(options);
        const fields = {op: "add", amount: String(toInt64(amount, "the amount")), ...fieldsOf(options)};
        return operation(key, fields, ({sum}) => BigInt(sum as string));
      },
    };
  }

  #path(key: Name): string {
    return `/v1/strong/${this.#scope.segment}/${this.#scope.cluster.segment(key, "key")}`;
  }

  #readCall(key: Name, settle?: boolean): Call {
    return {...request("GET", this.#path(key), {settle}), accepts: ["key-not-found"]};
  }

  #change(call: Call, options: CallOptions): Promise<Reply> {
    call.change = new Change("strong");
    return this.#scope.cluster.send(call, options);
  }

  #entryIn(key: Name, reply: Reply): StrongEntry<T> {
    return this.#entry(key, storedInReply(reply), reply.headers["gramme-version"]);
  }

  #entry(key: Name, {values: [bytes], etag, metadata}: Stored, version: string | undefined): StrongEntry<T> {
    const entry = {version: bytes && BigInt(version as string), etag, metadata};
    return withDecoded(entry, "value", {key}, () => bytes && this.#scope.codec.decode(bytes));
  }
}

function fieldsOf(options: StrongOptions & ValueOptions, contentType?: string): Fields {
  const fields = writeFields(options);
  fields.contentType ??= contentType;
  fields.fence = options.fence === undefined ? undefined : String(toInt64(options.fence, "fence"));
  return fields;
}

function written({version, etag}: {version?: string; etag?: string}): StrongWritten {
  return {version: BigInt(version as string), etag: etag as string};
}
