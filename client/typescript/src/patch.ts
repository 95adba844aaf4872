import {only, shown, toInt64} from "./arguments.js";
import {isObject, stringifyJson, withDigitsOf} from "./json.js";

/** A JSON value other than an array or an object. */
export type Scalar = string | number | bigint | boolean | null;

/** Changes of one document, which apply completely or not at all. Fields are JSON Pointers; see {@link path}. */
export interface Patch {
  /** A JSON Merge Patch (RFC 7396). */
  merge?: unknown;
  /** Removes these fields. */
  unset?: readonly string[];
  /** Stores exactly these values, also objects and `null`. */
  replace?: Record<string, unknown>;
  /** Sets these fields. An object is merged into its field. */
  set?: Record<string, unknown>;
  /** Removes elements from sets. They are compared as JSON text, except that `1` also removes another client's `1.0`. */
  remove?: Record<string, readonly Scalar[]>;
  /** Adds elements to sets. */
  add?: Record<string, readonly Scalar[]>;
  /** Adds integers to counters. */
  inc?: Record<string, number | bigint>;
  /** Restarts the document's TTL. */
  renew?: boolean;
}

const checkMembers = only("merge unset replace set remove add inc renew");

/**
 * Returns the JSON Pointer of a field whose names may contain any characters, outermost first:
 * `path("items", "CD/1")` is `/items/CD~11`. An integer stands for its digits.
 */
export function path(...fields: (string | number | bigint)[]): string {
  return fields
    .map((field) => {
      if (typeof field !== "string" && typeof field !== "bigint" && !Number.isSafeInteger(field)) {
        throw new TypeError(`the name of a field must be a string or an integer, but is ${shown(field)}`);
      }
      return `/${String(field).replaceAll("~", "~0").replaceAll("/", "~1")}`;
    })
    .join("");
}

export function encodePatch(patch: Patch): string {
  checkMembers(patch);
  Object.entries(patch.inc ?? {}).forEach(([field, amount]) => toInt64(amount, `the increment of "${field}"`));
  const spellings = (element: Scalar) =>
    Number.isSafeInteger(element) ? [element, withDigitsOf([`${element}.0`], element)] : [element];
  const remove = Object.entries(patch.remove ?? {}).map(([field, elements]): [string, unknown] => [
    field,
    Array.isArray(elements) ? elements.flatMap(spellings) : elements,
  ]);
  return stringifyJson(remove.length > 0 ? {...patch, remove: Object.fromEntries(remove)} : patch);
}

/**
 * Returns a patch that names only the fields that differ, so that concurrent changes of the others survive. An object
 * that `before` has but `stored` lacks is a codec's default, so a change within it stores all of it.
 */
export function difference(stored: unknown, before: unknown, after: unknown): Patch {
  const unset: string[] = [];
  const replace: Record<string, unknown> = {};
  const own = (object: Record<string, unknown>, name: string) =>
    Object.hasOwn(object, name) ? object[name] : undefined;
  const compare = (parent: string, kept: unknown, old: unknown, changed: unknown) => {
    if (!isObject(kept) || !isObject(old) || !isObject(changed)) {
      if (old === undefined || stringifyJson(old) !== stringifyJson(changed)) {
        replace[parent] = changed;
      }
      return;
    }
    for (const name of new Set([...Object.keys(old), ...Object.keys(changed)])) {
      const field = parent + path(name);
      if (Object.hasOwn(changed, name)) {
        compare(field, own(kept, name), own(old, name), changed[name]);
      } else {
        unset.push(field);
      }
    }
  };
  compare("", stored, before, after);
  return {...(unset.length > 0 && {unset}), ...(Object.keys(replace).length > 0 && {replace})};
}
