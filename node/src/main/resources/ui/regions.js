/** The regions and the replication lag between them, on the start page of a cluster that has several. */
import {json} from "./api.js";
import {h} from "./lib/preact.module.js";
import {empty, section, table, visit} from "./parts.js";
import {shared} from "./state.js";
import {formatLatency, count, span} from "./text.js";

/** @type {RegionDocument[]} */
let regionList = [];

async function load() {
  regionList = (await json("v1/admin/regions")).regions;
}

/** @param {RegionDocument["lag"][number]} lag */
function lagItem({to, seconds, partitionsDue, reportedSecondsAgo}) {
  return h(
    "li",
    {key: to},
    `to ${to}: ${seconds < 10 ? formatLatency(seconds) : span(seconds)}`,
    partitionsDue > 0 && `, ${count(partitionsDue, "partition")} to send`,
    reportedSecondsAgo > 5 && h("span", {class: "quiet"}, ` (reported ${span(reportedSecondsAgo)} ago)`),
  );
}

/** @param {RegionDocument} region */
function row({name, state, home, n, nodes, nodesAlive, roundTripMillis, progress, lag}) {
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

export function regions() {
  if ((shared.ring?.regions?.length ?? 0) < 2) {
    return null;
  }
  visit("regions", load, 1000);
  return section(
    "Regions",
    table(
      "Regions",
      ["Region", "State", ".N", ".Reachable nodes", ".Round trip", "Replication lag"],
      regionList.map(row),
    ),
    empty(`This node is in ${shared.ring?.region}. The partitions on these pages are those of its region.`),
  );
}
