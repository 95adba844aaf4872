/** Data access for keys, items and strong keys: loads lists, and reads, writes and patches one value. No rendering. */
import {query, valuePath} from "./address.js";
import {LONG_TIMEOUT_MILLIS, ApiError, json, send} from "./api.js";
import {bytesToStore, deadlineOf, draftOf, jsonError, ttlQuery} from "./edit.js";
import {mergePatch} from "./patch.js";
import {may, redraw} from "./state.js";
import {count, nameIn} from "./text.js";
import {differing, firstDifference, readable} from "./value.js";

const PAGE = 100;
/** Longer values are not compared line by line. */
const MAX_COMPARED_CHARACTERS = 4 << 20;
const SIBLINGS = "application/vnd.gramme.siblings+json";
const MERGE_PATCH = "application/merge-patch+json";
const OPERATIONS = "application/vnd.gramme.patch+json";
const LOCK = "application/vnd.gramme.lock";

/**
 * A value's metadata.
 * @typedef {object} Metadata
 * @property {string} type
 * @property {Record<string, string>} meta
 * @property {string} [expires] the expiry time
 * @property {number} [deadline] the expiry time on the clock of `performance.now()`, if a write must keep it
 */

/**
 * @typedef {object} SiblingContent
 * @property {string} tag
 * @property {string} letter its label on the page
 * @property {string} at when it was written
 * @property {Uint8Array} bytes
 * @property {string | null} text the formatted text; null if the value is binary
 * @property {Draft | null} draft null if the value cannot be edited
 * @property {boolean} whole whether to show it untruncated
 */

/** @typedef {import("./edit.js").Draft} Draft */
/** @typedef {Metadata & SiblingContent} Sibling */

/** @typedef {{contentType?: string, size: number, lastModified: string}} Summary */

/**
 * An entry of a list, with percent-encoded names.
 * @typedef {object} Entry
 * @property {string} key empty in a collection
 * @property {string} sort empty for a plain key
 * @property {Summary[]} siblings empty in a bucket's list
 * @property {LockDocument} [lock] in a list of locks
 */

/** The state of the keys page. @typedef {import("./address.js").Address & ViewState} KeyView */

/**
 * The data that has been loaded for an address.
 * @typedef {object} ViewState
 * @property {string} path
 * @property {string} place the status key of this lookup; unique, so a slow response cannot affect the next lookup
 * @property {Entry[]} entries the keys or items loaded so far
 * @property {string} cursor
 * @property {boolean} hasItems whether a plain key shares its name with a collection
 * @property {boolean} merges whether the bucket holds documents
 * @property {string} operation the one selected in the patch form
 * @property {{body: string, id: string, sent: number} | null} unconfirmed the form's last patch, until it has succeeded
 * @property {Sibling[]} siblings
 * @property {{lines: Set<string>, place: number}} difference how the siblings differ
 * @property {string} context
 * @property {{etag: string, version: string} | null} current of a strong key that exists
 * @property {LockDocument | null} lock if the strong key is a held lock
 * @property {ExplainDocument | null} replicas
 * @property {Draft | null} draft the value being edited
 * @property {string} warned the type and text of the invalid JSON that the user was last warned about
 * @property {Metadata} metadata the draft's metadata
 * @property {boolean} loaded
 */

/** @returns {ViewState} */
export const emptyViewState = () => ({
  path: "",
  place: "",
  entries: [],
  cursor: "",
  hasItems: false,
  merges: false,
  operation: "inc",
  unconfirmed: null,
  siblings: [],
  difference: {lines: new Set(), place: 0},
  context: "",
  current: null,
  lock: null,
  replicas: null,
  draft: null,
  warned: "",
  metadata: {type: "", meta: {}},
  loaded: false,
});

/**
 * Requests one page of a bucket's list or of a collection.
 * @param {KeyView} view
 * @returns {Promise<{found: any[], next?: string}>}
 */
