/** Buckets and their settings. */
import {queryNodes, json} from "./api.js";
import {h} from "./lib/preact.module.js";
import {budgets} from "./metrics.js";
import {
  autofocus,
  button,
  choice,
  empty,
  field,
  form,
  head,
  members,
  filterList,
  outcome,
  confirmButton,
  run,
  table,
  visit,
} from "./parts.js";
import {mayIn, redraw} from "./state.js";
import {formatLatency, bytes, bytesOf, decoded, name, nameIn, number, segment, span} from "./text.js";

const REFRESH_MILLIS = 15_000;

/** The settings, by percent-encoded bucket name. @type {Map<string, Record<string, any>>} */
let settingsByBucket = new Map();
/** The error budgets, by percent-encoded bucket name. @type {ReturnType<typeof budgets>} */
let budgetsByBucket = new Map();
/** The bucket whose settings are being edited. @type {Record<string, any> | null} */
let edited = null;

async function load() {
  const nodes = members().flatMap((member) => (member.reachable ? member.name : []));
  const [{buckets}, {answers}] = await Promise.all([
    json("v1/buckets"),
    queryNodes("v1/admin/objectives", nodes, (answer) => answer.json()),
  ]);
  settingsByBucket = new Map(buckets.map((/** @type {Record<string, any>} */ one) => [nameIn(one, "bucket"), one]));
  budgetsByBucket = budgets(Object.values(answers));
}

/** @type {[string, string, string][]} */
const QUORUM_FIELDS = [
  ["r", "Responses for a read (R)", "2"],
  ["w", "Acknowledgements for a write (W)", "2"],
  ["pr", "Owners among them (PR)", "0"],
  ["pw", "Owners among them (PW)", "0"],
];

/** @type {[string, string, [string, string][]][]} */
const SELECT_FIELDS = [
  [
    "siblings",
    "Siblings",
    [
      ["", "default: keep"],
      ["keep", "keep: nothing is lost"],
      ["lww", "lww: the last writer wins"],
      ["merge", "merge: JSON documents"],
    ],
  ],
  [
    "requireContext",
    "Writes need a context",
    [
      ["", "default: no"],
      ["true", "yes"],
      ["false", "no"],
    ],
  ],
  [
    "sloppy",
    "Sloppy quorum",
    [
      ["", "default: yes"],
      ["true", "yes"],
      ["false", "no"],
    ],
  ],
];

/** @param {Record<string, any>} bucket @param {string} what */
function settingCell(bucket, what) {
  const value = bucket[what];
  if (value === null || value === undefined) {
    return h("span", {class: "quiet"}, "default");
  }
  return what === "ttl"
    ? span(Number.parseInt(value, 10) / 1000)
    : what === "maxValueBytes"
      ? bytes(value)
      : String(value);
}

/** @param {string} path */
async function edit(path) {
  // Fetch the current settings, so that another operator's recent change is not overwritten.
  edited = await json(`v1/buckets/${path}`);
  redraw();
}

/**
 * Formats a setting for its input field.
 * @param {Record<string, any>} bucket
 * @param {string} what
 */
const settingText = (bucket, what) => (bucket[what] === null || bucket[what] === undefined ? "" : String(bucket[what]));

/** @type {[string, string][]} */
const REGION_OPTIONS = [
  ["", "default: the local region"],
  ["local", "the local region"],
  ["majority", "a majority of the regions"],
  ["each", "each region"],
];

/** @param {Record<string, any>} bucket */
function settings(bucket) {
  /** @param {string} what */
  const textOf = (what) => settingText(bucket, what);
  return [
    QUORUM_FIELDS.map(([what, label, placeholder]) =>
      field(label, {name: what, inputMode: "numeric", defaultValue: textOf(what), placeholder}),
    ),
    field("TTL of values", {name: "ttl", defaultValue: textOf("ttl"), placeholder: "no expiry"}, "such as 30m or 7d"),
    field("Largest value", {name: "maxValueBytes", defaultValue: textOf("maxValueBytes"), placeholder: "1MiB"}),
    SELECT_FIELDS.map(([what, label, options]) => choice(label, {name: what, value: textOf(what)}, options)),
    // Nodes of older releases have no objectives.
    "availability" in bucket && [
      field(
        "Availability objective",
        {name: "availability", defaultValue: textOf("availability"), placeholder: "default"},
        "such as 99.95%",
      ),
      field(
        "Latency objective (p99)",
        {name: "latency", defaultValue: textOf("latency"), placeholder: "default"},
        "such as 50ms",
      ),
    ],
    "expiryEvents" in bucket &&
      choice("Expiry events in change feeds", {name: "expiryEvents", value: textOf("expiryEvents")}, [
        ["", "default: when the key is purged"],
        ["true", "within two minutes"],
        ["false", "when the key is purged"],
      ]),
    "readRegions" in bucket && [
      choice("Regions that a read waits for", {name: "readRegions", value: textOf("readRegions")}, REGION_OPTIONS),
      choice("Regions that a write waits for", {name: "writeRegions", value: textOf("writeRegions")}, REGION_OPTIONS),
    ],
  ];
}

