/** The ring diagram: partition ownership, moves in progress and pending hints. */
import {fetchJson} from "./api.js";
import {h} from "./lib/preact.module.js";
import {pendingHints} from "./overview.js";
import {
  button,
  field,
  form,
  pageHeader,
  sortedMembers,
  nodeLink,
  actionStatus,
  section,
  table,
  nodeColorClass,
  link,
} from "./parts.js";
import {redraw, appState} from "./state.js";
import {formatCount, formatNumber, percentEncode, shortenNodeNames} from "./text.js";

const OUTER_RADIUS = 100;
const TRACK_WIDTH = 10;
const INNER_RADIUS = 40;

/** The node whose partitions are highlighted. @type {string | null} */
let selectedNode = null;
/** The partition that is under the pointer or was looked up. @type {number | null} */
let partition = null;

/**
 * @param {number} fraction a share of the circle, from the top, clockwise
 * @param {number} radius
 * @returns {[number, number]}
 */
function polarPoint(fraction, radius) {
  const angle = fraction * 2 * Math.PI;
  return [Math.sin(angle) * radius, -Math.cos(angle) * radius];
}

/** @param {number[]} place */
const xy = ([x, y]) => `${x.toFixed(2)} ${y.toFixed(2)}`;

/**
 * @param {number} from a share of the circle
 * @param {number} to
 * @param {number} radius
 */
function arc(from, to, radius) {
  // An SVG arc cannot draw a full circle.
  const end = Math.min(to, from + 0.9999);
  return `M${xy(polarPoint(from, radius))}A${radius} ${radius} 0 ${end - from > 0.5 ? 1 : 0} 1 ${xy(polarPoint(end, radius))}`;
}

/**
 * Merges adjacent equal values into ranges.
 * @param {(number | undefined)[]} values
 * @returns {{from: number, to: number, value: number}[]}
 */
export function equalRanges(values) {
  /** @type {{from: number, to: number, value: number}[]} */
  const ranges = [];
  values.forEach((value, i) => {
    const last = ranges.at(-1);
    if (value !== undefined && last?.to === i && last.value === value) {
      last.to = i + 1;
    } else if (value !== undefined) {
      ranges.push({from: i, to: i + 1, value});
    }
  });
  return ranges;
}

/**
 * Counts the moving partitions by source and target node.
 * @param {RingDocument} ring
 * @returns {{from: string, to: string, partitions: number}[]}
 */
export function movesOf(ring) {
  /** @type {Map<string, {from: string, to: string, partitions: number}>} */
  const pairs = new Map();
  /** @param {number} index */
  const nameOf = (index) => ring.members.find((member) => member.index === index)?.name ?? `#${index}`;
  (ring.targets ?? []).forEach((target, p) => {
    const replicaSet = ring.rows[p];
    const leaving = replicaSet.filter((owner) => !target.includes(owner));
    target
      .filter((owner) => !replicaSet.includes(owner))
      .forEach((owner, i) => {
        const pair = {from: nameOf(leaving[i] ?? replicaSet[0]), to: nameOf(owner), partitions: 0};
        const name = `${pair.from} ${pair.to}`;
        pairs.set(name, pairs.get(name) ?? pair);
        /** @type {{partitions: number}} */ (pairs.get(name)).partitions++;
      });
  });
  return [...pairs.values()];
}

/** @param {RingDocument} ring */
function tracks(ring) {
  const total = ring.partitions;
  const gap = Math.min(0.0008, 0.1 / total);
  return Array.from({length: ring.n}, (_, slot) =>
    equalRanges(ring.rows.map((replicaSet) => replicaSet[slot])).map(({from, to, value}) => {
      const member = ring.members.find((candidate) => candidate.index === value);
      const name = member?.name ?? "";
      const unreachable = appState.cluster?.members.some(
        (candidate) => candidate.name === name && !candidate.reachable,
      );
      const shade = unreachable ? " gone" : selectedNode !== null && selectedNode !== name ? " dim" : "";
      return h("path", {
        key: `${slot} ${from}`,
        class: `piece ${nodeColorClass(name)}${shade}`,
        d: arc(from / total + gap, to / total - gap, OUTER_RADIUS - TRACK_WIDTH / 2 - slot * (TRACK_WIDTH + 1.5)),
      });
    }),
  );
}

