/** Formats stored values for reading and comparing. */
import {h} from "./lib/preact.module.js";
import {charsetOf, decode} from "./charset.js";
import {decoded, number, escaped, escapedBytes} from "./text.js";

/** Longer values are truncated until the user expands them, because rendering megabytes is slow. */
const PREVIEW_LENGTH = 8_192;

/**
 * Indents JSON with one member per line. Only whitespace changes, so long numbers keep all digits.
 * @param {string} text
 * @returns {string}
 */
export function indented(text) {
  let depth = 0;
  const line = () => `\n${"  ".repeat(Math.max(0, depth))}`;
  return text.replace(/"(?:[^"\\]|\\.)*"|\s+|\{\s*\}|\[\s*\]|[{}[\],:]/gsu, (part) => {
    if (/^\s/u.test(part)) {
      return "";
    } else if (part.startsWith('"') || part.length > 1) {
      return part;
    } else if (part === "{" || part === "[") {
      depth++;
      return part + line();
    } else if (part === "}" || part === "]") {
      depth--;
      return line() + part;
    }
    return part === "," ? part + line() : ": ";
  });
}

/** @param {string} type */
export const isJson = (type) => /^[^;]*[/+]json\s*(;|$)/iu.test(type);

/**
 * Decodes a value as text and indents it if it is JSON.
 * @param {Uint8Array} bytes
 * @param {string} type
 * @returns {string | null} null if the value is binary
 */
export function readable(bytes, type) {
  const text = decode(bytes, charsetOf(type, bytes)) ?? decoded(bytes);
  if (text === null || !isJson(type)) {
    return text;
  }
  try {
    JSON.parse(text);
    return indented(text.trim());
  } catch {
    return text;
  }
}

/** @param {string} line a trailing comma is ignored in comparisons */
const normalizeLine = (line) => line.trim().replace(/,$/u, "");

/**
 * Returns the lines that are missing from at least one text.
 * @param {string[]} texts
 * @returns {Set<string>}
 */
export function differing(texts) {
  /** @type {Map<string, number>} */
  const found = new Map();
  for (const text of texts) {
    new Set(text.split("\n").map(normalizeLine)).forEach((line) => found.set(line, (found.get(line) ?? 0) + 1));
  }
  return new Set([...found].filter(([line, times]) => line !== "" && times < texts.length).map(([line]) => line));
}

/**
 * Returns the first position at which the values differ.
 * @param {(string | Uint8Array)[]} values
 * @returns {number} 0 for a single value or equal values
 */
export function firstDifference([first, ...others]) {
  let place = 0;
  while (others.length > 0 && place < first.length && others.every((other) => other[place] === first[place])) {
    place++;
  }
  return others.every((other) => other.length === place) ? 0 : place;
}

/**
 * Returns the offset from which to show a value so that its first difference is visible: the start if that is near,
 * otherwise the start of the line or shortly before the difference.
 * @param {string | Uint8Array} content
 * @param {number} place
 * @returns {number}
 */
export function previewStart(content, place) {
  if (place < PREVIEW_LENGTH / 2) {
    return 0;
  }
  const line = typeof content === "string" ? content.lastIndexOf("\n", place) + 1 : 0;
  return place - line < PREVIEW_LENGTH / 8 ? line : place - 64;
}

/** Caches rendered values, which may be megabytes, because pages are redrawn constantly. @type {WeakMap<object, {whole: boolean, drawn: preact.VNode}>} */
const renderCache = new WeakMap();

/**
 * @param {{text: string | null, bytes: Uint8Array, whole: boolean}} one the value, its text from {@link readable}, and whether to show it untruncated
 * @param {{lines: Set<string>, place: number}} difference the lines to highlight and the position of the first difference
 * @returns {preact.VNode}
 */
export function value(one, difference) {
  const known = renderCache.get(one);
  if (known?.whole === one.whole) {
    return known.drawn;
  }
  const drawn = draw(one, difference);
  renderCache.set(one, {whole: one.whole, drawn});
  return drawn;
}

/** @type {typeof value} */
function draw({text, bytes, whole}, {lines, place}) {
  if (bytes.length === 0) {
    return h("p", {class: "value quiet"}, "empty");
  }
  const content = text ?? bytes;
  const from = whole ? 0 : previewStart(content, place);
  const to = whole ? content.length : Math.min(content.length, from + PREVIEW_LENGTH);
  const shown = content.slice(from, to);
  /** @param {number} count @param {string} what */
  const left = (count, what) => count > 0 && h("span", {class: "left"}, `… ${number(count)} ${what} …`);
  const unit = text === null ? "bytes" : "characters";
  return h(
    "pre",
    {class: "value", dir: "auto", tabIndex: 0},
    left(from, `identical ${unit}`),
    typeof shown !== "string"
      ? escapedBytes(shown, true)
      : lines.size > 0 && shown.length <= 4 * PREVIEW_LENGTH
        ? shown.split("\n").map((line, i) =>
            h(
              "span",
              // The first line may be truncated, and it contains the first difference.
              {key: i, class: lines.has(normalizeLine(line)) || (from > 0 && i === 0) ? "line differs" : "line"},
              escaped(line),
              "\n",
            ),
          )
        : escaped(shown, true),
    left(content.length - to, `more ${unit}`),
  );
}

/** Whether a textarea preserves the text; it may alter control characters. @param {string | null} text */
export const isEditable = (text) => text !== null && !/(?!\r\n|[\n\t])\p{Cc}/u.test(text);

/** @param {{text: string | null, bytes: Uint8Array}} one */
export const isLong = ({text, bytes}) => (text ?? bytes).length > PREVIEW_LENGTH;
