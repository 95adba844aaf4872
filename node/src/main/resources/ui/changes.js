/** The page for staging ring changes, reviewing their cost, committing them and following their progress. */
import {queryNodes, fetchJson, send} from "./api.js";
import {h} from "./lib/preact.module.js";
import {moveProgress} from "./overview.js";
import {
  buttonRow,
  selectField,
  emptyNote,
  field,
  form,
  pageHeader,
  reachableNodes,
  nodeLink,
  actionStatus,
  confirmButton,
  section,
  table,
  loadOnVisit,
  link,
  note,
  memberNames,
  actionButton,
  onValue,
} from "./parts.js";
import {movesOf} from "./ring.js";
import {localNodeName, hasPermission, appState} from "./state.js";
import {formatBytes, formatCount, formatNumber, renderText, formatDuration} from "./text.js";

const REFRESH_MILLIS = 10_000;
/** The staged plans, by the node on which they were staged. @type {Record<string, PlanDocument>} */
let plans = {};
/** Counts changes made from this page, so that stale responses can be ignored. */
let changeCount = 0;
/** The action selected in the form. */
let selectedAction = "leave";
/** @type {[string, string][]} */
const ACTIONS = [
  ["leave", "Remove"],
  ["replace", "Replace"],
  ["weight", "Change the weight of"],
  ["zone", "Change the zone of"],
];

async function load() {
  const changeCountAtStart = changeCount;
  // A node without a plan returns an error, so it is skipped like an unreachable one.
  const {responses} = await queryNodes("v1/admin/plan", reachableNodes());
  if (changeCountAtStart === changeCount) {
    plans = responses;
  }
}

/** @param {string} node @param {PlanDocument | null} plan */
function setPlan(node, plan) {
  changeCount++;
  const otherPlans = Object.entries(plans).filter(([name]) => name !== node);
  plans = Object.fromEntries(plan ? [...otherPlans, [node, plan]] : otherPlans);
}

/** @param {string} action @param {Record<string, any>} body */
async function stage(action, body) {
  setPlan(localNodeName(), await fetchJson(`v1/admin/plan/${action}`, {method: "POST", body, timeoutMillis: 30_000}));
}

/** @param {string} node @param {PlanDocument} staged @param {boolean} allowFewer */
const commit = (node, staged, allowFewer) => async () => {
  const response = await fetchJson(`v1/admin/plan/commit${allowFewer ? "?allowFewer=true" : ""}`, {
    method: "POST",
    node,
    headers: {"If-Match": `"${staged.etag}"`},
    timeoutMillis: 60_000,
  });
  setPlan(node, null);
  return `Committed as ring version ${response.epoch}.`;
};

/** @param {string} node */
const discard = (node) => async () => {
  await send("v1/admin/plan", {method: "DELETE", node});
  setPlan(node, null);
};

/** @param {string} node @param {PlanDocument} staged */
function planSection(node, staged) {
  const admin = hasPermission("admin");
  const onDisk = staged.diskBytes ? ` (${formatBytes(staged.diskBytes)} on disk)` : "";
  return section(
    node === localNodeName() ? "Staged, not yet committed" : `Staged on ${node}, not yet committed`,
    h(
      "ul",
      {class: "edits"},
      staged.edits.map((edit) => h("li", {key: edit}, renderText(edit))),
    ),
    h(
      "p",
      {class: "cost"},
      staged.moves === 0
        ? "No data moves."
        : [
            h("b", null, `${formatCount(staged.moves, "partition replica")} will move`),
            staged.bytes === 0
              ? ", with no data yet."
              : `: ${formatBytes(staged.bytes)}${onDisk}, about ${formatDuration(staged.seconds)}.`,
          ],
    ),
    staged.warnings.map((warning) => h("p", {key: warning, class: "remark"}, renderText(warning))),
    table(
      "Shares before and after",
      ["Node", ".Before", ".After", ".Fair share"],
      staged.nodes.map((node) => ({
        key: node.node,
        cells: [
          nodeLink(node.node),
          formatNumber(node.before),
          h("b", null, formatNumber(node.after)),
          formatNumber(node.fairShare, 1),
        ],
      })),
    ),
    admin &&
      buttonRow(
        staged.needsAllowFewer
          ? confirmButton(
              "Commit with fewer replicas",
              "Keys will have fewer than N replicas. Commit anyway?",
              "plan",
              commit(node, staged, true),
            )
          : actionButton("Commit", "plan", commit(node, staged, false), {class: "main"}),
        actionButton("Discard", "plan", discard(node)),
      ),
  );
}

