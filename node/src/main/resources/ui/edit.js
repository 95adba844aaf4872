/** Converts between a stored value and the editor's text, so that only the user's edits change the bytes. No I/O. */
import {charsetOf, decode, encode} from "./charset.js";
import {errorText} from "./text.js";
import {indentJson, isEditable, isJson} from "./value.js";

const BOM = "\ufeff";

/**
 * A value opened for editing.
 * @typedef {object} Draft
 * @property {string} editorText the editor's initial text; a textarea has only LF line endings
 * @property {string} text the stored text without its byte-order mark
 * @property {Uint8Array} bytes the stored bytes
 * @property {string} charset
 * @property {boolean} bom whether the value starts with a byte-order mark
 * @property {boolean} compact whether it is JSON without inner whitespace, which is indented only for editing
 */

/** @param {string} json */
export const compactJson = (json) => json.replace(/("(?:[^"\\]|\\.)*")|\s+/gsu, "$1");

/**
 * Checks text that is about to be stored.
 * @param {string} text
 * @param {string} type
 * @returns {string | null} the parser's error message if the type is JSON and the text is not
 */
export function jsonError(text, type) {
  try {
    if (isJson(type)) {
      JSON.parse(text);
    }
    return null;
  } catch (error) {
    return errorText(error);
  }
}

/** @param {string} text @param {string} type */
const isValidJson = (text, type) => isJson(type) && jsonError(text, type) === null;

/** @param {string} text @param {string} charset @param {Uint8Array} bytes */
function encodesTo(text, charset, bytes) {
  try {
    const encoded = encode(text, charset);
    return encoded.length === bytes.length && encoded.every((byte, i) => byte === bytes[i]);
  } catch {
    return false;
  }
}

/**
 * @param {Uint8Array} bytes
 * @param {string} type
 * @returns {Draft | null} null if editing could alter the value: it is not valid text, or has control characters
 */
export function draftOf(bytes, type) {
  const charset = charsetOf(type, bytes);
  const decoded = decode(bytes, charset);
  if (decoded === null || !isEditable(decoded) || !encodesTo(decoded, charset, bytes)) {
    return null;
  }
  const bom = decoded.startsWith(BOM);
  const text = bom ? decoded.slice(1) : decoded;
  const compact = isValidJson(text, type) && compactJson(text) === text.trim();
  return {editorText: compact ? indentJson(text) : text.replaceAll("\r\n", "\n"), text, bytes, charset, bom, compact};
}

/**
 * Gives each line that the user kept its stored ending. A new or changed line gets that of the line in its place.
 * @param {string} stored
 * @param {string} edited with LF line endings
 */
function restoreLineEndings(stored, edited) {
  const endings = stored.match(/\r?\n/gu) ?? [];
  const before = stored.split(/\r?\n/u);
  const after = edited.split("\n");
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) {
    head++;
  }
  let tail = 0;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) {
    tail++;
  }
  /** The positions of the lines between the unchanged head and tail, last first. @type {Map<string, number[]>} */
  const positions = new Map();
  for (let i = before.length - tail - 1; i >= head; i--) {
    const linePositions = positions.get(before[i]) ?? [];
    linePositions.push(i);
    positions.set(before[i], linePositions);
  }
  let source = -1;
  const lines = after.map((line, i) => {
    if (i >= after.length - tail) {
      source = i + before.length - after.length;
    } else {
      source = i < head ? i : (positions.get(line)?.pop() ?? source + 1);
    }
    return i === after.length - 1 ? line : line + (endings[source] ?? endings.at(-1) ?? "\n");
  });
  return lines.join("");
}

/**
 * Returns the bytes to store.
 * @param {Draft} draft
 * @param {string} editorText the editor's text, with the line endings of any browser
 * @param {string} type the chosen content type
 * @throws {Error} if the type's charset lacks a character of the text
 */
export function bytesToStore(draft, editorText, type) {
  const edited = editorText.replaceAll("\r\n", "\n");
  let text = draft.text;
  if (edited !== draft.editorText) {
    text =
      draft.compact && isValidJson(edited, type)
        ? text.slice(0, text.length - text.trimStart().length) + compactJson(edited) + text.slice(text.trimEnd().length)
        : restoreLineEndings(text, edited);
  }
  const charset = charsetOf(type, draft.bytes);
  return encode(draft.bom && charset === draft.charset ? BOM + text : text, charset);
}

/**
 * Converts a read's `Gramme-Ttl` header to a deadline on the browser's monotonic clock, since its wall clock may be wrong.
 * @param {string | null} header
 * @param {number} nowMillis
 * @returns {number | undefined} undefined if a write needs no TTL
 */
export const deadlineOf = (header, nowMillis) => (header ? nowMillis + Number.parseInt(header, 10) : undefined);

/**
 * Returns the query string with which a write keeps the value's expiry time.
 * @param {number | undefined} deadline from {@link deadlineOf}
 * @param {number} nowMillis
 * @throws {Error} if the value has expired
 */
export function ttlQuery(deadline, nowMillis) {
  if (deadline !== undefined && deadline <= nowMillis) {
    throw new Error("Nothing was stored: the value has expired. Copy any text you need, then reload the page.");
  }
  return deadline === undefined ? "" : `?ttl=${Math.ceil(deadline - nowMillis)}ms`;
}
