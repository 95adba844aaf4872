/** Pure functions that derive throughput, latency and error rates from the nodes' metrics. */
import {encodedPathOf} from "./address.js";
import {encodedNameOf, formatBytes, formatCount, formatNumber} from "./text.js";

/**
 * A cumulative latency histogram.
 * @typedef {{bounds: number[], counts: number[]}} Histogram
 */

/**
 * One scrape of a node's metrics; counts are totals since its start.
 * @typedef {object} Scrape
 * @property {number} at in milliseconds
 * @property {number} uptime in seconds
 * @property {string} version
 * @property {Record<string, number>} counts
 * @property {Record<string, Histogram>} histograms
 * @property {Record<string, number>} gauges
 */

/**
 * The difference between two scrapes of a node.
 * @typedef {object} Load
 * @property {number} seconds
 * @property {Record<string, number>} counts
 * @property {Record<string, Histogram>} histograms
 */

/**
 * One sample of all nodes.
 * @typedef {object} Sample
 * @property {number} at in milliseconds
 * @property {Record<string, Load>} loads by node, for those that have not restarted since the previous scrape
 */

const LINE = /^(\w+)(?:\{(.*)\})? (\S+)$/u;
const LABEL = /(\w+)="((?:[^"\\]|\\.)*)"/gu;
const SUCCESS_RESULTS = new Set(["ok", "not_found", "conflict"]);
const READ_OPERATIONS = new Set(["get", "range", "strong_get", "feed", "find"]);
const MEMORY_REFUSALS = new Set(["memory", "read_memory", "slow_client"]);

/** Maps metric names to gauge names. A kind, area or pool label is appended to the name. */
const GAUGES = new Map([
  ["gramme_storage_keys", "keys"],
  ["gramme_storage_full", "full"],
  ["gramme_hints_pending", "hints"],
  ["gramme_clock_skew_seconds", "skew"],
  ["gramme_inflight", "inflight"],
  ["gramme_http_connections", "connections"],
  ["gramme_storage_bytes", "disk"],
  ["gramme_storage_logical_bytes", "logical"],
  ["jvm_memory_used_bytes", "memory"],
  ["gramme_memory_used_bytes", "poolUsed"],
  ["gramme_memory_limit_bytes", "poolLimit"],
]);

/**
 * @param {string} text the response of /metrics
 * @param {number} at when it was read
 * @returns {Scrape}
 */
