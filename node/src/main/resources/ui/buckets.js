/** Buckets and their settings. */
import {RequestError, queryNodes, fetchJson} from "./api.js";
import {h} from "./lib/preact.module.js";
import {mergeBudgets} from "./metrics.js";
import {
  buttonRow,
  focusFirstField,
  selectField,
  emptyNote,
  field,
  form,
  pageHeader,
  reachableNodes,
  remark,
  sortedMembers,
  filterList,
  actionStatus,
  confirmButton,
  table,
  loadOnVisit,
  link,
  note,
  quiet,
  actionButton,
} from "./parts.js";
import {appState, hasPermission, localNodeName} from "./state.js";
import {
  compareNames,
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
import {mergeUsage} from "./usage.js";

const REFRESH_MILLIS = 15_000;

/** The settings, by percent-encoded bucket name. @type {Map<string, Record<string, any>>} */
let settingsByBucket = new Map();
/** The error budgets, by percent-encoded bucket name. @type {ReturnType<typeof mergeBudgets>} */
let budgetsByBucket = new Map();
let usageByBucket = mergeUsage([], 1);
/** The members that are missing from the usage. @type {string[]} */
let silentNodes = [];
/** The bucket whose settings are being edited. @type {Record<string, any> | null} */
let editedBucket = null;
/** Its settings as the user knows them, with the changes that a conflict has reported. @type {Record<string, any>} */
let reviewed = {};
/** The value of Siblings whose effect the operator has been warned of in this editor. */
let warnedSiblings = "";

async function load() {
  const region = sortedMembers().find(({name}) => name === localNodeName())?.region;
  const members = sortedMembers().flatMap((member) => (member.region === region ? member.name : []));
  const [{buckets}, {responses}, usage] = await Promise.all([
    fetchJson("v1/buckets"),
    queryNodes("v1/admin/objectives", reachableNodes()),
    queryNodes(
      "v1/admin/usage",
      reachableNodes().filter((name) => members.includes(name)),
    ),
  ]);
  usageByBucket = mergeUsage(Object.values(usage.responses), Math.min(appState.cluster?.n ?? 1, members.length));
  silentNodes = members.filter((name) => !(name in usage.responses));
  settingsByBucket = new Map(
    buckets.map((/** @type {Record<string, any>} */ bucket) => [encodedNameOf(bucket, "bucket"), bucket]),
  );
  budgetsByBucket = mergeBudgets(Object.values(responses));
}

/** @param {string} fallback @returns {[string, string][]} */
const yesOrNo = (fallback) => [
  ["", `default: ${fallback}`],
  ["true", "yes"],
  ["false", "no"],
];

/** @param {Record<string, any>} bucket @param {string} setting */
function settingCell(bucket, setting) {
  const value = bucket[setting];
  if (value === null || value === undefined) {
    return quiet("default");
  }
  return setting === "ttl"
    ? formatDuration(Number.parseInt(value, 10) / 1000)
    : setting === "maxValueBytes"
      ? formatBytes(value)
      : String(value);
}

/** @param {string} path */
async function openEditor(path) {
  editedBucket = await fetchJson(`v1/buckets/${path}`);
  reviewed = {...editedBucket};
  warnedSiblings = "";
}

/** Formats a setting for its input field. @param {Record<string, any>} bucket @param {string} setting */
const settingText = (bucket, setting) => String(bucket[setting] ?? "");

/** @type {[string, string][]} */
const REGION_OPTIONS = [
  ["", "default: the local region"],
  ["local", "the local region"],
  ["majority", "a majority of the regions"],
  ["each", "each region"],
];

/** @param {Record<string, any>} bucket */
function settingFields(bucket) {
  /** @param {string} name @param {string} label @param {string} placeholder @param {string} [hint] */
  const input = (name, label, placeholder, hint) => {
    const inputMode = /^p?[rw]$/u.test(name) ? "numeric" : "text";
    return field(label, {name, inputMode, defaultValue: settingText(bucket, name), placeholder}, hint);
  };
  /** @param {string} name @param {string} label @param {[string, string][]} options */
  const select = (name, label, options) => selectField(label, {name, value: settingText(bucket, name)}, options);
  return [
    input("r", "Responses for a read (R)", "2"),
    input("w", "Acknowledgements for a write (W)", "2"),
    input("pr", "Owners among them (PR)", "0"),
    input("pw", "Owners among them (PW)", "0"),
    input("ttl", "TTL of values", "no expiry", "such as 30m or 7d"),
    input("maxValueBytes", "Largest value", "1MiB"),
    select("siblings", "Siblings", [
      ["", "default: keep"],
      ["keep", "keep: nothing is lost"],
      ["lww", "lww: the last writer wins"],
      ["merge", "merge: JSON documents"],
    ]),
    select("requireContext", "Writes need a context", yesOrNo("no")),
    select("sloppy", "Sloppy quorum", yesOrNo("yes")),
    // Nodes of older releases have no objectives.
    "availability" in bucket && [
      input("availability", "Availability objective", "default", "such as 99.95%"),
      input("latency", "Latency objective (p99)", "default", "such as 50ms"),
    ],
    "expiryEvents" in bucket &&
      select("expiryEvents", "Expiry events in change feeds", [
        ["", "default: when the key is purged"],
        ["true", "within two minutes"],
        ["false", "when the key is purged"],
      ]),
    "readRegions" in bucket && [
      select("readRegions", "Regions that a read waits for", REGION_OPTIONS),
      select("writeRegions", "Regions that a write waits for", REGION_OPTIONS),
    ],
    "quota" in bucket &&
      hasPermission("admin") && [
        input("quota", "Quota", "none", "such as 10GiB"),
        input("share", "Share under load", "4", "1 to 16"),
        select("state", "State", [
          ["", "open"],
          ["closed", "closed: serves no clients"],
        ]),
        select("protected", "Refuse irreversible changes", yesOrNo("no")),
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
 * Changes settings. It consents to discarding siblings only after the operator has seen the node's refusal.
 * @param {string} path
 * @param {Record<string, string | null>} body
 */
async function patch(path, body) {
  const consent = body.siblings === warnedSiblings ? "?discardSiblings=true" : "";
  try {
    return await fetchJson(`v1/buckets/${path}${consent}`, {method: "PATCH", body});
  } catch (error) {
    if (!(error instanceof RequestError) || error.code !== "consent-required") {
      throw error;
    }
    warnedSiblings = body.siblings ?? "";
    const keys = error.type === "conflict" ? "has keys" : "may have keys";
    throw new Error(
      `Nothing was saved: the bucket ${keys}, and ${warnedSiblings} permanently leaves one value of each key that has siblings. Save again to accept that.`,
      {cause: error},
    );
  }
}

/**
 * Sends only the changed settings, unless another operator has changed one of them too.
 * @param {Record<string, any>} bucket
 * @param {Record<string, string>} fields
 */
async function save(bucket, fields) {
  const path = encodedNameOf(bucket, "bucket");
  const changed = Object.entries(fields).filter(([setting, value]) => value.trim() !== settingText(bucket, setting));
  const body = Object.fromEntries(changed.map(([setting, value]) => [setting, value.trim() || null]));
  const current = await fetchJson(`v1/buckets/${path}`);
  const conflicts = Object.keys(body).filter((setting) => current[setting] !== reviewed[setting]);
  if (conflicts.length > 0) {
    conflicts.forEach((setting) => (reviewed[setting] = current[setting]));
    const changes = conflicts.map((setting) => `${setting} to ${current[setting] ?? "the default"}`).join(", ");
    throw new Error(`Nothing was saved: another operator changed ${changes}. Save again to overwrite that.`);
  }
  const {pendingNodes = []} = await patch(path, body);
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
    note("An empty field uses the default. Once it is set, Siblings cannot be changed."),
    h("div", {class: "fields"}, settingFields(bucket)),
    buttonRow(
      h("button", {class: "main"}, "Save"),
      actionButton("Cancel", "bucket", closeEditor),
      confirmButton(
        "Reset to defaults",
        "Reset the settings, except siblings, quota, share, state and protection?",
        "bucket",
        () => reset(path),
      ),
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
    quiet(` of ${share} ${withinMillis ? `within ${formatLatency(withinMillis / 1000)}` : "availability"}`),
  );
}

/** @param {number} quota @param {number} used on the fullest node */
function quotaCell(quota, used) {
  const colorClass = used >= 1 ? "bad" : used >= 0.8 ? "warning" : "good";
  return h("span", {class: `state ${colorClass}`}, `${Math.floor(used * 100)} % of ${formatBytes(quota)}`);
}

/** @param {string} path */
function tableRow(path) {
  const bucket = settingsByBucket.get(path) ?? {};
  const usage = usageByBucket.get(path);
  const text = decodeUtf8(percentDecode(path));
  return {
    key: path,
    cells: [
      [path ? link(`#/keys/${path}`, renderName(path)) : "all others", bucket.state && quiet(` ${bucket.state}`)],
      usage ? formatNumber(Math.round(usage.keys)) : "–",
      usage ? formatBytes(usage.bytes) : "–",
      bucket.quota ? quotaCell(bucket.quota, usage?.used ?? 0) : quiet("none"),
      ...["r", "w", "siblings", "ttl", "maxValueBytes"].map((setting) => settingCell(bucket, setting)),
      budgetsByBucket.get(path)?.map(budgetStatus),
      path !== "" &&
        bucket.state !== "dropped" &&
        hasPermission("admin", path) &&
        actionButton("Change", "bucket", () => openEditor(path), {
          class: "plain",
          "aria-label": `Change ${text ?? path}`,
        }),
    ],
  };
}

export function bucketsPage() {
  loadOnVisit("buckets", load, REFRESH_MILLIS);
  // The entry for all other buckets has an empty name and comes last.
  const all = [...new Set([...settingsByBucket.keys(), ...budgetsByBucket.keys(), ...usageByBucket.keys()])].sort(
    (a, b) => Number(a === "") - Number(b === "") || compareNames(a, b),
  );
  const {visible, control} = filterList("buckets", all, (path) => decodeUtf8(percentDecode(path)) ?? path);
  return [
    pageHeader(
      "Buckets",
      "A bucket exists as soon as it has a key. Sizes are those of one uncompressed copy, and a quota shows its fullest node.",
    ),
    actionStatus("buckets"),
    actionStatus("bucket"),
    usageByBucket.size > 0 && silentNodes.length > 0 && remark(`Keys and sizes omit ${silentNodes.join(", ")}.`),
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
          [
            "Bucket",
            ".Keys",
            ".Size",
            "Quota",
            ".R",
            ".W",
            "Siblings",
            "TTL",
            "Largest value",
            "Error budget (30 days)",
            "",
          ],
          visible.map(tableRow),
        )
      : emptyNote("No bucket has its own settings, so the cluster's defaults apply."),
  ];
}
