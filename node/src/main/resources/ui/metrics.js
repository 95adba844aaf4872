/** Pure functions that derive throughput, latency and error rates from the nodes' metrics. */
import {encodedPathOf} from "./address.js";
import {nameIn} from "./text.js";

/**
 * A cumulative latency histogram.
 * @typedef {{bounds: number[], counts: number[]}} Histogram
 */

/**
 * One scrape of a node's metrics; counts are totals since its start.
 * @typedef {object} Reading
 * @property {number} at in milliseconds
 * @property {number} uptime in seconds
 * @property {string} version
 * @property {Record<string, number>} counts
 * @property {Record<string, Histogram>} times
 * @property {Record<string, number>} gauges
 */

/**
 * The difference between two readings of a node.
 * @typedef {object} Load
 * @property {number} seconds
 * @property {Record<string, number>} counts
 * @property {Record<string, Histogram>} times
 */

/**
 * One sample of all nodes.
 * @typedef {object} Tick
 * @property {number} at in milliseconds
 * @property {Record<string, Load>} loads by node, for those that have not restarted since the previous reading
 */

const LINE = /^(\w+)(?:\{(.*)\})? (\S+)$/u;
const LABEL = /(\w+)="((?:[^"\\]|\\.)*)"/gu;
const SUCCESS_RESULTS = new Set(["ok", "not_found", "conflict"]);

/** Maps metric names to gauge names. A kind or area label is appended to the name. */
const GAUGES = new Map([
  ["gramme_storage_keys", "keys"],
  ["gramme_storage_full", "full"],
  ["gramme_hints_pending", "hints"],
  ["gramme_clock_skew_seconds", "skew"],
  ["gramme_inflight", "inflight"],
  ["gramme_http_connections", "connections"],
  ["gramme_storage_bytes", "disk"],
  ["jvm_memory_used_bytes", "memory"],
]);

/**
 * @param {string} text the response of /metrics
 * @param {number} at when it was read
 * @returns {Reading}
 */
export function parseScrape(text, at) {
  /** @type {Reading} */
  const result = {at, uptime: 0, version: "", counts: {}, times: {}, gauges: {}};
  for (const line of text.split("\n")) {
    const match = line.startsWith("#") ? null : LINE.exec(line);
    if (match) {
      const labels = Object.fromEntries(Array.from((match[2] ?? "").matchAll(LABEL), (label) => [label[1], label[2]]));
      recordMetric(result, match[1], labels, Number(match[3]));
    }
  }
  return result;
}

/**
 * @param {Reading} result
 * @param {string} metric
 * @param {Record<string, string>} labels
 * @param {number} value
 */
function recordMetric(result, metric, labels, value) {
  const gauge = GAUGES.get(metric);
  if (gauge !== undefined) {
    const label = labels.kind ?? labels.area;
    result.gauges[label === undefined ? gauge : `${gauge}.${label}`] = value;
  } else if (metric === "gramme_coordinator_seconds_count") {
    add(result.counts, labels.op === "get" ? "reads" : "writes", value);
    add(result.counts, SUCCESS_RESULTS.has(labels.result) ? "fine" : "errors", value);
  } else if (metric === "gramme_coordinator_seconds_bucket") {
    addToHistogram(
      result.times,
      labels.op === "get" ? "reads" : "writes",
      Number(labels.le.replace("+Inf", "Infinity")),
      value,
    );
  } else if (metric === "gramme_log_fsync_seconds_bucket") {
    addToHistogram(result.times, "fsync", Number(labels.le.replace("+Inf", "Infinity")), value);
  } else if (metric === "gramme_background_bytes_total") {
    add(result.counts, `background.${labels.task}`, value);
  } else if (metric === "gramme_shed_total") {
    add(result.counts, "errors", value);
  } else if (metric === "jvm_uptime_seconds") {
    result.uptime = value;
  } else if (metric === "gramme_build_info") {
    result.version = labels.version ?? "";
  }
}

/**
 * @param {Record<string, number>} counts
 * @param {string} what
 * @param {number} value
 */
function add(counts, what, value) {
  counts[what] = (counts[what] ?? 0) + value;
}

/**
 * @param {Record<string, Histogram>} all
 * @param {string} what
 * @param {number} bound
 * @param {number} value
 */
function addToHistogram(all, what, bound, value) {
  const times = (all[what] ??= {bounds: [], counts: []});
  const place = times.bounds.indexOf(bound);
  if (place >= 0) {
    times.counts[place] += value;
  } else {
    times.bounds.push(bound);
    times.counts.push(value);
  }
}

/**
 * Computes the load between two readings of a node.
 * @param {Reading | undefined} before
 * @param {Reading} after
 * @returns {Load | null} null if the node has restarted or there is no earlier reading
 */
export function loadBetween(before, after) {
  if (before === undefined || after.uptime < before.uptime || after.at <= before.at) {
    return null;
  }
  /** @type {Load} */
  const load = {seconds: (after.at - before.at) / 1000, counts: {}, times: {}};
  for (const [what, value] of Object.entries(after.counts)) {
    load.counts[what] = value - (before.counts[what] ?? 0);
  }
  for (const [what, times] of Object.entries(after.times)) {
    const old = before.times[what];
    load.times[what] = {
      bounds: times.bounds,
      counts: times.counts.map((value, i) => value - (old?.counts[i] ?? 0)),
    };
  }
  return load;
}

/**
 * Sums the loads of several nodes, or of one node at several times.
 * @param {Load[]} loads
 * @returns {Load}
 */
