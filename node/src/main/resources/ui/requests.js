/** The page with the hottest keys and slowest requests of all nodes. */
import {encodedPathOf} from "./address.js";
import {queryNodes} from "./api.js";
import {h} from "./lib/preact.module.js";
import {mergeHotKeys} from "./metrics.js";
import {
  copyButton,
  emptyNote,
  pageHeader,
  nodeLink,
  section,
  keepRowsWhileInUse,
  table,
  loadOnVisit,
  link,
  remark,
  looseText,
  memberNames,
} from "./parts.js";
import {formatLatency, renderTime, renderName, formatNumber} from "./text.js";

const REFRESH_MILLIS = 5_000;
const MAX_SLOW_REQUESTS = 20;
/** Small enough to keep the slow requests on screen too. */
const MAX_HOT_KEYS = 8;
const HOT_KEYS_TITLE = "Most requested keys";
const SLOW_REQUESTS_TITLE = "Slowest requests";

/** @typedef {SlowDocument & {node: string}} SlowRequest */

/** @type {import("./metrics.js").HotKey[]} */
let hotKeys = [];
/** @type {SlowRequest[]} */
let slowRequests = [];
/** Nodes whose requests are missing. @type {string[]} */
let unresponsive = [];
let loaded = false;

/** @param {SlowRequest} request */
const slowRequestId = (request) => `${request.node} ${request.id}`;

async function load() {
  const nodes = memberNames();
  const [top, slowest] = await Promise.all([
    queryNodes("v1/admin/top/keys", nodes),
    queryNodes(`v1/admin/slow?limit=${MAX_SLOW_REQUESTS}`, nodes),
  ]);
  const fetched = Object.entries(slowest.responses)
    .flatMap(([node, response]) => response.requests.map((/** @type {SlowDocument} */ request) => ({...request, node})))
    .sort((a, b) => b.millis - a.millis)
    .slice(0, MAX_SLOW_REQUESTS);
  hotKeys = keepRowsWhileInUse(
    HOT_KEYS_TITLE,
    hotKeys,
    mergeHotKeys(Object.values(top.responses)).slice(0, MAX_HOT_KEYS),
    hotKeyId,
  );
  slowRequests = keepRowsWhileInUse(SLOW_REQUESTS_TITLE, slowRequests, fetched, slowRequestId);
  // A stalled shard may be missing even though its node responded.
  const stalledShards = Object.entries(top.responses).flatMap(([node, {silentShards = []}]) =>
    silentShards.length > 0 ? `some shards of ${node}` : [],
  );
  unresponsive = [...new Set([...top.unresponsive, ...slowest.unresponsive, ...stalledShards])].sort();
  loaded = true;
}

/** @param {import("./metrics.js").HotKey} hotKey */
const hotKeyId = (hotKey) => `${hotKey.strong} ${hotKey.path}`;

/**
 * @param {string} path the percent-encoded bucket, key and sort key; a collection's path ends in a slash
 * @param {boolean} strong
 */
const keyLink = (path, strong) =>
  link(
    `#/${strong ? "strong" : "keys"}/${path}`,
    path
      .split("/")
      .filter(Boolean)
      .map((part, i) => [i > 0 && " / ", renderName(part)]),
    strong && " (strong)",
  );

/**
 * Renders the time that a request spent in each phase and on each replica.
 * @param {SlowRequest} value
 */
function timingBreakdown({id, trace, phases, replicas}) {
  /** @type {[string, number | undefined][]} */
  const steps = [
    ["queue", phases.queue],
    ["replicas", phases.replicas],
    ["response", phases.answer],
  ];
  return h(
    "ul",
    {class: "parts"},
    steps.map(
      ([phase, millis]) => millis !== undefined && h("li", {key: phase}, `${phase}: ${formatLatency(millis / 1000)}`),
    ),
    replicas.map((replica, i) =>
      h(
        "li",
        {key: i},
        `${replica.node}, ${replica.phase}: `,
        replica.millis === undefined ? "no response" : formatLatency(replica.millis / 1000),
        replica.failure && ` (${replica.failure})`,
      ),
    ),
    trace
      ? h("li", {class: "copied"}, "trace ", h("code", null, trace), " ", copyButton(trace))
      : h("li", {class: "copied"}, "request ", h("code", null, id)),
  );
}

/** @param {SlowRequest} request */
function tableRow(request) {
  const {phase, node, millis} = request.longest;
  const path = encodedPathOf(request) + (request.operation === "range" ? "/" : "");
  return {
    key: slowRequestId(request),
    cells: [
      h("b", null, formatLatency(request.millis / 1000)),
      request.operation,
      keyLink(path, request.strong === true),
      h(
        "details",
        null,
        h("summary", null, `${phase}${node ? ` at ${node}` : ""}, ${formatLatency(millis / 1000)}`),
        timingBreakdown(request),
      ),
      nodeLink(request.node),
      looseText(request.who),
      renderTime(request.at),
    ],
  };
}

export function requestsPage() {
  loadOnVisit("requests", load, REFRESH_MILLIS);
  return [
    pageHeader("Requests"),
    unresponsive.length > 0 && remark(`${unresponsive.join(", ")} did not respond, so some requests are missing.`),
    section(
      "Most requested in the last minute",
      hotKeys.length > 0
        ? table(
            HOT_KEYS_TITLE,
            ["Key", ".Share of requests", ".Requests", ".Writes"],
            hotKeys.map((hotKey) => ({
              key: hotKeyId(hotKey),
              cells: [
                keyLink(hotKey.path, hotKey.strong),
                h("b", null, `${formatNumber(hotKey.share * 100, 1)} %`),
                `${formatNumber(hotKey.perSecond, 2)}/s`,
                `${formatNumber(hotKey.writes, 2)}/s`,
              ],
            })),
          )
        : emptyNote(loaded ? "No recent requests." : "Loading…"),
    ),
    section(
      "Slowest in the last hour",
      slowRequests.length > 0
        ? table(
            SLOW_REQUESTS_TITLE,
            [".Duration", "Operation", "Key", "Longest phase", "Node", "Caller", "Time"],
            slowRequests.map(tableRow),
          )
        : emptyNote(loaded ? "No slow requests were recorded." : "Loading…"),
    ),
  ];
}
