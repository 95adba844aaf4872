/** Data access for the keys page: loads lists, and reads and writes one key or item. Contains no rendering. */
import {query, valuePath} from "./address.js";
import {LONG, Refusal, json, send} from "./api.js";
import {bytesToStore, deadlineOf, draftOf, jsonError, ttlQuery} from "./edit.js";
import {may, redraw} from "./state.js";
import {count, nameIn} from "./text.js";
import {differing, parting, readable} from "./value.js";

const PAGE = 100;
/** Longer values are not compared line by line. */
const MOST_COMPARED = 4 << 20;
const SIBLINGS = "application/vnd.gramme.siblings+json";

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
 * @property {Sibling[]} siblings
 * @property {{lines: Set<string>, place: number}} difference how the siblings differ
 * @property {string} context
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
  siblings: [],
  difference: {lines: new Set(), place: 0},
  context: "",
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
async function page({bucket, key, collection, prefix, reverse, plain, cursor}) {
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
      now.entries.push({key: nameIn(one, "key"), sort: nameIn(one, "sort"), siblings});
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
  const raw = await send(`${valuePath(now)}?sibling=${found.tag}`, {patience: LONG});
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

/** @param {Sight} now */
export async function read(now) {
  const explain = `v1/admin/explain/${now.bucket}/${now.key}${query({sort: now.sort})}`;
  const replicas = may("read") ? json(explain).catch(() => null) : Promise.resolve(null);
  const items = now.sort === "" && hasItems(now);
  try {
    const answer = await send(valuePath(now), {headers: {Accept: SIBLINGS}, patience: LONG});
    const found = await answer.json();
    now.siblings = await Promise.all(
      found.siblings.map((/** @type {any} */ one, /** @type {number} */ place) => sibling(now, one, place)),
    );
    now.context = found.context;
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
 * Replaces all siblings shown. A concurrent write by another client is kept as a sibling.
 * @param {Sight} now
 * @param {Uint8Array} bytes
 * @param {Manner} manner the metadata; its absolute expiry time is preserved
 */
export async function write(now, bytes, {type, meta, deadline}) {
  const headers = {...meta, ...(type && {"Content-Type": type}), ...(now.context && {"Gramme-Context": now.context})};
  const path = valuePath(now) + ttlQuery(deadline, performance.now());
  const body = /** @type {BodyInit} */ (bytes);
  const answer = await send(path, {method: "PUT", headers, body, patience: LONG});
  const durable = Number.parseInt(answer.headers.get("Gramme-Durable") ?? "", 10);
  now.draft = null;
  await read(now);
  redraw();
  const beside = now.siblings.length > 1 ? " Another client wrote concurrently: review the siblings." : "";
  return `Stored, durable on ${count(durable, "node")}.${beside}`;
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
 * Deletes all siblings shown.
 * @param {Sight} now
 */
export async function remove(now) {
  await send(valuePath(now), {method: "DELETE", headers: {"Gramme-Context": now.context}});
  await read(now);
}
