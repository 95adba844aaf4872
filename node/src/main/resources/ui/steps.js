/** Runs a count or a clear, which a node performs one step per request. No I/O of its own. */
import {formatBytes, formatCount} from "./text.js";

/**
 * The sums of the steps so far.
 * @typedef {object} Totals
 * @property {number} keys
 * @property {number} items
 * @property {number} bytes
 * @property {number} deleted
 * @property {number} unconfirmed deletes that failed, but may have taken effect
 * @property {boolean} complete
 */

/** @returns {Totals} */
export const emptyTotals = () => ({keys: 0, items: 0, bytes: 0, deleted: 0, unconfirmed: 0, complete: false});

/**
 * Requests steps until the work is complete or stopped. If a step fails, `totals` keeps the sums of the earlier ones.
 * @param {Totals} totals
 * @param {(cursor: string) => Promise<StepDocument>} step the first cursor is empty
 * @param {() => boolean} onStep called after each step; returns whether to continue
 */
export async function runSteps(totals, step, onStep) {
  let cursor = "";
  do {
    const result = await step(cursor);
    for (const field of /** @type {const} */ (["keys", "items", "bytes", "deleted", "unconfirmed"])) {
      totals[field] += result[field] ?? 0;
    }
    totals.complete = result.complete;
    cursor = result.next ?? "";
  } while (onStep() && !totals.complete);
}

/**
 * Describes the result of a count.
 * @param {Totals} totals
 * @param {boolean} collection
 */
export const describeCount = (totals, collection) =>
  `${collection ? "" : `${formatCount(totals.keys, "key")} and `}${formatCount(totals.items, "item")}, about ${formatBytes(totals.bytes)}`;

/**
 * Describes the result of a clear.
 * @param {Totals} totals
 * @param {boolean} collection
 */
export const describeClear = (totals, collection) =>
  (totals.unconfirmed > 0 ? "at least " : "") +
  (collection ? formatCount(totals.deleted, "item") : formatCount(totals.deleted, "key or item", "keys and items"));
