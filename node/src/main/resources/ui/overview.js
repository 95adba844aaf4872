/** The start page: the cluster's health, its problems and its load. */
import {h} from "./lib/preact.module.js";
import {charts} from "./loads.js";
import {findSlowDisk} from "./metrics.js";
import {empty, head, members, section} from "./parts.js";
import {regions} from "./regions.js";
import {shared} from "./state.js";
import {formatLatency, count, moment, escaped} from "./text.js";

/** @param {ClusterDocument} cluster */
function healthSummary(cluster) {
  const {ok, degraded, withoutQuorum} = cluster.partitions;
  const all = ok + degraded + withoutQuorum;
  if (withoutQuorum > 0) {
    return [
      "No quorum for some keys",
      `${withoutQuorum} of ${all} partitions have too few live owners for normal reads and writes.`,
    ];
  } else if (degraded > 0) {
    return [
      "Degraded, but serving",
      `${degraded} of ${all} partitions are missing one of their ${cluster.n} replicas. Every key can be read and written.`,
    ];
  }
  return [
    cluster.healthy ? "The cluster is healthy" : "Serving, with warnings",
    `${count(all, "partition")} with ${count(cluster.n, "replica")} each, on ${count(cluster.members.length, "node")}.`,
  ];
}

/** Lists the pending hints by storing node and target node. */
export function pendingHints() {
  return Object.entries(shared.hints).flatMap(([holder, hints]) =>
    hints.targets.filter((target) => target.pending > 0).map((target) => ({holder, ...target})),
  );
}

/** Renders a warning about a node with a slow disk, if there is one. */
export function slowDiskWarning() {
  const slow = findSlowDisk(
    shared.ticks,
    members().map((member) => member.name),
  );
  return (
    slow && [
      h("a", {href: `#/nodes/${encodeURIComponent(slow.node)}`}, slow.node),
      h("b", null, " is slow. "),
      `Its fsyncs take up to ${formatLatency(slow.seconds)}, against ${formatLatency(slow.others)} on other nodes. This delays writes that need its acknowledgement.`,
    ]
  );
}

/** Lists drained nodes, in case an operator forgot to undrain them. */
const drained = () =>
  members()
    .filter((member) => member.conditions.includes("draining"))
    .map(({name}) =>
      h(
        "li",
        {key: name},
        `${name} is drained and serves no clients. `,
        h("a", {href: `#/nodes/${encodeURIComponent(name)}`}, "Undrain it"),
      ),
    );

/** Renders the partition moves in progress. */
function moves() {
  const moving = shared.ring?.targets?.filter((row) => row.length > 0).length ?? 0;
  return (
    moving > 0 &&
    h("li", null, `${count(moving, "partition")} moving to other nodes. `, h("a", {href: "#/changes"}, "Show progress"))
  );
}

/**
 * Renders a node's problem with its start time and remedy.
 * @param {ClusterDocument["troubles"][number]} trouble
 */
export function problem({member, reason, since, text, next}) {
  return h(
    "li",
    {key: `${member} ${reason}`},
    reason.startsWith("region-") ? member : h("a", {href: `#/nodes/${encodeURIComponent(member)}`}, member),
    escaped(text.startsWith(`${member} `) ? text.slice(member.length) : `: ${text}`),
    " (since ",
    moment(since),
    ")",
    next && h("p", {class: "quiet"}, "Remedy: ", escaped(next)),
  );
}

export function overview() {
  const cluster = /** @type {ClusterDocument} */ (shared.cluster);
  const [title, about] = healthSummary(cluster);
  const kept = pendingHints();
  const hints = kept.reduce((sum, hint) => sum + hint.pending, 0);
  const away = [...new Set(kept.map((hint) => hint.node))].sort().join(", ");
  const reasons = cluster.troubles.map(problem);
  const slow = slowDiskWarning();
  const rest = [
    slow && h("li", {key: "slow"}, slow),
    hints > 0 && h("li", null, `${count(hints, "hint")} pending for ${away}. `, h("a", {href: "#/ring"}, "See where")),
    moves(),
    ...drained(),
  ].filter(Boolean);
  const events = shared.events.slice(-6).reverse();
  return [
    head(title, about),
    (reasons.length > 0 || rest.length > 0) && h("ul", {class: "reasons", "aria-label": "Problems"}, reasons, rest),
    regions(),
    charts(),
    section(
      "Recent events",
      events.length === 0 ? empty("This node has no events yet.") : eventList(events),
      h("p", null, h("a", {href: "#/history"}, "All events and the audit log")),
    ),
    members().length === 1 &&
      empty(
        "A single node stores only one replica of each key. Add nodes under ",
        h("a", {href: "#/changes"}, "Changes"),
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
        moment(event.at),
        event.node && h("b", null, event.node),
        h("span", null, escaped(event.text)),
      ),
    ),
  );
}
