/** Data access for keys, items and strong keys: loads lists, and reads, writes and patches one value. No rendering. */
import {query, valuePath} from "./address.js";
import {LONG, Refusal, json, send} from "./api.js";
import {bytesToStore, deadlineOf, draftOf, jsonError, ttlQuery} from "./edit.js";
import {mergePatch} from "./patch.js";
import {may, redraw} from "./state.js";
import {count, nameIn} from "./text.js";
import {differing, parting, readable} from "./value.js";

const PAGE = 100;
/** Longer values are not compared line by line. */
const MOST_COMPARED = 4 << 20;
const SIBLINGS = "application/vnd.gramme.siblings+json";
const MERGE_PATCH = "application/merge-patch+json";
const OPERATIONS = "application/vnd.gramme.patch+json";
const LOCK = "application/vnd.gramme.lock";

/**
 * A value's metadata.
 * @typedef {object} Manner
 * @property {string} type
 * @property {Record<string, string>} meta
 * @property {string} [expires] the expiry time
 * @property {number} [deadline] the expiry time on the clock of `performance.now()`, if a write must keep it
 */

/**
 * @typedef {object} Found
 * @property {string} tag
 * @property {string} letter its label on the page
 * @property {string} at when it was written
 * @property {Uint8Array} bytes
 * @property {string | null} text the formatted text; null if the value is binary
 * @property {Draft | null} draft null if the value cannot be edited
 * @property {boolean} whole whether to show it untruncated
 */

/** @typedef {import("./edit.js").Draft} Draft */
/** @typedef {Manner & Found} Sibling */

/** @typedef {{contentType?: string, size: number, lastModified: string}} Summary */

/**
 * An entry of a list, with percent-encoded names.
 * @typedef {object} Entry
 * @property {string} key empty in a collection
 * @property {string} sort empty for a plain key
 * @property {Summary[]} siblings empty in a bucket's list
 * @property {LockDocument} [lock] in a list of locks
 */

/** The state of the keys page. @typedef {import("./address.js").Address & Loaded} Sight */

/**
 * The data that has been loaded for an address.
 * @typedef {object} Loaded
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
 * @property {Manner} manner the draft's metadata
 * @property {boolean} loaded
 */

/** @returns {Loaded} */
export const nothing = () => ({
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
  manner: {type: "", meta: {}},
  loaded: false,
});

/**
 * Requests one page of a bucket's list or of a collection.
 * @param {Sight} now
 * @returns {Promise<{found: any[], next?: string}>}
 */
async function page({bucket, key, collection, prefix, reverse, plain, cursor, strong, locks}) {
  if (strong) {
    const listed = await json(`v1/${locks ? "locks" : "strong"}/${bucket}${query({limit: PAGE, prefix, cursor})}`);
    return locks ? {found: listed.locks, next: listed.next} : {found: listed.keys, next: listed.cursor};
  }
  if (collection) {
    const path = `v1/items/${bucket}/${key}${query({limit: PAGE, prefix, reverse, cursor})}`;
    const {items, next} = await json(path, {patience: LONG});
    return {found: items, next};
  }
  const listed = await json(`v1/kv/${bucket}${query({limit: PAGE, prefix, items: !plain, cursor})}`);
  return {found: listed.keys, next: listed.cursor};
}

/**
 * Loads the next hundred keys or items. A node limits its work per page, so this may take several requests.
 * @param {Sight} now
 */
export async function list(now) {
  const until = now.entries.length + PAGE;
  const late = Date.now() + 3_000;
  do {
    const {found, next} = await page(now);
    for (const one of found) {
      // Keep only the description of each value, because values may be megabytes.
      const siblings = (one.siblings ?? []).map((/** @type {Summary} */ {contentType, size, lastModified}) => ({
        contentType,
        size,
        lastModified,
      }));
      const key = nameIn(one, now.locks ? "name" : "key");
      now.entries.push({key, sort: nameIn(one, "sort"), siblings, lock: now.locks ? one : undefined});
    }
    now.cursor = encodeURIComponent(next ?? "");
    redraw();
  } while (now.cursor && now.entries.length < until && Date.now() < late);
  now.loaded = true;
}

/**
 * Checks whether the collection that shares a plain key's name may have items. A cluster below feature level 4 has none.
 * @param {Sight} now
 * @returns {Promise<boolean>}
 */
const hasItems = ({bucket, key}) =>
  json(`v1/items/${bucket}/${key}?limit=1&values=false`).then(
    (found) => found.items.length > 0 || "next" in found,
    () => false,
  );

