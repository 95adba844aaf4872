/** Time series charts. All charts share one cursor, which follows the pointer or the arrow keys. */
import {h} from "./lib/preact.module.js";
import {redraw} from "./state.js";
import {formatTime} from "./text.js";

/** Samples further apart than this are not connected by a line. */
const MAX_GAP_MILLIS = 30_000;

/** The time under the cursor, in milliseconds. @type {number | null} */
let cursorTime = null;

/**
 * @typedef {object} Line
 * @property {string} name
 * @property {string} colorClass the CSS class of its colour
 * @property {(number | null)[]} values one for each time
 */

/**
 * @typedef {object} Chart
 * @property {string} title
 * @property {number[]} times in milliseconds, ascending
 * @property {Line[]} lines
 * @property {(value: number) => string} format
 * @property {number} [minTop] the minimum upper end of the scale
 * @property {(most: number) => number} [round] rounds the upper end of the scale
 * @property {number} minutes the time range
 */

/**
 * Rounds up to a convenient number for a scale.
 * @param {number} max
 */
export function roundUpScale(max) {
  const power = 10 ** Math.floor(Math.log10(max));
  return [1, 2, 4, 5, 8, 10].map((step) => step * power).find((value) => value >= max * 0.999) ?? max;
}

/**
 * Like {@link roundUpScale}, for bytes.
 * @param {number} max
 */
export function roundUpToPowerOfTwo(max) {
  return 2 ** Math.ceil(Math.log2(max));
}

/**
 * Converts a series to SVG path commands, with coordinates in percent of the plot area.
 * @param {number[]} times
 * @param {(number | null)[]} values
 * @param {{from: number, to: number, top: number}} scale
 */
export function svgPath(times, values, scale) {
  let text = "";
  let command = "M";
  times.forEach((time, i) => {
    const value = values[i];
    if (value === null || time < scale.from) {
      command = "M";
      return;
    }
    if (time - times[i - 1] > MAX_GAP_MILLIS) {
      command = "M";
    }
    const x = ((time - scale.from) / (scale.to - scale.from)) * 100;
    const y = 100 - (Math.min(value, scale.top) / scale.top) * 100;
    text += `${command}${x.toFixed(2)} ${y.toFixed(2)}`;
    command = "L";
  });
  return text;
}

/**
 * Returns the index of the time nearest to a moment.
 * @param {number[]} times
 * @param {number} targetTime
 * @returns {number} -1 if there are no times
 */
function nearestIndex(times, targetTime) {
  return times.reduce(
    (best, time, i) => (best < 0 || Math.abs(time - targetTime) < Math.abs(times[best] - targetTime) ? i : best),
    -1,
  );
}

/** @param {number | null} targetTime */
function setCursor(targetTime) {
  if (cursorTime !== targetTime) {
    cursorTime = targetTime;
    redraw();
  }
}

/** @param {KeyboardEvent} event @param {number[]} times */
function onKey(event, times) {
  const step = {ArrowLeft: -1, ArrowRight: 1}[event.key];
  if (step) {
    const index = cursorTime === null ? times.length : nearestIndex(times, cursorTime);
    setCursor(times[Math.max(0, Math.min(times.length - 1, index + step))] ?? null);
    event.preventDefault();
  } else if (event.key === "Escape") {
    setCursor(null);
  }
}

/**
 * @param {Line[]} lines
 * @param {(line: Line) => string} valueAtCursor formats a line's value at the cursor
 */
function legend(lines, valueAtCursor) {
  return h(
    "ul",
    {class: "legend"},
    lines.map((line) =>
      h(
        "li",
        {key: line.name, class: line.colorClass},
        h("span", {class: "key"}),
        line.name,
        " ",
        h("b", null, valueAtCursor(line)),
      ),
    ),
  );
}

/**
 * @param {Chart} chart
 * @param {{from: number, to: number, top: number}} scale
 * @param {number | null} x the cursor's position, in percent
 */
function plot({times, lines}, scale, x) {
  return h(
    "svg",
    {viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": "true"},
    [0, 50, 100].map((y) => h("path", {key: y, class: "grid", d: `M0 ${y}H100`})),
    lines.map((line) =>
      h("path", {key: line.name, class: `line ${line.colorClass}`, d: svgPath(times, line.values, scale)}),
    ),
    x !== null && x >= 0 && h("path", {class: "pointer", d: `M${x} 0V100`}),
  );
}

/** @param {Chart} chart */
export function chart(chart) {
  const {title, times, lines, format, minTop = 0, round = roundUpScale, minutes} = chart;
  const to = times.at(-1) ?? Date.now();
  // A newly opened page fits the range to its data instead of showing an empty hour.
  const from = Math.max(to - minutes * 60_000, Math.min(times[0] ?? to, to - 60_000));
  const visibleValues = lines.flatMap((line) => line.values.filter((value, i) => value !== null && times[i] >= from));
  const top = round(Math.max(minTop, .../** @type {number[]} */ (visibleValues)) || 1);
  const cursorIndex = cursorTime === null ? times.length - 1 : nearestIndex(times, cursorTime);
  const x = cursorTime === null || cursorIndex < 0 ? null : ((times[cursorIndex] - from) / (to - from)) * 100;
  /** @param {Line} line */
  const valueAtCursor = (line) => {
    const value = line.values[cursorIndex];
    return value === null || value === undefined ? "–" : format(value);
  };
  /** @param {PointerEvent & {currentTarget: Element}} event */
  const onMove = (event) => {
    const area = event.currentTarget.getBoundingClientRect();
    const targetTime = from + ((event.clientX - area.left) / area.width) * (to - from);
    setCursor(times[nearestIndex(times, targetTime)] ?? null);
  };
  const attributes = {
    class: "plot",
    tabIndex: 0,
    role: "img",
    "aria-label": `${title}: ${lines.map((line) => `${line.name} ${valueAtCursor(line)}`).join(", ")}. Arrow keys go back in time.`,
    onPointerMove: onMove,
    onPointerLeave: () => setCursor(null),
    onBlur: () => setCursor(null),
    onKeyDown: (/** @type {KeyboardEvent} */ event) => onKey(event, times),
  };
  const axisLabels = [h("span", {class: "tick top"}, format(top)), h("span", {class: "tick middle"}, format(top / 2))];
  return h(
    "figure",
    {class: "chart", key: title},
    h(
      "figcaption",
      null,
      h("h3", null, title),
      h("span", {class: "quiet"}, x === null ? "" : formatTime(times[cursorIndex])),
    ),
    legend(lines, valueAtCursor),
    h("div", attributes, plot(chart, {from, to, top}, x), axisLabels),
    h(
      "div",
      {class: "span quiet"},
      h("span", null, `${Math.round((to - from) / 60_000)} min ago`),
      h("span", null, "now"),
    ),
  );
}