/** Cancels the moves in progress; their partitions stay with the current owners. */
async function cancel() {
  const response = await fetchJson("v1/admin/plan?cancel=true", {method: "DELETE", timeoutMillis: 60_000});
  return `Cancelled in ring version ${response.epoch}.`;
}

function progressSection() {
  const ring = appState.ring;
  const progress = moveProgress();
  if (!ring || !progress) {
    return null;
  }
  const moves = movesOf(ring);
  return section(
    "In progress",
    progress,
    h("p", null, link("#/ring", "See them on the ring")),
    table(
      "Moves",
      ["From", "To", ".Partitions"],
      moves.map((move) => ({
        key: `${move.from} ${move.to}`,
        cells: [nodeLink(move.from), nodeLink(move.to), formatNumber(move.partitions)],
      })),
    ),
    hasPermission("admin") &&
      buttonRow(
        confirmButton("Cancel the moves", "Keep the remaining partitions on their current owners?", "plan", cancel),
      ),
  );
}

/** @param {{name: string, zone: string}[]} unjoinedNodes */
function joinList(unjoinedNodes) {
  if (unjoinedNodes.length === 0) {
    return note("To add a node, start it with the address of a running node. It will then appear here.");
  }
  return h(
    "ul",
    {class: "offers"},
    unjoinedNodes.map(({name, zone}) =>
      h(
        "li",
        {key: name},
        h("b", null, name),
        ` is running in zone ${zone} and has not joined the ring. `,
        actionButton(`Add ${name}`, "plan", () => stage("join", {node: name}), {class: "main"}),
      ),
    ),
  );
}

/** @param {string[]} replacements the nodes that could replace a member */
function stageForm(replacements) {
  const names = memberNames();
  return form(
    "plan",
    ({node, by, weight, zone}) =>
      stage(selectedAction, {
        node,
        ...(by && {by}),
        ...(weight && {weight: Number(weight.replace(",", "."))}),
        ...(zone && {zone}),
      }),
    {class: "row"},
    selectField(
      "Action",
      {name: "kind", value: selectedAction, onChange: onValue((value) => (selectedAction = value))},
      ACTIONS,
    ),
    selectField("Node", {name: "node"}, names),
    selectedAction === "replace" && selectField("By", {name: "by", required: true}, replacements),
    selectedAction === "weight" &&
      field("Weight", {name: "weight", required: true, inputMode: "decimal", placeholder: "default: 1"}),
    selectedAction === "zone" && field("Zone", {name: "zone", required: true}),
    h("button", null, "Stage"),
  );
}

function stageSection() {
  if (!hasPermission("admin")) {
    return emptyNote("Your token has no admin permission, so this page is read-only.");
  }
  const unjoinedNodes = appState.cluster?.withoutSeat ?? [];
  const isStaged = (/** @type {string} */ node) => plans[localNodeName()]?.edits.includes(`join ${node}`);
  return section(
    "Change the ring",
    joinList(unjoinedNodes.filter((node) => !isStaged(node.name))),
    stageForm(unjoinedNodes.map((node) => node.name)),
    selectedAction === "replace" &&
      unjoinedNodes.length === 0 &&
      note("No running node is available as a replacement."),
  );
}

export function changesPage() {
  loadOnVisit("plan", load, REFRESH_MILLIS);
  return [
    pageHeader("Ring changes", "A change is staged first and shows its cost. No data moves until it is committed."),
    actionStatus("plan"),
    progressSection(),
    Object.entries(plans)
      .sort(([a], [b]) => Number(b === localNodeName()) - Number(a === localNodeName()) || a.localeCompare(b))
      .map(([node, staged]) => planSection(node, staged)),
    stageSection(),
  ];
}
