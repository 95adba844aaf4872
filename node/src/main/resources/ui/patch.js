/** Builds the bodies of patches from JSON text. Numbers are never converted, so they keep their digits. No I/O. */
import {compactJson, jsonError} from "./edit.js";

/**
 * A JSON value: an object's members, the compact text of anything else, or undefined if it is absent.
 * @typedef {Map<string, Tree> | string | undefined} Tree
 */

/** A patch has at most 1,000 operations, so a larger edit replaces its array. */
const MAX_SET_CHANGES = 100;

/** @param {string} text */
const isJson = (text) => jsonError(text, "application/json") === null;

/** @param {string} json @returns {string[]} */
const tokensOf = (json) => compactJson(json).match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^{}[\],:"]+/gsu) ?? [];

/**
 * @param {string} json
 * @returns {Tree} undefined if it is invalid, or an object outside of arrays has two members with one name
 */
function parseTree(json) {
  const tokens = tokensOf(json);
  let position = 0;
  let hasDuplicateName = false;
  /** @returns {Tree} */
  function parseValue() {
    const from = position;
    if (tokens[position] !== "{") {
      let depth = 0;
      do {
        depth += Number(/^[[{]/u.test(tokens[position])) - Number(/^[\]}]/u.test(tokens[position]));
        position++;
      } while (depth > 0);
      return tokens.slice(from, position).join("");
    }
    const members = new Map();
    // Each member follows a brace or a comma.
    while (tokens[position++] !== "}" && tokens[position] !== "}") {
      const name = JSON.parse(tokens[position]);
      position += 2;
      hasDuplicateName ||= members.has(name);
      members.set(name, parseValue());
    }
    position += members.size === 0 ? 1 : 0;
    return members;
  }
  const tree = isJson(json) ? parseValue() : undefined;
  return hasDuplicateName ? undefined : tree;
}

/** Returns a tree's JSON with sorted members, so that equal trees have equal texts. @param {Tree} tree @returns {string} */
const textOf = (tree) =>
  tree instanceof Map
    ? `{${[...tree].map(([name, member]) => `${JSON.stringify(name)}:${textOf(member)}`).sort()}}`
    : (tree ?? "");

/** @param {Tree} tree */
const membersOf = (tree) => (tree instanceof Map ? tree : new Map());

/** @param {string} path a JSON Pointer @param {string} name */
const childPath = (path, name) => `${path}/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`;

