/** The ring diagram: partition ownership, moves in progress and pending hints. */
import {json} from "./api.js";
import {h} from "./lib/preact.module.js";
import {pendingHints} from "./overview.js";
import {button, field, form, head, members, nodeName, outcome, section, table, tone} from "./parts.js";
import {redraw, shared} from "./state.js";
import {count, number, segment, shortNames} from "./text.js";

const OUTER = 100;
const TRACK = 10;
const INNER = 40;

/** The node whose partitions are highlighted. @type {string | null} */
let selectedNode = null;
/** The partition that is under the pointer or was looked up. @type {number | null} */
let partition = null;

/**
 * @param {number} turn a share of the circle, from the top, clockwise
 * @param {number} radius
 * @returns {[number, number]}
 */
function polarPoint(turn, radius) {
  const angle = turn * 2 * Math.PI;
  return [Math.sin(angle) * radius, -Math.cos(angle) * radius];
}

/** @param {number[]} place */
const xy = ([x, y]) => `${x.toFixed(2)} ${y.toFixed(2)}`;

/**
 * @param {number} from a share of the circle
 * @param {number} to
 * @param {number} radius
 * @returns {string}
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
export function runs(values) {
  /** @type {{from: number, to: number, value: number}[]} */
  const found = [];
  values.forEach((value, i) => {
    const last = found.at(-1);
    if (value !== undefined && last?.to === i && last.value === value) {
      last.to = i + 1;
    } else if (value !== undefined) {
      found.push({from: i, to: i + 1, value});
    }
  });
  return found;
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
  const named = (index) => ring.members.find((member) => member.index === index)?.name ?? `#${index}`;
  (ring.targets ?? []).forEach((target, p) => {
    const row = ring.rows[p];
    const leaving = row.filter((owner) => !target.includes(owner));
    target
      .filter((owner) => !row.includes(owner))
      .forEach((owner, i) => {
        const pair = {from: named(leaving[i] ?? row[0]), to: named(owner), partitions: 0};
        const name = `${pair.from} ${pair.to}`;
        pairs.set(name, pairs.get(name) ?? pair);
        /** @type {{partitions: number}} */ (pairs.get(name)).partitions++;
      });
  });
  return [...pairs.values()];
}

