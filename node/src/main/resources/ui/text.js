/** Formats numbers, times, names and values. Stored data is always rendered as text, never as markup. */
import {h} from "./lib/preact.module.js";

/** Invisible characters: controls, bidirectional marks, zero-width and unassigned code points. */
const INVISIBLE = /[\p{C}\p{Zl}\p{Zp}]+/gu;
const INVISIBLE_IN_MULTILINE = /(?:(?![\n\t])[\p{C}\p{Zl}\p{Zp}])+/gu;
const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

/** @param {string} character */
function escapeCode(character) {
  const point = character.codePointAt(0) ?? 0;
  return point < 256 ? `\\x${point.toString(16).padStart(2, "0")}` : `\\u{${point.toString(16)}}`;
}

/**
 * Renders text with invisible characters as escape codes, styled differently from the same characters typed literally.
 * @param {string} text
 * @param {boolean} [multiline] whether to keep line breaks and tabs
 * @returns {preact.ComponentChildren[]}
 */
export function renderText(text, multiline = false) {
  /** @type {preact.ComponentChildren[]} */
  const parts = [];
  let end = 0;
  for (const match of text.matchAll(multiline ? INVISIBLE_IN_MULTILINE : INVISIBLE)) {
    parts.push(text.slice(end, match.index));
    parts.push(h("span", {class: "code"}, Array.from(match[0], escapeCode).join("")));
    end = match.index + match[0].length;
  }
  parts.push(text.slice(end));
  return parts;
}

/**
 * @param {Uint8Array} bytes
 * @returns {string | null} null if the bytes are not valid UTF-8
 */
export function decodeUtf8(bytes) {
  try {
    return new TextDecoder("utf-8", {fatal: true, ignoreBOM: true}).decode(bytes);
  } catch {
    return null;
  }
}

/**
 * Renders bytes as text if they are UTF-8; otherwise ASCII is kept and the rest is escaped.
 * @param {Uint8Array} bytes
 * @param {boolean} [multiline]
 * @returns {preact.ComponentChildren[]}
 */
export function renderBytes(bytes, multiline = false) {
  const text = decodeUtf8(bytes);
  if (text !== null) {
    return renderText(text, multiline);
  }
  // One character per byte. Non-ASCII bytes are mapped to the private use area, so that renderText() escapes them.
  return renderText(
    Array.from(bytes, (byte) => String.fromCharCode(byte < 128 ? byte : 0xe000 + byte)).join(""),
    multiline,
  ).map((part) =>
    typeof part === "object" && part !== null && "props" in part
      ? h("span", {class: "code"}, String(part.props.children).replace(/\\u\{e0(..)\}/gu, "\\x$1"))
      : part,
  );
}

/**
 * Percent-encodes a bucket or key. The console uses this form internally too, because names may be binary.
 * @param {Uint8Array | string} name
 */
export function percentEncode(name) {
  const bytes = typeof name === "string" ? new TextEncoder().encode(name) : name;
  return Array.from(bytes, (byte) => {
    const character = String.fromCharCode(byte);
    return /[\w.~-]/u.test(character) && byte < 128
      ? character
      : `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
  }).join("");
}

/** @param {string} path a name encoded by {@link percentEncode} */
export function percentDecode(path) {
  const parts = path.match(/%[0-9a-f]{2}|[^]/giu) ?? [];
  return Uint8Array.from(parts, (part) =>
    part.length === 3 ? Number.parseInt(part.slice(1), 16) : part.charCodeAt(0),
  );
}

/** @param {string} base64 */
export function decodeBase64(base64) {
  return Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
}

/**
 * Reads a bucket, key, sort key or lock name from a document, which has it as text or, if it is binary, as Base64.
 * @param {Record<string, any>} document
 * @param {"bucket" | "key" | "sort" | "name"} field
 * @returns {string} the name encoded by {@link percentEncode}; empty if it is absent
 */
export function encodedNameOf(document, field) {
  const text = document[field];
  return percentEncode(typeof text === "string" ? text : decodeBase64(document[`${field}Base64`] ?? ""));
}

/**
 * Renders a name, isolated from the direction of the surrounding text.
 * @param {string} path a name encoded by {@link percentEncode}
 */
export function renderName(path) {
  return h("bdi", {class: "name"}, renderBytes(percentDecode(path)));
}

/**
 * @param {number} value
 * @param {number} [digits] the decimal places for values below 100
 */
export function formatNumber(value, digits = 0) {
  return value.toLocaleString("en", {maximumFractionDigits: Math.abs(value) >= 100 ? 0 : digits});
}

/** @param {number} value */
export function formatBytes(value) {
  const power = value < 1 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log2(value) / 10));
  return `${formatNumber(value / 1024 ** power, power === 0 ? 0 : 1)} ${UNITS[power]}`;
}

/**
 * Formats a short duration, such as a latency.
 * @param {number} seconds
 */
export function formatLatency(seconds) {
  return seconds >= 1 ? `${formatNumber(seconds, 2)} s` : `${formatNumber(seconds * 1000, seconds < 0.01 ? 1 : 0)} ms`;
}

/**
 * Formats a long duration, such as an uptime.
 * @param {number} seconds
 */
export function formatDuration(seconds) {
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  const days = Math.floor(hours / 24);
  return days > 0
    ? `${days} d ${hours % 24} h`
    : hours > 0
      ? `${hours} h ${minutes % 60} min`
      : minutes > 0
        ? `${minutes} min`
        : `${Math.max(0, Math.floor(seconds))} s`;
}

/** @param {number} millis */
export function formatTime(millis) {
  return new Date(millis).toLocaleTimeString("en-GB");
}

/**
 * Renders a time to the second in the local time zone, with the date unless it is today.
 * @param {string} iso
 */
export function renderTime(iso) {
  const at = new Date(iso);
  const today = at.toDateString() === new Date().toDateString();
  const day = at.toLocaleDateString("en-GB", {weekday: "short", day: "numeric", month: "short"});
  return h(
    "time",
    {dateTime: iso, title: iso},
    today ? formatTime(at.getTime()) : `${day}, ${formatTime(at.getTime())}`,
  );
}

/**
 * @param {number} count
 * @param {string} singular
 * @param {string} [plural]
 */
export function formatCount(count, singular, plural = `${singular}s`) {
  return `${formatNumber(count)} ${count === 1 ? singular : plural}`;
}

/**
 * Shortens node names for the diagram by removing their common prefix and their domains.
 * @param {string[]} names
 * @returns {string[]}
 */
export function shortenNodeNames(names) {
  const hosts = names.map((name) => name.split(".")[0]);
  const [first, ...others] = hosts;
  let prefixLength = 0;
  while (
    others.length > 0 &&
    prefixLength < first.length &&
    others.every((host) => host[prefixLength] === first[prefixLength])
  ) {
    prefixLength++;
  }
  // Never split a number: n1 and n12 must not become "" and "2".
  const cut = first.slice(0, prefixLength).replace(/\d+$/u, "").length;
  return hosts.map((host) => (host.length <= 4 ? host : host.slice(cut, cut + 4)));
}

/** @param {unknown} error */
export const errorText = (error) => (error instanceof Error ? error.message : String(error));

/** Orders n2 before n10. @param {string} a @param {string} b */
export const compareNames = (a, b) => a.localeCompare(b, "en", {numeric: true});
