/** Builds the bodies of patches from JSON text. Numbers are never converted, so they keep their digits. No I/O. */
import {compactJson, jsonError} from "./edit.js";

/** A JSON value: an object's members, or the compact text of anything else. @typedef {Map<string, Tree> | string} Tree */

/** @param {string} text */
const isJson = (text) => jsonError(text, "application/json") === null;

/**
 * @param {string} json valid JSON
 * @returns {Tree | null} null if an object outside of arrays has two members with one name
 */
function parseTree(json) {
  const tokens = compactJson(json).match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^{}[\],:"]+/gsu) ?? [];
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
  const tree = parseValue();
  return hasDuplicateName ? null : tree;
}

/**
 * @param {Tree | undefined} before
 * @param {Tree} after
 * @returns {string | null} empty if they are equal; null if the change sets a field to null
 */
function difference(before, after) {
  if (typeof after === "string") {
    return after === before ? "" : after === "null" ? null : after;
  }
  const old = before instanceof Map ? before : new Map();
  const parts = [...old.keys()].filter((name) => !after.has(name)).map((name) => `${JSON.stringify(name)}:null`);
  for (const [name, member] of after) {
    const change = difference(old.get(name), member);
    if (change === null) {
      return null;
    }
    if (change !== "") {
      parts.push(`${JSON.stringify(name)}:${change}`);
    }
  }
  return parts.length === 0 && old === before ? "" : `{${parts.join(",")}}`;
}

/**
 * Returns the JSON Merge Patch (RFC 7396) that turns one text into another.
 * @param {string} before
 * @param {string} after
 * @returns {string | null} empty if nothing differs; null if no merge patch can express the change
 */
export function mergePatch(before, after) {
  const [old, updated] = [before, after].map((text) => (isJson(text) ? parseTree(text) : null));
  return old === null || updated === null ? null : difference(old, updated);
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
