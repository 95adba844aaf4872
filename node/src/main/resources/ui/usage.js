/** Combines the nodes' reports of what buckets use, and describes how fast a disk fills. */
import {encodedNameOf, formatBytes, formatDuration} from "./text.js";

/**
 * Returns one copy's keys and bytes, and the fullest node's used allowance, by percent-encoded bucket name.
 * @param {UsageDocument[]} reports those of one region
 * @param {number} copies
 */
export function mergeUsage(reports, copies) {
  /** @type {Map<string, {keys: number, bytes: number, used: number}>} */
  const merged = new Map();
  for (const row of reports.flatMap((report) => report.buckets)) {
    const name = encodedNameOf(row, "bucket");
    const sum = merged.get(name) ?? {keys: 0, bytes: 0, used: 0};
    merged.set(name, {
      keys: sum.keys + row.keys / copies,
      bytes: sum.bytes + row.bytes / copies,
      used: Math.max(sum.used, row.used ?? 0),
    });
  }
  return merged;
}

/** @param {UsageDocument["disk"]} disk */
export function describeTrend(disk) {
  if (disk?.bytesPerHour === undefined) {
    return "–";
  }
  return disk.secondsUntilFull === undefined
    ? "not filling"
    : `${formatDuration(disk.secondsUntilFull)}, at ${formatBytes(disk.bytesPerHour)}/h`;
}
