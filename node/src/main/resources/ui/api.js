/** The HTTP client for the node that serves this page. */
import {updateState} from "./state.js";

/** Relative, because a proxy may add a path prefix. */
const ROOT = new URL("..", document.baseURI);
const TOKEN_STORAGE_KEY = "gramme.token";
const DEFAULT_TIMEOUT_MILLIS = 8_000;
/** The timeout for transfers that may be megabytes on a mobile network. */
export const LONG_TIMEOUT_MILLIS = 60_000;
/** The timeout of a stream. The node sends a heartbeat at least every 15 seconds. */
const STREAM_IDLE_TIMEOUT_MILLIS = 40_000;

/** A failed request, with the node's error message. */
export class RequestError extends Error {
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
    /** Distinguishes the causes within a problem type. */
    this.code = "";
  }
}

/**
 * @typedef {object} RequestOptions
 * @property {string} [method]
 * @property {string} [node] the target node; this one by default
 * @property {Record<string, string>} [headers]
 * @property {any} [body] a plain object is sent as JSON
 * @property {number} [timeoutMillis] the timeout in milliseconds; 0 for none
 * @property {AbortSignal} [signal]
 */

/** @param {number} millis */
export const sleep = (millis) =>
  new Promise((resolve) => {
    setTimeout(resolve, millis);
  });

/** @returns {string} */
export function accessToken() {
  return sessionStorage.getItem(TOKEN_STORAGE_KEY) ?? "";
}

/**
 * Stores the access token in session storage only, so it is gone when the tab closes.
 * @param {string} text the token, or an empty string to remove it
 */
export function storeToken(text) {
  if (text) {
    sessionStorage.setItem(TOKEN_STORAGE_KEY, text);
  } else {
    sessionStorage.removeItem(TOKEN_STORAGE_KEY);
  }
}

/**
 * Sends a request. A failure is thrown as a {@link RequestError}.
 * @param {string} path percent-encoded, without the leading slash
 * @param {RequestOptions} [options]
 * @returns {Promise<Response>}
 */
export async function send(path, options = {}) {
  const sentToken = accessToken();
  const url = new URL(path, ROOT);
  if (options.node) {
    url.searchParams.set("node", options.node);
  }
  /** @type {Record<string, string>} */
  const headers = {...options.headers};
  if (sentToken) {
    headers.Authorization = `Bearer ${sentToken}`;
  }
  const {method = "GET", timeoutMillis = DEFAULT_TIMEOUT_MILLIS} = options;
  const signal = options.signal ?? (timeoutMillis > 0 ? AbortSignal.timeout(timeoutMillis) : undefined);
  const body = options.body?.constructor === Object ? JSON.stringify(options.body) : options.body;
  /** @type {Response} */
  let response;
  try {
    response = await fetch(url, {method, headers, body, signal, redirect: "error", credentials: "omit"});
  } catch (error) {
    const timedOut = error instanceof DOMException && error.name === "TimeoutError";
    const message = timedOut ? "the node did not respond in time" : "the node cannot be reached";
    throw new RequestError(
      0,
      "unreachable",
      method === "GET" ? message : `${message}; the change may have taken effect, so check before you retry`,
    );
  }
  // Status 300 (siblings) is a success too.
  if (response.ok || response.status === 300) {
    return response;
  }
  const error = toRequestError(
    response.status,
    await response.json().catch(() => ({})),
    response.headers.get("Gramme-Context") ?? "",
  );
  if (error.status === 401 && sentToken === accessToken()) {
    updateState({signIn: error.message});
  }
  throw error;
}

/** @param {number} status @param {Record<string, any>} problem */
export function toRequestError(status, problem, context = "") {
  const detail = typeof problem.detail === "string" ? problem.detail : `the node responded with status ${status}`;
  const error = new RequestError(status, String(problem.type ?? "").replace(/^.*\//u, ""), detail, context);
  error.code = String(problem.code ?? "");
  return error;
}

/**
 * Reads a stream of messages until it ends or times out. It uses fetch, because EventSource cannot send a token.
 * @param {string} path
 * @param {RequestOptions & {signal: AbortSignal}} options
 * @param {string} separator
 * @param {(messages: string[]) => void} onMessages is first called without messages, when the response begins
 */
export async function readStream(path, options, separator, onMessages) {
  const controller = new AbortController();
  const abort = () => controller.abort();
  options.signal.addEventListener("abort", abort);
  let idleTimer = setTimeout(abort, STREAM_IDLE_TIMEOUT_MILLIS);
  try {
    const response = await send(path, {...options, signal: controller.signal});
    onMessages([]);
    const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
    const decoder = new TextDecoder();
    let text = "";
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      clearTimeout(idleTimer);
      idleTimer = setTimeout(abort, STREAM_IDLE_TIMEOUT_MILLIS);
      const messages = (text + decoder.decode(part.value, {stream: true})).split(separator);
      text = messages.pop() ?? "";
      onMessages(messages);
    }
  } finally {
    options.signal.removeEventListener("abort", abort);
    clearTimeout(idleTimer);
    abort();
  }
}

/**
 * Like {@link send}, but parses the response as JSON.
 * @param {string} path
 * @param {RequestOptions} [options]
 * @returns {Promise<any>}
 */
export async function fetchJson(path, options) {
  const response = await send(path, options);
  return response.status === 204 ? null : response.json();
}

/**
 * Queries the nodes concurrently. Those that fail or do not respond are listed in `unresponsive`.
 * @param {string} path
 * @param {string[]} nodes
 * @param {(response: Response) => Promise<any>} read
 */
export async function queryNodes(path, nodes, read = (response) => response.json()) {
  /** @type {Record<string, any>} */
  const responses = {};
  /** @type {string[]} */
  const unresponsive = [];
  await Promise.all(
    nodes.map(async (node) => {
      try {
        responses[node] = await read(await send(path, {node}));
      } catch {
        unresponsive.push(node);
      }
    }),
  );
  return {responses, unresponsive: unresponsive.sort()};
}
