import {shown} from "./arguments.js";

/** A bucket, key, sort key or prefix. Results have a string, unless the name is not UTF-8. */
export type Name = string | Uint8Array;

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", {fatal: true, ignoreBOM: true});
const LONE_SURROGATE = /\p{Surrogate}/u;
const UNRESERVED = /^[\w~-]*$/;

/** Unlike `instanceof`, this accepts the arrays of other realms, such as frames and test sandboxes. */
export function isBytes(value: unknown): value is Uint8Array {
  return Object.prototype.toString.call(value) === "[object Uint8Array]";
}

export function checkName(name: unknown, role: string): void {
  if (typeof name !== "string" && !isBytes(name)) {
    const remedy = "convert it, or for sort keys use a codec, as in items(key, {sort: sortKeys.longs})";
    throw new TypeError(`the ${role} must be a string or a Uint8Array, but is ${shown(name)}; ${remedy}`);
  }
}

export function isWellFormed(text: string): boolean {
  return !LONE_SURROGATE.test(text);
}

export function encodeUtf8(text: string): Uint8Array {
  if (!isWellFormed(text)) {
    throw new TypeError(
      `the text ${JSON.stringify(text.slice(0, 80))} has a lone surrogate, which UTF-8 cannot encode`,
    );
  }
  return encoder.encode(text);
}

export function decodeUtf8(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

export function bytesOf(name: Name): Uint8Array {
  return typeof name === "string" ? encodeUtf8(name) : name;
}

export function toBase64(bytes: Uint8Array): string {
  let binary = "";
  for (let start = 0; start < bytes.length; start += 8192) {
    binary += Reflect.apply(String.fromCharCode, null, bytes.subarray(start, start + 8192)) as string;
  }
  return btoa(binary);
}

export function fromBase64(base64: string): Uint8Array {
  const binary = atob(base64);
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < bytes.length; i++) {
    bytes[i] = binary.charCodeAt(i);
  }
  return bytes;
}

/** Returns the SHA-256 hash of a text in hexadecimal digits. */
export async function sha256(text: string): Promise<string> {
  const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", encodeUtf8(text) as BufferSource));
  return Array.from(hash, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Encodes a path segment or the value of a query parameter (rule 1). */
export function percentEncode(name: Name): string {
  if (typeof name === "string" && UNRESERVED.test(name)) {
    return name;
  }
  let encoded = "";
  for (const byte of bytesOf(name)) {
    const character = String.fromCharCode(byte);
    encoded += UNRESERVED.test(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
  }
  return encoded;
}

/** Returns 128 or 122 random bits as text. Browsers offer `randomUUID` only to pages with HTTPS. */
export function randomId(): string {
  // Node.js computes its UUIDs in advance, so the copies of a snapshot would share them.
  return crypto.getRandomValues(new Uint32Array(4)).join("-");
}
