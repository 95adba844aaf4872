/** Turns the lines of a change feed, the items of a collection and the pages of a find into table rows. No I/O. */
import {encodedNameOf} from "./text.js";

/** These limits bound the memory of a page that stays open. */
export const MAX_ROWS = 200;
const MAX_SIBLINGS = 3;
const MAX_CHARACTERS = 160;

/** The start of a value; null if it is binary. @typedef {{text: string | null, size: number}} Preview */

/**
 * @typedef {object} Row
 * @property {string} id
 * @property {number} at when the event arrived
 * @property {string} key percent-encoded
 * @property {string} sort percent-encoded; empty for a plain key
 * @property {string} reason why the key is gone; empty if it has a value
 * @property {number} siblings
 * @property {Preview[]} values of the first siblings
 */

/** A row of a find, with its term as JSON scalars. @typedef {Omit<Row, "id" | "at" | "reason"> & {term: string[]}} FoundRow */

/**
 * @typedef {object} FeedLog
 * @property {Row[]} rows the events before `position`, newest first
 * @property {Row[]} page the events after it, oldest first. A new connection sends them again.
 * @property {number} received the number of events so far, including repeats
 * @property {CursorDocument | null} position
 */

/** @returns {FeedLog} */
export const emptyLog = () => ({rows: [], page: [], received: 0, position: null});

/**
 * Returns the text of a response's JSON values, because parsing would round long numbers.
 * @param {string} line
 * @param {number} memberDepth the depth of the members that hold the values
 */
function inlineValues(line, memberDepth, member = '"value":') {
  const values = [];
  let depth = 0;
  let from = 0;
  for (const {0: token, index} of line.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*":?|[{}[\],]/gsu)) {
    if (depth === memberDepth && from > 0 && (token === "," || token === "}")) {
      values.push(line.slice(from, index));
      from = 0;
    } else if (depth === memberDepth && token === member) {
      from = index + token.length;
    }
    depth += Number(token === "{" || token === "[") - Number(token === "}" || token === "]");
  }
  return values;
}

/** Copies the start of a text. A slice would keep the whole text in memory. @param {string} text */
function truncate(text) {
  const characters = Array.from(text.slice(0, 2 * MAX_CHARACTERS + 1));
  return characters.slice(0, MAX_CHARACTERS).join("") + (characters.length > MAX_CHARACTERS ? "…" : "");
}

/** @param {Record<string, any>[]} siblings @param {string[]} inline loses the values of these siblings */
const previews = (siblings, inline) =>
  siblings
    .map((sibling) => ({text: "value" in sibling ? inline.shift() : sibling.text, size: sibling.size}))
    .slice(0, MAX_SIBLINGS)
    .map(({text, size}) => ({text: text === undefined ? null : truncate(text), size}));

/** @param {Record<string, any>[]} items @param {string} page the text of the response */
export function previewsOfItems(items, page) {
  const inline = inlineValues(page, 5);
  return items.map((item) => previews(item.siblings, inline));
}

/** @param {string} page the text of a find's response @returns {{rows: FoundRow[], next: string}} */
export function parseFindPage(page) {
  const {rows, next = ""} = JSON.parse(page);
  const terms = inlineValues(page, 3, '"term":');
  const found = previewsOfItems(rows, page).map((values, i) => ({
    key: encodedNameOf(rows[i], "key"),
    sort: encodedNameOf(rows[i], "sort"),
    term: Array.from(terms[i].matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[^[\],]+/gsu), ([scalar]) => truncate(scalar)),
    siblings: rows[i].siblings.length,
    values,
  }));
  return {rows: found, next};
}

/**
 * Explains the fields of an index that match nothing, or returns an empty string.
 * @param {string[]} fields
 * @param {(reverse: boolean) => Promise<{rows: {term: unknown[]}[], next?: string}>} sample reads one end of the index
 */
export async function unmatchedFields(fields, sample) {
  const last = await sample(true);
  const nullIn = (/** @type {typeof last.rows} */ rows) =>
    fields.filter((_, i) => rows.every(({term}) => term[i] === null));
  const rows = last.next && nullIn(last.rows).length > 0 ? [...last.rows, ...(await sample(false)).rows] : last.rows;
  if (rows.length === 0) {
    return last.next ? "" : `No value has the field ${fields[0]}.`;
  }
  const unmatched = nullIn(rows);
  return unmatched.length > 0 ? `Every sampled row has no value or null in ${unmatched.join(" and ")}.` : "";
}

/**
 * Applies one line, and ignores types that it does not know.
 * @param {FeedLog} log
 * @param {string} line
 * @param {number} at
 * @returns {Record<string, any> | null} the problem, if the line is an error
 */
export function applyFeedLine(log, line, at) {
  const event = JSON.parse(line);
  if (event.type === "cursor") {
    log.rows = [...log.page.reverse(), ...log.rows].slice(0, MAX_ROWS);
    log.page = [];
    log.position = event;
  } else if (event.type === "value" || event.type === "deleted") {
    const {siblings = [], reason = ""} = event;
    const names = {key: encodedNameOf(event, "key"), sort: encodedNameOf(event, "sort")};
    const values = previews(siblings, inlineValues(line, 3));
    log.page.push({id: String(++log.received), at, ...names, reason, siblings: siblings.length, values});
    log.page.splice(0, log.page.length - MAX_ROWS);
  }
  return event.type === "error" ? event.problem : null;
}
