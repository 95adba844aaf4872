/** Counts or clears a bucket or a collection, with progress. The work stops when the user leaves the page. */
import {hashOf, query} from "./address.js";
import {LONG_TIMEOUT_MILLIS, json} from "./api.js";
import {h} from "./lib/preact.module.js";
import {autofocus, button, field, form, isBusy, outcome, run} from "./parts.js";
import {mayIn, redraw} from "./state.js";
import {runSteps, describeClear, describeCount, emptyTotals} from "./steps.js";
import {bytesOf, decoded, name} from "./text.js";

/** @typedef {import("./address.js").Address} Address */
/** @typedef {import("./steps.js").Totals} Totals */

/** The word that confirms a clear. A bucket's name would not do, because it may be binary. */
const WORD = "clear";

/** The running count or clear. @type {{place: string, progress: () => string, stopped: boolean} | null} */
let job = null;
let confirming = false;

function stop() {
  confirming = false;
  if (job) {
    job.stopped = true;
  }
  redraw();
}

window.addEventListener("hashchange", stop);

/** @param {Address} address */
const placeOf = (address) => `bulk ${hashOf(address)}`;

/**
 * @param {Address} address
 * @param {"count" | "clear"} route
 * @param {Totals} totals
 * @param {() => string} progress
 */
async function runJob(address, route, totals, progress) {
  const thisJob = {place: placeOf(address), progress, stopped: false};
  const path = `v1/${route}/${address.bucket}${address.collection ? `/${address.key}` : ""}`;
  const method = route === "clear" ? "POST" : "GET";
  job = thisJob;
  confirming = false;
  await runSteps(
    totals,
    (cursor) =>
      json(path + query({prefix: address.prefix, cursor: encodeURIComponent(cursor)}), {
        method,
        timeoutMillis: LONG_TIMEOUT_MILLIS,
      }),
    () => {
      redraw();
      return !thisJob.stopped;
    },
  );
}

/** @param {Address} address */
async function count(address) {
  const totals = emptyTotals();
  const text = () => describeCount(totals, address.collection);
  await runJob(address, "count", totals, () => `Counting: ${text()} so far.`);
  return totals.complete ? `${text()} per replica.` : `Stopped at ${text()}. The count is incomplete.`;
}

/**
 * @param {Address} address
 * @param {() => void} reload
 */
async function clear(address, reload) {
  const totals = emptyTotals();
  const text = () => describeClear(totals, address.collection);
  try {
    await runJob(address, "clear", totals, () => `Clearing: deleted ${text()} so far.`);
  } catch (error) {
    if (totals.deleted === 0) {
      throw error;
    }
    const reason = error instanceof Error ? error.message : String(error);
    throw new Error(`${reason}. Earlier steps deleted ${text()}; clear again to continue.`, {cause: error});
  } finally {
    reload();
  }
  return totals.complete ? `Deleted ${text()}.` : `Stopped after deleting ${text()}. Clear again to continue.`;
}

/**
 * @param {Address} address
 * @param {() => void} reload
 */
function confirmation(address, reload) {
  const {bucket, key, prefix, collection} = address;
  return form(
    placeOf(address),
    async (fields) => {
      if (fields.word.trim().toLowerCase() !== WORD) {
        throw new Error(`nothing was deleted; type “${WORD}” to confirm`);
      }
      return clear(address, reload);
    },
    {class: "card", key: "confirmation", ref: autofocus},
    h(
      "p",
      null,
      collection ? ["Delete all items of the collection ", name(key)] : "Delete all keys and items",
      [" in the bucket ", name(bucket)],
      prefix && [` whose ${collection ? "sort key" : "key"} starts with `, name(prefix)],
      "? This cannot be undone.",
    ),
    h(
      "div",
      {class: "row"},
      field(`Type “${WORD}” to confirm`, {name: "word", required: true}),
      h("button", {class: "danger"}, "Delete all"),
      button("Cancel", stop),
    ),
  );
}

/**
 * Renders the controls for everything that matches the address's prefix.
 * @param {Address} address a bucket or a collection
 * @param {() => void} reload reloads the list after a clear
 */
export function bulk(address, reload) {
  const place = placeOf(address);
  const bucket = decoded(bytesOf(address.bucket)) ?? "";
  if (job?.place === place && isBusy(place)) {
    return h(
      "p",
      {class: "buttons"},
      h("span", {role: "status"}, job.progress()),
      button("Stop", stop, {disabled: job.stopped}),
    );
  }
  const askToConfirm = () => {
    confirming = true;
    redraw();
  };
  return [
    confirming
      ? confirmation(address, reload)
      : h(
          "p",
          {class: "buttons"},
          button("Count", () => void run(place, () => count(address))),
          mayIn("read", bucket) && mayIn("write", bucket) && button("Clear", askToConfirm),
        ),
    outcome(place),
  ];
}
