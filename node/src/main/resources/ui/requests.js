/** The page with the hottest keys and slowest requests of all nodes. */
import {encodedPathOf} from "./address.js";
import {queryNodes} from "./api.js";
import {h} from "./lib/preact.module.js";
import {mergeHotKeys} from "./metrics.js";
import {copyButton, empty, head, members, nodeName, section, stableRows, table, visit} from "./parts.js";
import {formatLatency, moment, name, number, escaped} from "./text.js";

const REFRESH_MILLIS = 5_000;
const MAX_SLOW_REQUESTS = 20;
/** Small enough to keep the slow requests on screen too. */
const MAX_HOT_KEYS = 8;
const HOT = "Most requested keys";
const SLOW = "Slowest requests";

/** @typedef {SlowDocument & {node: string}} Slow */

/** @type {import("./metrics.js").HotKey[]} */
let keys = [];
/** @type {Slow[]} */
let slow = [];
/** Nodes whose requests are missing. @type {string[]} */
let silent = [];
let loaded = false;

/** @param {Slow} one */
const slowRequestId = (one) => `${one.node} ${one.id}`;

async function load() {
  const nodes = members().map((member) => member.name);
  const [top, slowest] = await Promise.all([
    queryNodes("v1/admin/top/keys", nodes, (answer) => answer.json()),
    queryNodes(`v1/admin/slow?limit=${MAX_SLOW_REQUESTS}`, nodes, (answer) => answer.json()),
  ]);
  const found = Object.entries(slowest.answers)
    .flatMap(([node, answer]) => answer.requests.map((/** @type {SlowDocument} */ one) => ({...one, node})))
    .sort((a, b) => b.millis - a.millis)
    .slice(0, MAX_SLOW_REQUESTS);
  keys = stableRows(HOT, keys, mergeHotKeys(Object.values(top.answers)).slice(0, MAX_HOT_KEYS), hotKeyId);
  slow = stableRows(SLOW, slow, found, slowRequestId);
  // A stalled shard may be missing even though its node responded.
  const stalledShards = Object.entries(top.answers).flatMap(([node, {silentShards = []}]) =>
    silentShards.length > 0 ? `some shards of ${node}` : [],
  );
  silent = [...new Set([...top.silent, ...slowest.silent, ...stalledShards])].sort();
  loaded = true;
}

/** @param {import("./metrics.js").HotKey} one */
const hotKeyId = (one) => `${one.strong} ${one.path}`;

/**
 * @param {string} path the percent-encoded bucket, key and sort key; a collection's path ends in a slash
 * @param {boolean} strong
 */
const link = (path, strong) =>
  h(
    "a",
    {href: `#/${strong ? "strong" : "keys"}/${path}`},
    path
      .split("/")
      .filter(Boolean)
      .map((part, i) => [i > 0 && " / ", name(part)]),
    strong && " (strong)",
  );

/**
 * Renders the time that a request spent in each phase and on each replica.
 * @param {Slow} one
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
      ([what, millis]) => millis !== undefined && h("li", {key: what}, `${what}: ${formatLatency(millis / 1000)}`),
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

/** @param {Slow} one */
function row(one) {
  const {phase, node, millis} = one.longest;
  const path = encodedPathOf(one) + (one.operation === "range" ? "/" : "");
  return {
    key: slowRequestId(one),
    cells: [
      h("b", null, formatLatency(one.millis / 1000)),
      one.operation,
      link(path, one.strong === true),
      h(
        "details",
        null,
        h("summary", null, `${phase}${node ? ` at ${node}` : ""}, ${formatLatency(millis / 1000)}`),
        timingBreakdown(one),
      ),
      nodeName(one.node),
      h("bdi", {class: "loose"}, escaped(one.who)),
      moment(one.at),
    ],
  };
}

export function requests() {
  visit("requests", load, REFRESH_MILLIS);
  return [
    head("Requests"),
    silent.length > 0 &&
      h("p", {class: "remark"}, `${silent.join(", ")} did not respond, so some requests are missing.`),
    section(
      "Most requested in the last minute",
      keys.length > 0
        ? table(
            HOT,
            ["Key", ".Share of requests", ".Requests", ".Writes"],
            keys.map((one) => ({
              key: hotKeyId(one),
              cells: [
                link(one.path, one.strong),
                h("b", null, `${number(one.share * 100, 1)} %`),
                `${number(one.perSecond, 2)}/s`,
                `${number(one.writes, 2)}/s`,
              ],
            })),
          )
        : empty(loaded ? "No recent requests." : "Loading…"),
    ),
    section(
      "Slowest in the last hour",
      slow.length > 0
        ? table(SLOW, [".Duration", "Operation", "Key", "Longest phase", "Node", "Caller", "Time"], slow.map(row))
        : empty(loaded ? "No slow requests were recorded." : "Loading…"),
    ),
  ];
}
