/** The node comparison page and the detail page of one node. */
import {fetchJson, queryNodes} from "./api.js";
import {h} from "./lib/preact.module.js";
import {loadCharts} from "./loads.js";
import {memoryBudgetFacts, recentLoad, quantile} from "./metrics.js";
import {problemItem, slowDiskWarning, pendingHints} from "./overview.js";
import {
  buttonRow,
  commandText,
  emptyNote,
  pageHeader,
  sortedMembers,
  nodeLink,
  actionStatus,
  confirmButton,
  section,
  table,
  link,
  loadOnVisit,
  reachableNodes,
  quiet,
  remark,
  actionButton,
} from "./parts.js";
import {hasPermission, appState} from "./state.js";
import {formatLatency, formatBytes, formatCount, formatNumber, formatDuration} from "./text.js";
import {describeTrend} from "./usage.js";

/** @type {Record<string, UsageDocument>} */
let usageByNode = {};

async function loadDisks() {
  // Selecting any one bucket keeps the responses small.
  usageByNode = (await queryNodes("v1/admin/usage?bucket=-", reachableNodes())).responses;
}

/** @param {MemberDocument} member */
function stateBadge(member) {
  const [colorClass, text] = !member.reachable
    ? ["bad", member.state === "alive" ? "not responding" : member.state]
    : member.conditions.length > 0
      ? ["warning", member.conditions.join(", ")]
      : member.state === "alive"
        ? ["good", "alive"]
        : ["warning", member.state];
  return h("span", {class: `state ${colorClass}`}, text);
}

/** Nodes before release 0.6 report no logical size, and do not compress. @param {Record<string, number>} gauges */
function liveRecords(gauges) {
  const onDisk = gauges["disk.log_live"] ?? 0;
  return `${formatBytes(gauges.logical ?? onDisk)}, stored in ${formatBytes(onDisk)}`;
}

/** @param {Record<string, number>} gauges */
function diskUsage(gauges) {
  const used = gauges["disk.log_live"] + gauges["disk.log_dead"] + gauges["disk.index"];
  const free = gauges["disk.free"];
  return h(
    "span",
    null,
    formatBytes(used),
    " ",
    quiet(`${formatBytes(free)} free`),
    h("meter", {min: 0, max: used + free, value: used, high: (used + free) * 0.85, "aria-label": "Disk used"}),
  );
}

/**
 * @param {number | null} seconds
 * @param {number} maxSeconds the maximum across all nodes, which gets a full-length bar
 */
function latencyBar(seconds, maxSeconds) {
  return seconds === null
    ? "–"
    : h(
        "span",
        {class: "measured"},
        formatLatency(seconds),
        h("span", {class: "measure", style: {width: `${Math.round((seconds / (maxSeconds || 1)) * 60)}px`}}),
      );
}

function comparisonTable() {
  const rows = sortedMembers().map((member) => {
    const load = recentLoad(appState.samples, member.name, 120);
    const scrape = member.reachable && !appState.outage ? appState.scrapes[member.name] : undefined;
    return {
      member,
      load,
      scrape,
      writes: quantile(load.histograms.writes, 0.99),
      fsync: quantile(load.histograms.fsync, 0.99),
    };
  });
  const maxLatency = (/** @type {"writes" | "fsync"} */ metric) => Math.max(...rows.map((row) => row[metric] ?? 0));
  return table(
    "Nodes",
    ["Node", "State", ".Requests", ".Write p99", ".fsync p99", ".Keys", "Disk", "Full in", ".Uptime"],
    rows.map(({member, load, scrape, writes, fsync}) => ({
      key: member.name,
      cells: [
        nodeLink(member.name),
        stateBadge(member),
        load.seconds > 0
          ? `${formatNumber(((load.counts.reads ?? 0) + (load.counts.writes ?? 0)) / load.seconds, 1)}/s`
          : "–",
        latencyBar(writes, maxLatency("writes")),
        latencyBar(fsync, maxLatency("fsync")),
        scrape ? formatNumber(scrape.gauges.keys ?? 0) : "–",
        scrape ? diskUsage(scrape.gauges) : "–",
        describeTrend(usageByNode[member.name]?.disk),
        scrape ? formatDuration(scrape.uptime) : "–",
      ],
    })),
  );
}

