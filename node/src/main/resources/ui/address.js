/**
 * The addresses of the pages for keys and strong keys. No I/O. All names are percent-encoded, because they may be binary.
 *
 *   #/keys/BUCKET//PREFIX/plain          a bucket's list; `plain` omits items
 *   #/keys/BUCKET/KEY                    a plain key
 *   #/keys/BUCKET/KEY/SORT               an item
 *   #/keys/BUCKET/KEY//PREFIX/reverse    a collection; a slash after the key is enough
 *   #/strong/BUCKET//PREFIX/locks        a bucket's strong keys; `locks` shows only the held locks
 *   #/strong/BUCKET/KEY                  a strong key or a lock
 */
import {percentDecode, encodedNameOf, percentEncode} from "./text.js";

/**
 * @typedef {object} Address
 * @property {string} bucket empty on the start page
 * @property {string} key empty for a bucket
 * @property {string} sort empty except for an item
 * @property {boolean} collection whether the key names a collection, not a plain key or an item
 * @property {string} prefix of the keys of a bucket, or of the sort keys of a collection
 * @property {boolean} reverse whether a collection is shown in descending order
 * @property {boolean} plain whether a bucket's list omits items
 * @property {boolean} strong whether the address is that of strong keys
 * @property {boolean} locks whether a list of strong keys shows only the held locks
 */

/**
 * @param {string[]} path the segments after #/keys/ or #/strong/
 * @returns {Address}
 */
export function parseAddress(path, strong = false) {
  // Encode the segments again, so that a crafted link cannot add parameters to a request or syntax to a command.
  const [bucket = "", key = "", ...rest] = path.map((part) => percentEncode(percentDecode(part)));
  const sort = key === "" || strong ? "" : (rest[0] ?? "");
  const collection = key !== "" && !strong && rest[0] === "";
  const [prefix = "", option] = key === "" ? rest : collection ? rest.slice(1) : [];
  const options = {reverse: option === "reverse", plain: option === "plain", locks: strong && option === "locks"};
  return {bucket, key, sort, collection, prefix, strong, ...options};
}

/**
 * The inverse of {@link parseAddress}.
 * @param {Partial<Address>} address
 * @param {string} [page]
 */
export function hashOf(address, page = address.strong ? "#/strong" : "#/keys") {
  const {bucket, key, sort, collection, prefix, reverse, plain, locks} = address;
  const filter = `/${prefix ?? ""}/${reverse ? "reverse" : plain ? "plain" : locks ? "locks" : ""}`.replace(
    /\/+$/u,
    "",
  );
  if (!key) {
    return `${page}/${bucket}${filter && `/${filter}`}`;
  }
  return `${page}/${bucket}/${key}${collection ? `/${filter}` : sort ? `/${sort}` : ""}`;
}

/**
 * Reads the names from an entry of the hot keys or slow requests.
 * @param {Record<string, any>} document
 * @returns {string} the segments of the entry's address, joined by slashes
 */
export const encodedPathOf = (document) =>
  [encodedNameOf(document, "bucket"), encodedNameOf(document, "key"), encodedNameOf(document, "sort")]
    .filter(Boolean)
    .join("/");

/** Browsers normalise the segments `.` and `..` away, however they are encoded. @param {Address} address */
export const hasDotSegment = ({bucket, key, sort}) => [bucket, key, sort].some((part) => part === "." || part === "..");

/** Returns the path of the API for a key or an item. @param {Address} address */
export const valuePath = ({bucket, key, sort, strong}) =>
  sort ? `v1/items/${bucket}/${key}/${sort}` : `v1/${strong ? "strong" : "kv"}/${bucket}/${key}`;

/**
 * Builds a query string, without the parameters that are empty or false.
 * @param {Record<string, string | number | boolean>} parameters with percent-encoded values
 */
export function queryString(parameters) {
  const present = Object.entries(parameters).filter(([, value]) => value !== "" && value !== false);
  return present.map(([name, value], i) => `${i === 0 ? "?" : "&"}${name}=${value}`).join("");
}

/** Text is a JSON scalar if it parses as one, and otherwise a string. Numbers keep their digits. @param {string} text */
function scalarJson(text) {
  try {
    return JSON.parse(text) instanceof Object ? JSON.stringify(text) : text;
  } catch {
    return text && JSON.stringify(text);
  }
}

/** Turns the form of a find into parameters for {@link queryString}. @param {Record<string, string>} fields */
export function findParameters({eq0 = "", eq1 = "", eq2 = "", prefix = "", from = "", to = "", order}) {
  if ((eq1 && !eq0) || (eq2 && !eq1)) {
    throw new Error("a value for a field needs values for all fields before it");
  }
  const eq = percentEncode(`[${[eq0, eq1, eq2].filter(Boolean).map(scalarJson)}]`);
  const [lower, upper] = [from, to].map((text) => percentEncode(scalarJson(text)));
  return {eq, prefix: percentEncode(prefix), from: lower, to: upper, reverse: order === "descending"};
}

/** Quotes encoded names as one word for Bash or zsh. @param {string} names */
const shellQuote = (names) => (/[%~]/u.test(names) ? `$'${names.replaceAll("%", "\\x")}'` : names);

/** Returns the CLI command that shows an address. @param {Address} address */
export function cliCommand({bucket, key, sort, collection, strong}) {
  const verb = key === "" ? "list" : collection ? "range" : "get";
  const target = shellQuote(key === "" ? bucket : `${bucket}/${key}`);
  return `gramme ${verb}${strong ? " --strong" : ""}${sort && ` --sort=${shellQuote(sort)}`}${bucket.startsWith("-") ? " --" : ""} ${target}`;
}
