import {kindOf, shown} from "./arguments.js";
import {randomId} from "./bytes.js";

// JSON.parse and JSON.stringify cannot handle the digits of a large integer in older browsers. Such a number therefore
// passes through them as a string with a random prefix, which no data can contain.
let marker: string | undefined;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Like `JSON.parse`, but an integer beyond ±(2^53 − 1) becomes a `bigint`. */
export function parseJson(text: string): unknown {
  const parsed: unknown = JSON.parse(text);
  if (!/\d{16}/.test(text)) {
    return parsed;
  }
  const prefix = (marker ??= randomId());
  const marked = text.replace(STRING_OR_NUMBER, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${prefix}${token}"` : token,
  );
  return marked.length === text.length
    ? parsed
    : JSON.parse(marked, (_name, value: unknown) =>
        typeof value === "string" && value.startsWith(prefix) ? BigInt(value.slice(prefix.length)) : value,
      );
}

/**
 * Like `JSON.stringify`, but writes a `bigint` with all its digits, and rejects values that it would lose, such as
 * `NaN`, a `Map` or a promise. A `number` beyond ±(2^53 − 1) is written with an exponent, because it is not exact.
 */
export function stringifyJson(root: unknown): string {
  return stringify(root, false);
}

function stringify(root: unknown, allowsInfinity: boolean): string {
  const prefix = (marker ??= randomId());
  const text = JSON.stringify(root, function (this: Record<string, unknown>, name, value: unknown) {
    // Many applications define BigInt.prototype.toJSON, which has run by now.
    const own = typeof this[name] === "bigint" ? this[name] : value;
    if (typeof own === "bigint") {
      return prefix + own.toString();
    }
    if (allowsInfinity && (value === Infinity || value === -Infinity)) {
      return `${prefix}${Math.sign(value)}e999`;
    }
    const lost = value === null && kindOf(this[name]) === "Date" ? "an invalid date" : lostInJson(value);
    if (lost) {
      throw new TypeError(`JSON cannot represent ${lost}${name && `, the value of "${name}"`}`);
    }
    return typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER
      ? prefix + value.toExponential()
      : value;
  }) as string | undefined;
  if (text === undefined) {
    throw new TypeError(`JSON cannot represent a value of type ${typeof root}; to remove a value, delete its key`);
  }
  return text.includes(prefix) ? text.replace(new RegExp(`"${prefix}([^"]+)"`, "g"), "$1") : text;
}

function lostInJson(value: unknown): string | undefined {
  if (isObject(value)) {
    return kindOf(value) === "Object" ? undefined : `a value ${shown(value)}`;
  }
  return typeof value === "number" && !Number.isFinite(value) ? String(value) : undefined;
}

/**
 * Returns a copy of a value for `stringifyJson`, which writes each number with the digits that it has at the same place
 * in an original text, unless it has changed. A `number` cannot hold those of `1.0`, of a long decimal, or of `1e400`,
 * which is read as `Infinity`.
 */
export function withDigitsOf(originals: string[], root: unknown): unknown {
  const prefix = (marker ??= randomId());
  const mark = (token: string) =>
    /^("|-?[1-9]\d*$)/.test(token) || String(Number(token)) === token ? token : `"${prefix}${token}"`;
  const marked = originals.map((text) => text.replace(STRING_OR_NUMBER, mark)).filter((text) => text.includes(prefix));
  const restore = (old: unknown, value: unknown): unknown => {
    if (typeof value === "number" && typeof old === "string" && old.startsWith(prefix)) {
      return Number(old.slice(prefix.length)) === value ? old : value;
    }
    if (Array.isArray(old) && Array.isArray(value)) {
      return value.map((element, i) => restore(old[i], element));
    }
    return isObject(old) && isObject(value)
      ? Object.fromEntries(Object.entries(value).map(([name, member]) => [name, restore(old[name], member)]))
      : value;
  };
  return marked.length === 0
    ? root
    : marked.reduce((value, text) => restore(JSON.parse(text), value), parseJson(stringify(root, true)));
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