/**
 * Renders an arrow between two nodes, curved so that it does not overlap the reverse arrow.
 * @param {Map<string, [number, number]>} positions
 * @param {{from: string, to: string, kind: string, text: string}} arrow
 */
function arrow(positions, {from, to, kind, text}) {
  const start = positions.get(from);
  const end = positions.get(to);
  if (!start || !end || from === to) {
    return null;
  }
  const [dx, dy] = [end[0] - start[0], end[1] - start[1]];
  const distance = Math.hypot(dx, dy);
  const controlPoint = [(start[0] + end[0]) / 2 + dy * 0.22, (start[1] + end[1]) / 2 - dx * 0.22];
  const inset = 8 / distance;
  const a = [start[0] + dx * inset, start[1] + dy * inset];
  const b = [end[0] - dx * inset, end[1] - dy * inset];
  return h(
    "g",
    {key: `${kind} ${from} ${to}`, class: kind},
    h("path", {class: "arrow", d: `M${xy(a)}Q${xy(controlPoint)} ${xy(b)}`, "marker-end": `url(#${kind})`}),
    h("text", {x: (a[0] + 2 * controlPoint[0] + b[0]) / 4, y: (a[1] + 2 * controlPoint[1] + b[1]) / 4 + 2}, text),
  );
}

/** @param {RingDocument} ring */
function nodeGraph(ring) {
  const members = sortedMembers();
  const radius = members.length === 1 ? 0 : INNER_RADIUS;
  // Shrink the dots in large clusters, so that they do not overlap.
  const size = Math.min(6.5, (Math.PI * INNER_RADIUS * 0.9) / members.length);
  const labels = shortenNodeNames(members.map((member) => member.name));
  /** @type {Map<string, [number, number]>} */
  const positions = new Map(members.map((member, i) => [member.name, polarPoint(i / members.length, radius)]));
  const hints = pendingHints().map((hint) => ({
    from: hint.holder,
    to: hint.node,
    kind: "hint",
    text: formatNumber(hint.pending),
  }));
  const moves = movesOf(ring).map((move) => ({...move, kind: "move", text: formatNumber(move.partitions)}));
  return [
    [...hints, ...moves].map((edge) => arrow(positions, edge)),
    members.map((member, i) => {
      const [x, y] = /** @type {[number, number]} */ (positions.get(member.name));
      return h(
        "g",
        {key: member.name, class: `dot ${nodeColorClass(member.name)}${member.reachable ? "" : " gone"}`},
        h("circle", {cx: x, cy: y, r: size}),
        h("text", {x, y: y + size * 0.32, "font-size": size * 0.85}, labels[i]),
      );
    }),
  ];
}

/**
 * @param {PointerEvent & {currentTarget: SVGSVGElement}} event
 * @param {number} total
 */
function onPointer(event, total) {
  const area = event.currentTarget.getBoundingClientRect();
  const x = event.clientX - area.left - area.width / 2;
  const y = event.clientY - area.top - area.height / 2;
  const fraction = (Math.atan2(x, -y) / (2 * Math.PI) + 1) % 1;
  const inRing = Math.hypot(x, y) > area.width * 0.28;
  const hovered = inRing ? Math.min(total - 1, Math.floor(fraction * total)) : null;
  if (hovered !== partition) {
    partition = hovered;
    redraw();
  }
}