/** @param {Tree} tree @returns {string[] | null} null unless it is an array of distinct scalars */
function elementsOf(tree) {
  const tokens = typeof tree === "string" ? tokensOf(tree).filter((token) => token !== ",") : [];
  const elements = tokens.slice(1, -1);
  const isSet = new Set(elements).size === elements.length && !elements.some((token) => /^[[{]/u.test(token));
  return tokens[0] === "[" && isSet ? elements : null;
}

/** @param {string[]} elements @param {string[]} others */
function without(elements, others) {
  const excluded = new Set(others);
  return elements.filter((element) => !excluded.has(element));
}

/**
 * Describes an edit that only removes and appends elements of a set. Replaced numbers are more likely coordinates.
 * @param {Tree} before
 * @param {Tree} after
 */
function setEdit(before, after) {
  const [old, updated] = [before, after].map(elementsOf);
  if (!old || !updated) {
    return null;
  }
  const [remove, add] = [without(old, updated), without(updated, old)];
  const kept = without(old, remove);
  const replacesNumber = remove.length > 0 && add.some((element) => /^-?\d/u.test(element));
  return `[${[...kept, ...add]}]` === after && !replacesNumber ? {kept, remove, add} : null;
}

/** Whether elements are in the order of a set: numbers by value, then the others by text. @param {string[]} elements */
const isAscending = (elements) =>
  elements.slice(1).every((b, i) => (isNaN(+elements[i]) ? isNaN(+b) && elements[i] < b : !(+b <= +elements[i])));

/**
 * Applies the user's changes to the current value.
 * @param {Tree[]} versions the opened, reviewed, current and edited value
 * @param {string} path
 * @param {string[]} conflicts receives the paths at which this overwrites a change that the user has not reviewed
 * @returns {Tree}
 */
function rebase(versions, path, conflicts) {
  const [opened, reviewed, current, edited] = versions;
  if (textOf(edited) === textOf(opened)) {
    return current;
  }
  if (edited instanceof Map && current instanceof Map) {
    const members = new Map();
    for (const name of new Set([...current.keys(), ...edited.keys()])) {
      const fields = versions.map((version) => membersOf(version).get(name));
      members.set(name, rebase(fields, childPath(path, name), conflicts));
    }
    return new Map([...members].filter(([, member]) => member));
  }
  // A set may disappear with its last element.
  const [edit, elements] = [setEdit(opened, edited), elementsOf(current ?? "[]")];
  if (edit && elements && without(edit.remove, elements).length === 0) {
    return `[${[...without(elements, edit.remove), ...without(edit.add, elements)]}]`;
  }
  if (![reviewed, edited].map(textOf).includes(textOf(current))) {
    conflicts.push(path);
  }
  return edited;
}

/**
 * @param {Tree} before
 * @param {Tree} after
 * @param {string} path
 * @param {{remove: string[], add: string[]}} sets receives the set operations
 * @returns {string | null} the merge patch for the other changes; empty if there are none; null if one sets null
 */
function difference(before, after, path, sets) {
  if (after === before) {
    return "";
  }
  if (!(after instanceof Map)) {
    const {kept = [], remove = [], add = []} = setEdit(before, after) ?? {};
    // A node sorts added elements, and the array may be a list whose order matters.
    const keepsOrder = isAscending([...kept.slice(-1), ...add]) || add.length === 0;
    const count = remove.length + add.length;
    if (count === 0 || count > MAX_SET_CHANGES || !keepsOrder || after === "[]") {
      return after === "null" ? null : textOf(after);
    }
    /** @param {string[]} elements */
    const operation = (elements) => (elements.length > 0 ? [`${JSON.stringify(path)}:[${elements}]`] : []);
    sets.remove.push(...operation(remove));
    sets.add.push(...operation(add));
    return "";
  }
  const old = membersOf(before);
  const parts = [...old.keys()].filter((name) => !after.has(name)).map((name) => `${JSON.stringify(name)}:null`);
  for (const [name, member] of after) {
    const change = difference(old.get(name), member, childPath(path, name), sets);
    if (change === null) {
      return null;
    }
    if (change !== "") {
      parts.push(`${JSON.stringify(name)}:${change}`);
    }
  }
  return parts.length === 0 && old === before ? "" : `{${parts}}`;
}

/**
 * Plans the write that applies a user's changes to the current document. An empty text means that there is no document.
 * @param {string} opened the text from which the user started
 * @param {string} reviewed the text that was shown with the last conflict, or else `opened`
 * @param {string} current
 * @param {string} edited
 * @returns {{conflicts: string[], method: "PATCH" | "PUT", body: string}} the body is empty if nothing changes
 * @throws {Error} if the edited text is no document
 */
export function planEdit(opened, reviewed, current, edited) {
  if (!parseTree(edited)) {
    throw new Error(`this is not valid JSON (${jsonError(edited, "application/json") ?? "a name occurs twice"})`);
  }
  // A value from before the bucket held documents may be any text.
  const versions = [opened, reviewed, current, edited].map(
    (text) => parseTree(text) ?? (text ? `?${text}` : undefined),
  );
  const conflicts = !current === !reviewed ? [] : [""];
  const result = current ? rebase(versions, "", conflicts) : versions[3];
  const sets = {remove: [], add: []};
  const merge = parseTree(current) ? difference(versions[2], result, "", sets) : null;
  if (merge === null) {
    return {conflicts, method: "PUT", body: result === versions[2] ? "" : textOf(result)};
  }
  const operations = Object.entries(sets).flatMap(([name, list]) => (list.length > 0 ? `"${name}":{${list}}` : []));
  const members = [...(merge ? [`"merge":${merge}`] : []), ...operations].join();
  return {conflicts, method: "PATCH", body: members && `{${members}}`};
}

/**
 * Returns a patch with one operation.
 * @param {string} operation `inc`, `add`, `remove` or `merge`
 * @param {string} path a JSON Pointer; `merge` has none
 * @param {string} value JSON; an element that is not JSON is a string
 * @throws {Error} if the value does not suit the operation
 */
export function operationPatch(operation, path, value) {
  if (operation === "merge") {
    if (!isJson(value)) {
      throw new Error(`${value} is not valid JSON; enter the fields to set, such as {"title": "Hello"}`);
    }
    return `{"merge":${value}}`;
  }
  if (operation === "inc" && !/^\s*[+-]?\d+\s*$/u.test(value)) {
    throw new Error(`the amount ${value} is not an integer; enter a number such as 1 or -5`);
  }
  const operand = operation === "inc" ? BigInt(value) : `[${isJson(value) ? value : JSON.stringify(value)}]`;
  return `{"${operation}":{${JSON.stringify(path)}:${operand}}}`;
}
