/** The page for staging ring changes, reviewing their cost, committing them and following their progress. */
import {queryNodes, json, send} from "./api.js";
import {h} from "./lib/preact.module.js";
import {
  button,
  choice,
  empty,
  field,
  form,
  head,
  members,
  nodeName,
  outcome,
  confirmButton,
  run,
  section,
  table,
  visit,
} from "./parts.js";
import {movesOf} from "./ring.js";
import {here, may, redraw, shared} from "./state.js";
import {bytes, count, number, escaped, span} from "./text.js";

const REFRESH_MILLIS = 10_000;
/** The staged plans, by the node on which they were staged. @type {Record<string, PlanDocument>} */
let plans = {};
/** Counts changes made from this page, so that stale responses can be ignored. */
let changeCount = 0;
/** The action selected in the form. */
let action = "leave";
/** @type {[string, string][]} */
const ACTIONS = [
  ["leave", "Remove"],
  ["replace", "Replace"],
  ["weight", "Change the weight of"],
  ["zone", "Change the zone of"],
];
/** The number of partitions to move when the change began, for the progress bar. */
let initialMoveCount = 0;

async function load() {
  const changeCountAtStart = changeCount;
  const nodes = members().flatMap((member) => (member.reachable ? member.name : []));
  // A node without a plan returns an error, so it is skipped like an unreachable one.
  const {answers} = await queryNodes("v1/admin/plan", nodes, (answer) => answer.json());
  if (changeCountAtStart === changeCount) {
    plans = answers;
  }
}

/** @param {string} node @param {PlanDocument | null} plan */
function setPlan(node, plan) {
  changeCount++;
  const others = Object.entries(plans).filter(([name]) => name !== node);
  plans = Object.fromEntries(plan ? [...others, [node, plan]] : others);
}

/** @param {string} what @param {Record<string, any>} body */
async function stage(what, body) {
  setPlan(here(), await json(`v1/admin/plan/${what}`, {method: "POST", body: body, timeoutMillis: 30_000}));
}

/** @param {string} node @param {PlanDocument} staged @param {boolean} allowFewer */
const commit = (node, staged, allowFewer) => async () => {
  const answer = await json(`v1/admin/plan/commit${allowFewer ? "?allowFewer=true" : ""}`, {
    method: "POST",
    node,
    headers: {"If-Match": `"${staged.etag}"`},
    timeoutMillis: 60_000,
  });
  setPlan(node, null);
  return `Committed as ring version ${answer.epoch}.`;
};

/** @param {string} node */
const discard = (node) => async () => {
  await send("v1/admin/plan", {method: "DELETE", node});
  setPlan(node, null);
};

/** @param {string} node @param {PlanDocument} staged */
function planSection(node, staged) {
  const admin = may("admin");
  return section(
    node === here() ? "Staged, not yet committed" : `Staged on ${node}, not yet committed`,
    h(
      "ul",
      {class: "edits"},
      staged.edits.map((edit) => h("li", {key: edit}, escaped(edit))),
    ),
    h(
      "p",
      {class: "cost"},
      staged.moves === 0
        ? "No data moves."
        : [
            h("b", null, `${count(staged.moves, "partition replica")} will move`),
            staged.bytes === 0 ? ", with no data yet." : `: ${bytes(staged.bytes)}, about ${span(staged.seconds)}.`,
          ],
    ),
    staged.warnings.map((warning) => h("p", {key: warning, class: "remark"}, escaped(warning))),
    table(
      "Shares before and after",
      ["Node", ".Before", ".After", ".Fair share"],
      staged.nodes.map((node) => ({
        key: node.node,
        cells: [nodeName(node.node), number(node.before), h("b", null, number(node.after)), number(node.fairShare, 1)],
      })),
    ),
    admin &&
      h(
        "p",
        {class: "buttons"},
        staged.needsAllowFewer
          ? confirmButton(
              "Commit with fewer replicas",
              "Keys will have fewer than N replicas. Commit anyway?",
              "plan",
              commit(node, staged, true),
            )
          : button("Commit", () => void run("plan", commit(node, staged, false)), {class: "main"}),
        button("Discard", () => void run("plan", discard(node))),
      ),
  );
}

/** Cancels the moves in progress; their partitions stay with the current owners. */
async function cancel() {
  const answer = await json("v1/admin/plan?cancel=true", {method: "DELETE", timeoutMillis: 60_000});
  return `Cancelled in ring version ${answer.epoch}.`;
}

