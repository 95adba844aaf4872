import {CALL, only} from "./arguments.js";
import {membersOf, type Operation, type WireResult} from "./batch.js";
import {encodeUtf8, toBase64, type Name} from "./bytes.js";
import {Change} from "./change.js";
import type {Cluster} from "./cluster.js";
import {codecs, keepDigits, type Codec} from "./codecs.js";
import {
  storedInJson,
  storedInReply,
  toEntry,
  type BucketOptions,
  type Entry,
  type Names,
  type Stored,
} from "./entries.js";
import {writeFields} from "./options.js";
import type {Conditions, Fields, InBatch, ReadOptions, ValueOptions, WriteOptions} from "./options.js";
import {difference, encodePatch, type Patch} from "./patch.js";
import {jsonOf, request, type Call, type Reply} from "./request.js";
import type {SeenContexts} from "./session.js";
import {remainingTtl, update, type Updater, type UpdateStep} from "./update.js";
import {watch, type FollowOptions} from "./watch.js";

/** The options of a put. */
export interface PutOptions extends WriteOptions, Conditions, ValueOptions {
  /** The context of the values to replace. Without it, the value becomes a sibling, if the bucket keeps siblings. */
  context?: string;
  /** Fails with `conflict` instead of leaving siblings. */
  rejectSiblings?: boolean;
}

/** The options of a delete, which needs `context` or `force`. */
export interface DeleteOptions extends WriteOptions, Pick<Conditions, "ifMatch"> {
  /** The context of the values to delete. */
  context?: string;
  /** Deletes the values that a read would return. */
  force?: boolean;
}

/** The options of a patch. */
export interface PatchOptions extends WriteOptions, Conditions {
  /** Limits removals and replacements to the changes that this context covers. */
  context?: string;
  /** Applies if the patch creates the document or has `renew`. */
  ttlMs?: number;
}

/** The options of an update. Without `ttlMs`, the value keeps its expiry time. */
export type UpdateOptions = WriteOptions & Pick<PutOptions, "ttlMs" | "rejectSiblings">;

/** The result of a write. */
export interface Written {
  /** The context for the next write of this key. */
  context: string | undefined;
  etag: string | undefined;
}

/** Creates the operations of a batch. They work like the methods of the same names. */
export interface KeyOperations<T, K> {
  get(key: K, options?: InBatch<ReadOptions>): Operation<Entry<T>>;
  put(key: K, value: T, options?: InBatch<PutOptions>): Operation<Written>;
  delete(key: K, options: InBatch<DeleteOptions>): Operation<Written>;
  /** Uses a request id, which suits up to 11 writes per second to one document. */
  patch(key: K, patch: Patch, options?: InBatch<PatchOptions>): Operation<Written>;
}

/** The state that a bucket shares with its collections and indexes. */
export interface Scope<T> {
  cluster: Cluster;
  bucket: Name;
  /** The bucket as a path segment. */
  segment: string;
  codec: Codec<T>;
  resolve: BucketOptions<T>["resolve"];
  seen: SeenContexts | undefined;
}

/** The route of one key or item, and its names for a batch. */
export interface Address {
  path: string;
  names: Names & {bucket: Name};
}

const WRITE = "w pw regions";
const PUT = `${WRITE} context rejectSiblings ifMatch ifAbsent ttlMs contentType metadata`;
const DELETE = `${WRITE} context force ifMatch`;
const PATCH = `${WRITE} context ifMatch ifAbsent ttlMs`;
const check = {
  get: only("r pr regions consistent", CALL),
  put: only(PUT, CALL),
  delete: only(DELETE, CALL),
  patch: only(PATCH, CALL),
  update: only(WRITE, "ttlMs rejectSiblings", CALL),
  watch: only("signal onRetry"),
};
const checkInBatch = {get: only("r regions"), put: only(PUT), delete: only(DELETE), patch: only(PATCH)};
const ABSENCE = ["key-not-found"];

/** The operations on single values, which buckets and collections share. `K` is the type of a key or sort key. */
export class Keyspace<T, K> {
  readonly #scope: Scope<T>;
  readonly #address: (key: K) => Address;

  /** @internal */
  constructor(scope: Scope<T>, address: (key: K) => Address) {
    this.#scope = scope;
    this.#address = address;
  }

