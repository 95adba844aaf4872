/** Data access for keys, items and strong keys: loads lists, and reads, writes and patches one value. No rendering. */
import {queryString, valuePath} from "./address.js";
import {LONG_TIMEOUT_MILLIS, RequestError, fetchJson, send} from "./api.js";
import {bytesToStore, deadlineOf, draftOf, jsonError, ttlQuery} from "./edit.js";
import {mergePatch} from "./patch.js";
import {hasPermission, redraw} from "./state.js";
import {formatCount, encodedNameOf} from "./text.js";
import {differingLines, firstDifference, displayText} from "./value.js";

const PAGE_SIZE = 100;
/** Longer values are not compared line by line. */
const MAX_COMPARED_CHARACTERS = 4 << 20;
const SIBLINGS_TYPE = "application/vnd.gramme.siblings+json";
const MERGE_PATCH_TYPE = "application/merge-patch+json";
const OPERATIONS_PATCH_TYPE = "application/vnd.gramme.patch+json";
const LOCK_TYPE = "application/vnd.gramme.lock";

/**
 * A value's metadata.
 * @typedef {object} ValueMetadata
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
 * @property {boolean} expanded whether to show it untruncated
 */

/** @typedef {import("./edit.js").Draft} Draft */
/** @typedef {ValueMetadata & SiblingContent} Sibling */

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
 * @property {string} statusKey the status key of this lookup; unique, so a slow response cannot affect the next lookup
 * @property {Entry[]} entries the keys or items loaded so far
 * @property {string} cursor
 * @property {boolean} hasItems whether a plain key shares its name with a collection
 * @property {boolean} merges whether the bucket holds documents
 * @property {string} operation the one selected in the patch form
 * @property {{body: string, id: string, sent: number} | null} unconfirmed the form's last patch, until it has succeeded
 * @property {Sibling[]} siblings
 * @property {{lines: Set<string>, offset: number}} difference how the siblings differ
 * @property {string} context
 * @property {{etag: string, version: string} | null} current of a strong key that exists
 * @property {LockDocument | null} lock if the strong key is a held lock
 * @property {ExplainDocument | null} replicas
 * @property {Draft | null} draft the value being edited
 * @property {string} warnedJson the type and text of the invalid JSON that the user was last warned about
 * @property {ValueMetadata} metadata the draft's metadata
 * @property {boolean} loaded
 */

/** @returns {ViewState} */
export const emptyViewState = () => ({
  path: "",
  statusKey: "",
  entries: [],
  cursor: "",
  hasItems: false,
  merges: false,
  operation: "inc",
  unconfirmed: null,
  siblings: [],
  difference: {lines: new Set(), offset: 0},
  context: "",
  current: null,
  lock: null,
  replicas: null,
  draft: null,
  warnedJson: "",
  metadata: {type: "", meta: {}},
  loaded: false,
});

/**
 * Requests one page of a bucket's list or of a collection.
 * @param {KeyView} view
 * @returns {Promise<{entries: any[], next?: string}>}
 */
async function fetchPage({bucket, key, collection, prefix, reverse, plain, cursor, strong, locks}) {
  if (strong) {
    const listed = await fetchJson(
      `v1/${locks ? "locks" : "strong"}/${bucket}${queryString({limit: PAGE_SIZE, prefix, cursor})}`,
    );
    return locks ? {entries: listed.locks, next: listed.next} : {entries: listed.keys, next: listed.cursor};
  }
  if (collection) {
    const path = `v1/items/${bucket}/${key}${queryString({limit: PAGE_SIZE, prefix, reverse, cursor})}`;
    const {items, next} = await fetchJson(path, {timeoutMillis: LONG_TIMEOUT_MILLIS});
    return {entries: items, next};
  }
  const listed = await fetchJson(`v1/kv/${bucket}${queryString({limit: PAGE_SIZE, prefix, items: !plain, cursor})}`);
  return {entries: listed.keys, next: listed.cursor};
}

/**
 * Loads the next hundred keys or items. A node limits its work per page, so this may take several requests.
 * @param {KeyView} view
 */
export async function loadEntries(view) {
  const targetCount = view.entries.length + PAGE_SIZE;
  const deadline = Date.now() + 3_000;
  do {
    const {entries, next} = await fetchPage(view);
    for (const entry of entries) {
      // Keep only the description of each value, because values may be megabytes.
      const siblings = (entry.siblings ?? []).map((/** @type {Summary} */ {contentType, size, lastModified}) => ({
        contentType,
        size,
        lastModified,
      }));
      const key = encodedNameOf(entry, view.locks ? "name" : "key");
      view.entries.push({key, sort: encodedNameOf(entry, "sort"), siblings, lock: view.locks ? entry : undefined});
    }
    view.cursor = encodeURIComponent(next ?? "");
    redraw();
  } while (view.cursor && view.entries.length < targetCount && Date.now() < deadline);
  view.loaded = true;
}

