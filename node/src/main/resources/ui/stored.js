/** Data access for keys, items and strong keys: loads lists, and reads, writes and patches one value. No rendering. */
import {queryString, valuePath} from "./address.js";
import {LONG_TIMEOUT_MILLIS, RequestError, fetchJson, send} from "./api.js";
import {bytesToStore, deadlineOf, draftOf, jsonError, ttlQuery} from "./edit.js";
import {planEdit} from "./patch.js";
import {previewsOfItems} from "./rows.js";
import {hasPermission, redraw} from "./state.js";
import {formatCount, encodedNameOf} from "./text.js";
import {differingLines, firstDifference, displayText} from "./value.js";

const PAGE_SIZE = 100;
/** Longer values are not compared line by line. */
const MAX_COMPARED_CHARACTERS = 4 << 20;
const SIBLINGS_TYPE = "application/vnd.gramme.siblings+json";
const PATCH_TYPE = "application/vnd.gramme.patch+json";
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

/** @typedef {{size: number, lastModified: string}} Summary */

/**
 * An entry of a list, with percent-encoded names.
 * @typedef {object} Entry
 * @property {string} key empty in a collection
 * @property {string} sort empty for a plain key
 * @property {Summary[]} siblings empty in a bucket's list
 * @property {import("./rows.js").Preview[]} values likewise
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
 * @property {string} etag empty if nothing is stored
 * @property {LockDocument | null} lock if the strong key is a held lock
 * @property {ExplainDocument | null} replicas
 * @property {Draft | null} draft the value being edited
 * @property {string | null} reviewed the document that was shown with the draft's last conflict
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
  etag: "",
  lock: null,
  replicas: null,
  draft: null,
  reviewed: null,
  warnedJson: "",
  metadata: {type: "", meta: {}},
  loaded: false,
});

/**
 * Requests one page of a bucket's list or of a collection.
 * @param {KeyView} view
 * @returns {Promise<{entries: any[], next?: string, values?: Entry["values"][]}>}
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
    const text = await (await send(path, {timeoutMillis: LONG_TIMEOUT_MILLIS})).text();
    const {items, next} = JSON.parse(text);
    return {entries: items, next, values: previewsOfItems(items, text)};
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
    const {entries, next, values = []} = await fetchPage(view);
    for (const [i, entry] of entries.entries()) {
      // Keep only the start of each value, because values may be megabytes.
      view.entries.push({
        key: encodedNameOf(entry, view.locks ? "name" : "key"),
        sort: encodedNameOf(entry, "sort"),
        siblings: (entry.siblings ?? []).map((/** @type {Summary} */ {size, lastModified}) => ({size, lastModified})),
        values: values[i] ?? [],
        lock: view.locks ? entry : undefined,
      });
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

/** @param {unknown} error @param {string} type */
const hasType = (error, type) => error instanceof RequestError && error.type === type;

/** @param {unknown} error */
function nullIfAbsent(error) {
  if (hasType(error, "key-not-found")) {
    return null;
  }
  throw error;
}

/** A proxy that compresses responses marks their ETags as weak. @param {Response | null} response */
const etagOf = (response) => response?.headers.get("ETag")?.replace("W/", "") ?? "";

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
  view.etag = etagOf(isLock ? lock : raw);
}

/** Reads the values of a plain key or an item, with the context and ETag that belong to them. @param {KeyView} view */
async function readSiblings(view) {
  const options = {timeoutMillis: LONG_TIMEOUT_MILLIS};
  const listing = await send(valuePath(view), {...options, headers: {Accept: SIBLINGS_TYPE}}).catch((error) => {
    nullIfAbsent(error);
    Object.assign(view, {siblings: [], context: error.context, etag: ""});
  });
  if (listing) {
    /** @type {any[]} */
    const summaries = (await listing.json()).siblings;
    // Inline JSON would have rounded numbers. A document's tag changes with every patch, so it is read again whole.
    const raws = await Promise.all(
      summaries.map(({tag}) => send(valuePath(view) + (view.merges ? "" : `?sibling=${tag}`), options)),
    );
    const source = view.merges ? raws[0] : listing;
    view.siblings = await Promise.all(raws.map((raw, i) => siblingFromResponse(raw, summaries[i], i)));
    view.context = source.headers.get("Gramme-Context") ?? "";
    view.etag = etagOf(source);
  }
  view.difference = compareSiblings(view.siblings);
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
  await readSiblings(view);
  view.replicas = await replicas;
  view.hasItems = await items;
  view.loaded = true;
}

/** Every write has a request id, because a browser silently resends a request whose connection was reset. */
const newRequestId = () => crypto.getRandomValues(new Uint32Array(4)).join("-");

/**
 * Sends a write that applies only if the key is as it was last read.
 * @param {KeyView} view
 * @param {string} method
 * @param {ValueMetadata} [metadata] its absolute expiry time is preserved
 * @param {Uint8Array | string} [body]
 */
async function sendWrite(view, method, {type, meta, deadline} = {type: "", meta: {}}, body, etag = view.etag) {
  const headers = {
    ...meta,
    ...(type && {"Content-Type": type}),
    ...(view.context && {"Gramme-Context": view.context}),
    [etag ? "If-Match" : "If-None-Match"]: etag || "*",
    "Idempotency-Key": newRequestId(),
  };
  const path = valuePath(view) + ttlQuery(deadline, performance.now());
  return send(path, {method, headers, body, timeoutMillis: LONG_TIMEOUT_MILLIS});
}

