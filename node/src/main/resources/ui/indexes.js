/** A bucket's secondary indexes at #/indexes/BUCKET, and a find at #/indexes/BUCKET/NAME/CONDITION. */
import {findParameters, hasDotSegment, hashOf, parseAddress, queryString} from "./address.js";
import {LONG_TIMEOUT_MILLIS, fetchJson, send} from "./api.js";
import {h} from "./lib/preact.module.js";
import {
  actionButton,
  actionStatus,
  buttonRow,
  confirmButton,
  emptyNote,
  field,
  form,
  link,
  loadOnVisit,
  looseText,
  nameInputAttributes,
  note,
  pageHeader,
  quiet,
  runAction,
  section,
  selectField,
  table,
} from "./parts.js";
import {parseFindPage, unmatchedFields} from "./rows.js";
import {hasPermission} from "./state.js";
import {formatCount, percentEncode, renderName} from "./text.js";
import {previewList} from "./value.js";

/** @typedef {{statusKey: string, rows: import("./rows.js").FoundRow[], cursor: string}} Find */

/** The latest statuses, by percent-encoded bucket name. @type {Map<string, IndexDocument[]>} */
const indexesByBucket = new Map();
/** Each find has its own status key, so that a slow response cannot affect the next. @type {Find} */
let currentFind = {statusKey: "", rows: [], cursor: ""};
let findCount = 0;

/** The result of sampling each definition. One without a warning is not sampled again. @type {Map<string, string>} */
const warningsByIndex = new Map();

/** @param {string} bucket @param {IndexDocument} index */
const definitionKey = (bucket, {name, fields}) => JSON.stringify([bucket, name, fields]);

/** @param {string} bucket @param {IndexDocument} index */
async function checkFields(bucket, index) {
  const key = definitionKey(bucket, index);
  if (index.state === "ready" && !index.overflow && warningsByIndex.get(key) !== "") {
    const sample = (/** @type {boolean} */ reverse) =>
      fetchJson(`v1/find/${bucket}/${index.name}?values=false&reverse=${reverse}`);
    warningsByIndex.set(key, await unmatchedFields(index.fields, sample));
  }
}

/** @param {string} bucket */
async function loadIndexes(bucket) {
  /** @type {{indexes: IndexDocument[]}} */
  const {indexes} = await fetchJson(`v1/indexes/${bucket}`);
  indexesByBucket.set(bucket, indexes);
  await Promise.allSettled(indexes.map((index) => checkFields(bucket, index)));
}

/** @param {string} bucket @param {IndexDocument} index */
function indexWarnings(bucket, index) {
  const unmatched = warningsByIndex.get(definitionKey(bucket, index));
  const skipsArrays = !index.entersArrays && index.fields.some((pointer) => pointer.lastIndexOf("/") > 0);
  return [
    index.overflow && "Too many keys cannot be indexed. Finds fail, and name those keys.",
    unmatched && `${unmatched} Check the spelling and letter case.`,
    skipsArrays && "A field inside an array matches nothing, until you create this index again at feature level 6.",
  ].map((text) => text && h("div", null, h("b", null, "Warning: "), looseText(text)));
}

/** @param {string} bucket @param {Record<string, string>} fields @param {HTMLFormElement} element */
async function create(bucket, {name, field1, field2, field3, ignoreCase}, element) {
  const body = {fields: [field1, field2, field3].filter(Boolean), ignoreCase: ignoreCase ? true : undefined};
  const {warnings = []} = await fetchJson(`v1/indexes/${bucket}/${percentEncode(name)}`, {method: "PUT", body});
  element.reset();
  await loadIndexes(bucket);
  return `${[`Created ${name}`, ...warnings].join(". Warning: ")}.`;
}

/** @param {string} bucket @param {string} name */
async function drop(bucket, name) {
  const {pendingNodes} = await fetchJson(`v1/indexes/${bucket}/${name}`, {method: "DELETE"});
  await loadIndexes(bucket);
  document.querySelector("h1")?.focus();
  return `Dropped ${name}${pendingNodes.length > 0 ? `; ${pendingNodes.join(", ")} will drop it later` : ""}.`;
}

/** @param {string} bucket @param {IndexDocument} index */
function indexRow(bucket, index) {
  const {name, fields, ignoreCase, readyPartitions, partitions, pendingNodes} = index;
  const state = index.overflow ? "overflow" : index.state;
  const cells = [
    link(`#/indexes/${bucket}/${name}`, name),
    [looseText(fields.join(", ")), ignoreCase && quiet(" (ignoring case)"), indexWarnings(bucket, index)],
    h("span", {class: `state ${state === "ready" ? "good" : "warning"}`}, state),
    [`${readyPartitions} of ${partitions}`, pendingNodes.length > 0 && quiet(`; pending: ${pendingNodes.join(", ")}`)],
    hasPermission("admin", bucket) && confirmButton("Drop", `Drop ${name}?`, "index", () => drop(bucket, name)),
  ];
  return {key: name, cells};
}

/** @param {string} bucket */
const createForm = (bucket) =>
  form(
    "index",
    (fields, element) => create(bucket, fields, element),
    {class: "card", key: `create ${bucket}`},
    h("h2", null, "Create an index"),
    h(
      "div",
      {class: "fields"},
      field("Name", {name: "name", required: true, pattern: "[A-Za-z0-9].*"}, "such as by-city"),
      field("First field", {name: "field1", required: true}, "such as /address/city"),
      field("Second field", {name: "field2"}, "optional"),
      field("Third field", {name: "field3"}, "optional"),
    ),
    h("label", {class: "check"}, h("input", {type: "checkbox", name: "ignoreCase"}), "Ignore letter case"),
    note("A find needs every partition, and adding nodes barely raises its throughput."),
    note(
      "In a merge bucket, an index of a counter, a position or several fields can miss a row until replicas converge.",
    ),
    buttonRow(h("button", {class: "main"}, "Create")),
  );

