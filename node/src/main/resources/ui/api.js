/** The HTTP client for the node that serves this page. */
import {change} from "./state.js";

/** Relative, because a proxy may add a path prefix. */
const ROOT = new URL("..", document.baseURI);
const TOKEN_STORAGE_KEY = "gramme.token";
const TIMEOUT_MILLIS = 8_000;
/** The timeout for transfers that may be megabytes on a mobile network. */
export const LONG_TIMEOUT_MILLIS = 60_000;
/** The timeout of a stream. The node sends a heartbeat at least every 15 seconds. */
const IDLE_TIMEOUT_MILLIS = 40_000;

/** A failed request, with the node's error message. */
export class ApiError extends Error {
  /**
   * @param {number} status 0 if there was no response
   * @param {string} type the problem type
   * @param {string} detail the human-readable message
   * @param {string} [context] the encoded context of a deleted key
   */
  constructor(status, type, detail, context = "") {
    super(detail);
    this.context = context;
    this.status = status;
    this.type = type;
  }
}

/**
 * @typedef {object} Options
 * @property {string} [method]
 * @property {string} [node] the target node; this one by default
 * @property {Record<string, string>} [headers]
 * @property {BodyInit | object} [body] an object is sent as JSON
 * @property {number} [timeoutMillis] the timeout in milliseconds; 0 for none
 * @property {AbortSignal} [signal]
 */

/** @param {number} millis */
export const pause = (millis) =>
  new Promise((resume) => {
    setTimeout(resume, millis);
  });

/** @returns {string} */
export function token() {
  return sessionStorage.getItem(TOKEN_STORAGE_KEY) ?? "";
}

/**
 * Stores the access token in session storage only, so it is gone when the tab closes.
 * @param {string} text the token, or an empty string to remove it
 */
export function keepToken(text) {
  if (text) {
    sessionStorage.setItem(TOKEN_STORAGE_KEY, text);
  } else {
    sessionStorage.removeItem(TOKEN_STORAGE_KEY);
  }
}

/** @param {Options["body"]} body */
function isPlain(body) {
  return typeof body === "object" && Object.getPrototypeOf(body) === Object.prototype;
}

/**
 * Sends a request. A failure is thrown as a {@link ApiError}.
 * @param {string} path percent-encoded, without the leading slash
 * @param {Options} [options]
 * @returns {Promise<Response>}
 */
export async function send(path, options = {}) {
  const used = token();
  const url = new URL(path, ROOT);
  if (options.node) {
    url.searchParams.set("node", options.node);
  }
  /** @type {Record<string, string>} */
  const headers = {...options.headers};
  if (used) {
    headers.Authorization = `Bearer ${used}`;
  }
  const timeoutMillis = options.timeoutMillis ?? TIMEOUT_MILLIS;
  const signal = options.signal ?? (timeoutMillis > 0 ? AbortSignal.timeout(timeoutMillis) : undefined);
  const body = isPlain(options.body)
    ? JSON.stringify(options.body)
    : /** @type {BodyInit | undefined} */ (options.body);
  /** @type {Response} */
  let answer;
  try {
    answer = await fetch(url, {
      method: options.method ?? "GET",
      headers,
      body,
      signal,
      redirect: "error",
      credentials: "omit",
    });
  } catch (error) {
    const late = error instanceof DOMException && error.name === "TimeoutError";
    const what = late ? "the node did not respond in time" : "the node cannot be reached";
    const isWrite = (options.method ?? "GET") !== "GET";
    throw new ApiError(
      0,
      "unreachable",
      isWrite ? `${what}; the change may have taken effect, so check before you retry` : what,
    );
  }
  // Status 300 (siblings) is a success too.
  if (answer.ok || answer.status === 300) {
    return answer;
  }
  const refused = errorOf(
    answer.status,
    await answer.json().catch(() => ({})),
    answer.headers.get("Gramme-Context") ?? "",
  );
  if (refused.status === 401 && used === token()) {
    change({signIn: refused.message});
  }
  throw refused;
}

/**
 * @param {number} status
 * @param {Record<string, any>} problem
 */
export function errorOf(status, problem, context = "") {
  const detail = typeof problem.detail === "string" ? problem.detail : `the node responded with status ${status}`;
  return new ApiError(status, String(problem.type ?? "").replace(/^.*\//u, ""), detail, context);
}

/**
 * Reads a stream of messages until it ends or times out. It uses fetch, because EventSource cannot send a token.
 * @param {string} path
 * @param {Options & {signal: AbortSignal}} options
 * @param {string} separator
 * @param {(messages: string[]) => void} receive is first called without messages, when the response begins
 */
export async function stream(path, options, separator, receive) {
  const ending = new AbortController();
  const end = () => ending.abort();
  options.signal.addEventListener("abort", end);
  let silence = setTimeout(end, IDLE_TIMEOUT_MILLIS);
  try {
    const answer = await send(path, {...options, signal: ending.signal});
    receive([]);
    const reader = /** @type {ReadableStream<Uint8Array>} */ (answer.body).getReader();
    const decoder = new TextDecoder();
    let text = "";
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      clearTimeout(silence);
      silence = setTimeout(end, IDLE_TIMEOUT_MILLIS);
      const messages = (text + decoder.decode(part.value, {stream: true})).split(separator);
      text = messages.pop() ?? "";
      receive(messages);
    }
  } finally {
    options.signal.removeEventListener("abort", end);
    clearTimeout(silence);
    end();
  }
}

/**
 * Like {@link send}, but parses the response as JSON.
 * @param {string} path
 * @param {Options} [options]
 * @returns {Promise<any>}
 */
export async function json(path, options) {
  const answer = await send(path, options);
  return answer.status === 204 ? null : answer.json();
}

/**
 * Queries the nodes concurrently. Those that fail or do not respond are listed in `silent`.
 * @template T
 * @param {string} path
 * @param {string[]} nodes
 * @param {(answer: Response) => Promise<T>} read
 * @returns {Promise<{answers: Record<string, T>, silent: string[]}>}
 */
export async function queryNodes(path, nodes, read) {
  /** @type {Record<string, T>} */
  const answers = {};
  /** @type {string[]} */
  const silent = [];
  await Promise.all(
    nodes.map(async (node) => {
      try {
        answers[node] = await read(await send(path, {node}));
      } catch {
        silent.push(node);
      }
    }),
  );
  return {answers, silent: silent.sort()};
}
