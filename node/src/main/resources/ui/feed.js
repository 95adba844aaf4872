/** Keeps the shared state up to date while the page is open, even across restarts of its node. */
import {RequestError, queryNodes, fetchJson, sleep, readStream} from "./api.js";
import {loadBetween, parseScrape} from "./metrics.js";
import {reachableNodes} from "./parts.js";
import {updateState, appState} from "./state.js";
import {withFinishedMoves} from "./summary.js";

const CLUSTER_POLL_MILLIS = 2_000;
const METRICS_POLL_MILLIS = 5_000;
/** Limits the history to an hour of samples and a generous number of events. */
const MAX_SAMPLES = 720;
const MAX_EVENTS = 500;

/** The number of consecutive failed polls. One is tolerated, because mobile networks drop out briefly. */
let failedPolls = 0;

/**
 * Repeats a task indefinitely, ignoring failures.
 * @param {number} millis
 * @param {() => Promise<void>} action
 */
async function repeatForever(millis, action) {
  for (;;) {
    if (appState.signIn === null) {
      await action().catch(() => {});
    }
    await sleep(millis);
  }
}

async function pollCluster() {
  try {
    appState.identity ??= await fetchJson("v1/whoami");
    if (appState.identity && appState.identity.buckets.length > 0) {
      // A bucket-scoped token sees no cluster state, so only check that the node responds.
      await fetchJson("v1/whoami");
      failedPolls = 0;
      updateState({lastResponseAt: Date.now(), outage: null});
      return;
    }
    /** @type {ClusterDocument} */
    const cluster = await fetchJson("v1/admin/cluster");
    const epochChanged = cluster.epoch !== appState.ring?.epoch;
    const ring = epochChanged ? await fetchJson("v1/admin/ring") : appState.ring;
    failedPolls = 0;
    updateState({cluster, ring, lastResponseAt: Date.now(), outage: null});
  } catch (error) {
    // A 4xx response still shows that the node is up.
    const unavailable = error instanceof RequestError && (error.status === 0 || error.status >= 500);
    failedPolls = unavailable ? failedPolls + 1 : 0;
    if (failedPolls > 1 || appState.outage) {
      updateState({outage: unavailable ? (appState.outage ?? {since: Date.now()}) : null});
    }
  }
}

async function pollMetrics() {
  if (!appState.cluster || appState.outage) {
    return;
  }
  const at = Date.now();
  const nodes = reachableNodes();
  const [metrics, hints, transfers] = await Promise.all([
    queryNodes("metrics", nodes, async (response) => parseScrape(await response.text(), at)),
    queryNodes("v1/admin/hints", nodes),
    appState.ring?.targets ? queryNodes("v1/admin/transfers", nodes) : {responses: {}},
  ]);
  /** @type {import("./metrics.js").Sample} */
  const sample = {at, loads: {}};
  for (const [node, scrape] of Object.entries(metrics.responses)) {
    const load = loadBetween(appState.scrapes[node], scrape);
    if (load) {
      sample.loads[node] = load;
    }
  }
  updateState({
    samples: [...appState.samples, sample].slice(-MAX_SAMPLES),
    scrapes: {...appState.scrapes, ...metrics.responses},
    hints: hints.responses,
    transfers: withFinishedMoves(appState.transfers, transfers.responses),
  });
  // Poll large clusters less often.
  await sleep(Math.min(10_000, nodes.length * 100));
}

/**
 * Reads the event stream until it ends. A browser allows six connections per host across all tabs, so hidden tabs
 * disconnect and catch up later.
 */
async function followEvents() {
  if (!appState.cluster || document.hidden) {
    return;
  }
  const controller = new AbortController();
  const onVisibilityChange = () => document.hidden && controller.abort();
  document.addEventListener("visibilitychange", onVisibilityChange);
  // With only the first type, a browser whose cache is disabled would look like an EventSource and get no statuses.
  const accept = "text/event-stream, application/problem+json";
  const headers = {Accept: accept, "Last-Event-ID": String(appState.events.at(-1)?.sequence ?? 0)};
  try {
    await readStream("v1/admin/events", {headers, signal: controller.signal}, "\n\n", onEventMessages);
  } finally {
    document.removeEventListener("visibilitychange", onVisibilityChange);
    updateState({following: false});
  }
}

/** @param {string[]} messages raw server-sent events */
function onEventMessages(messages) {
  if (!appState.following) {
    updateState({following: true});
  }
  const data = messages.flatMap((message) => message.split("\n").filter((line) => line.startsWith("data: ")));
  if (data.length > 0) {
    const newEvents = data.map((line) => JSON.parse(line.slice("data: ".length)));
    updateState({events: [...appState.events, ...newEvents].slice(-MAX_EVENTS)});
  }
}

/** Starts polling. Call once. */
export function startPolling() {
  void repeatForever(CLUSTER_POLL_MILLIS, pollCluster);
  void pollCluster()
    .then(pollMetrics)
    .then(() => repeatForever(METRICS_POLL_MILLIS, pollMetrics));
  void repeatForever(CLUSTER_POLL_MILLIS / 2, followEvents);
}