/** @param {RingDocument} ring */
function tracks(ring) {
  const all = ring.partitions;
  const gap = Math.min(0.0008, 0.1 / all);
  return Array.from({length: ring.n}, (_, slot) =>
    runs(ring.rows.map((row) => row[slot])).map(({from, to, value}) => {
      const member = ring.members.find((one) => one.index === value);
      const name = member?.name ?? "";
      const unreachable = shared.cluster?.members.some((one) => one.name === name && !one.reachable);
      const shade = unreachable ? " gone" : selectedNode !== null && selectedNode !== name ? " dim" : "";
      return h("path", {
        key: `${slot} ${from}`,
        class: `piece ${tone(name)}${shade}`,
        d: arc(from / all + gap, to / all - gap, OUTER - TRACK / 2 - slot * (TRACK + 1.5)),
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
  const bend = [(start[0] + end[0]) / 2 + dy * 0.22, (start[1] + end[1]) / 2 - dx * 0.22];
  const near = 8 / distance;
  const a = [start[0] + dx * near, start[1] + dy * near];
  const b = [end[0] - dx * near, end[1] - dy * near];
  return h(
    "g",
    {key: `${kind} ${from} ${to}`, class: kind},
    h("path", {class: "arrow", d: `M${xy(a)}Q${xy(bend)} ${xy(b)}`, "marker-end": `url(#${kind})`}),
    h("text", {x: (a[0] + 2 * bend[0] + b[0]) / 4, y: (a[1] + 2 * bend[1] + b[1]) / 4 + 2}, text),
  );
}

/** @param {RingDocument} ring */
function nodeGraph(ring) {
  const all = members();
  const radius = all.length === 1 ? 0 : INNER;
  // Shrink the dots in large clusters, so that they do not overlap.
  const size = Math.min(6.5, (Math.PI * INNER * 0.9) / all.length);
  const labels = shortNames(all.map((member) => member.name));
  /** @type {Map<string, [number, number]>} */
  const positions = new Map(all.map((member, i) => [member.name, polarPoint(i / all.length, radius)]));
  const hints = pendingHints().map((hint) => ({
    from: hint.holder,
    to: hint.node,
    kind: "hint",
    text: number(hint.pending),
  }));
  const moves = movesOf(ring).map((move) => ({...move, kind: "move", text: number(move.partitions)}));
  return [
    [...hints, ...moves].map((one) => arrow(positions, one)),
    all.map((member, i) => {
      const [x, y] = /** @type {[number, number]} */ (positions.get(member.name));
      return h(
        "g",
        {key: member.name, class: `dot ${tone(member.name)}${member.reachable ? "" : " gone"}`},
        h("circle", {cx: x, cy: y, r: size}),
        h("text", {x, y: y + size * 0.32, "font-size": size * 0.85}, labels[i]),
      );
    }),
  ];
}

/**
 * @param {PointerEvent & {currentTarget: SVGSVGElement}} event
 * @param {number} all
 */
function onPointer(event, all) {
  const area = event.currentTarget.getBoundingClientRect();
  const x = event.clientX - area.left - area.width / 2;
  const y = event.clientY - area.top - area.height / 2;
  const turn = (Math.atan2(x, -y) / (2 * Math.PI) + 1) % 1;
  const inRing = Math.hypot(x, y) > area.width * 0.28;
  const hovered = inRing ? Math.min(all - 1, Math.floor(turn * all)) : null;
  if (hovered !== partition) {
    partition = hovered;
    redraw();
  }
}

/** @param {RingDocument} ring */
function ringDiagram(ring) {
  const all = ring.partitions;
  const moving = runs((ring.targets ?? []).map((row) => (row.length > 0 ? 1 : undefined)));
  /** @param {string} id */
  const point = (id) =>
    h(
      "marker",
      {id, class: id, viewBox: "0 0 6 6", refX: 5, refY: 3, markerWidth: 5, markerHeight: 5, orient: "auto"},
      h("path", {d: "M0 0L6 3L0 6z"}),
    );
  const names = members()
    .map((member) => `${member.name} ${member.partitions}`)
    .join(", ");
  return h(
    "svg",
    {
      class: "wheel",
      viewBox: "-108 -108 216 216",
      role: "img",
      "aria-label": `Partitions of each node: ${names}`,
      onPointerMove: (/** @type {any} */ event) => onPointer(event, all),
      onPointerDown: (/** @type {any} */ event) => onPointer(event, all),
    },
    h("defs", null, point("hint"), point("move")),
    tracks(ring),
    moving.map(({from, to}) => h("path", {key: from, class: "moving", d: arc(from / all, to / all, OUTER + 3.5)})),
    partition !== null &&
      h("path", {
        class: "mark",
        d: `M${xy(polarPoint((partition + 0.5) / all, OUTER + 6))}L${xy(polarPoint((partition + 0.5) / all, INNER + 22))}`,
      }),
    nodeGraph(ring),
  );
}

/** @param {RingDocument} ring */
function place(ring) {
  if (partition === null || !ring.rows[partition]) {
    return h("p", {class: "quiet place"}, "Point at the ring to see a partition's owners.");
  }
  /** @param {number} index */
  const named = (index) => nodeName(ring.members.find((member) => member.index === index)?.name ?? "");
  const target = ring.targets?.[partition] ?? [];
  return h(
    "p",
    {class: "place", role: "status"},
    `Partition ${partition}: `,
    ring.rows[partition].map(named),
    target.length > 0 && [" moves to ", target.map(named)],
  );
}

/** @param {Record<string, string>} fields */
async function find({bucket, key}) {
  const found = await json(`v1/locate/${segment(bucket)}/${segment(key)}`);
  partition = found.partition;
  return `In partition ${found.partition}, on ${found.owners.join(", ")}.`;
}

/** @param {string} node */
const toggleNode = (node) => () => {
  selectedNode = selectedNode === node ? null : node;
  redraw();
};

/**
 * @param {RingDocument} ring
 * @param {ReturnType<typeof pendingHints>} hints
 */
function shares(ring, hints) {
  return table(
    "Shares",
    ["Node", ".Partitions", ".Share", ".Pending hints", ""],
    members().map(({name, partitions}) => ({
      key: name,
      cells: [
        nodeName(name),
        number(partitions),
        `${number((partitions / (ring.partitions * ring.n)) * 100, 1)} %`,
        number(hints.filter((hint) => hint.node === name).reduce((sum, hint) => sum + hint.pending, 0)),
        button("Show", toggleNode(name), {
          class: "plain",
          "aria-pressed": String(selectedNode === name),
          "aria-label": `Show ${name}`,
        }),
      ],
    })),
  );
}

export function ring() {
  const ring = shared.ring;
  if (!ring) {
    return head("Ring");
  }
  const hints = pendingHints();
  const unreachable = members().filter((member) => !member.reachable);
  const copies = `${count(ring.partitions, "partition")} with ${count(ring.n, "replica")} each, one circle per replica`;
  const legend = h(
    "ul",
    {class: "legend"},
    unreachable.length > 0 &&
      h("li", null, `pale: ${unreachable.map((member) => member.name).join(", ")} (not responding)`),
    hints.length > 0 && h("li", {class: "hint"}, h("span", {class: "key"}), "hints for a node that was unreachable"),
    ring.targets && h("li", {class: "move"}, h("span", {class: "key"}), "moving partitions"),
  );
  const finder = form(
    "find",
    find,
    {class: "row"},
    field("Bucket", {name: "bucket", required: true}),
    field("Key", {name: "key", required: true}),
    h("button", null, "Find"),
  );
  return [
    head("Ring", [`${copies}. Version ${ring.epoch}: `, h("a", {href: "#/history/plan"}, "see its changes")]),
    h(
      "div",
      {class: "ring"},
      h("div", null, ringDiagram(ring), place(ring), legend),
      h("div", null, shares(ring, hints), section("Locate a key", finder, outcome("find"))),
    ),
  ];
}
