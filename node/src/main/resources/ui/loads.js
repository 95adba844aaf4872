/** Load charts for the cluster or for one node. */
import {chart, powerAbove} from "./chart.js";
import {h} from "./lib/preact.module.js";
import {perSecond, quantile, sumLoads} from "./metrics.js";
import {button, empty} from "./parts.js";
import {redraw, shared} from "./state.js";
import {formatLatency, bytes, number} from "./text.js";

const BACKGROUND = ["repair", "transfer", "hints", "compaction"];

let minutes = 10;

/** Caches each tick's cluster-wide load, because charts are redrawn often. @type {WeakMap<import("./metrics.js").Tick, import("./metrics.js").Load>} */
const sums = new WeakMap();

/** @param {import("./metrics.js").Tick} tick */
function sum(tick) {
  const known = sums.get(tick) ?? sumLoads(Object.values(tick.loads));
  sums.set(tick, known);
  return known;
}

/** @param {number} value */
const formatRate = (value) => `${number(value, 1)}/s`;

/**
 * Defines the charts for the whole cluster or for one node.
 * @param {string} [node]
 * @returns {Omit<import("./chart.js").Chart, "times" | "minutes">[]}
 */
function panels(node) {
  /** @param {import("./metrics.js").Tick} tick */
  const loads = (tick) => (node === undefined ? Object.values(tick.loads) : [tick.loads[node]].filter(Boolean));
  /** @param {string} what */
  const rate = (what) => shared.ticks.map((tick) => perSecond(loads(tick), what));
  /**
   * @param {string} what
   * @param {number} share
   */
  const time = (what, share) =>
    shared.ticks.map((tick) => quantile((node === undefined ? sum(tick) : tick.loads[node])?.times[what], share));
  return [
    {
      title: "Requests",
      unit: formatRate,
      minTop: 1,
      lines: [
        {name: "Reads", tone: "tone0", values: rate("reads")},
        {name: "Writes", tone: "tone1", values: rate("writes")},
      ],
    },
    {
      title: "Latency",
      unit: formatLatency,
      minTop: 0.001,
      lines: [
        {name: "Reads p99", tone: "tone0", values: time("reads", 0.99)},
        {name: "Writes p99", tone: "tone1", values: time("writes", 0.99)},
        {name: "Writes median", tone: "tone2", values: time("writes", 0.5)},
      ],
    },
    {
      title: "Errors",
      unit: formatRate,
      minTop: 1,
      lines: [{name: "Timed out, no quorum, refused", tone: "bad", values: rate("errors")}],
    },
    {
      title: "Background work",
      unit: (value) => `${bytes(value)}/s`,
      minTop: 1024,
      round: powerAbove,
      lines: BACKGROUND.map((task, i) => ({name: task, tone: `tone${i}`, values: rate(`background.${task}`)})),
    },
  ];
}

/** @param {number} range */
const selectRange = (range) => () => {
  minutes = range;
  redraw();
};

/**
 * Renders the charts for the whole cluster or for one node.
 * @param {string} [node]
 */
export function charts(node) {
  const times = shared.ticks.map((tick) => tick.at);
  if (times.length < 2) {
    return empty("Collecting data: the charts appear within ten seconds.");
  }
  return [
    h(
      "div",
      {class: "charts"},
      panels(node).map((panel) => chart({...panel, times, minutes})),
    ),
    h(
      "p",
      {class: "choices", role: "group", "aria-label": "Time range"},
      [10, 60].map((range) =>
        button(range === 60 ? "1 hour" : `${range} minutes`, selectRange(range), {
          class: "plain",
          "aria-pressed": String(range === minutes),
        }),
      ),
    ),
  ];
}
