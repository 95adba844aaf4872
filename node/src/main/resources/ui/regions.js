/** The regions and the replication lag between them, on the start page of a cluster that has several. */
import {fetchJson} from "./api.js";
import {h} from "./lib/preact.module.js";
import {emptyNote, section, table, loadOnVisit, quiet} from "./parts.js";
import {appState} from "./state.js";
import {formatLatency, formatCount, formatDuration} from "./text.js";

/** @type {RegionDocument[]} */
let regionDocuments = [];

async function load() {
  regionDocuments = (await fetchJson("v1/admin/regions")).regions;
}

/** @param {RegionDocument["lag"][number]} lag */
function lagItem({to, seconds, partitionsDue, reportedSecondsAgo}) {
  return h(
    "li",
    {key: to},
    `to ${to}: ${seconds < 10 ? formatLatency(seconds) : formatDuration(seconds)}`,
    partitionsDue > 0 && `, ${formatCount(partitionsDue, "partition")} to send`,
    reportedSecondsAgo > 5 && quiet(` (reported ${formatDuration(reportedSecondsAgo)} ago)`),
  );
}

/** @param {RegionDocument} region */
function tableRow({name, state, home, n, nodes, nodesAlive, roundTripMillis, progress, lag}) {
  return {
    key: name,
    class: nodesAlive < nodes ? "odd" : "",
    cells: [
      `${name}${home ? " (home)" : ""}`,
      progress ? `${state}, ${progress.done} of ${progress.total}` : state,
      n,
      `${nodesAlive} of ${nodes}`,
      roundTripMillis === undefined ? "" : formatLatency(roundTripMillis / 1000),
      h("ul", null, lag.map(lagItem)),
    ],
  };
}

export function regionsSection() {
  if ((appState.ring?.regions?.length ?? 0) < 2) {
    return null;
  }
  loadOnVisit("regions", load, 1000);
  return section(
    "Regions",
    table(
      "Regions",
      ["Region", "State", ".N", ".Reachable nodes", ".Round trip", "Replication lag"],
      regionDocuments.map(tableRow),
    ),
    emptyNote(`This node is in ${appState.ring?.region}. The partitions on these pages are those of its region.`),
  );
}