/** The type `conflict` means that a counter has changed. @param {KeyView} view @param {unknown} error */
const isConflict = (view, error) =>
  hasType(error, "precondition-failed") || (view.merges && hasType(error, "conflict"));

/** @param {KeyView} view @param {string} [fields] */
function conflictError(view, fields) {
  const change = view.etag ? `changed ${fields || "the key"}` : "deleted the key";
  return new Error(`Nothing was changed: another client ${change} first. Review its current state, shown above.`);
}

/** Returns a handler for a failed write, which shows the current state after a conflict. @param {KeyView} view */
const showConflict = (view) => async (/** @type {unknown} */ error) => {
  if (!isConflict(view, error)) {
    throw error;
  }
  await readKey(view);
  if (view.siblings.length === 1) {
    // The editor has no fields for the metadata and expiry time, so storing again must not restore the old ones.
    view.metadata = {...view.siblings[0], type: view.metadata.type};
  }
  throw conflictError(view);
};

/** @param {KeyView} view @param {string} message */
const readAfterWrite = (view, message) =>
  readKey(view).then(
    () => message + (view.siblings.length > 1 ? " Another client wrote concurrently: review the siblings." : ""),
    () => `${message} The key could not be read afterwards.`,
  );

/** @param {KeyView} view @param {Response} response */
function finishEdit(view, {headers}) {
  const durable = formatCount(Number.parseInt(headers.get("Gramme-Durable") ?? "", 10), "node");
  view.draft = null;
  return readAfterWrite(
    view,
    view.strong ? `Stored as version ${headers.get("Gramme-Version")}.` : `Stored, durable on ${durable}.`,
  );
}

/**
 * Replaces all siblings shown.
 * @param {KeyView} view
 * @param {Uint8Array} bytes
 * @param {ValueMetadata} metadata
 */
export async function writeValue(view, bytes, metadata) {
  return finishEdit(view, await sendWrite(view, "PUT", metadata, bytes).catch(showConflict(view)));
}

const MAX_ATTEMPTS = 3;

/**
 * Applies the user's changes to the current document, unless another client has changed the same fields.
 * @param {KeyView} view
 * @param {Draft} draft
 * @param {string} text
 */
export async function writeDocument(view, draft, text) {
  for (let attempt = 1; ; attempt++) {
    await readSiblings(view);
    const [stored] = view.siblings;
    const current = stored ? (stored.draft?.text ?? stored.text ?? "binary") : "";
    const {conflicts, method, body} = planEdit(draft.text, view.reviewed ?? draft.text, current, text);
    if (conflicts.length > 0) {
      view.reviewed = current;
      throw conflictError(view, conflicts.filter(Boolean).join(", "));
    }
    if (body === "") {
      view.draft = null;
      return "There is nothing to change.";
    }
    const isPatch = method === "PATCH";
    const deadline = isPatch ? undefined : (stored ?? view.metadata).deadline;
    const metadata = {type: isPatch ? PATCH_TYPE : "application/json", meta: {}, deadline};
    // A busy document never keeps its ETag, so the last patch requires only that it exists.
    const etag = isPatch && attempt === MAX_ATTEMPTS ? "*" : view.etag;
    const response = await sendWrite(view, method, metadata, body, etag).catch((error) =>
      attempt < MAX_ATTEMPTS && isConflict(view, error) ? null : showConflict(view)(error),
    );
    if (response) {
      return finishEdit(view, response);
    }
  }
}

const RETRY_WINDOW_MILLIS = 50_000;

/**
 * Applies a patch. If the user repeats one that has failed, it keeps its request id, so that it counts once.
 * @param {KeyView} view
 * @param {string} body
 */
export async function applyPatch(view, body) {
  const earlier = view.unconfirmed?.body === body ? view.unconfirmed : null;
  const patch = earlier ?? {body, id: newRequestId(), sent: Date.now()};
  const isLate = Date.now() - patch.sent > RETRY_WINDOW_MILLIS;
  const repeat = isLate ? "late" : String(earlier !== null);
  const condition = view.etag && {"If-Match": "*"};
  const headers = {"Content-Type": PATCH_TYPE, "Idempotency-Key": patch.id, "Gramme-Repeat": repeat, ...condition};
  // A late repeat is only ever confirmed, so the user's next attempt is a new patch.
  view.unconfirmed = isLate ? null : patch;
  await send(valuePath(view), {method: "PATCH", headers, body}).catch((error) => {
    if (isConflict(view, error)) {
      view.unconfirmed = earlier;
    }
    return showConflict(view)(error);
  });
  view.unconfirmed = null;
  return readAfterWrite(view, "Applied.");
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

/** Deletes all siblings shown. @param {KeyView} view */
export async function deleteKey(view) {
  await sendWrite(view, "DELETE").catch(showConflict(view));
  return readAfterWrite(view, "Deleted.");
}

/**
 * Ends the lease that is shown. It is named by its token, because every renewal changes the ETag.
 * @param {KeyView} view
 * @param {LockDocument} lock
 */
export async function breakLock(view, {token}) {
  const headers = {"Idempotency-Key": newRequestId()};
  try {
    await send(`v1/locks/${view.bucket}/${view.key}${queryString({token})}`, {method: "DELETE", headers});
  } finally {
    await readKey(view);
  }
}
