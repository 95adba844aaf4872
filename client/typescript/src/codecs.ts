import {decodeUtf8, encodeUtf8, isBytes} from "./bytes.js";
import {parseJson, stringifyJson, withDigitsOf} from "./json.js";

/** Converts values to bytes and back. */
export interface Codec<T> {
  /** Is stored with each value. */
  readonly contentType: string;
  encode(value: T): Uint8Array;
  decode(bytes: Uint8Array): T;
}

const jsonText = (bytes: Uint8Array) => decodeUtf8(bytes).replace(/^\uFEFF/, "");

const json: Codec<unknown> = {
  contentType: "application/json",
  encode: (value) => encodeUtf8(stringifyJson(value)),
  decode: (bytes) => parseJson(jsonText(bytes)),
};

/** Prepares the result of an update for encoding, so that JSON numbers that it has not changed keep their digits. */
export function keepDigits<T>(codec: Codec<T>, originals: Uint8Array[], changed: T): T {
  return codec === json ? (withDigitsOf(originals.map(jsonText), changed) as T) : changed;
}

const text: Codec<string> = {
  contentType: "text/plain; charset=utf-8",
  encode(value) {
    if (typeof value !== "string") {
      throw new TypeError(`codecs.text needs a string, but the value has the type ${typeof value}`);
    }
    return encodeUtf8(value);
  },
  decode: decodeUtf8,
};

const bytes: Codec<Uint8Array> = {
  contentType: "application/octet-stream",
  encode(value) {
    if (!isBytes(value)) {
      throw new TypeError(`codecs.bytes needs a Uint8Array, but the value has the type ${typeof value}`);
    }
    // A retry must send the same bytes, even if the caller has reused its array.
    return new Uint8Array(value);
  },
  decode: (stored) => new Uint8Array(stored),
};

/** The built-in codecs. */
export const codecs = {
  /** The default. An integer beyond ±(2^53 − 1) is read as a `bigint`, and a `bigint` is written exactly. */
  json,
  /** Strings in UTF-8. */
  text,
  /** The bytes themselves. */
  bytes,
} as const;