  /** Reads a value, which is undefined for an absent key. Siblings are an error unless the bucket has a resolver. */
  async get(key: K, options: ReadOptions = {}): Promise<Entry<T>> {
    check.get(options);
    const address = this.#address(key);
    const stored = storedInReply(await this.#read(address, options));
    const entry = this.#entry(address, stored);
    return stored.values.length > 1 ? {...entry, value: entry.value} : entry;
  }

  /** Reads all concurrent values without resolving them. */
  async siblings(key: K, options: ReadOptions = {}): Promise<Entry<T>> {
    check.get(options);
    const address = this.#address(key);
    return this.#entry(address, storedInReply(await this.#read(address, options)));
  }

  /** Stores a value, or replaces a document. */
  async put(key: K, value: T, options: PutOptions = {}): Promise<Written> {
    check.put(options);
    const {path} = this.#address(key);
    return written(await this.#write(path, this.#putCall(path, value, options), options));
  }

  /** Deletes the values that the context covers. */
  async delete(key: K, options: DeleteOptions): Promise<Written> {
    const {path} = this.#address(key);
    const call = request("DELETE", path, deleteFields(options, check.delete));
    return written(await this.#write(path, call, options));
  }

  /** Changes fields, counters and sets of a document, or creates it. The bucket must have `siblings: "merge"`. */
  async patch(key: K, patch: Patch, options: PatchOptions = {}): Promise<Written> {
    check.patch(options);
    return written(await this.#patch(this.#address(key).path, patch, options));
  }

  /**
   * Like `patch`, but returns the document, and so needs the read permission too. The result may include concurrent
   * patches, so a counter is not a source of unique numbers.
   */
  async patchAndGet(key: K, patch: Patch, options: PatchOptions = {}): Promise<Entry<T>> {
    check.patch(options);
    const address = this.#address(key);
    return this.#entry(address, storedInReply(await this.#patch(address.path, patch, options, {returnsBody: true})));
  }

  /**
   * Reads the value, applies the function and writes its result, which it returns. If another write comes between, it
   * starts again. The metadata and the expiry time stay. Of a document, only the changed fields are written. During a
   * failure, concurrent updates of a plain key can still leave siblings, or in an `lww` bucket overwrite each other.
   */
  async update(key: K, updater: Updater<T>, options: UpdateOptions = {}): Promise<T> {
    check.update(options);
    const address = this.#address(key);
    return update(this.#scope.cluster, address.path, () => this.#readForUpdate(address, options), updater, options);
  }

  /** Yields the current state, and then the state after each change. Quick changes may coalesce. */
  async *watch(key: K, options: FollowOptions = {}): AsyncGenerator<Entry<T>, void> {
    check.watch(options);
    const address = this.#address(key);
    let call: Call | undefined;
    for await (const reply of watch(this.#scope.cluster, () => (call = this.#readCall(address, {})), options)) {
      this.#scope.seen?.onResponse(address.path, call?.headers["gramme-read-after"], reply.headers["gramme-context"]);
      yield this.#entry(address, storedInReply(reply));
    }
  }

  /** Creates operations for `Gramme.batch`. */
  get op(): KeyOperations<T, K> {
    const {codec, seen} = this.#scope;
    const write = (key: K, fields: Fields, patch = ""): Operation<Written> => {
      const {path, names} = this.#address(key);
      const decode = ({context, etag}: WireResult) => {
        seen?.onResponse(path, fields.context as string | undefined, context);
        return {context, etag};
      };
      return {path, kind: "plain", members: membersOf(names, fields) + patch, decode};
    };
    return {
      get: (key, options = {}) => {
        checkInBatch.get(options);
        const address = this.#address(key);
        const readAfter = seen?.readAfter(address.path);
        const decode = (result: WireResult) => {
          seen?.onResponse(address.path, readAfter, result.context);
          return this.#entry(address, storedInJson(result));
        };
        return {
          path: address.path,
          kind: "read",
          // The session may write the key between the creation of the operation and its batch.
          get members() {
            return membersOf(address.names, {op: "get", ...options, readAfter: seen?.readAfter(address.path)});
          },
          decode,
        };
      },
      put(key, value, options = {}) {
        checkInBatch.put(options);
        const base64 = toBase64(codec.encode(value));
        return write(key, {op: "put", ...fieldsOf(options, codec.contentType), base64});
      },
      delete: (key, options) => write(key, {op: "delete", ...deleteFields(options, checkInBatch.delete)}),
      patch(key, patch, options = {}) {
        checkInBatch.patch(options);
        return write(key, {op: "patch", ...fieldsOf(options)}, `,"patch":${encodePatch(patch)}`);
      },
    };
  }

  #entry(address: Address, stored: Stored): Entry<T> {
    return toEntry(stored, address.names, this.#scope.codec, this.#scope.resolve);
  }

  #readCall({path}: Address, {r, pr, regions, consistent}: ReadOptions): Call {
    const readAfter = this.#scope.seen?.readAfter(path);
    const call = request("GET", path, {r, pr, regions, consistent, readAfter, encoding: "base64"});
    call.accepts = ABSENCE;
    return call;
  }

  async #read(address: Address, options: ReadOptions): Promise<Reply> {
    const call = this.#readCall(address, options);
    const reply = await this.#scope.cluster.send(call, options);
    this.#scope.seen?.onResponse(address.path, call.headers["gramme-read-after"], reply.headers["gramme-context"]);
    return reply;
  }

  #putCall(path: string, value: T, options: PutOptions): Call {
    const {codec} = this.#scope;
    return request("PUT", path, fieldsOf(options, codec.contentType), codec.encode(value));
  }

  #patch(
    path: string,
    patch: Patch,
    options: PatchOptions,
    {returnsBody = false, isUpdate = false} = {},
  ): Promise<Reply> {
    const fields = {...fieldsOf(options, "application/vnd.gramme.patch+json"), returnbody: returnsBody || undefined};
    const call = request("PATCH", path, fields, encodeUtf8(encodePatch(patch)));
    const send = (change: Change) => this.#write(path, call, options, isUpdate ? this.#ofUpdate(change) : change);
    return this.#scope.cluster.senders?.use(path, send) ?? send(new Change("plain"));
  }

  async #write(path: string, call: Call, options: PatchOptions, change = new Change("plain")): Promise<Reply> {
    call.change = change;
    const reply = await this.#scope.cluster.send(call, options);
    this.#scope.seen?.onResponse(path, options.context, reply.headers["gramme-context"]);
    return reply;
  }

  #ofUpdate(change = new Change("plain")): Change {
    change.hasNoCopies = this.#scope.cluster.senders !== undefined;
    return change;
  }

