import {randomId} from "./bytes.js";

// JSON.parse and JSON.stringify cannot handle the digits of a large integer before Node.js 21. Such a number therefore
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
 * Like `JSON.stringify`, but writes a `bigint` with all its digits, and rejects `NaN` and infinities. A `number` beyond
 * ±(2^53 − 1) is written with an exponent, because it is not an exact integer.
 */
export function stringifyJson(root: unknown): string {
  const prefix = (marker ??= randomId());
  const text = JSON.stringify(root, (name, value: unknown) => {
    if (typeof value === "bigint") {
      return prefix + value.toString();
    }
    if (typeof value !== "number" || Math.abs(value) <= Number.MAX_SAFE_INTEGER) {
      return value;
    }
    if (!Number.isFinite(value)) {
      throw new TypeError(`JSON cannot represent ${value}${name && `, the value of "${name}"`}`);
    }
    return prefix + value.toExponential();
  }) as string | undefined;
  if (text === undefined) {
    throw new TypeError(`JSON cannot represent a value of type ${typeof root}; to remove a value, delete its key`);
  }
  return text.includes(prefix) ? text.replace(new RegExp(`"${prefix}([^"]+)"`, "g"), "$1") : text;
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