/** @param {Find} find @param {string} path the bucket and the index @param {Record<string, string>} condition */
async function loadRows(find, path, condition) {
  const query = queryString({...findParameters(condition), cursor: find.cursor});
  const response = await send(`v1/find/${path}${query}`, {timeoutMillis: LONG_TIMEOUT_MILLIS});
  const {rows, next} = parseFindPage(await response.text());
  find.rows.push(...rows);
  find.cursor = next;
  return `${formatCount(find.rows.length, "row")}${next && " so far"}.`;
}

/** Stops when another find begins. @param {Find} find @param {string} path @param {Record<string, string>} condition */
async function countRows(find, path, condition) {
  let total = find.rows.length;
  for (let {cursor} = find; cursor && find === currentFind;) {
    const query = queryString({...findParameters(condition), values: "false", limit: "1000", cursor});
    const page = await fetchJson(`v1/find/${path}${query}`, {timeoutMillis: LONG_TIMEOUT_MILLIS});
    total += page.rows.length;
    cursor = page.next;
  }
  return `${formatCount(total, "row")} in total.`;
}

/** Only strings and very long numbers wrap. @param {string} json @param {number} i */
const termPart = (json, i) => [
  i > 0 && ", ",
  /^[^"]{1,40}$/u.test(json) ? h("span", {class: "scalar"}, json) : looseText(json),
];

/** @param {string} bucket @param {Find["rows"][number]} row @param {number} i */
const foundRow = (bucket, {key, sort, term, siblings, values}, i) => ({
  key: String(i),
  cells: [
    link(hashOf({bucket, key, sort}), renderName(key), sort && [" / ", renderName(sort)]),
    term.map(termPart),
    [siblings > 1 && h("b", null, `${siblings} siblings`), previewList(values)],
  ],
});

/** The condition is in the address, so it survives a visit to a row. @param {string} bucket @param {IndexDocument} index @param {string} encoded */
function findSection(bucket, {name, fields, state}, encoded) {
  const path = `${bucket}/${name}`;
  const condition = Object.fromEntries(new URLSearchParams(encoded));
  const loadMore = () => loadRows(currentFind, path, condition);
  const start = async () => {
    currentFind = {statusKey: `find ${++findCount}`, rows: [], cursor: ""};
    void runAction(currentFind.statusKey, loadMore);
  };
  loadOnVisit(`find ${path}/${encoded} ${state}`, start);
  const submit = async (/** @type {Record<string, string>} */ entered) => {
    const next = String(new URLSearchParams(Object.entries(entered).filter(([, text]) => text !== "")));
    return next === encoded ? start() : location.assign(`#/indexes/${path}/${next}`);
  };
  /** @param {string} label @param {string} parameter */
  const input = (label, parameter) => field(label, {name: parameter, defaultValue: condition[parameter] ?? ""});
  const rows = currentFind.rows.map((row, i) => foundRow(bucket, row, i));
  return section(
    `Find in ${name}`,
    note('Prefix, From and To restrict the first field without a value. 9000 is a number, and "9000" is a string.'),
    form(
      "condition",
      submit,
      {class: "row", key: `${path}/${encoded}`},
      fields.map((pointer, i) => input(`${pointer} equals`, `eq${i}`)),
      [input("Prefix", "prefix"), input("From", "from"), input("To (exclusive)", "to")],
      selectField("Order", {name: "order", value: condition.order}, [["", "ascending"], "descending"]),
      h("button", {class: "main"}, "Find"),
    ),
    rows.length > 0 && table("Rows", ["Key", "Term", "Value"], rows),
    actionStatus(currentFind.statusKey),
    currentFind.cursor &&
      buttonRow(
        actionButton("More", currentFind.statusKey, loadMore),
        actionButton("Count", currentFind.statusKey, () => countRows(currentFind, path, condition)),
      ),
  );
}

/** @param {string} bucket @param {string} name the selected index, or an empty string @param {string} condition */
function content(bucket, name, condition) {
  const indexes = indexesByBucket.get(bucket);
  const refreshMillis = indexes?.some((index) => index.state !== "ready") ? 1_000 : 15_000;
  loadOnVisit("indexes", () => loadIndexes(bucket), refreshMillis);
  const selected = indexes?.find((index) => index.name === name);
  const rows = indexes?.map((index) => indexRow(bucket, index)) ?? [];
  return [
    rows.length > 0 && table("Indexes", ["Index", "Fields", "State", "Ready partitions", ""], rows),
    indexes?.length === 0 && emptyNote("This bucket has no indexes."),
    actionStatus("index"),
    selected
      ? findSection(bucket, selected, condition)
      : indexes && hasPermission("admin", bucket) && createForm(bucket),
  ];
}

/** @param {string[]} path */
export function indexesPage([bucket = "", name = "", condition = ""]) {
  const address = parseAddress([bucket]);
  return [
    pageHeader("Indexes", "An index finds a bucket's keys and items by the fields of their JSON values."),
    form(
      "bucket of indexes",
      async (fields) => location.assign(`#/indexes/${percentEncode(fields.bucket)}`),
      {class: "row", key: bucket},
      field("Bucket", {name: "bucket", required: true, ...nameInputAttributes(address.bucket, "")}),
      h("button", null, "Show"),
    ),
    actionStatus("indexes"),
    hasDotSegment(address)
      ? emptyNote("A browser cannot request a bucket named “.” or “..”. Use the CLI.")
      : bucket && content(address.bucket, name, condition),
  ];
}