/** @param {string} node @param {string} path @param {string} successMessage */
const adminAction = (node, path, successMessage) => async () => {
  await fetchJson(path, {method: "POST", node, timeoutMillis: 60_000});
  return successMessage;
};

/** @param {MemberDocument} member */
function actionButtons(member) {
  const node = member.name;
  if (!hasPermission("admin")) {
    return emptyNote("Draining and repairing require a token with admin permission.");
  }
  return buttonRow(
    member.conditions.includes("draining")
      ? actionButton("Undrain", "node", adminAction(node, "v1/admin/undrain", "The node is serving clients again."))
      : confirmButton(
          "Drain",
          `Stop serving clients on ${node}?`,
          "node",
          adminAction(node, "v1/admin/drain", "Draining: clients will use other nodes."),
        ),
    actionButton(
      "Run repair",
      "node",
      adminAction(node, "v1/admin/repair", "Comparing all of the node's partitions with their other owners."),
    ),
    actionStatus("node"),
  );
}

/** @param {string} node the node that is not responding */
function unreachableAdvice(node) {
  return h(
    "p",
    null,
    "Start it on its machine with ",
    commandText("sudo systemctl start gramme"),
    " or ",
    commandText("gramme node start"),
    "; it catches up automatically. If its disk is lost, ",
    link("#/changes", `replace or remove ${node}`),
    ".",
  );
}

/** @param {MemberDocument} member */
function nodeDetails(member) {
  const scrape = member.reachable ? appState.scrapes[member.name] : undefined;
  const name = member.name;
  const problems = (appState.cluster?.troubles ?? []).filter((trouble) => trouble.member === name);
  const hints = pendingHints().filter((hint) => hint.node === name);
  /** @type {[string, preact.ComponentChildren][]} */
  const facts = [
    ["State", stateBadge(member)],
    ["Zone", member.zone],
    ["Share", `${member.partitions} partitions, weight ${member.weight / 100}`],
    ["Data", member.data],
    ["Admin", member.admin],
    ["Peers", member.peer],
  ];
  if (scrape) {
    facts.push(
      ["Release", scrape.version],
      ["Uptime", formatDuration(scrape.uptime)],
      ["Disk", diskUsage(scrape.gauges)],
      ["Full in", describeTrend(usageByNode[name]?.disk)],
      ["Live records", liveRecords(scrape.gauges)],
      ["Memory", formatBytes(scrape.gauges["memory.heap"] ?? 0)],
      ...memoryBudgetFacts(scrape),
      ["Clock skew", formatLatency(Math.abs(scrape.gauges.skew ?? 0))],
      ["Connections", formatNumber(scrape.gauges.connections ?? 0)],
    );
  }
  return [
    h("p", {class: "back"}, link("#/nodes", "All nodes")),
    pageHeader(name),
    (problems.length > 0 || hints.length > 0) &&
      h(
        "ul",
        {class: "reasons"},
        problems.map(problemItem),
        hints.map((hint) =>
          h(
            "li",
            {key: hint.holder},
            `${hint.holder} stores ${formatCount(hint.pending, "hint")} for this node, ${formatBytes(hint.bytes)}.`,
          ),
        ),
      ),
    h(
      "dl",
      {class: "facts"},
      facts.map(([label, value]) => h("div", {key: label}, h("dt", null, label), h("dd", null, value))),
    ),
    loadCharts(name),
    section("Actions", member.reachable ? actionButtons(member) : unreachableAdvice(name)),
  ];
}

/** @param {string[]} path */
export function nodesPage([nameSegment = ""]) {
  loadOnVisit("disks", loadDisks, 60_000);
  const member = sortedMembers().find((candidate) => candidate.name === decodeURIComponent(nameSegment));
  if (member) {
    return nodeDetails(member);
  }
  const spares = appState.cluster?.replacement?.spares ?? [];
  const unjoinedNodes = (appState.cluster?.withoutSeat ?? []).map(({name}) =>
    spares.includes(name) ? `${name} (spare)` : name,
  );
  const slowDisk = slowDiskWarning();
  return [
    pageHeader("Nodes", "Requests and latencies cover the last two minutes."),
    slowDisk && h("p", {class: "remark", role: "status"}, slowDisk),
    comparisonTable(),
    unjoinedNodes.length > 0 &&
      remark(`Running, but not in the ring: ${unjoinedNodes.join(", ")}. `, link("#/changes", "Add to the ring")),
  ];
}