/** @param {string} path */
async function reset(path) {
  await json(`v1/buckets/${path}`, {method: "DELETE"});
  await closeEditor();
  return "Reset.";
}

async function closeEditor() {
  edited = null;
  await load();
}

/**
 * Sends only the changed settings, because the audit log records the request.
 * @param {Record<string, any>} bucket
 * @param {Record<string, string>} fields
 */
async function save(bucket, fields) {
  const path = nameIn(bucket, "bucket");
  const changed = Object.entries(fields).filter(([what, value]) => value.trim() !== settingText(bucket, what));
  const body = Object.fromEntries(changed.map(([what, value]) => [what, value.trim() || null]));
  const {pendingNodes = []} = await json(`v1/buckets/${path}`, {method: "PATCH", body: body});
  await closeEditor();
  return pendingNodes.length > 0
    ? `Saved; ${pendingNodes.join(", ")} will receive the change later.`
    : "Saved and applied on all nodes.";
}

/** @param {Record<string, any>} bucket */
function editor(bucket) {
  const path = nameIn(bucket, "bucket");
  return form(
    "bucket",
    (fields) => save(bucket, fields),
    {class: "card", key: path, ref: autofocus},
    h("h2", null, "Settings of ", name(path)),
    h("p", {class: "quiet"}, "An empty field uses the default. Once it is set, Siblings cannot be changed."),
    h("div", {class: "fields"}, settings(bucket)),
    h(
      "p",
      {class: "buttons"},
      h("button", {class: "main"}, "Save"),
      button("Cancel", () => void run("bucket", closeEditor)),
      confirmButton("Reset to defaults", "Reset every setting except siblings?", "bucket", () => reset(path)),
    ),
  );
}

/**
 * Renders the remaining error budget.
 * @param {import("./metrics.js").Budget} budget
 */
function budget({allowed, withinMillis, left, burnRate}) {
  const share = `${number((1 - allowed) * 100, 4)} %`;
  const [tone, text] =
    left <= 0
      ? ["bad", "used up"]
      : burnRate > 1
        ? ["warning", `${number(left * 100)} % left, burning too fast`]
        : ["good", `${number(left * 100)} % left`];
  return h(
    "div",
    {key: withinMillis ?? ""},
    h("span", {class: `state ${tone}`}, text),
    h(
      "span",
      {class: "quiet"},
      ` of ${share} ${withinMillis ? `within ${formatLatency(withinMillis / 1000)}` : "availability"}`,
    ),
  );
}

/** @param {string} path */
function row(path) {
  const one = settingsByBucket.get(path) ?? {};
  const text = decoded(bytesOf(path));
  return {
    key: path,
    cells: [
      path ? h("a", {href: `#/keys/${path}`}, name(path)) : "all others",
      ...["r", "w", "siblings", "ttl", "maxValueBytes"].map((what) => settingCell(one, what)),
      budgetsByBucket.get(path)?.map(budget),
      path !== "" &&
        mayIn("admin", text ?? "") &&
        button("Change", () => void run("bucket", () => edit(path)), {
          class: "plain",
          "aria-label": `Change ${text ?? path}`,
        }),
    ],
  };
}

export function buckets() {
  visit("buckets", load, REFRESH_MILLIS);
  // The entry for all other buckets has an empty name and comes last.
  const all = [...new Set([...settingsByBucket.keys(), ...budgetsByBucket.keys()])].sort(
    (a, b) => Number(a === "") - Number(b === "") || a.localeCompare(b, "en", {numeric: true}),
  );
  const {shown: visible, control} = filterList("buckets", all, (path) => decoded(bytesOf(path)) ?? path);
  return [
    head(
      "Buckets",
      "A bucket exists as soon as it has a key. This page lists buckets that have settings or are in use.",
    ),
    outcome("buckets"),
    outcome("bucket"),
    edited
      ? editor(edited)
      : form(
          "bucket",
          (fields) => edit(segment(fields.bucket)),
          {class: "row", key: "new"},
          field("Bucket", {name: "bucket", required: true}),
          h("button", null, "Settings"),
        ),
    control,
    all.length > 0
      ? table(
          "Buckets",
          ["Bucket", ".R", ".W", "Siblings", "TTL", "Largest value", "Error budget (30 days)", ""],
          visible.map(row),
        )
      : empty("No bucket has its own settings, so the cluster's defaults apply."),
  ];
}