/**
 * Checks whether the collection that shares a plain key's name may have items. A cluster below feature level 4 has none.
 * @param {KeyView} view
 * @returns {Promise<boolean>}
 */
const hasItems = ({bucket, key}) =>
  fetchJson(`v1/items/${bucket}/${key}?limit=1&values=false`).then(
    (page) => page.items.length > 0 || "next" in page,
    () => false,
  );

/**
 * Fetches one sibling's raw bytes, because parsing its inline JSON would round large numbers.
 * @param {KeyView} view
 * @param {any} summary
 * @param {number} index
 * @returns {Promise<Sibling>}
 */
async function fetchSibling(view, summary, index) {
  // A document's tag changes with every patch, so a busy one is read again whole, with its context.
  const raw = await send(valuePath(view) + (view.merges ? "" : `?sibling=${summary.tag}`), {
    timeoutMillis: LONG_TIMEOUT_MILLIS,
  });
  view.context = (view.merges && raw.headers.get("Gramme-Context")) || view.context;
  return siblingFromResponse(raw, summary, index);
}

/**
 * @param {Response} raw a response with a raw value
 * @param {{tag: string, lastModified: string, contentType?: string, expires?: string}} summary
 * @param {number} index
 * @returns {Promise<Sibling>}
 */
async function siblingFromResponse(raw, summary, index) {
  const deadline = deadlineOf(raw.headers.get("Gramme-Ttl"), performance.now());
  /** @type {Record<string, string>} */
  const meta = {};
  raw.headers.forEach((text, header) => {
    if (header.toLowerCase().startsWith("gramme-meta-")) {
      meta[header] = text;
    }
  });
  const bytes = new Uint8Array(await raw.arrayBuffer());
  const type = summary.contentType ?? "";
  const text = displayText(bytes, type);
  return {
    tag: summary.tag,
    letter: String.fromCodePoint(65 + (index % 26)) + (index < 26 ? "" : Math.floor(index / 26) + 1),
    type,
    at: summary.lastModified,
    expires: summary.expires,
    deadline,
    bytes,
    text,
    draft: draftOf(bytes, type),
    meta,
    expanded: false,
  };
}

/** @param {Sibling[]} siblings */
function compareSiblings(siblings) {
  const texts = siblings.flatMap((sibling) => sibling.text ?? []);
  const characters = texts.reduce((sum, text) => sum + text.length, 0);
  const comparable = texts.length > 1 && texts.length === siblings.length && characters < MAX_COMPARED_CHARACTERS;
  return {
    lines: comparable ? differingLines(texts) : new Set([]),
    offset: siblings.length > 1 ? firstDifference(siblings.map((sibling) => sibling.text ?? sibling.bytes)) : 0,
  };
}

/** @param {KeyView} view @returns {Promise<ExplainDocument | null>} */
async function explain({bucket, key, sort, strong}) {
  return hasPermission("read")
    ? fetchJson(`v1/admin/explain/${bucket}/${key}${queryString({sort, strong})}`).catch(() => null)
    : null;
}

/** @param {unknown} error */
function nullIfAbsent(error) {
  if (error instanceof RequestError && error.type === "key-not-found") {
    return null;
  }
  throw error;
}

/** Reads a strong key's value, or its holder if it is a lock. @param {KeyView} view */
async function readStrong(view) {
  const raw = await send(valuePath(view), {timeoutMillis: LONG_TIMEOUT_MILLIS}).catch(nullIfAbsent);
  /** @param {string} name */
  const header = (name) => raw?.headers.get(name) ?? "";
  const isLock = header("Content-Type") === LOCK_TYPE;
  const lock = isLock ? await send(`v1/locks/${view.bucket}/${view.key}`).catch(nullIfAbsent) : null;
  const ttl = header("Gramme-Ttl");
  const summary = {
    tag: header("Gramme-Version"),
    lastModified: new Date(header("Last-Modified") || 0).toISOString(),
    contentType: header("Content-Type"),
    expires: ttl ? new Date(Date.now() + Number.parseInt(ttl, 10)).toISOString() : undefined,
  };
  view.siblings = raw && !isLock ? [await siblingFromResponse(raw, summary, 0)] : [];
  view.lock = (await lock?.json()) ?? null;
  const etag = (isLock ? lock : raw)?.headers.get("ETag");
  view.current = etag ? {etag, version: summary.tag} : null;
}

