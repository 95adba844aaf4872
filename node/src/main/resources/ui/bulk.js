/** Counts or clears a bucket or a collection, with progress. The work stops when the user leaves the page. */
import {hashOf, queryString} from "./address.js";
import {LONG_TIMEOUT_MILLIS, fetchJson} from "./api.js";
import {h} from "./lib/preact.module.js";
import {buttonRow, focusFirstField, button, field, form, isBusy, actionStatus, actionButton} from "./parts.js";
import {hasPermission, redraw} from "./state.js";
import {runSteps, describeClear, describeCount, emptyTotals} from "./steps.js";
import {errorText, renderName} from "./text.js";

/** @typedef {import("./address.js").Address} Address */
/** @typedef {import("./steps.js").Totals} Totals */

/** The word that confirms a clear. A bucket's name would not do, because it may be binary. */
const CONFIRMATION_WORD = "clear";

/** The running count or clear. @type {{statusKey: string, progress: () => string, stopped: boolean} | null} */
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
const statusKeyOf = (address) => `bulk ${hashOf(address)}`;

/**
 * @param {Address} address
 * @param {"count" | "clear"} route
 * @param {Totals} totals
 * @param {() => string} progress
 */
async function runJob(address, route, totals, progress) {
  const thisJob = {statusKey: statusKeyOf(address), progress, stopped: false};
  const path = `v1/${route}/${address.bucket}${address.collection ? `/${address.key}` : ""}`;
  const method = route === "clear" ? "POST" : "GET";
  job = thisJob;
  confirming = false;
  await runSteps(
    totals,
    (cursor) =>
      fetchJson(path + queryString({prefix: address.prefix, cursor: encodeURIComponent(cursor)}), {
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

/** @param {Address} address @param {() => void} reload */
async function clear(address, reload) {
  const totals = emptyTotals();
  const text = () => describeClear(totals, address.collection);
  try {
    await runJob(address, "clear", totals, () => `Clearing: deleted ${text()} so far.`);
  } catch (error) {
    if (totals.deleted === 0) {
      throw error;
    }
    throw new Error(`${errorText(error)}. Earlier steps deleted ${text()}; clear again to continue.`, {cause: error});
  } finally {
    reload();
  }
  return totals.complete ? `Deleted ${text()}.` : `Stopped after deleting ${text()}. Clear again to continue.`;
}

/** @param {Address} address @param {() => void} reload */
function confirmationForm(address, reload) {
  const {bucket, key, prefix, collection} = address;
  return form(
    statusKeyOf(address),
    async (fields) => {
      if (fields.word.trim().toLowerCase() !== CONFIRMATION_WORD) {
        throw new Error(`nothing was deleted; type “${CONFIRMATION_WORD}” to confirm`);
      }
      return clear(address, reload);
    },
    {class: "card", key: "confirmation", ref: focusFirstField},
    h(
      "p",
      null,
      collection ? ["Delete all items of the collection ", renderName(key)] : "Delete all keys and items",
      [" in the bucket ", renderName(bucket)],
      prefix && [` whose ${collection ? "sort key" : "key"} starts with `, renderName(prefix)],
      "? This cannot be undone.",
    ),
    h(
      "div",
      {class: "row"},
      field(`Type “${CONFIRMATION_WORD}” to confirm`, {name: "word", required: true}),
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
export function bulkControls(address, reload) {
  const statusKey = statusKeyOf(address);
  const {bucket} = address;
  if (job?.statusKey === statusKey && isBusy(statusKey)) {
    return buttonRow(h("span", {role: "status"}, job.progress()), button("Stop", stop, {disabled: job.stopped}));
  }
  const askToConfirm = () => {
    confirming = true;
    redraw();
  };
  return [
    confirming
      ? confirmationForm(address, reload)
      : buttonRow(
          actionButton("Count", statusKey, () => count(address)),
          hasPermission("read", bucket) && hasPermission("write", bucket) && button("Clear", askToConfirm),
        ),
    actionStatus(statusKey),
  ];
}
