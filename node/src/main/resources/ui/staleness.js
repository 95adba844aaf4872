/** Combines the nodes' measurements of staleness. A figure that a silent node could contradict is unknown. */
import {formatCount, formatDuration, formatLatency, formatNumber} from "./text.js";

/** @typedef {keyof StalenessDocument} Field */

/** @param {StalenessDocument[]} reports @param {Field} field */
const sum = (reports, field) => reports.reduce((total, report) => total + (report[field] ?? 0), 0);
/** @param {StalenessDocument[]} reports @param {Field} field */
const max = (reports, field) => Math.max(0, ...reports.map((report) => report[field] ?? 0));

/** @param {StalenessDocument[]} reports @param {string[]} silentNodes */
export function describeStaleReads(reports, silentNodes) {
  const sampled = sum(reports, "sampledReads");
  const superseded = sum(reports, "supersededReads");
  const incomplete = sum(reports, "incompleteReads");
  if (sampled === 0) {
    return "not measured, because no recent reads were sampled.";
  }
  const percent = (100 * superseded) / sampled;
  const known = superseded > 0 || (incomplete < sampled && silentNodes.length === 0);
  const share = percent > 0 && percent < 0.01 ? "under 0.01" : formatNumber(percent, 2);
  const oldestMillis = max(reports, "oldestMissedMillis");
  const age = oldestMillis === 0 ? "under 1 ms" : `up to ${formatLatency(oldestMillis / 1000)}`;
  return [
    known ? `${share}%.` : "unknown.",
    `A late reply superseded ${formatNumber(superseded)} of ${formatCount(sampled, "read")} sampled in the last ${formatDuration(max(reports, "seconds"))}.`,
    superseded > 0 && `They were ${age} behind.`,
    incomplete > 0 && `${formatCount(incomplete, "read")} could not be compared with all owners.`,
  ]
    .filter(Boolean)
    .join(" ");
}

/** @param {StalenessDocument[]} reports @param {string[]} silentNodes */
export function describeAgreement(reports, silentNodes) {
  const uncompared = sum(reports, "uncomparedPairs");
  const seconds = max(reports, "agreedSecondsAgo");
  if (silentNodes.length > 0) {
    return `unknown, without measurements from ${silentNodes.join(", ")}.`;
  } else if (uncompared > 0) {
    return `being measured; anti-entropy has yet to compare ${formatCount(uncompared, "pair")} of replicas.`;
  }
  // Rounded up, because it is a bound.
  const bound = seconds < 60 ? seconds : Math.ceil(seconds / 60) * 60;
  return seconds > 0 ? `on all writes older than ${formatDuration(bound)}.` : "each key has only one replica.";
}