async function page({bucket, key, collection, prefix, reverse, plain, cursor, strong, locks}) {
  if (strong) {
    const listed = await json(`v1/${locks ? "locks" : "strong"}/${bucket}${query({limit: PAGE, prefix, cursor})}`);
    return locks ? {found: listed.locks, next: listed.next} : {found: listed.keys, next: listed.cursor};
  }
  if (collection) {
    const path = `v1/items/${bucket}/${key}${query({limit: PAGE, prefix, reverse, cursor})}`;
    const {items, next} = await json(path, {timeoutMillis: LONG_TIMEOUT_MILLIS});
    return {found: items, next};
  }
  const listed = await json(`v1/kv/${bucket}${query({limit: PAGE, prefix, items: !plain, cursor})}`);
  return {found: listed.keys, next: listed.cursor};
}

/**
 * Loads the next hundred keys or items. A node limits its work per page, so this may take several requests.
 * @param {KeyView} view
 */
export async function list(view) {
  const until = view.entries.length + PAGE;
  const late = Date.now() + 3_000;
  do {
    const {found, next} = await page(view);
    for (const one of found) {
      // Keep only the description of each value, because values may be megabytes.
      const siblings = (one.siblings ?? []).map((/** @type {Summary} */ {contentType, size, lastModified}) => ({
        contentType,
        size,
        lastModified,
      }));
      const key = nameIn(one, view.locks ? "name" : "key");
      view.entries.push({key, sort: nameIn(one, "sort"), siblings, lock: view.locks ? one : undefined});
    }
    view.cursor = encodeURIComponent(next ?? "");
    redraw();
  } while (view.cursor && view.entries.length < until && Date.now() < late);
  view.loaded = true;
}

/**
 * Checks whether the collection that shares a plain key's name may have items. A cluster below feature level 4 has none.
 * @param {KeyView} view
 * @returns {Promise<boolean>}
 */
const hasItems = ({bucket, key}) =>
  json(`v1/items/${bucket}/${key}?limit=1&values=false`).then(
    (found) => found.items.length > 0 || "next" in found,
    () => false,
  );

/**
 * Fetches one sibling's raw bytes, because parsing its inline JSON would round large numbers.
 * @param {KeyView} view
 * @param {any} found
 * @param {number} place
 * @returns {Promise<Sibling>}
 */
async function sibling(view, found, place) {
  // A document's tag changes with every patch, so a busy one is read again whole, with its context.
  const raw = await send(valuePath(view) + (view.merges ? "" : `?sibling=${found.tag}`), {
    timeoutMillis: LONG_TIMEOUT_MILLIS,
  });
  view.context = (view.merges && raw.headers.get("Gramme-Context")) || view.context;
  return fromResponse(raw, found, place);
}

/**
 * @param {Response} raw a response with a raw value
 * @param {{tag: string, lastModified: string, contentType?: string, expires?: string}} found
 * @param {number} place
 * @returns {Promise<Sibling>}
 */
async function fromResponse(raw, found, place) {
  const deadline = deadlineOf(raw.headers.get("Gramme-Ttl"), performance.now());
  /** @type {Record<string, string>} */
  const meta = {};
  raw.headers.forEach((text, header) => {
    if (header.toLowerCase().startsWith("gramme-meta-")) {
      meta[header] = text;
    }
  });
  const bytes = new Uint8Array(await raw.arrayBuffer());
  const type = found.contentType ?? "";
  const text = readable(bytes, type);
  return {
    tag: found.tag,
    letter: String.fromCodePoint(65 + (place % 26)) + (place < 26 ? "" : Math.floor(place / 26) + 1),
    type,
    at: found.lastModified,
    expires: found.expires,
    deadline,
    bytes,
    text,
    draft: draftOf(bytes, type),
    meta,
    whole: false,
  };
}

/** @param {Sibling[]} siblings */
function difference(siblings) {
  const texts = siblings.flatMap((one) => one.text ?? []);
  const characters = texts.reduce((sum, text) => sum + text.length, 0);
  const comparable = texts.length > 1 && texts.length === siblings.length && characters < MAX_COMPARED_CHARACTERS;
  return {
    lines: comparable ? differing(texts) : new Set([]),
    place: siblings.length > 1 ? firstDifference(siblings.map((one) => one.text ?? one.bytes)) : 0,
  };
}