function progress() {
  const ring = shared.ring;
  const left = ring?.targets?.filter((row) => row.length > 0).length ?? 0;
  initialMoveCount = left === 0 ? 0 : Math.max(initialMoveCount, left);
  if (!ring || left === 0) {
    return null;
  }
  const moves = movesOf(ring);
  const rate = Object.values(shared.transfers).reduce((sum, node) => sum + node.bytesPerSecond, 0);
  const rest = Math.max(0, ...Object.values(shared.transfers).map((node) => node.etaSeconds ?? 0));
  const incoming = Object.values(shared.transfers).flatMap((node) => node.incoming);
  const copied = incoming.reduce((sum, one) => sum + (one.copiedPercent ?? 0) / 100, 0) / Math.max(1, incoming.length);
  return section(
    "In progress",
    h("progress", {
      max: initialMoveCount,
      value: initialMoveCount - left + left * copied,
      "aria-label": "Partitions that have moved",
    }),
    h(
      "p",
      {role: "status"},
      `${count(left, "partition")} still to move`,
      rate > 0 && `, ${bytes(rate)}/s`,
      rest > 0 && `, about ${span(rest)}`,
      ". ",
      h("a", {href: "#/ring"}, "See them on the ring"),
    ),
    table(
      "Moves",
      ["From", "To", ".Partitions"],
      moves.map((move) => ({
        key: `${move.from} ${move.to}`,
        cells: [nodeName(move.from), nodeName(move.to), number(move.partitions)],
      })),
    ),
    may("admin") &&
      h(
        "p",
        {class: "buttons"},
        confirmButton("Cancel the moves", "Keep the remaining partitions on their current owners?", "plan", cancel),
      ),
  );
}

/** @param {{name: string, zone: string}[]} unjoined */
function joinList(unjoined) {
  if (unjoined.length === 0) {
    return h(
      "p",
      {class: "quiet"},
      "To add a node, start it with the address of a running node. It will then appear here.",
    );
  }
  const add = (/** @type {string} */ node) => () => void run("plan", () => stage("join", {node}));
  return h(
    "ul",
    {class: "offers"},
    unjoined.map(({name, zone}) =>
      h(
        "li",
        {key: name},
        h("b", null, name),
        ` is running in zone ${zone} and has not joined the ring. `,
        button(`Add ${name}`, add(name), {class: "main"}),
      ),
    ),
  );
}

/** @param {any} event */
const onActionChange = (event) => {
  action = event.currentTarget.value;
  redraw();
};

/** @param {string[]} others the nodes that could replace a member */
function stageForm(others) {
  const names = members().map((member) => member.name);
  return form(
    "plan",
    ({node, by, weight, zone}) =>
      stage(action, {
        node,
        ...(by && {by}),
        ...(weight && {weight: Number(weight.replace(",", "."))}),
        ...(zone && {zone}),
      }),
    {class: "row"},
    choice("Action", {name: "kind", value: action, onChange: onActionChange}, ACTIONS),
    choice("Node", {name: "node"}, names),
    action === "replace" && choice("By", {name: "by", required: true}, others),
    action === "weight" &&
      field("Weight", {name: "weight", required: true, inputMode: "decimal", placeholder: "default: 1"}),
    action === "zone" && field("Zone", {name: "zone", required: true}),
    h("button", null, "Stage"),
  );
}

function stageSection() {
  if (!may("admin")) {
    return empty("Your token has no admin permission, so this page is read-only.");
  }
  const unjoined = shared.cluster?.withoutSeat ?? [];
  const isStaged = (/** @type {string} */ node) => plans[here()]?.edits.includes(`join ${node}`);
  return section(
    "Change the ring",
    joinList(unjoined.filter((node) => !isStaged(node.name))),
    stageForm(unjoined.map((node) => node.name)),
    action === "replace" &&
      unjoined.length === 0 &&
      h("p", {class: "quiet"}, "No running node is available as a replacement."),
  );
}

export function changes() {
  visit("plan", load, REFRESH_MILLIS);
  return [
    head("Changes", "A change is staged first and shows its cost. No data moves until it is committed."),
    outcome("plan"),
    progress(),
    Object.entries(plans)
      .sort(([a], [b]) => Number(b === here()) - Number(a === here()) || a.localeCompare(b))
      .map(([node, staged]) => planSection(node, staged)),
    stageSection(),
  ];
}