export function sumLoads(loads) {
  /** @type {Load} */
  const sum = {seconds: 0, counts: {}, times: {}};
  for (const load of loads) {
    sum.seconds += load.seconds;
    Object.entries(load.counts).forEach(([what, value]) => add(sum.counts, what, value));
    Object.entries(load.times).forEach(([what, times]) => {
      times.bounds.forEach((bound, i) => addToHistogram(sum.times, what, bound, times.counts[i]));
    });
  }
  return sum;
}

/**
 * Returns the combined rate of a counter across nodes.
 * @param {Load[]} loads
 * @param {string} what
 * @returns {number | null} null if there are no loads
 */
export function perSecond(loads, what) {
  return loads.length === 0 ? null : loads.reduce((sum, load) => sum + (load.counts[what] ?? 0) / load.seconds, 0);
}

/**
 * Estimates a latency quantile, interpolating linearly between bounds.
 * @param {Histogram | undefined} times
 * @param {number} share 0.99 for the 99th percentile
 * @returns {number | null} seconds; null if the histogram is empty
 */
export function quantile(times, share) {
  const all = times?.counts.at(-1) ?? 0;
  if (times === undefined || all <= 0) {
    return null;
  }
  const wanted = all * share;
  const place = times.counts.findIndex((value) => value >= wanted);
  const low = place === 0 ? 0 : times.bounds[place - 1];
  if (times.bounds[place] === Infinity) {
    return low;
  }
  const under = place === 0 ? 0 : times.counts[place - 1];
  return low + ((times.bounds[place] - low) * (wanted - under)) / (times.counts[place] - under);
}

/**
 * Returns a node's load over the last few seconds.
 * @param {Tick[]} ticks
 * @param {string} node
 * @param {number} seconds
 * @returns {Load}
 */
export function recentLoad(ticks, node, seconds) {
  const from = (ticks.at(-1)?.at ?? 0) - seconds * 1000;
  return sumLoads(ticks.filter((tick) => tick.at > from).flatMap((tick) => tick.loads[node] ?? []));
}

/**
 * Finds a node with a slow disk: its fsyncs take several times as long as those of the other nodes.
 * @param {Tick[]} ticks
 * @param {string[]} nodes
 * @returns {{node: string, seconds: number, others: number} | null}
 */
export function findSlowDisk(ticks, nodes) {
  const all = nodes
    .flatMap((node) => {
      const seconds = quantile(recentLoad(ticks, node, 120).times.fsync, 0.99);
      return seconds === null ? [] : [{node, seconds}];
    })
    .sort((a, b) => b.seconds - a.seconds);
  if (all.length < 2) {
    return null;
  }
  const others = all[Math.floor(all.length / 2)].seconds;
  return all[0].seconds > 0.02 && all[0].seconds > 3 * others ? {...all[0], others} : null;
}

/**
 * A key and its request rate.
 * @typedef {{path: string, strong: boolean, perSecond: number, share: number, writes: number}} HotKey
 */

/**
 * Merges the nodes' hot keys; each node counts only its own clients' requests.
 * @param {TopDocument[]} answers
 * @returns {HotKey[]} the most requested first
 */
export function mergeHotKeys(answers) {
  /** @type {Map<string, HotKey>} */
  const found = new Map();
  const all = answers.reduce((sum, top) => sum + top.requests / (top.seconds || 1), 0);
  for (const top of answers) {
    for (const one of top.keys) {
      const path = encodedPathOf(one);
      const strong = one.strong === true;
      const sum = found.get(`${strong} ${path}`) ?? {path, strong, perSecond: 0, share: 0, writes: 0};
      sum.perSecond += one.requests / (top.seconds || 1);
      sum.writes += one.writes / (top.seconds || 1);
      sum.share = sum.perSecond / (all || 1);
      found.set(`${strong} ${path}`, sum);
    }
  }
  return [...found.values()].sort((a, b) => b.perSecond - a.perSecond);
}

/**
 * The cluster-wide error budget of one objective of a bucket.
 * @typedef {object} Budget
 * @property {number} allowed the share of requests that may miss it
 * @property {number} [withinMillis] the latency threshold; absent for the availability objective
 * @property {number} left the remaining share of the error budget; negative if it is exceeded
 * @property {number} burnRate the burn rate of the last hour; at 1 the budget lasts exactly its period
 */

/**
 * Merges the nodes' error budgets; each node counts only its own clients' requests.
 * @param {ObjectivesDocument[]} answers
 * @returns {Map<string, Budget[]>} by percent-encoded bucket name; the empty name stands for all other buckets
 */
export function budgets(answers) {
  /** @type {Map<string, Map<string, ObjectiveDocument>>} */
  const sums = new Map();
  for (const one of answers.flatMap((answer) => answer.objectives)) {
    const path = one.others ? "" : nameIn(one, "bucket");
    const bucket = sums.get(path) ?? new Map();
    const sum = bucket.get(one.objective);
    bucket.set(one.objective, sum ? sumObjectives(sum, one) : one);
    sums.set(path, bucket);
  }
  /** @param {number} all @param {number} missed @param {number} allowed */
  const used = (all, missed, allowed) => (missed === 0 ? 0 : missed / (all * allowed));
  return new Map(
    [...sums].map(([path, bucket]) => [
      path,
      [...bucket.values()].map(({allowed, withinMillis, ...one}) => ({
        allowed,
        withinMillis,
        left: 1 - used(one.requests, one.missed, allowed),
        burnRate: used(one.hourRequests, one.hourMissed, allowed),
      })),
    ]),
  );
}

/**
 * @param {ObjectiveDocument} one
 * @param {ObjectiveDocument} other the same objective from another node
 * @returns {ObjectiveDocument}
 */
const sumObjectives = (one, other) => ({
  ...one,
  requests: one.requests + other.requests,
  missed: one.missed + other.missed,
  hourRequests: one.hourRequests + other.hourRequests,
  hourMissed: one.hourMissed + other.hourMissed,
});
