/** Buckets and their settings. */
import {queryNodes, fetchJson} from "./api.js";
import {h} from "./lib/preact.module.js";
import {mergeBudgets} from "./metrics.js";
import {
  focusFirstField,
  button,
  selectField,
  emptyNote,
  field,
  form,
  pageHeader,
  sortedMembers,
  filterList,
  actionStatus,
  confirmButton,
  runAction,
  table,
  loadOnVisit,
} from "./parts.js";
import {hasBucketPermission, redraw} from "./state.js";
import {
  formatLatency,
  formatBytes,
  percentDecode,
  decodeUtf8,
  renderName,
  encodedNameOf,
  formatNumber,
  percentEncode,
  formatDuration,
} from "./text.js";

const REFRESH_MILLIS = 15_000;

/** The settings, by percent-encoded bucket name. @type {Map<string, Record<string, any>>} */
let settingsByBucket = new Map();
/** The error budgets, by percent-encoded bucket name. @type {ReturnType<typeof mergeBudgets>} */
let budgetsByBucket = new Map();
/** The bucket whose settings are being edited. @type {Record<string, any> | null} */
let editedBucket = null;

async function load() {
  const nodes = sortedMembers().flatMap((member) => (member.reachable ? member.name : []));
  const [{buckets}, {responses}] = await Promise.all([
    fetchJson("v1/buckets"),
    queryNodes("v1/admin/objectives", nodes, (response) => response.json()),
  ]);
  settingsByBucket = new Map(
    buckets.map((/** @type {Record<string, any>} */ bucket) => [encodedNameOf(bucket, "bucket"), bucket]),
  );
  budgetsByBucket = mergeBudgets(Object.values(responses));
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

/** @param {Record<string, any>} bucket @param {string} setting */
function settingCell(bucket, setting) {
  const value = bucket[setting];
  if (value === null || value === undefined) {
    return h("span", {class: "quiet"}, "default");
  }
  return setting === "ttl"
    ? formatDuration(Number.parseInt(value, 10) / 1000)
    : setting === "maxValueBytes"
      ? formatBytes(value)
      : String(value);
}

/** @param {string} path */
async function openEditor(path) {
  // Fetch the current settings, so that another operator's recent change is not overwritten.
  editedBucket = await fetchJson(`v1/buckets/${path}`);
  redraw();
}

/**
 * Formats a setting for its input field.
 * @param {Record<string, any>} bucket
 * @param {string} setting
 */
const settingText = (bucket, setting) =>
  bucket[setting] === null || bucket[setting] === undefined ? "" : String(bucket[setting]);

/** @type {[string, string][]} */
const REGION_OPTIONS = [
  ["", "default: the local region"],
  ["local", "the local region"],
  ["majority", "a majority of the regions"],
  ["each", "each region"],
];

/** @param {Record<string, any>} bucket */
function settingFields(bucket) {
  /** @param {string} setting */
  const currentValue = (setting) => settingText(bucket, setting);
  return [
    QUORUM_FIELDS.map(([setting, label, placeholder]) =>
      field(label, {name: setting, inputMode: "numeric", defaultValue: currentValue(setting), placeholder}),
    ),
    field(
      "TTL of values",
      {name: "ttl", defaultValue: currentValue("ttl"), placeholder: "no expiry"},
      "such as 30m or 7d",
    ),
    field("Largest value", {name: "maxValueBytes", defaultValue: currentValue("maxValueBytes"), placeholder: "1MiB"}),
    SELECT_FIELDS.map(([setting, label, options]) =>
      selectField(label, {name: setting, value: currentValue(setting)}, options),
    ),
    // Nodes of older releases have no objectives.
    "availability" in bucket && [
      field(
        "Availability objective",
        {name: "availability", defaultValue: currentValue("availability"), placeholder: "default"},
        "such as 99.95%",
      ),
      field(
        "Latency objective (p99)",
        {name: "latency", defaultValue: currentValue("latency"), placeholder: "default"},
        "such as 50ms",
      ),
    ],
    "expiryEvents" in bucket &&
      selectField("Expiry events in change feeds", {name: "expiryEvents", value: currentValue("expiryEvents")}, [
        ["", "default: when the key is purged"],
        ["true", "within two minutes"],
        ["false", "when the key is purged"],
      ]),
    "readRegions" in bucket && [
      selectField(
        "Regions that a read waits for",
        {name: "readRegions", value: currentValue("readRegions")},
        REGION_OPTIONS,
      ),
      selectField(
        "Regions that a write waits for",
        {name: "writeRegions", value: currentValue("writeRegions")},
        REGION_OPTIONS,
      ),
    ],
  ];
}

/** @param {string} path */
async function reset(path) {
  await fetchJson(`v1/buckets/${path}`, {method: "DELETE"});
  await closeEditor();
  return "Reset.";
}

async function closeEditor() {
  editedBucket = null;
  await load();
}

/**
 * Sends only the changed settings, because the audit log records the request.
 * @param {Record<string, any>} bucket
 * @param {Record<string, string>} fields
 */
async function save(bucket, fields) {
  const path = encodedNameOf(bucket, "bucket");
  const changed = Object.entries(fields).filter(([setting, value]) => value.trim() !== settingText(bucket, setting));
  const body = Object.fromEntries(changed.map(([setting, value]) => [setting, value.trim() || null]));
  const {pendingNodes = []} = await fetchJson(`v1/buckets/${path}`, {method: "PATCH", body: body});
  await closeEditor();
  return pendingNodes.length > 0
    ? `Saved; ${pendingNodes.join(", ")} will receive the change later.`
    : "Saved and applied on all nodes.";
}

/** @param {Record<string, any>} bucket */
function editor(bucket) {
  const path = encodedNameOf(bucket, "bucket");
  return form(
    "bucket",
    (fields) => save(bucket, fields),
    {class: "card", key: path, ref: focusFirstField},
    h("h2", null, "Settings of ", renderName(path)),
    h("p", {class: "quiet"}, "An empty field uses the default. Once it is set, Siblings cannot be changed."),
    h("div", {class: "fields"}, settingFields(bucket)),
    h(
      "p",
      {class: "buttons"},
      h("button", {class: "main"}, "Save"),
      button("Cancel", () => void runAction("bucket", closeEditor)),
      confirmButton("Reset to defaults", "Reset every setting except siblings?", "bucket", () => reset(path)),
    ),
  );
}

/**
 * Renders the remaining error budget.
 * @param {import("./metrics.js").Budget} budget
 */
function budgetStatus({allowed, withinMillis, remaining, burnRate}) {
  const share = `${formatNumber((1 - allowed) * 100, 4)} %`;
  const [colorClass, text] =
    remaining <= 0
      ? ["bad", "used up"]
      : burnRate > 1
        ? ["warning", `${formatNumber(remaining * 100)} % left, burning too fast`]
        : ["good", `${formatNumber(remaining * 100)} % left`];
  return h(
    "div",
    {key: withinMillis ?? ""},
    h("span", {class: `state ${colorClass}`}, text),
    h(
      "span",
      {class: "quiet"},
      ` of ${share} ${withinMillis ? `within ${formatLatency(withinMillis / 1000)}` : "availability"}`,
    ),
  );
}

/** @param {string} path */
function tableRow(path) {
  const bucket = settingsByBucket.get(path) ?? {};
  const text = decodeUtf8(percentDecode(path));
  return {
    key: path,
    cells: [
      path ? h("a", {href: `#/keys/${path}`}, renderName(path)) : "all others",
      ...["r", "w", "siblings", "ttl", "maxValueBytes"].map((setting) => settingCell(bucket, setting)),
      budgetsByBucket.get(path)?.map(budgetStatus),
      path !== "" &&
        hasBucketPermission("admin", text ?? "") &&
        button("Change", () => void runAction("bucket", () => openEditor(path)), {
          class: "plain",
          "aria-label": `Change ${text ?? path}`,
        }),
    ],
  };
}

export function bucketsPage() {
  loadOnVisit("buckets", load, REFRESH_MILLIS);
  // The entry for all other buckets has an empty name and comes last.
  const all = [...new Set([...settingsByBucket.keys(), ...budgetsByBucket.keys()])].sort(
    (a, b) => Number(a === "") - Number(b === "") || a.localeCompare(b, "en", {numeric: true}),
  );
  const {visible: visible, control} = filterList("buckets", all, (path) => decodeUtf8(percentDecode(path)) ?? path);
  return [
    pageHeader(
      "Buckets",
      "A bucket exists as soon as it has a key. This page lists buckets that have settings or are in use.",
    ),
    actionStatus("buckets"),
    actionStatus("bucket"),
    editedBucket
      ? editor(editedBucket)
      : form(
          "bucket",
          (fields) => openEditor(percentEncode(fields.bucket)),
          {class: "row", key: "new"},
          field("Bucket", {name: "bucket", required: true}),
          h("button", null, "Settings"),
        ),
    control,
    all.length > 0
      ? table(
          "Buckets",
          ["Bucket", ".R", ".W", "Siblings", "TTL", "Largest value", "Error budget (30 days)", ""],
          visible.map(tableRow),
        )
      : emptyNote("No bucket has its own settings, so the cluster's defaults apply."),
  ];
}