  async #readForUpdate(address: Address, options: UpdateOptions): Promise<UpdateStep<T>> {
    const {signal, timeoutMs, regions} = options;
    const reply = await this.#read(address, {signal, timeoutMs, regions});
    const stored = storedInReply(reply);
    const {value} = this.#entry(address, stored);
    const writes =
      reply.headers["gramme-document"] === undefined
        ? this.#valueWrites(address.path, stored, remainingTtl(reply), options)
        : {write: this.#documentWrite(address.path, stored, value, options)};
    return {value, ...writes};
  }

  #valueWrites(
    path: string,
    stored: Stored,
    ttlMs: () => number | undefined,
    options: UpdateOptions,
  ): Omit<UpdateStep<T>, "value"> {
    const {cluster, codec, segment} = this.#scope;
    const {values, context, contentType, metadata, etag} = stored;
    const inherited = {...options, context, contentType, metadata};
    const change = this.#ofUpdate();
    let call: Call;
    return {
      write: (changed) => {
        const condition = values.length === 0 ? {ifAbsent: true} : {ifMatch: etag};
        const exact = keepDigits(codec, values, changed);
        call = this.#putCall(path, exact, {...inherited, ...condition, ttlMs: options.ttlMs ?? ttlMs()});
        return this.#write(path, call, inherited, change);
      },
      writeSibling: async (refusal) => {
        const settings = await cluster
          .send({...request("GET", `/v1/buckets/${segment}`), isUntimed: true}, options)
          .then(jsonOf)
          .catch(() => Promise.reject(refusal));
        if ((settings as {siblings?: unknown}).siblings === "lww") {
          throw refusal;
        }
        if (values.length > 0) {
          call.headers["if-match"] = "*";
        }
        delete call.headers["if-none-match"];
        return this.#write(path, call, inherited, change);
      },
    };
  }

  #documentWrite(path: string, stored: Stored, value: T | undefined, options: UpdateOptions): UpdateStep<T>["write"] {
    const {codec} = this.#scope;
    // The condition takes the place of rejectSiblings.
    const conditional = {...options, rejectSiblings: undefined};
    if (value === undefined) {
      return (created) =>
        this.#write(path, this.#putCall(path, created, {...conditional, ifAbsent: true}), options, this.#ofUpdate());
    }
    // Both sides pass through the codec, so fields that it does not know are no difference.
    const exact = (document: T) => keepDigits(codec, stored.values, document);
    const asJson = (document: T) => exact(codecs.json.decode(codec.encode(exact(document))) as T);
    const [original, before] = [codecs.json.decode(stored.values[0] as Uint8Array), asJson(value)];
    return async (changed) => {
      const patch = {
        ...difference(original, before, asJson(changed)),
        ...(options.ttlMs !== undefined && {renew: true}),
      };
      if (Object.keys(patch).length > 0) {
        await this.#patch(path, patch, {...conditional, ifMatch: stored.etag}, {isUpdate: true});
      }
    };
  }
}

function written({headers}: Reply): Written {
  return {context: headers["gramme-context"], etag: headers.etag};
}

function fieldsOf(options: PutOptions, contentType?: string): Fields {
  const fields = writeFields(options);
  fields.contentType ??= contentType;
  fields.context = options.context;
  fields.w = options.w;
  fields.pw = options.pw;
  fields.regions = options.regions;
  fields.siblings = options.rejectSiblings ? "reject" : undefined;
  return fields;
}

function deleteFields(options: DeleteOptions | undefined, checkNames: (options: object) => void): Fields {
  checkNames(options ?? {});
  if (!options?.context && !options?.force) {
    throw new TypeError("a delete needs the context of a read, or force: true to delete the current values");
  }
  return {...fieldsOf(options), force: options.force || undefined};
}
