import {shown, toInt64} from "./arguments.js";
import {decodeUtf8, encodeUtf8} from "./bytes.js";
import {codecs, type Codec} from "./codecs.js";

const SIGN = 1n << 63n;
const UNDERSCORE = 0x5f;

type FixedWidth<T> = Codec<T> & {readonly isFixedWidth: true};

function fixedWidth<T>(form: RegExp, format: (value: T) => string, parse: (text: string) => T): FixedWidth<T> {
  const checked = (text: string) => {
    if (!form.test(text)) {
      throw new RangeError(`the sort key ${text} does not have the form ${form.source} of its codec`);
    }
    return text;
  };
  return {
    isFixedWidth: true,
    contentType: codecs.text.contentType,
    encode: (value) => encodeUtf8(checked(format(value))),
    decode: (bytes) => parse(checked(decodeUtf8(bytes))),
  };
}

const longs: Codec<bigint> = fixedWidth(
  /^-?\d{19}$/,
  (value) => {
    const integer = toInt64(value, "the sort key");
    return (integer < 0n ? "-" : "") + String(integer < 0n ? integer + SIGN : integer).padStart(19, "0");
  },
  (text) => (text.startsWith("-") ? BigInt(text.slice(1)) - SIGN : BigInt(text)),
);

const doubles: Codec<number> = fixedWidth(
  /^[\da-f]{16}$/,
  (value) => {
    // JavaScript programs may pass the text of a number. Anything else would silently become 0 or NaN.
    if (typeof value !== "number" && (typeof value !== "string" || parseFloat(value) !== Number(value))) {
      throw new TypeError(`the sort key must be a number, but is ${shown(value)}`);
    }
    const view = new DataView(new ArrayBuffer(8));
    view.setFloat64(0, value);
    const bits = Number.isNaN(value) ? 0x7ff8n << 48n : view.getBigInt64(0);
    return BigInt.asUintN(64, bits < 0n ? ~bits : bits ^ SIGN)
      .toString(16)
      .padStart(16, "0");
  },
  (text) => {
    const bits = BigInt(`0x${text}`);
    const view = new DataView(new ArrayBuffer(8));
    view.setBigInt64(0, bits >= SIGN ? bits ^ SIGN : ~bits);
    return view.getFloat64(0);
  },
);

/** The text of each decoded date, with its digits below a millisecond, so that it still names its item. */
const decodedTexts = new WeakMap<Date, string>();

const instants: Codec<Date> = fixedWidth(
  /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z$/,
  (date) => {
    const milliseconds = date.toISOString().slice(0, -1);
    const decoded = decodedTexts.get(date);
    return decoded?.startsWith(milliseconds) ? decoded : `${milliseconds}000000Z`;
  },
  (text) => {
    const date = new Date(`${text.slice(0, 23)}Z`);
    if (!text.startsWith(date.toISOString().slice(0, -1))) {
      throw new RangeError(`the sort key ${text} is not a valid time`);
    }
    decodedTexts.set(date, text);
    return date;
  },
);

function leading<A>(codec: Codec<A>, value: A): Uint8Array {
  const escaped = [...codec.encode(value)].flatMap((byte) => (byte === 0 ? [0, 2] : [byte]));
  return Uint8Array.from([...escaped, ...("isFixedWidth" in codec ? [UNDERSCORE] : [0, 1])]);
}

function pair<A, B>(first: Codec<A>, second: Codec<B>): Codec<[A, B]> {
  const isFixed = "isFixedWidth" in first;
  return {
    contentType: codecs.bytes.contentType,
    encode(parts) {
      if (!Array.isArray(parts) || parts.length !== 2) {
        throw new TypeError(`the sort key must be an array of two parts, but is ${shown(parts)}`);
      }
      return Uint8Array.from([...leading(first, parts[0]), ...second.encode(parts[1])]);
    },
    decode(bytes) {
      const end = bytes.findIndex((byte, i) => (isFixed ? byte === UNDERSCORE : byte === 0 && bytes[i + 1] === 1));
      if (end < 0) {
        throw new RangeError("the sort key was not written by sortKeys.pair");
      }
      const head = bytes.subarray(0, end).filter((_byte, i) => bytes[i - 1] !== 0);
      return [first.decode(head), second.decode(bytes.subarray(end + (isFixed ? 1 : 2)))];
    },
  };
}

/** Codecs whose bytes have the order of their values. The Java SDK's `SortKeys` has the same encodings. */
export const sortKeys = {
  /** Signed 64-bit integers. */
  longs,
  /** Floating-point numbers. */
  doubles,
  /** Times in the years 0 to 9999, as ISO 8601 text in UTC, so the prefix `2026-03` selects a month. */
  instants,
  /** Returns a codec for two parts, which are ordered by the first and then by the second. */
  pair,
  /** Returns the `prefix` that selects the pairs with this first part. */
  leading,
} as const;
