/** Keeps the shared state up to date while the page is open, even across restarts of its node. */
import {ApiError, queryNodes, json, pause, stream} from "./api.js";
import {loadBetween, parseScrape} from "./metrics.js";
import {change, shared} from "./state.js";

const CLUSTER_POLL_MILLIS = 2_000;
const METRICS_POLL_MILLIS = 5_000;
/** Limits the history to an hour of ticks and a generous number of events. */
const MAX_SAMPLES = 720;
const MAX_EVENTS = 500;

/** The number of consecutive failed polls. One is tolerated, because mobile networks drop out briefly. */
let failedPolls = 0;

/**
 * Repeats a task indefinitely, ignoring failures.
 * @param {number} millis
 * @param {() => Promise<void>} work
 */
async function forever(millis, work) {
  for (;;) {
    if (shared.signIn === null) {
      await work().catch(() => {});
    }
    await pause(millis);
  }
}

async function pollCluster() {
  try {
    shared.who ??= await json("v1/whoami");
    if (shared.who && shared.who.buckets.length > 0) {
      // A bucket-scoped token sees no cluster state, so only check that the node responds.
      await json("v1/whoami");
      failedPolls = 0;
      change({lastResponseAt: Date.now(), outage: null});
      return;
    }
    /** @type {ClusterDocument} */
    const cluster = await json("v1/admin/cluster");
    const moved = cluster.epoch !== shared.ring?.epoch;
    const ring = moved ? await json("v1/admin/ring") : shared.ring;
    failedPolls = 0;
    change({cluster, ring, lastResponseAt: Date.now(), outage: null});
  } catch (error) {
    // A 4xx response still shows that the node is up.
    const unavailable = error instanceof ApiError && (error.status === 0 || error.status >= 500);
    failedPolls = unavailable ? failedPolls + 1 : 0;
    if (failedPolls > 1 || shared.outage) {
      change({outage: unavailable ? (shared.outage ?? {since: Date.now()}) : null});
    }
  }
}

async function pollMetrics() {
  if (!shared.cluster || shared.outage) {
    return;
  }
  const at = Date.now();
  const nodes = shared.cluster.members.filter((member) => member.reachable).map((member) => member.name);
  const [metrics, hints, transfers] = await Promise.all([
    queryNodes("metrics", nodes, async (answer) => parseScrape(await answer.text(), at)),
    queryNodes("v1/admin/hints", nodes, (answer) => answer.json()),
    shared.ring?.targets ? queryNodes("v1/admin/transfers", nodes, (answer) => answer.json()) : {answers: {}},
  ]);
  /** @type {import("./metrics.js").Tick} */
  const tick = {at, loads: {}};
  for (const [node, scrape] of Object.entries(metrics.answers)) {
    const load = loadBetween(shared.readings[node], scrape);
    if (load) {
      tick.loads[node] = load;
    }
  }
  change({
    ticks: [...shared.ticks, tick].slice(-MAX_SAMPLES),
    readings: {...shared.readings, ...metrics.answers},
    hints: hints.answers,
    transfers: transfers.answers,
  });
  // Poll large clusters less often.
  await pause(Math.min(10_000, nodes.length * 100));
}

/**
 * Reads the event stream until it ends. A browser allows six connections per host across all tabs, so hidden tabs
 * disconnect and catch up later.
 * @returns {Promise<void>}
 */
async function followEvents() {
  if (!shared.cluster || document.hidden) {
    return;
  }
  const ending = new AbortController();
  const onVisibilityChange = () => document.hidden && ending.abort();
  document.addEventListener("visibilitychange", onVisibilityChange);
  const headers = {Accept: "text/event-stream", "Last-Event-ID": String(shared.events.at(-1)?.sequence ?? 0)};
  try {
    await stream("v1/admin/events", {headers, signal: ending.signal}, "\n\n", onEventMessages);
  } finally {
    document.removeEventListener("visibilitychange", onVisibilityChange);
    change({following: false});
  }
}

/** @param {string[]} messages raw server-sent events */
function onEventMessages(messages) {
  if (!shared.following) {
    change({following: true});
  }
  const data = messages.flatMap((message) => message.split("\n").filter((line) => line.startsWith("data: ")));
  if (data.length > 0) {
    const newEvents = data.map((line) => JSON.parse(line.slice("data: ".length)));
    change({events: [...shared.events, ...newEvents].slice(-MAX_EVENTS)});
  }
}

/** Starts polling. Call once. */
export function start() {
  void forever(CLUSTER_POLL_MILLIS, pollCluster);
  void pollCluster()
    .then(pollMetrics)
    .then(() => forever(METRICS_POLL_MILLIS, pollMetrics));
  void forever(CLUSTER_POLL_MILLIS / 2, followEvents);
}