/**
 * Fetches one sibling's raw bytes, because parsing its inline JSON would round large numbers.
 * @param {Sight} now
 * @param {any} found
 * @param {number} place
 * @returns {Promise<Sibling>}
 */
async function sibling(now, found, place) {
  // A document's tag changes with every patch, so a busy one is read again whole, with its context.
  const raw = await send(valuePath(now) + (now.merges ? "" : `?sibling=${found.tag}`), {patience: LONG});
  now.context = (now.merges && raw.headers.get("Gramme-Context")) || now.context;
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
  const letters = texts.reduce((sum, text) => sum + text.length, 0);
  const comparable = texts.length > 1 && texts.length === siblings.length && letters < MOST_COMPARED;
  return {
    lines: comparable ? differing(texts) : new Set([]),
    place: siblings.length > 1 ? parting(siblings.map((one) => one.text ?? one.bytes)) : 0,
  };
}

/** @param {Sight} now @returns {Promise<ExplainDocument | null>} */
async function explain({bucket, key, sort, strong}) {
  return may("read") ? json(`v1/admin/explain/${bucket}/${key}${query({sort, strong})}`).catch(() => null) : null;
}

/** @param {unknown} fault */
function nullIfAbsent(fault) {
  if (fault instanceof Refusal && fault.type === "key-not-found") {
    return null;
  }
  throw fault;
}

/** Reads a strong key's value, or its holder if it is a lock. @param {Sight} now */
async function readStrong(now) {
  const raw = await send(valuePath(now), {patience: LONG}).catch(nullIfAbsent);
  /** @param {string} name */
  const header = (name) => raw?.headers.get(name) ?? "";
  const isLock = header("Content-Type") === LOCK;
  const lock = isLock ? await send(`v1/locks/${now.bucket}/${now.key}`).catch(nullIfAbsent) : null;
  const ttl = header("Gramme-Ttl");
  const found = {
    tag: header("Gramme-Version"),
    lastModified: new Date(header("Last-Modified") || 0).toISOString(),
    contentType: header("Content-Type"),
    expires: ttl ? new Date(Date.now() + Number.parseInt(ttl, 10)).toISOString() : undefined,
  };
  now.siblings = raw && !isLock ? [await fromResponse(raw, found, 0)] : [];
  now.lock = (await lock?.json()) ?? null;
  const etag = (isLock ? lock : raw)?.headers.get("ETag");
  now.current = etag ? {etag, version: found.tag} : null;
}

/** @param {Sight} now */
export async function read(now) {
  if (now.strong) {
    try {
      await readStrong(now);
    } finally {
      // A read may write, so the replicas are queried afterwards. They are shown even if it found no majority.
      now.replicas = await explain(now);
    }
    now.loaded = true;
    return;
  }
  const replicas = explain(now);
  const items = now.sort === "" && hasItems(now);
  now.merges ||= (await json(`v1/buckets/${now.bucket}`).catch(() => null))?.siblings === "merge";
  try {
    const answer = await send(valuePath(now), {headers: {Accept: SIBLINGS}, patience: LONG});
    const found = await answer.json();
    now.context = found.context;
    now.siblings = await Promise.all(
      found.siblings.map((/** @type {any} */ one, /** @type {number} */ place) => sibling(now, one, place)),
    );
  } catch (fault) {
    if (!(fault instanceof Refusal) || fault.type !== "key-not-found") {
      throw fault;
    }
    now.siblings = [];
    now.context = fault.context;
  }
  now.difference = difference(now.siblings);
  now.replicas = await replicas;
  now.hasItems = await items;
  now.loaded = true;
}

/**
 * Changes a strong key only if it still is as shown, and reads it again.
 * @param {Sight} now
 * @param {string} path
 * @param {import("./api.js").Ask} ask
 */
async function compareAndSet(now, path, ask) {
  /** @type {Record<string, string>} */
  const condition = now.current ? {"If-Match": now.current.etag} : {"If-None-Match": "*"};
  try {
    return await send(path, {...ask, headers: {...ask.headers, ...condition}});
  } catch (fault) {
    if (!(fault instanceof Refusal) || fault.type !== "precondition-failed") {
      throw fault;
    }
    await readStrong(now);
    throw new Error(
      "Nothing was changed: another client changed the key first. Review its current state, shown above.",
      {
        cause: fault,
      },
    );
  }
}

/**
 * Sends a write. If it would overwrite increments that are not shown, the document is read again.
 * @param {Sight} now
 * @param {string} path
 * @param {import("./api.js").Ask} ask
 */
