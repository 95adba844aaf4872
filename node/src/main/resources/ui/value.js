/** Formats stored values for reading and comparing. */
import {h} from "./lib/preact.module.js";
import {charsetOf, decode} from "./charset.js";
import {decodeUtf8, formatBytes, formatNumber, renderText, renderBytes} from "./text.js";

/** Longer values are truncated until the user expands them, because rendering megabytes is slow. */
const PREVIEW_LENGTH = 8_192;

/**
 * Indents JSON with one member per line. Only whitespace changes, so long numbers keep all digits.
 * @param {string} text
 */
export function indentJson(text) {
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
export function displayText(bytes, type) {
  const text = decode(bytes, charsetOf(type, bytes)) ?? decodeUtf8(bytes);
  if (text === null || !isJson(type)) {
    return text;
  }
  try {
    JSON.parse(text);
    return indentJson(text.trim());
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
export function differingLines(texts) {
  /** @type {Map<string, number>} */
  const lineCounts = new Map();
  for (const text of texts) {
    new Set(text.split("\n").map(normalizeLine)).forEach((line) =>
      lineCounts.set(line, (lineCounts.get(line) ?? 0) + 1),
    );
  }
  return new Set([...lineCounts].filter(([line, count]) => line !== "" && count < texts.length).map(([line]) => line));
}

/**
 * Returns the first position at which the values differ.
 * @param {(string | Uint8Array)[]} values
 * @returns {number} 0 for a single value or equal values
 */
export function firstDifference([first, ...others]) {
  let offset = 0;
  while (others.length > 0 && offset < first.length && others.every((other) => other[offset] === first[offset])) {
    offset++;
  }
  return others.every((other) => other.length === offset) ? 0 : offset;
}

/**
 * Returns the offset from which to show a value so that its first difference is visible: the start if that is near,
 * otherwise the start of the line or shortly before the difference.
 * @param {string | Uint8Array} content
 * @param {number} offset
 */
export function previewStart(content, offset) {
  if (offset < PREVIEW_LENGTH / 2) {
    return 0;
  }
  const line = typeof content === "string" ? content.lastIndexOf("\n", offset) + 1 : 0;
  return offset - line < PREVIEW_LENGTH / 8 ? line : offset - 64;
}

/** Caches rendered values, which may be megabytes, because pages are redrawn constantly. @type {WeakMap<object, {expanded: boolean, rendered: preact.VNode}>} */
const renderCache = new WeakMap();

/**
 * @param {{text: string | null, bytes: Uint8Array, expanded: boolean}} value the value, its text from {@link displayText}, and whether to show it untruncated
 * @param {{lines: Set<string>, offset: number}} difference the lines to highlight and the position of the first difference
 * @returns {preact.VNode}
 */
export function renderValue(value, difference) {
  const cached = renderCache.get(value);
  if (cached?.expanded === value.expanded) {
    return cached.rendered;
  }
  const rendered = renderUncached(value, difference);
  renderCache.set(value, {expanded: value.expanded, rendered});
  return rendered;
}

/** @type {typeof renderValue} */
function renderUncached({text, bytes, expanded}, {lines, offset}) {
  if (bytes.length === 0) {
    return h("p", {class: "value quiet"}, "empty");
  }
  const content = text ?? bytes;
  const from = expanded ? 0 : previewStart(content, offset);
  const to = expanded ? content.length : Math.min(content.length, from + PREVIEW_LENGTH);
  const visible = content.slice(from, to);
  /** @param {number} count @param {string} label */
  const omissionNote = (count, label) => count > 0 && h("span", {class: "left"}, `… ${formatNumber(count)} ${label} …`);
  const unit = text === null ? "bytes" : "characters";
  return h(
    "pre",
    {class: "value", dir: "auto", tabIndex: 0},
    omissionNote(from, `identical ${unit}`),
    typeof visible !== "string"
      ? renderBytes(visible, true)
      : lines.size > 0 && visible.length <= 4 * PREVIEW_LENGTH
        ? visible.split("\n").map((line, i) =>
            h(
              "span",
              // The first line may be truncated, and it contains the first difference.
              {key: i, class: lines.has(normalizeLine(line)) || (from > 0 && i === 0) ? "line differs" : "line"},
              renderText(line),
              "\n",
            ),
          )
        : renderText(visible, true),
    omissionNote(content.length - to, `more ${unit}`),
  );
}

/** Whether a textarea preserves the text; it may alter control characters. @param {string | null} text */
export const isEditable = (text) => text !== null && !/(?!\r\n|[\n\t])\p{Cc}/u.test(text);

/** @param {{text: string | null, bytes: Uint8Array}} value */
export const isLong = ({text, bytes}) => (text ?? bytes).length > PREVIEW_LENGTH;

/** @param {import("./rows.js").Preview[]} values */
export const previewList = (values) =>
  h(
    "ul",
    null,
    values.map(({text, size}) =>
      text ? h("li", null, h("bdi", {class: "name"}, renderText(text))) : h("li", {class: "quiet"}, formatBytes(size)),
    ),
  );
