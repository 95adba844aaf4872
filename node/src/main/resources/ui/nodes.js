/** The node comparison page and the detail page of one node. */
import {json} from "./api.js";
import {h} from "./lib/preact.module.js";
import {charts} from "./loads.js";
import {recentLoad, quantile} from "./metrics.js";
import {problem, slowDiskWarning, pendingHints} from "./overview.js";
import {button, command, empty, head, members, nodeName, outcome, confirmButton, run, section, table} from "./parts.js";
import {may, shared} from "./state.js";
import {formatLatency, bytes, count, number, span} from "./text.js";

/** @param {MemberDocument} member */
function state(member) {
  const [tone, text] = !member.reachable
    ? ["bad", member.state === "alive" ? "not responding" : member.state]
    : member.conditions.length > 0
      ? ["warning", member.conditions.join(", ")]
      : member.state === "alive"
        ? ["good", "alive"]
        : ["warning", member.state];
  return h("span", {class: `state ${tone}`}, text);
}

/** @param {Record<string, number>} gauges */
function disk(gauges) {
  const used = gauges["disk.log_live"] + gauges["disk.log_dead"] + gauges["disk.index"];
  const free = gauges["disk.free"];
  return h(
    "span",
    null,
    bytes(used),
    " ",
    h("span", {class: "quiet"}, `${bytes(free)} free`),
    h("meter", {min: 0, max: used + free, value: used, high: (used + free) * 0.85, "aria-label": "Disk used"}),
  );
}

/**
 * @param {number | null} seconds
 * @param {number} maxSeconds the maximum across all nodes, which gets a full-length bar
 */
function timeBar(seconds, maxSeconds) {
  return seconds === null
    ? "–"
    : h(
        "span",
        {class: "measured"},
        formatLatency(seconds),
        h("span", {class: "measure", style: {width: `${Math.round((seconds / (maxSeconds || 1)) * 60)}px`}}),
      );
}

function comparison() {
  const rows = members().map((member) => {
    const load = recentLoad(shared.ticks, member.name, 120);
    const reading = member.reachable && !shared.outage ? shared.readings[member.name] : undefined;
    return {
      member,
      load,
      reading,
      writes: quantile(load.times.writes, 0.99),
      fsync: quantile(load.times.fsync, 0.99),
    };
  });
  const maxLatency = (/** @type {"writes" | "fsync"} */ what) => Math.max(...rows.map((row) => row[what] ?? 0));
  return table(
    "Nodes",
    ["Node", "State", ".Requests", ".Write p99", ".fsync p99", ".Keys", "Disk", ".Uptime"],
    rows.map(({member, load, reading, writes, fsync}) => ({
      key: member.name,
      cells: [
        nodeName(member.name),
        state(member),
        load.seconds > 0
          ? `${number(((load.counts.reads ?? 0) + (load.counts.writes ?? 0)) / load.seconds, 1)}/s`
          : "–",
        timeBar(writes, maxLatency("writes")),
        timeBar(fsync, maxLatency("fsync")),
        reading ? number(reading.gauges.keys ?? 0) : "–",
        reading ? disk(reading.gauges) : "–",
        reading ? span(reading.uptime) : "–",
      ],
    })),
  );
}

/** @param {string} node @param {string} path @param {string} done */
const adminAction = (node, path, done) => async () => {
  await json(path, {method: "POST", node, timeoutMillis: 60_000});
  return done;
};

/** @param {MemberDocument} member */
function actionButtons(member) {
  const node = member.name;
  if (!may("admin")) {
    return empty("Draining and repairing require a token with admin permission.");
  }
  return h(
    "p",
    {class: "buttons"},
    member.conditions.includes("draining")
      ? button(
          "Undrain",
          () => void run("node", adminAction(node, "v1/admin/undrain", "The node is serving clients again.")),
        )
      : confirmButton(
          "Drain",
          `Stop serving clients on ${node}?`,
          "node",
          adminAction(node, "v1/admin/drain", "Draining: clients will use other nodes."),
        ),
    button(
      "Run repair",
      () =>
        void run(
          "node",
          adminAction(node, "v1/admin/repair", "Comparing all of the node's partitions with their other owners."),
        ),
    ),
    outcome("node"),
  );
}

/** @param {string} node the node that is not responding */
function unreachableAdvice(node) {
  return h(
    "p",
    null,
    "Start it on its machine with ",
    command("sudo systemctl start gramme"),
    " or ",
    command("gramme node start"),
    "; it catches up automatically. If its disk is lost, ",
    h("a", {href: "#/changes"}, `replace or remove ${node}`),
    ".",
  );
}

/** @param {MemberDocument} member */
function nodeDetails(member) {
  const reading = member.reachable ? shared.readings[member.name] : undefined;
  const name = member.name;
  const about = (shared.cluster?.troubles ?? []).filter((trouble) => trouble.member === name);
  const hints = pendingHints().filter((hint) => hint.node === name);
  /** @type {[string, preact.ComponentChildren][]} */
  const facts = [
    ["State", state(member)],
    ["Zone", member.zone],
    ["Share", `${member.partitions} partitions, weight ${member.weight / 100}`],
    ["Data", member.data],
    ["Admin", member.admin],
    ["Peers", member.peer],
  ];
  if (reading) {
    facts.push(
      ["Release", reading.version],
      ["Uptime", span(reading.uptime)],
      ["Disk", disk(reading.gauges)],
      ["Memory", bytes(reading.gauges["memory.heap"] ?? 0)],
      ["Clock skew", formatLatency(Math.abs(reading.gauges.skew ?? 0))],
      ["Connections", number(reading.gauges.connections ?? 0)],
    );
  }
  return [
    h("p", {class: "back"}, h("a", {href: "#/nodes"}, "All nodes")),
    head(name),
    (about.length > 0 || hints.length > 0) &&
      h(
        "ul",
        {class: "reasons"},
        about.map(problem),
        hints.map((hint) =>
          h(
            "li",
            {key: hint.holder},
            `${hint.holder} stores ${count(hint.pending, "hint")} for this node, ${bytes(hint.bytes)}.`,
          ),
        ),
      ),
    h(
      "dl",
      {class: "facts"},
      facts.map(([what, value]) => h("div", {key: what}, h("dt", null, what), h("dd", null, value))),
    ),
    charts(name),
    section("Actions", member.reachable ? actionButtons(member) : unreachableAdvice(name)),
  ];
}

/** @param {string[]} path */
export function nodes([wanted = ""]) {
  const member = members().find((one) => one.name === decodeURIComponent(wanted));
  if (member) {
    return nodeDetails(member);
  }
  const unjoined = shared.cluster?.withoutSeat ?? [];
  const slow = slowDiskWarning();
  return [
    head("Nodes", "Requests and latencies cover the last two minutes."),
    slow && h("p", {class: "remark", role: "status"}, slow),
    comparison(),
    unjoined.length > 0 &&
      h(
        "p",
        {class: "remark"},
        `Running, but not in the ring: ${unjoined.map((node) => node.name).join(", ")}. `,
        h("a", {href: "#/changes"}, "Add to the ring"),
      ),
  ];
}