async function change(now, path, ask) {
  try {
    return await (now.strong ? compareAndSet(now, path, ask) : send(path, ask));
  } catch (fault) {
    if (!now.merges || !(fault instanceof Refusal) || fault.type !== "conflict") {
      throw fault;
    }
    await read(now);
    throw new Error("Nothing was changed: another client changed a counter first. Review the document, shown above.", {
      cause: fault,
    });
  }
}

/**
 * Replaces all siblings shown. A concurrent write by another client is kept as a sibling; on a strong key, it makes
 * this write fail.
 * @param {Sight} now
 * @param {Uint8Array} bytes
 * @param {Manner} manner the metadata; its absolute expiry time is preserved
 * @param {string} [method] PATCH if the bytes are a patch
 */
export async function write(now, bytes, {type, meta, deadline}, method = "PUT") {
  const headers = {...meta, ...(type && {"Content-Type": type}), ...(now.context && {"Gramme-Context": now.context})};
  const path = valuePath(now) + ttlQuery(deadline, performance.now());
  const body = /** @type {BodyInit} */ (bytes);
  const answer = await change(now, path, {method, headers, body, patience: LONG});
  const durable = Number.parseInt(answer.headers.get("Gramme-Durable") ?? "", 10);
  now.draft = null;
  await read(now);
  redraw();
  if (now.strong) {
    return `Stored as version ${answer.headers.get("Gramme-Version")}.`;
  }
  const beside = now.siblings.length > 1 ? " Another client wrote concurrently: review the siblings." : "";
  return `Stored, durable on ${count(durable, "node")}.${beside}`;
}

/**
 * Sends only the fields that the user changed, so that concurrent changes to the others are kept. A new document, and a
 * change that a merge patch cannot express, is stored whole.
 * @param {Sight} now
 * @param {Draft} draft
 * @param {string} text
 */
export async function writeDocument(now, draft, text) {
  const patch = now.siblings.length > 0 ? mergePatch(draft.text, text) : null;
  if (patch === "") {
    now.draft = null;
    return "Nothing was changed.";
  }
  const manner = {type: patch ? MERGE_PATCH : "application/json", meta: {}, deadline: now.manner.deadline};
  return write(now, new TextEncoder().encode(patch ?? text), manner, patch ? "PATCH" : "PUT");
}

const RETRY_WINDOW_MILLIS = 50_000;

/**
 * Applies a patch. If the user repeats one that has failed, it keeps its request id, so that it counts once.
 * @param {Sight} now
 * @param {string} body
 */
export async function applyPatch(now, body) {
  const earlier = now.unconfirmed?.body === body ? now.unconfirmed : null;
  const patch = earlier ?? {body, id: crypto.getRandomValues(new Uint32Array(4)).join("-"), sent: Date.now()};
  const late = Date.now() - patch.sent > RETRY_WINDOW_MILLIS;
  const repeat = late ? "late" : String(earlier !== null);
  const headers = {"Content-Type": OPERATIONS, "Idempotency-Key": patch.id, "Gramme-Repeat": repeat};
  // A late repeat is only ever confirmed, so the user's next attempt is a new patch.
  now.unconfirmed = late ? null : patch;
  await send(valuePath(now), {method: "PATCH", headers, body});
  now.unconfirmed = null;
  return read(now).then(
    () => "Applied.",
    () => "Applied, but the document could not be read afterwards.",
  );
}

/**
 * Stores the editor's text. Invalid JSON is stored only if the user submits it again after a warning.
 * @param {Sight} now
 * @param {Draft} draft
 * @param {string} text
 * @param {string} type
 */
export async function writeEdited(now, draft, text, type) {
  const bytes = bytesToStore(draft, text, type);
  const error = jsonError(text, type);
  if (error !== null && now.warned !== `${type}\n${text}`) {
    now.warned = `${type}\n${text}`;
    throw new Error(
      `Not stored yet: this is not valid JSON (${error}). Correct it, or press Store again to store it as it is.`,
    );
  }
  now.warned = "";
  return write(now, bytes, {...now.manner, type});
}

/**
 * Deletes all siblings shown, or the version of a strong key that is shown.
 * @param {Sight} now
 */
export async function remove(now) {
  await change(now, valuePath(now), {method: "DELETE", headers: now.strong ? {} : {"Gramme-Context": now.context}});
  await read(now);
}

/**
 * Ends the lease that is shown. It is named by its token, because every renewal changes the ETag.
 * @param {Sight} now
 * @param {LockDocument} lock
 */
export async function breakLock(now, {token}) {
  try {
    await send(`v1/locks/${now.bucket}/${now.key}${query({token})}`, {method: "DELETE"});
  } finally {
    await read(now);
  }
}