/** @param {KeyView} view */
export async function readKey(view) {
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
  view.merges ||= (await fetchJson(`v1/buckets/${view.bucket}`).catch(() => null))?.siblings === "merge";
  try {
    const response = await send(valuePath(view), {
      headers: {Accept: SIBLINGS_TYPE},
      timeoutMillis: LONG_TIMEOUT_MILLIS,
    });
    const body = await response.json();
    view.context = body.context;
    view.siblings = await Promise.all(
      body.siblings.map((/** @type {any} */ summary, /** @type {number} */ index) =>
        fetchSibling(view, summary, index),
      ),
    );
  } catch (error) {
    if (!(error instanceof RequestError) || error.type !== "key-not-found") {
      throw error;
    }
    view.siblings = [];
    view.context = error.context;
  }
  view.difference = compareSiblings(view.siblings);
  view.replicas = await replicas;
  view.hasItems = await items;
  view.loaded = true;
}

/**
 * Changes a strong key only if it still is as shown, and reads it again.
 * @param {KeyView} view
 * @param {string} path
 * @param {import("./api.js").RequestOptions} options
 */
async function compareAndSet(view, path, options) {
  /** @type {Record<string, string>} */
  const condition = view.current ? {"If-Match": view.current.etag} : {"If-None-Match": "*"};
  try {
    return await send(path, {...options, headers: {...options.headers, ...condition}});
  } catch (error) {
    if (!(error instanceof RequestError) || error.type !== "precondition-failed") {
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
 * @param {import("./api.js").RequestOptions} options
 */
async function sendWrite(view, path, options) {
  try {
    return await (view.strong ? compareAndSet(view, path, options) : send(path, options));
  } catch (error) {
    if (!view.merges || !(error instanceof RequestError) || error.type !== "conflict") {
      throw error;
    }
    await readKey(view);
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
 * @param {ValueMetadata} manner the metadata; its absolute expiry time is preserved
 * @param {string} [method] PATCH if the bytes are a patch
 */
export async function writeValue(view, bytes, {type, meta, deadline}, method = "PUT") {
  const headers = {...meta, ...(type && {"Content-Type": type}), ...(view.context && {"Gramme-Context": view.context})};
  const path = valuePath(view) + ttlQuery(deadline, performance.now());
  const body = /** @type {BodyInit} */ (bytes);
  const response = await sendWrite(view, path, {method, headers, body, timeoutMillis: LONG_TIMEOUT_MILLIS});
  const durable = Number.parseInt(response.headers.get("Gramme-Durable") ?? "", 10);
  view.draft = null;
  await readKey(view);
  redraw();
  if (view.strong) {
    return `Stored as version ${response.headers.get("Gramme-Version")}.`;
  }
  const siblingNote = view.siblings.length > 1 ? " Another client wrote concurrently: review the siblings." : "";
  return `Stored, durable on ${formatCount(durable, "node")}.${siblingNote}`;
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
  const metadata = {type: patch ? MERGE_PATCH_TYPE : "application/json", meta: {}, deadline: view.metadata.deadline};
  return writeValue(view, new TextEncoder().encode(patch ?? text), metadata, patch ? "PATCH" : "PUT");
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
  const isLate = Date.now() - patch.sent > RETRY_WINDOW_MILLIS;
  const repeat = isLate ? "late" : String(earlier !== null);
  const headers = {"Content-Type": OPERATIONS_PATCH_TYPE, "Idempotency-Key": patch.id, "Gramme-Repeat": repeat};
  // A late repeat is only ever confirmed, so the user's next attempt is a new patch.
  view.unconfirmed = isLate ? null : patch;
  await send(valuePath(view), {method: "PATCH", headers, body});
  view.unconfirmed = null;
  return readKey(view).then(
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
  if (error !== null && view.warnedJson !== `${type}\n${text}`) {
    view.warnedJson = `${type}\n${text}`;
    throw new Error(
      `Not stored yet: this is not valid JSON (${error}). Correct it, or press Store again to store it as it is.`,
    );
  }
  view.warnedJson = "";
  return writeValue(view, bytes, {...view.metadata, type});
}

/**
 * Deletes all siblings shown, or the version of a strong key that is shown.
 * @param {KeyView} view
 */
export async function deleteKey(view) {
  await sendWrite(view, valuePath(view), {
    method: "DELETE",
    headers: view.strong ? {} : {"Gramme-Context": view.context},
  });
  await readKey(view);
}

/**
 * Ends the lease that is shown. It is named by its token, because every renewal changes the ETag.
 * @param {KeyView} view
 * @param {LockDocument} lock
 */
export async function breakLock(view, {token}) {
  try {
    await send(`v1/locks/${view.bucket}/${view.key}${queryString({token})}`, {method: "DELETE"});
  } finally {
    await readKey(view);
  }
}