/** @param {RingDocument} ring */
function ringDiagram(ring) {
  const total = ring.partitions;
  const moving = equalRanges((ring.targets ?? []).map((replicaSet) => (replicaSet.length > 0 ? 1 : undefined)));
  /** @param {string} id */
  const arrowhead = (id) =>
    h(
      "marker",
      {id, class: id, viewBox: "0 0 6 6", refX: 5, refY: 3, markerWidth: 5, markerHeight: 5, orient: "auto"},
      h("path", {d: "M0 0L6 3L0 6z"}),
    );
  const names = sortedMembers()
    .map((member) => `${member.name} ${member.partitions}`)
    .join(", ");
  return h(
    "svg",
    {
      class: "wheel",
      viewBox: "-108 -108 216 216",
      role: "img",
      "aria-label": `Partitions of each node: ${names}`,
      onPointerMove: (/** @type {any} */ event) => onPointer(event, total),
      onPointerDown: (/** @type {any} */ event) => onPointer(event, total),
    },
    h("defs", null, arrowhead("hint"), arrowhead("move")),
    tracks(ring),
    moving.map(({from, to}) =>
      h("path", {key: from, class: "moving", d: arc(from / total, to / total, OUTER_RADIUS + 3.5)}),
    ),
    partition !== null &&
      h("path", {
        class: "mark",
        d: `M${xy(polarPoint((partition + 0.5) / total, OUTER_RADIUS + 6))}L${xy(polarPoint((partition + 0.5) / total, INNER_RADIUS + 22))}`,
      }),
    nodeGraph(ring),
  );
}

/** @param {RingDocument} ring */
function partitionOwners(ring) {
  if (partition === null || !ring.rows[partition]) {
    return h("p", {class: "quiet place"}, "Point at the ring to see a partition's owners.");
  }
  /** @param {number} index */
  const linkTo = (index) => nodeLink(ring.members.find((member) => member.index === index)?.name ?? "");
  const target = ring.targets?.[partition] ?? [];
  return h(
    "p",
    {class: "place", role: "status"},
    `Partition ${partition}: `,
    ring.rows[partition].map(linkTo),
    target.length > 0 && [" moves to ", target.map(linkTo)],
  );
}

/** @param {Record<string, string>} fields */
async function locateKey({bucket, key}) {
  const located = await fetchJson(`v1/locate/${percentEncode(bucket)}/${percentEncode(key)}`);
  partition = located.partition;
  return `In partition ${located.partition}, on ${located.owners.join(", ")}.`;
}

/** @param {string} node */
const toggleNode = (node) => () => {
  selectedNode = selectedNode === node ? null : node;
  redraw();
};

/** @param {RingDocument} ring @param {ReturnType<typeof pendingHints>} hints */
function shareTable(ring, hints) {
  return table(
    "Shares",
    ["Node", ".Partitions", ".Share", ".Pending hints", ""],
    sortedMembers().map(({name, partitions}) => ({
      key: name,
      cells: [
        nodeLink(name),
        formatNumber(partitions),
        `${formatNumber((partitions / (ring.partitions * ring.n)) * 100, 1)} %`,
        formatNumber(hints.filter((hint) => hint.node === name).reduce((sum, hint) => sum + hint.pending, 0)),
        button("Show", toggleNode(name), {
          class: "plain",
          "aria-pressed": String(selectedNode === name),
          "aria-label": `Show ${name}`,
        }),
      ],
    })),
  );
}

export function ringPage() {
  const ring = appState.ring;
  if (!ring) {
    return pageHeader("Ring");
  }
  const hints = pendingHints();
  const unreachable = sortedMembers().filter((member) => !member.reachable);
  const summary = `${formatCount(ring.partitions, "partition")} with ${formatCount(ring.n, "replica")} each, one circle per replica`;
  const legend = h(
    "ul",
    {class: "legend"},
    unreachable.length > 0 &&
      h("li", null, `pale: ${unreachable.map((member) => member.name).join(", ")} (not responding)`),
    hints.length > 0 && h("li", {class: "hint"}, h("span", {class: "key"}), "hints for a node that was unreachable"),
    ring.targets && h("li", {class: "move"}, h("span", {class: "key"}), "moving partitions"),
  );
  const locateForm = form(
    "find",
    locateKey,
    {class: "row"},
    field("Bucket", {name: "bucket", required: true}),
    field("Key", {name: "key", required: true}),
    h("button", null, "Find"),
  );
  return [
    pageHeader("Ring", [`${summary}. Version ${ring.epoch}: `, link("#/history/plan", "see its changes")]),
    h(
      "div",
      {class: "ring"},
      h("div", null, ringDiagram(ring), partitionOwners(ring), legend),
      h("div", null, shareTable(ring, hints), section("Locate a key", locateForm, actionStatus("find"))),
    ),
  ];
}
