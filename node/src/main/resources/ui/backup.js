/** The state of continuous backups, on the start page. */
import {fetchJson} from "./api.js";
import {h} from "./lib/preact.module.js";
import {commandText, emptyNote, loadOnVisit, looseText, remark, section, table} from "./parts.js";
import {appState} from "./state.js";
import {formatCount, formatDuration, renderTime} from "./text.js";

const FEATURE_LEVEL = 5;
/** Agents report every ten seconds. */
const SILENCE_WARNING_MILLIS = 30_000;

/** @type {BackupDocument | null} */
let backup = null;

async function load() {
  backup = await fetchJson("v1/admin/backup");
}

/** @param {number} millis */
const time = (millis) => renderTime(new Date(millis).toISOString());
/** @param {number} millis */
const duration = (millis) => formatDuration(millis / 1000);

/**
 * Renders the restorable periods and the gaps between them, newest first.
 * @param {BackupDocument["ranges"]} ranges
 */
function periodTable(ranges) {
  const periods = ranges.flatMap((range, i) => [
    ...(i > 0 ? [{from: ranges[i - 1].until, until: range.from, gap: true}] : []),
    {...range, gap: false},
  ]);
  return table(
    "Restorable periods",
    ["Period", "From", "Until", ".Length"],
    periods.reverse().map(({from, until, gap}, i) => ({
      key: String(i),
      class: gap ? "odd" : "",
      cells: [gap ? "Gap" : "Restorable", time(from), time(until), duration(until - from)],
    })),
  );
}

/** @param {BackupDocument} status */
function summary({state, location = "", complete, lagMillis = 0, stalled, agentSilentMillis}) {
  if (state === "stopped") {
    return ["Backups are stopped. ", commandText("gramme backup start"), " resumes them."];
  }
  return [
    stalled ? h("b", null, "Stalled. ") : "",
    "Backing up to ",
    looseText(location),
    complete ? [", complete until ", time(complete), `, ${duration(lagMillis)} behind. `] : ". ",
    agentSilentMillis === undefined
      ? "No agent has reported yet."
      : agentSilentMillis > SILENCE_WARNING_MILLIS && `No agent has reported for ${duration(agentSilentMillis)}.`,
  ];
}

export function backupSection() {
  if ((appState.cluster?.level ?? 0) < FEATURE_LEVEL) {
    return null;
  }
  loadOnVisit("backup", load, 5000);
  if (!backup || backup.state === "off") {
    return backup && emptyNote("Backups are off. ", commandText("gramme backup start LOCATION"), " turns them on.");
  }
  const {state, copied, problem, damaged, damage, ranges} = backup;
  return section(
    "Backup",
    h("p", null, summary(backup)),
    state === "on" &&
      copied !== undefined &&
      h("label", null, `Copying the cluster: ${Math.floor(copied * 100)}%`, h("progress", {value: copied})),
    state === "on" && problem && remark("The agent reports: ", looseText(problem)),
    damaged.length > 0 &&
      remark(`${formatCount(damaged.length, "object")} damaged or missing: `, looseText(damage ?? damaged.join(", "))),
    ranges.length > 0 ? periodTable(ranges) : emptyNote("No restorable period has been reported."),
  );
}
