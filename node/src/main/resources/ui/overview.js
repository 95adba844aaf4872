/** The start page: the cluster's health, its problems and its load. */
import {queryNodes} from "./api.js";
import {backupSection} from "./backup.js";
import {h} from "./lib/preact.module.js";
import {loadCharts} from "./loads.js";
import {findSlowDisk} from "./metrics.js";
import {emptyNote, loadOnVisit, pageHeader, sortedMembers, section, link, note, memberNames} from "./parts.js";
import {regionsSection} from "./regions.js";
import {describeAgreement, describeStaleReads} from "./staleness.js";
import {appState} from "./state.js";
import {bySeverity, describeHealth, describeMoves, describeSpares, recentEvents, severityOf} from "./summary.js";
import {formatLatency, formatCount, renderTime, renderText} from "./text.js";

/** Lists the pending hints by storing node and target node. */
export function pendingHints() {
  return Object.entries(appState.hints).flatMap(([holder, hints]) =>
    hints.targets.filter((target) => target.pending > 0).map((target) => ({holder, ...target})),
  );
}

/** Renders a warning about a node with a slow disk, if there is one. */
export function slowDiskWarning() {
  const slow = findSlowDisk(appState.samples, memberNames());
  return (
    slow && [
      link(`#/nodes/${encodeURIComponent(slow.node)}`, slow.node),
      h("b", null, " is slow. "),
      `Its fsyncs take up to ${formatLatency(slow.seconds)}, against ${formatLatency(slow.others)} on other nodes. This delays writes that need its acknowledgement.`,
    ]
  );
}

/** Lists drained nodes, in case an operator forgot to undrain them. */
const drainedNodeItems = () =>
  sortedMembers()
    .filter((member) => member.conditions.includes("draining"))
    .map(({name}) =>
      h(
        "li",
        {key: name, class: "notice"},
        `${name} is drained and serves no clients. `,
        link(`#/nodes/${encodeURIComponent(name)}`, "Undrain it"),
      ),
    );

/** Renders the progress of the partition moves, if there are any. */
export function moveProgress() {
  const moving = appState.ring?.targets?.filter((row) => row.length > 0).length ?? 0;
  const {fraction, text} = describeMoves(Object.values(appState.transfers));
  return (
    moving > 0 && [
      h("progress", {max: 1, value: fraction, "aria-label": "Share of the moving partitions that is copied"}),
      h("p", {role: "status"}, `${formatCount(moving, "partition")} still to move: ${text}.`),
    ]
  );
}

function movesSection() {
  const progress = moveProgress();
  return progress && section("Moves", progress, h("p", null, link("#/changes", "Show the moves")));
}

/** Shows the spares, and which single failure the cluster would not survive or heal. @param {ClusterDocument} cluster */
function redundancySection({singleFailure, replacement}) {
  return section(
    "Redundancy",
    singleFailure?.survivesNodeLoss &&
      h("p", null, h("b", null, "Single failure: "), "survives the loss of any node, with the default quorums."),
    singleFailure?.risks.map(({risk, text, next}) =>
      h(
        "div",
        {key: `${risk} ${text}`},
        h("b", null, "Risk: "),
        renderText(text),
        ".",
        note("Remedy: ", renderText(next)),
      ),
    ),
    h("p", null, h("b", null, "Spares: "), renderText(describeSpares(replacement))),
  );
}

/**
 * Renders a node's problem with its start time and remedy.
 * @param {ClusterDocument["troubles"][number]} trouble
 */
export function problemItem(trouble) {
  const {member, reason, since, text, next} = trouble;
  return h(
    "li",
    {key: `${member} ${reason}`, class: severityOf(trouble)},
    reason.startsWith("backup-")
      ? "Backup"
      : reason.startsWith("region-")
        ? member
        : link(`#/nodes/${encodeURIComponent(member)}`, member),
    renderText(text.startsWith(`${member} `) ? text.slice(member.length) : `: ${text}`),
    " (since ",
    renderTime(since),
    ")",
    next && note("Remedy: ", renderText(next)),
  );
}

/** The nodes' measurements, by name. @type {Record<string, StalenessDocument> | null} */
let staleness = null;

async function loadStaleness() {
  const alive = sortedMembers().filter((member) => member.state === "alive" && member.reachable);
  const {responses} = await queryNodes(
    "v1/admin/staleness",
    alive.map((member) => member.name),
  );
  staleness = responses;
}

function stalenessSection() {
  loadOnVisit("staleness", loadStaleness, 5000);
  if (!staleness) {
    return null;
  }
  const reports = Object.values(staleness);
  const reporters = Object.keys(staleness);
  const silent = memberNames().filter((name) => !reporters.includes(name));
  const scope = (appState.ring?.regions?.length ?? 0) > 1 ? " within each region" : "";
  return section(
    "Staleness",
    h("p", null, h("b", null, "Stale reads: "), describeStaleReads(reports, silent)),
    h("p", null, h("b", null, `Replicas agree${scope}: `), renderText(describeAgreement(reports, silent))),
  );
}

export function overviewPage() {
  const cluster = /** @type {ClusterDocument} */ (appState.cluster);
  const {title, summary} = describeHealth(cluster);
  const pending = pendingHints();
  const hintCount = pending.reduce((sum, hint) => sum + hint.pending, 0);
  const hintTargets = [...new Set(pending.map((hint) => hint.node))].sort().join(", ");
  const problems = bySeverity(cluster.troubles);
  const withSeverity = (/** @type {string} */ severity) =>
    problems.filter((problem) => severityOf(problem) === severity).map(problemItem);
  const slow = slowDiskWarning();
  const outage = cluster.replacement?.outage;
  const items = [
    ...withSeverity("serious"),
    outage && h("li", {key: "outage", class: outage.overdue ? "serious" : "degraded"}, renderText(outage.text)),
    ...withSeverity("degraded"),
    slow && h("li", {key: "slow", class: "degraded"}, slow),
    ...withSeverity("notice"),
    ...drainedNodeItems(),
    hintCount > 0 &&
      h(
        "li",
        {key: "hints", class: "notice"},
        `${formatCount(hintCount, "hint")} pending for ${hintTargets}. `,
        link("#/ring", "See where"),
      ),
  ].filter(Boolean);
  const events = recentEvents(appState.events);
  return [
    pageHeader(title, summary),
    items.length > 0 && h("ul", {class: "reasons", "aria-label": "Problems"}, items),
    movesSection(),
    redundancySection(cluster),
    regionsSection(),
    backupSection(),
    loadCharts(),
    stalenessSection(),
    section(
      "Recent events",
      events.length === 0 ? emptyNote("This node has no events yet.") : eventList(events),
      h("p", null, link("#/history", "All events and the audit log")),
    ),
    sortedMembers().length === 1 &&
      emptyNote(
        "A single node stores only one replica of each key. Add nodes under ",
        link("#/changes", "Ring changes"),
        ".",
      ),
  ];
}

/** @param {(EventDocument & {node?: string})[]} events */
export function eventList(events) {
  return h(
    "ol",
    {class: "events"},
    events.map((event) =>
      h(
        "li",
        {key: `${event.node} ${event.sequence}`, class: event.alarm ? "alarm" : ""},
        renderTime(event.at),
        event.node && h("b", null, event.node),
        h("span", null, renderText(event.text)),
      ),
    ),
  );
}