/** @param {KeyView} view @returns {Promise<ExplainDocument | null>} */
async function explain({bucket, key, sort, strong}) {
  return may("read") ? json(`v1/admin/explain/${bucket}/${key}${query({sort, strong})}`).catch(() => null) : null;
}

/** @param {unknown} error */
function nullIfAbsent(error) {
  if (error instanceof ApiError && error.type === "key-not-found") {
    return null;
  }
  throw error;
}

/** Reads a strong key's value, or its holder if it is a lock. @param {KeyView} view */
async function readStrong(view) {
  const raw = await send(valuePath(view), {timeoutMillis: LONG_TIMEOUT_MILLIS}).catch(nullIfAbsent);
  /** @param {string} name */
  const header = (name) => raw?.headers.get(name) ?? "";
  const isLock = header("Content-Type") === LOCK;
  const lock = isLock ? await send(`v1/locks/${view.bucket}/${view.key}`).catch(nullIfAbsent) : null;
  const ttl = header("Gramme-Ttl");
  const found = {
    tag: header("Gramme-Version"),
    lastModified: new Date(header("Last-Modified") || 0).toISOString(),
    contentType: header("Content-Type"),
    expires: ttl ? new Date(Date.now() + Number.parseInt(ttl, 10)).toISOString() : undefined,
  };
  view.siblings = raw && !isLock ? [await fromResponse(raw, found, 0)] : [];
  view.lock = (await lock?.json()) ?? null;
  const etag = (isLock ? lock : raw)?.headers.get("ETag");
  view.current = etag ? {etag, version: found.tag} : null;
}

/** @param {KeyView} view */
export async function read(view) {
  if (view.strong) {
    try {
      await readStrong(view);
    } finally {
      // A read may write, so the replicas are queried afterwards. They are shown even if it found no majority.
      view.replicas = await explain(view);
    }
    view.loaded = true;
    return;
  }
  const replicas = explain(view);
  const items = view.sort === "" && hasItems(view);
  view.merges ||= (await json(`v1/buckets/${view.bucket}`).catch(() => null))?.siblings === "merge";
  try {
    const answer = await send(valuePath(view), {headers: {Accept: SIBLINGS}, timeoutMillis: LONG_TIMEOUT_MILLIS});
    const found = await answer.json();
    view.context = found.context;
    view.siblings = await Promise.all(
      found.siblings.map((/** @type {any} */ one, /** @type {number} */ place) => sibling(view, one, place)),
    );
  } catch (error) {
    if (!(error instanceof ApiError) || error.type !== "key-not-found") {
      throw error;
    }
    view.siblings = [];
    view.context = error.context;
  }
  view.difference = difference(view.siblings);
  view.replicas = await replicas;
  view.hasItems = await items;
  view.loaded = true;
}

/**
 * Changes a strong key only if it still is as shown, and reads it again.
 * @param {KeyView} view
 * @param {string} path
 * @param {import("./api.js").Options} options
 */
async function compareAndSet(view, path, options) {
  /** @type {Record<string, string>} */
  const condition = view.current ? {"If-Match": view.current.etag} : {"If-None-Match": "*"};
  try {
    return await send(path, {...options, headers: {...options.headers, ...condition}});
  } catch (error) {
    if (!(error instanceof ApiError) || error.type !== "precondition-failed") {
      throw error;
    }
    await readStrong(view);
    throw new Error(
      "Nothing was changed: another client changed the key first. Review its current state, shown above.",
      {
        cause: error,
      },
    );
  }
}

/**
 * Sends a write. If it would overwrite increments that are not shown, the document is read again.
 * @param {KeyView} view
 * @param {string} path
 * @param {import("./api.js").Options} options
 */
async function change(view, path, options) {
  try {
    return await (view.strong ? compareAndSet(view, path, options) : send(path, options));
  } catch (error) {
    if (!view.merges || !(error instanceof ApiError) || error.type !== "conflict") {
      throw error;
    }
    await read(view);
    throw new Error("Nothing was changed: another client changed a counter first. Review the document, shown above.", {
      cause: error,
    });
  }
}

/**
 * Replaces all siblings shown. A concurrent write by another client is kept as a sibling; on a strong key, it makes
 * this write fail.
 * @param {KeyView} view
 * @param {Uint8Array} bytes
 * @param {Metadata} manner the metadata; its absolute expiry time is preserved
 * @param {string} [method] PATCH if the bytes are a patch
 */