export function parseScrape(text, at) {
  /** @type {Scrape} */
  const result = {at, uptime: 0, version: "", counts: {}, histograms: {}, gauges: {}};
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
 * @param {Scrape} result
 * @param {string} metric
 * @param {Record<string, string>} labels
 * @param {number} value
 */
function recordMetric(result, metric, labels, value) {
  const gauge = GAUGES.get(metric);
  if (gauge !== undefined) {
    const label = labels.kind ?? labels.area ?? labels.pool;
    result.gauges[label === undefined ? gauge : `${gauge}.${label}`] = value;
  } else if (metric === "gramme_coordinator_seconds_count") {
    addToCounter(result.counts, READ_OPERATIONS.has(labels.op) ? "reads" : "writes", value);
    addToCounter(result.counts, SUCCESS_RESULTS.has(labels.result) ? "fine" : "errors", value);
  } else if (metric === "gramme_coordinator_seconds_bucket") {
    addToHistogram(
      result.histograms,
      READ_OPERATIONS.has(labels.op) ? "reads" : "writes",
      Number(labels.le.replace("+Inf", "Infinity")),
      value,
    );
  } else if (metric === "gramme_log_fsync_seconds_bucket") {
    addToHistogram(result.histograms, "fsync", Number(labels.le.replace("+Inf", "Infinity")), value);
  } else if (metric === "gramme_background_bytes_total") {
    addToCounter(result.counts, `background.${labels.task}`, value);
  } else if (metric === "gramme_shed_total") {
    addToCounter(result.counts, "errors", value);
    addToCounter(result.counts, "memoryRefusals", MEMORY_REFUSALS.has(labels.reason) ? value : 0);
  } else if (metric === "jvm_uptime_seconds") {
    result.uptime = value;
  } else if (metric === "gramme_build_info") {
    result.version = labels.version ?? "";
  }
}

/**
 * @param {Record<string, number>} counts
 * @param {string} name
 * @param {number} value
 */
function addToCounter(counts, name, value) {
  counts[name] = (counts[name] ?? 0) + value;
}

/**
 * @param {Record<string, Histogram>} histograms
 * @param {string} name
 * @param {number} bound
 * @param {number} value
 */
function addToHistogram(histograms, name, bound, value) {
  const histogram = (histograms[name] ??= {bounds: [], counts: []});
  const index = histogram.bounds.indexOf(bound);
  if (index >= 0) {
    histogram.counts[index] += value;
  } else {
    histogram.bounds.push(bound);
    histogram.counts.push(value);
  }
}

/**
 * Finds the pool of a node's memory budget that has the largest share in use.
 * @param {Record<string, number>} gauges
 * @returns {{pool: string, share: number, limit: number} | null} null if the node's release has no budget
 */
function fullestPool(gauges) {
  const pools = Object.entries(gauges).flatMap(([name, limit]) => {
    const [gauge, pool] = name.split(".");
    return gauge === "poolLimit" && limit > 0 ? [{pool, share: (gauges[`poolUsed.${pool}`] ?? 0) / limit, limit}] : [];
  });
  return pools.sort((a, b) => b.share - a.share)[0] ?? null;
}

/**
 * Labels and texts for the state of a node's memory budget.
 * @param {Scrape} scrape
 * @returns {[string, string][]}
 */
export function memoryBudgetFacts({gauges, counts}) {
  const fullest = fullestPool(gauges);
  if (fullest === null) {
    return [];
  }
  return [
    ["Fullest memory pool", `${fullest.pool}, ${formatNumber(100 * fullest.share)}% of ${formatBytes(fullest.limit)}`],
    ["Refused for memory", `${formatCount(counts.memoryRefusals ?? 0, "request")} since the start`],
  ];
}

/**
 * Computes the load between two scrapes of a node.
 * @param {Scrape | undefined} before
 * @param {Scrape} after
 * @returns {Load | null} null if the node has restarted or there is no earlier scrape
 */
export function loadBetween(before, after) {
  if (before === undefined || after.uptime < before.uptime || after.at <= before.at) {
    return null;
  }
  /** @type {Load} */
  const load = {seconds: (after.at - before.at) / 1000, counts: {}, histograms: {}};
  for (const [name, value] of Object.entries(after.counts)) {
    load.counts[name] = value - (before.counts[name] ?? 0);
  }
  for (const [name, histogram] of Object.entries(after.histograms)) {
    const old = before.histograms[name];
    load.histograms[name] = {
      bounds: histogram.bounds,
      counts: histogram.counts.map((value, i) => value - (old?.counts[i] ?? 0)),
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
  const sum = {seconds: 0, counts: {}, histograms: {}};
  for (const load of loads) {
    sum.seconds += load.seconds;
    Object.entries(load.counts).forEach(([name, value]) => addToCounter(sum.counts, name, value));
    Object.entries(load.histograms).forEach(([name, histogram]) => {
      histogram.bounds.forEach((bound, i) => addToHistogram(sum.histograms, name, bound, histogram.counts[i]));
    });
  }
  return sum;
}

/**
 * Returns the combined rate of a counter across nodes.
 * @param {Load[]} loads
 * @param {string} name
 * @returns {number | null} null if there are no loads
 */
export function perSecond(loads, name) {
  return loads.length === 0 ? null : loads.reduce((sum, load) => sum + (load.counts[name] ?? 0) / load.seconds, 0);
}

/**
 * Estimates a latency quantile, interpolating linearly between bounds.
 * @param {Histogram | undefined} histogram
 * @param {number} fraction 0.99 for the 99th percentile
 * @returns {number | null} seconds; null if the histogram is empty
 */
export function quantile(histogram, fraction) {
  const total = histogram?.counts.at(-1) ?? 0;
  if (histogram === undefined || total <= 0) {
    return null;
  }
  const rank = total * fraction;
  const index = histogram.counts.findIndex((value) => value >= rank);
  const low = index === 0 ? 0 : histogram.bounds[index - 1];
  if (histogram.bounds[index] === Infinity) {
    return low;
  }
  const countBelow = index === 0 ? 0 : histogram.counts[index - 1];
  return low + ((histogram.bounds[index] - low) * (rank - countBelow)) / (histogram.counts[index] - countBelow);
}

/**
 * Returns a node's load over the last few seconds.
 * @param {Sample[]} samples
 * @param {string} node
 * @param {number} seconds
 * @returns {Load}
 */
export function recentLoad(samples, node, seconds) {
  const from = (samples.at(-1)?.at ?? 0) - seconds * 1000;
  return sumLoads(samples.filter((sample) => sample.at > from).flatMap((sample) => sample.loads[node] ?? []));
}

/**
 * Finds a node with a slow disk: its fsyncs take several times as long as those of the other nodes.
 * @param {Sample[]} samples
 * @param {string[]} nodes
 * @returns {{node: string, seconds: number, others: number} | null}
 */
export function findSlowDisk(samples, nodes) {
  const latencies = nodes
    .flatMap((node) => {
      const seconds = quantile(recentLoad(samples, node, 120).histograms.fsync, 0.99);
      return seconds === null ? [] : [{node, seconds}];
    })
    .sort((a, b) => b.seconds - a.seconds);
  if (latencies.length < 2) {
    return null;
  }
  const medianSeconds = latencies[Math.floor(latencies.length / 2)].seconds;
  return latencies[0].seconds > 0.02 && latencies[0].seconds > 3 * medianSeconds
    ? {...latencies[0], others: medianSeconds}
    : null;
}

/**
 * A key and its request rate.
 * @typedef {{path: string, strong: boolean, perSecond: number, share: number, writes: number}} HotKey
 */

/**
 * Merges the nodes' hot keys; each node counts only its own clients' requests.
 * @param {TopDocument[]} responses
 * @returns {HotKey[]} the most requested first
 */
export function mergeHotKeys(responses) {
  /** @type {Map<string, HotKey>} */
  const hotKeys = new Map();
  const totalRate = responses.reduce((sum, top) => sum + top.requests / (top.seconds || 1), 0);
  for (const top of responses) {
    for (const entry of top.keys) {
      const path = encodedPathOf(entry);
      const strong = entry.strong === true;
      const sum = hotKeys.get(`${strong} ${path}`) ?? {path, strong, perSecond: 0, share: 0, writes: 0};
      sum.perSecond += entry.requests / (top.seconds || 1);
      sum.writes += entry.writes / (top.seconds || 1);
      sum.share = sum.perSecond / (totalRate || 1);
      hotKeys.set(`${strong} ${path}`, sum);
    }
  }
  return [...hotKeys.values()].sort((a, b) => b.perSecond - a.perSecond);
}

/**
 * The cluster-wide error budget of one objective of a bucket.
 * @typedef {object} Budget
 * @property {number} allowed the share of requests that may miss it
 * @property {number} [withinMillis] the latency threshold; absent for the availability objective
 * @property {number} remaining the remaining share of the error budget; negative if it is exceeded
 * @property {number} burnRate the burn rate of the last hour; at 1 the budget lasts exactly its period
 */

/**
 * Merges the nodes' error budgets; each node counts only its own clients' requests.
 * @param {ObjectivesDocument[]} responses
 * @returns {Map<string, Budget[]>} by percent-encoded bucket name; the empty name stands for all other buckets
 */
export function mergeBudgets(responses) {
  /** @type {Map<string, Map<string, ObjectiveDocument>>} */
  const sums = new Map();
  for (const objective of responses.flatMap((response) => response.objectives)) {
    const path = objective.others ? "" : encodedNameOf(objective, "bucket");
    const bucket = sums.get(path) ?? new Map();
    const sum = bucket.get(objective.objective);
    bucket.set(objective.objective, sum ? sumObjectives(sum, objective) : objective);
    sums.set(path, bucket);
  }
  /** @param {number} requests @param {number} missed @param {number} allowed */
  const budgetUsed = (requests, missed, allowed) => (missed === 0 ? 0 : missed / (requests * allowed));
  return new Map(
    [...sums].map(([path, bucket]) => [
      path,
      [...bucket.values()].map(({allowed, withinMillis, ...objective}) => ({
        allowed,
        withinMillis,
        remaining: 1 - budgetUsed(objective.requests, objective.missed, allowed),
        burnRate: budgetUsed(objective.hourRequests, objective.hourMissed, allowed),
      })),
    ]),
  );
}

/**
 * @param {ObjectiveDocument} objective
 * @param {ObjectiveDocument} other the same objective from another node
 * @returns {ObjectiveDocument}
 */
const sumObjectives = (objective, other) => ({
  ...objective,
  requests: objective.requests + other.requests,
  missed: objective.missed + other.missed,
  hourRequests: objective.hourRequests + other.hourRequests,
  hourMissed: objective.hourMissed + other.hourMissed,
});
