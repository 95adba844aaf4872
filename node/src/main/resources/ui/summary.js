/** Decides what the overview shows first, and in which words. It renders nothing. */
import {formatBytes, formatCount, formatDuration} from "./text.js";

/** @typedef {"serious" | "degraded" | "notice"} Severity */
/** @typedef {ClusterDocument["troubles"][number]} Problem */

/** @type {Severity[]} */
const SEVERITIES = ["serious", "degraded", "notice"];
/** The problems that take a node or some keys out of service. Causes come before their consequences. */
const OUTAGES = [
  "wrong-secret",
  "refused",
  "other-cluster",
  "removed",
  "no-majority",
  "all-drained",
  "region-unreachable",
  "dead",
  "stopped",
  "unknown",
  "shard-stuck",
  "disk-full",
  "strong-no-majority",
  "strong-needs-recovery",
];
const RECENT_EVENTS = 6;

/**
 * Returns the overview's title and summary, and the color and label of the header's indicator.
 * @param {ClusterDocument} cluster
 */
export function describeHealth(cluster) {
  const {ok, degraded, withoutQuorum} = cluster.partitions;
  const total = ok + degraded + withoutQuorum;
  if (withoutQuorum > 0) {
    const title = withoutQuorum === total ? "Unavailable" : "Unavailable for some keys";
    const summary = `${withoutQuorum} of ${total} partitions have too few usable nodes for reads or writes with the default quorums.`;
    return {title, summary, color: "bad", label: title};
  }
  const indicator = cluster.healthy
    ? cluster.troubles.length > 0
      ? {color: "warning", label: "Warnings"}
      : {color: "good", label: "Healthy"}
    : {color: "warning", label: "Degraded"};
  if (degraded > 0) {
    const summary = `${degraded} of ${total} partitions are missing one of their ${cluster.n} replicas. Every key can be read and written.`;
    return {title: "Degraded, but serving", summary, ...indicator};
  }
  return {
    title: indicator.color === "good" ? "The cluster is healthy" : "Serving, with warnings",
    summary: `${formatCount(total, "partition")} with ${formatCount(cluster.n, "replica")} each, on ${formatCount(cluster.members.length, "node")}.`,
    ...indicator,
  };
}

/** @param {Problem} problem @returns {Severity} */
export const severityOf = ({reason, warning}) =>
  warning ? "notice" : OUTAGES.includes(reason) ? "serious" : "degraded";

/** Returns the problems with the most serious one first. @param {Problem[]} problems */
export function bySeverity(problems) {
  const rank = (/** @type {Problem} */ problem) =>
    severityOf(problem) === "serious"
      ? OUTAGES.indexOf(problem.reason)
      : OUTAGES.length + SEVERITIES.indexOf(severityOf(problem));
  return [...problems].sort((a, b) => rank(a) - rank(b));
}

/** Returns the newest events first, with only the last ring version. @param {EventDocument[]} events oldest first */
export function recentEvents(events) {
  const lastRoutine = events.filter((event) => event.routine).at(-1);
  return events
    .filter((event) => !event.routine || event === lastRoutine)
    .slice(-RECENT_EVENTS)
    .reverse();
}

/** @param {ClusterDocument["replacement"]} replacement */
export function describeSpares(replacement) {
  const spares = [...(replacement?.spares ?? []), ...(replacement?.deadSpares ?? []).map((name) => `${name} (dead)`)];
  return `${spares.join(", ") || "none"}.`;
}

/**
 * Returns the new reports. A node resets its count when it has finished, but must still count towards the total.
 * @param {Record<string, TransfersDocument>} before @param {Record<string, TransfersDocument>} reports
 */
export function withFinishedMoves(before, reports) {
  return Object.fromEntries(
    Object.entries(reports).map(([node, report]) => {
      const last = before[node];
      const finished = last && report.incoming.length === 0;
      return [node, finished ? {...report, arrived: last.arrived + last.incoming.length} : report];
    }),
  );
}

/**
 * Describes the moves as `gramme cluster wait` does. The fraction is undefined until a receiver has reported.
 * @param {TransfersDocument[]} reports of all nodes
 */
export function describeMoves(reports) {
  const receivers = reports.filter((report) => report.incoming.length > 0);
  const incoming = receivers.flatMap((report) => report.incoming);
  if (incoming.length === 0) {
    return {fraction: undefined, text: "waiting for the receiving nodes"};
  }
  const total = reports.reduce((sum, report) => sum + report.arrived, incoming.length);
  const missing = incoming.reduce((sum, transfer) => sum + 1 - (transfer.copiedPercent ?? 0) / 100, 0);
  const fraction = 1 - missing / total;
  const copied = `${Math.floor(100 * fraction)}% copied`;
  if (incoming.some((transfer) => transfer.state === "disk-full")) {
    return {fraction, text: `${copied}, paused because a receiving node's disk is full`};
  } else if (missing === 0) {
    return {fraction, text: `${copied}, verifying and switching`};
  }
  const rate = receivers.reduce((sum, report) => sum + report.bytesPerSecond, 0);
  const seconds = Math.max(...receivers.map((report) => report.etaSeconds ?? Infinity));
  const remaining = seconds === Infinity ? "no estimate yet" : `about ${formatDuration(Math.max(1, seconds))} left`;
  return {fraction, text: `${copied} at ${formatBytes(rate)}/s, ${remaining}`};
}