export async function write(view, bytes, {type, meta, deadline}, method = "PUT") {
  const headers = {...meta, ...(type && {"Content-Type": type}), ...(view.context && {"Gramme-Context": view.context})};
  const path = valuePath(view) + ttlQuery(deadline, performance.now());
  const body = /** @type {BodyInit} */ (bytes);
  const answer = await change(view, path, {method, headers, body, timeoutMillis: LONG_TIMEOUT_MILLIS});
  const durable = Number.parseInt(answer.headers.get("Gramme-Durable") ?? "", 10);
  view.draft = null;
  await read(view);
  redraw();
  if (view.strong) {
    return `Stored as version ${answer.headers.get("Gramme-Version")}.`;
  }
  const siblingNote = view.siblings.length > 1 ? " Another client wrote concurrently: review the siblings." : "";
  return `Stored, durable on ${count(durable, "node")}.${siblingNote}`;
}

/**
 * Sends only the fields that the user changed, so that concurrent changes to the others are kept. A new document, and a
 * change that a merge patch cannot express, is stored whole.
 * @param {KeyView} view
 * @param {Draft} draft
 * @param {string} text
 */
export async function writeDocument(view, draft, text) {
  const patch = view.siblings.length > 0 ? mergePatch(draft.text, text) : null;
  if (patch === "") {
    view.draft = null;
    return "Nothing was changed.";
  }
  const metadata = {type: patch ? MERGE_PATCH : "application/json", meta: {}, deadline: view.metadata.deadline};
  return write(view, new TextEncoder().encode(patch ?? text), metadata, patch ? "PATCH" : "PUT");
}

const RETRY_WINDOW_MILLIS = 50_000;

/**
 * Applies a patch. If the user repeats one that has failed, it keeps its request id, so that it counts once.
 * @param {KeyView} view
 * @param {string} body
 */
export async function applyPatch(view, body) {
  const earlier = view.unconfirmed?.body === body ? view.unconfirmed : null;
  const patch = earlier ?? {body, id: crypto.getRandomValues(new Uint32Array(4)).join("-"), sent: Date.now()};
  const late = Date.now() - patch.sent > RETRY_WINDOW_MILLIS;
  const repeat = late ? "late" : String(earlier !== null);
  const headers = {"Content-Type": OPERATIONS, "Idempotency-Key": patch.id, "Gramme-Repeat": repeat};
  // A late repeat is only ever confirmed, so the user's next attempt is a new patch.
  view.unconfirmed = late ? null : patch;
  await send(valuePath(view), {method: "PATCH", headers, body});
  view.unconfirmed = null;
  return read(view).then(
    () => "Applied.",
    () => "Applied, but the document could not be read afterwards.",
  );
}

/**
 * Stores the editor's text. Invalid JSON is stored only if the user submits it again after a warning.
 * @param {KeyView} view
 * @param {Draft} draft
 * @param {string} text
 * @param {string} type
 */
export async function writeEdited(view, draft, text, type) {
  const bytes = bytesToStore(draft, text, type);
  const error = jsonError(text, type);
  if (error !== null && view.warned !== `${type}\n${text}`) {
    view.warned = `${type}\n${text}`;
    throw new Error(
      `Not stored yet: this is not valid JSON (${error}). Correct it, or press Store again to store it as it is.`,
    );
  }
  view.warned = "";
  return write(view, bytes, {...view.metadata, type});
}

/**
 * Deletes all siblings shown, or the version of a strong key that is shown.
 * @param {KeyView} view
 */
export async function remove(view) {
  await change(view, valuePath(view), {method: "DELETE", headers: view.strong ? {} : {"Gramme-Context": view.context}});
  await read(view);
}

/**
 * Ends the lease that is shown. It is named by its token, because every renewal changes the ETag.
 * @param {KeyView} view
 * @param {LockDocument} lock
 */
export async function breakLock(view, {token}) {
  try {
    await send(`v1/locks/${view.bucket}/${view.key}${query({token})}`, {method: "DELETE"});
  } finally {
    await read(view);
  }
}
