/** Load charts for the cluster or for one node. */
import {chart, roundUpToPowerOfTwo} from "./chart.js";
import {h} from "./lib/preact.module.js";
import {perSecond, quantile, sumLoads} from "./metrics.js";
import {button, emptyNote} from "./parts.js";
import {redraw, appState} from "./state.js";
import {formatLatency, formatBytes, formatNumber} from "./text.js";

const BACKGROUND_TASKS = ["repair", "transfer", "hints", "compaction"];

let rangeMinutes = 10;

/** Caches each sample's cluster-wide load, because charts are redrawn often. @type {WeakMap<import("./metrics.js").Sample, import("./metrics.js").Load>} */
const clusterLoadCache = new WeakMap();

/** @param {import("./metrics.js").Sample} sample */
function clusterLoad(sample) {
  const load = clusterLoadCache.get(sample) ?? sumLoads(Object.values(sample.loads));
  clusterLoadCache.set(sample, load);
  return load;
}

/** @param {number} value */
const formatRate = (value) => `${formatNumber(value, 1)}/s`;

/**
 * Defines the charts for the whole cluster or for one node.
 * @param {string} [node]
 * @returns {Omit<import("./chart.js").Chart, "times" | "minutes">[]}
 */
function panels(node) {
  /** @param {import("./metrics.js").Sample} sample */
  const loads = (sample) => (node === undefined ? Object.values(sample.loads) : [sample.loads[node]].filter(Boolean));
  /** @param {string} metric */
  const rate = (metric) => appState.samples.map((sample) => perSecond(loads(sample), metric));
  /**
   * @param {string} metric
   * @param {number} fraction
   */
  const latency = (metric, fraction) =>
    appState.samples.map((sample) =>
      quantile((node === undefined ? clusterLoad(sample) : sample.loads[node])?.histograms[metric], fraction),
    );
  return [
    {
      title: "Requests",
      format: formatRate,
      minTop: 1,
      lines: [
        {name: "Reads", colorClass: "tone0", values: rate("reads")},
        {name: "Writes", colorClass: "tone1", values: rate("writes")},
      ],
    },
    {
      title: "Latency",
      format: formatLatency,
      minTop: 0.001,
      lines: [
        {name: "Reads p99", colorClass: "tone0", values: latency("reads", 0.99)},
        {name: "Writes p99", colorClass: "tone1", values: latency("writes", 0.99)},
        {name: "Writes median", colorClass: "tone2", values: latency("writes", 0.5)},
      ],
    },
    {
      title: "Errors",
      format: formatRate,
      minTop: 1,
      lines: [{name: "Timed out, no quorum, refused", colorClass: "bad", values: rate("errors")}],
    },
    {
      title: "Background work",
      format: (value) => `${formatBytes(value)}/s`,
      minTop: 1024,
      round: roundUpToPowerOfTwo,
      lines: BACKGROUND_TASKS.map((task, i) => ({
        name: task,
        colorClass: `tone${i}`,
        values: rate(`background.${task}`),
      })),
    },
  ];
}

/** @param {number} minutes */
const selectRange = (minutes) => () => {
  rangeMinutes = minutes;
  redraw();
};

/**
 * Renders the charts for the whole cluster or for one node.
 * @param {string} [node]
 */
export function loadCharts(node) {
  const times = appState.samples.map((sample) => sample.at);
  if (times.length < 2) {
    return emptyNote("Collecting data: the charts appear within ten seconds.");
  }
  return [
    h(
      "div",
      {class: "charts"},
      panels(node).map((panel) => chart({...panel, times, minutes: rangeMinutes})),
    ),
    h(
      "p",
      {class: "choices", role: "group", "aria-label": "Time range"},
      [10, 60].map((minutes) =>
        button(minutes === 60 ? "1 hour" : `${minutes} minutes`, selectRange(minutes), {
          class: "plain",
          "aria-pressed": String(minutes === rangeMinutes),
        }),
      ),
    ),
  ];
}
