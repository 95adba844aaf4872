/** The HTTP client for the node that serves this page. */
import {change} from "./state.js";

/** Relative, because a proxy may add a path prefix. */
const ROOT = new URL("..", document.baseURI);
const PLACE = "gramme.token";
const PATIENCE = 8_000;
/** The timeout for transfers that may be megabytes on a mobile network. */
export const LONG = 60_000;

/** A failed request, with the node's error message. */
export class Refusal extends Error {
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
 * @typedef {object} Ask
 * @property {string} [method]
 * @property {string} [node] the target node; this one by default
 * @property {Record<string, string>} [headers]
 * @property {BodyInit | object} [body] an object is sent as JSON
 * @property {number} [patience] the timeout in milliseconds; 0 for none
 * @property {AbortSignal} [signal]
 */

/** @returns {string} */
export function token() {
  return sessionStorage.getItem(PLACE) ?? "";
}

/**
 * Stores the access token in session storage only, so it is gone when the tab closes.
 * @param {string} text the token, or an empty string to remove it
 */
export function keepToken(text) {
  if (text) {
    sessionStorage.setItem(PLACE, text);
  } else {
    sessionStorage.removeItem(PLACE);
  }
}

/** @param {Ask["body"]} body */
function isPlain(body) {
  return typeof body === "object" && Object.getPrototypeOf(body) === Object.prototype;
}

/**
 * Sends a request. A failure is thrown as a {@link Refusal}.
 * @param {string} path percent-encoded, without the leading slash
 * @param {Ask} [ask]
 * @returns {Promise<Response>}
 */
export async function send(path, ask = {}) {
  const used = token();
  const url = new URL(path, ROOT);
  if (ask.node) {
    url.searchParams.set("node", ask.node);
  }
  /** @type {Record<string, string>} */
  const headers = {...ask.headers};
  if (used) {
    headers.Authorization = `Bearer ${used}`;
  }
  const patience = ask.patience ?? PATIENCE;
  const signal = ask.signal ?? (patience > 0 ? AbortSignal.timeout(patience) : undefined);
  const body = isPlain(ask.body) ? JSON.stringify(ask.body) : /** @type {BodyInit | undefined} */ (ask.body);
  /** @type {Response} */
  let answer;
  try {
    answer = await fetch(url, {
      method: ask.method ?? "GET",
      headers,
      body,
      signal,
      redirect: "error",
      credentials: "omit",
    });
  } catch (fault) {
    const late = fault instanceof DOMException && fault.name === "TimeoutError";
    const what = late ? "the node did not respond in time" : "the node cannot be reached";
    const order = (ask.method ?? "GET") !== "GET";
    throw new Refusal(
      0,
      "unreachable",
      order ? `${what}; the change may have taken effect, so check before you retry` : what,
    );
  }
  // Status 300 (siblings) is a success too.
  if (answer.ok || answer.status === 300) {
    return answer;
  }
  const refused = await refusal(answer);
  if (refused.status === 401 && used === token()) {
    change({signIn: refused.message});
  }
  throw refused;
}

/**
 * @param {Response} answer
 * @returns {Promise<Refusal>}
 */
async function refusal(answer) {
  const problem = await answer.json().catch(() => ({}));
  const detail =
    typeof problem.detail === "string" ? problem.detail : `the node responded with status ${answer.status}`;
  const type = String(problem.type ?? "").replace(/^.*\//u, "");
  return new Refusal(answer.status, type, detail, answer.headers.get("Gramme-Context") ?? "");
}

/**
 * Like {@link send}, but parses the response as JSON.
 * @param {string} path
 * @param {Ask} [ask]
 * @returns {Promise<any>}
 */
export async function json(path, ask) {
  const answer = await send(path, ask);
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
export async function everywhere(path, nodes, read) {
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
