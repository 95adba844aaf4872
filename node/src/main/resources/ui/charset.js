/** Decodes and encodes values in the charset of their content type. Browsers can encode only UTF-8 themselves. */

/**
 * Returns the charset of a content type. The byte order of plain UTF-16 comes from the value's byte-order mark.
 * @param {string} type
 * @param {Uint8Array} bytes the stored value
 * @returns {string} in lower case; UTF-8 if the type names none
 */
export function charsetOf(type, bytes) {
  const name = /;\s*charset\s*=\s*"?([^\s";]+)/iu.exec(type)?.[1].toLowerCase() ?? "utf-8";
  if (name === "utf-16") {
    return bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-16be";
  }
  return name === "utf8" ? "utf-8" : name;
}

/**
 * Browsers treat ASCII and Latin-1 as windows-1252, which has characters that other readers would not find.
 * @param {string} charset
 * @returns {number} the number of characters, or 0 for any other charset
 */
const characterCountOf = (charset) =>
  /^(us-)?ascii$/u.test(charset) ? 128 : /^(iso[-_]?8859[-_]1|latin-?1)$/u.test(charset) ? 256 : 0;

/**
 * @param {Uint8Array} bytes
 * @param {string} charset
 * @returns {string | null} the text with any byte-order mark; null if the bytes are invalid or the charset is unknown
 */
export function decode(bytes, charset) {
  const characterCount = characterCountOf(charset);
  if (characterCount > 0) {
    return bytes.every((byte) => byte < characterCount)
      ? Array.from(bytes, (byte) => String.fromCharCode(byte)).join("")
      : null;
  }
  try {
    return new TextDecoder(charset, {fatal: true, ignoreBOM: true}).decode(bytes);
  } catch {
    return null;
  }
}

/**
 * Encodes text. Apart from UTF-8 and UTF-16, only characters that take one byte are supported.
 * @param {string} text
 * @param {string} charset
 * @throws {Error} if a character cannot be encoded
 */
export function encode(text, charset) {
  if (charset === "utf-8") {
    return new TextEncoder().encode(text);
  }
  if (charset === "utf-16le" || charset === "utf-16be") {
    const units = new DataView(new ArrayBuffer(2 * text.length));
    for (let i = 0; i < text.length; i++) {
      units.setUint16(2 * i, text.charCodeAt(i), charset === "utf-16le");
    }
    return new Uint8Array(units.buffer);
  }
  const table = new Map(Array.from({length: 256}, (_, byte) => [decode(Uint8Array.of(byte), charset), byte]));
  return Uint8Array.from(Array.from(text), (character) => {
    const byte = table.get(character);
    if (byte === undefined) {
      throw new Error(
        `Nothing was stored: the console cannot encode "${character}" in ${charset}. Remove it, or choose a UTF-8 type.`,
      );
    }
    return byte;
  });
}
