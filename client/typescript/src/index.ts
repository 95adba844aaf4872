// The public API. "Rule N" in the sources refers to docs/reference/client-rules.md.
export {Gramme, type Health, type Session} from "./client.js";
export {codecs, type Codec} from "./codecs.js";
export {GrammeError, type Failure, type Outcome} from "./errors.js";
export {parseJson, stringifyJson} from "./json.js";
export {path} from "./patch.js";
export {sortKeys} from "./sort-keys.js";

export type {BatchResults, Operation} from "./batch.js";
export type {Bucket, BucketSettings} from "./bucket.js";
export type {Name} from "./bytes.js";
export type {Collection, Item, RangeOptions, SortRange} from "./collection.js";
export type {BucketOptions, Entry, KeyedEntry} from "./entries.js";
export type {ChangePage, FeedOptions, KeyChange} from "./feed.js";
export type {
  DeleteOptions,
  KeyOperations,
  Keyspace,
  PatchOptions,
  PutOptions,
  UpdateOptions,
  Written,
} from "./keyspace.js";
export type {Lease} from "./lease.js";
export type {LockOptions} from "./lock.js";
export type {Report, Span, Tracer} from "./observer.js";
export type {
  CallOptions,
  Conditions,
  GrammeOptions,
  InBatch,
  ListOptions,
  PageOptions,
  ReadOptions,
  Regions,
  TlsOptions,
  ValueOptions,
  WriteOptions,
} from "./options.js";
export type {Count, Page, Pages} from "./pages.js";
export type {Patch, Scalar} from "./patch.js";
export type {FindOptions, Index, IndexOptions, IndexStatus, Row} from "./secondary-index.js";
export type {AddOptions, StrongBucket, StrongEntry, StrongOperations, StrongOptions, StrongWritten} from "./strong.js";
export type {Updater} from "./update.js";
export type {FollowOptions} from "./watch.js";
