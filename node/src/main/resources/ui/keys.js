/** The pages for browsing keys, items and strong keys, inspecting their values and replicas, and resolving conflicts. */
import {h} from "./lib/preact.module.js";
import {cliCommand, hasDotSegment, hashOf, parseAddress} from "./address.js";
import {queryNodes, fetchJson} from "./api.js";
import {entriesText, patchForm} from "./documents.js";
import {draftOf} from "./edit.js";
import {bucketListing, collectionListing, strongKeyListing} from "./lists.js";
import {
  buttonRow,
  focusFirstField,
  selectField,
  commandText,
  emptyNote,
  field,
  form,
  reachableNodes,
  button,
  nodeLink,
  actionStatus,
  confirmButton,
  runAction,
  section,
  table,
  nameInputAttributes,
  loadOnVisit,
  link,
  note,
  remark,
  actionButton,
} from "./parts.js";
import {hasPermission, redraw, appState} from "./state.js";
import {loadEntries, emptyViewState, readKey, deleteKey, writeValue, writeDocument, writeEdited} from "./stored.js";
import {strongKeyStatus, lockCard, strongReplicaSection} from "./strong.js";
import {formatBytes, renderTime, renderName, encodedNameOf, percentEncode} from "./text.js";
import {isLong, renderValue} from "./value.js";

/** @typedef {import("./stored.js").KeyView} KeyView */
/** @typedef {import("./stored.js").Sibling} Sibling */

/** @type {KeyView} */
let currentView = {...parseAddress([]), ...emptyViewState()};
let lookupCount = 0;
/** The suggested buckets, percent-encoded. @type {string[]} */
let suggestedBuckets = [];

/** There is no list of all buckets, so suggest those with settings, with recent requests, or in the token's scope. */
async function loadSuggestedBuckets() {
  const {responses} = await queryNodes("v1/admin/top/buckets?limit=100", reachableNodes());
  const {buckets} = await fetchJson("v1/buckets").catch(() => ({buckets: []}));
  const candidates = [...buckets, ...Object.values(responses).flatMap((top) => top.buckets)];
  const tokenBuckets = (appState.identity?.buckets ?? []).map((bucket) => percentEncode(bucket));
  suggestedBuckets = [...new Set([...tokenBuckets, ...candidates.map((entry) => encodedNameOf(entry, "bucket"))])]
    .filter(Boolean)
    .sort();
}

/** @param {string[]} path @param {boolean} strong */
function lookUp(path, strong) {
  const view = {
    ...parseAddress(path, strong),
    ...emptyViewState(),
    path: path.join("/"),
    statusKey: `look ${++lookupCount}`,
  };
  currentView = view;
  if (view.bucket !== "" && !hasDotSegment(view)) {
    void runAction(view.statusKey, () => (view.key && !view.collection ? readKey(view) : loadEntries(view)));
  }
}

/** Returns an event handler that changes an object and redraws. @template {object} T @param {T} target @param {Partial<T>} changes */
const assigning = (target, changes) => () => {
  Object.assign(target, changes);
  redraw();
};

const NEW_VALUE = {type: "text/plain; charset=utf-8", meta: {}, draft: draftOf(new Uint8Array(), "")};

/** @param {KeyView} view @param {KeyView["metadata"] & Pick<Sibling, "draft">} value */
const startEditing = (view, value) => assigning(view, {draft: value.draft, metadata: value, reviewed: null});

/** @param {Sibling} sibling */
function download(sibling) {
  const anchor = document.createElement("a");
  anchor.href = URL.createObjectURL(new Blob([/** @type {BlobPart} */ (sibling.bytes)]));
  anchor.download = `value-${sibling.tag}`;
  anchor.click();
  setTimeout(() => URL.revokeObjectURL(anchor.href), 10_000);
}

/** @param {KeyView} view @param {Sibling} sibling */
function siblingCard(view, sibling) {
  const hasSiblings = view.siblings.length > 1;
  const canWrite = hasPermission("write", view.bucket);
  const keep = () => writeValue(view, sibling.bytes, sibling);
  return h(
    "article",
    {key: sibling.tag, class: "card sibling", "aria-label": `Written ${sibling.at}`},
    note(
      hasSiblings && h("b", {class: "letter"}, sibling.letter),
      renderTime(sibling.at),
      ` · ${formatBytes(sibling.bytes.length)} · `,
      h("bdi", null, sibling.type || "no type"),
      view.strong && ` · version ${sibling.tag}`,
      sibling.expires && [" · expires ", renderTime(sibling.expires)],
    ),
    Object.entries(sibling.meta).map(([header, text]) =>
      h("p", {key: header, class: "quiet"}, `${header}: `, h("bdi", null, text)),
    ),
    renderValue(sibling, view.difference),
    buttonRow(
      hasSiblings && canWrite && actionButton("Keep this one", "write", keep, {class: "main"}),
      canWrite && sibling.draft && button(hasSiblings ? "Start from this one" : "Change", startEditing(view, sibling)),
      isLong(sibling) && !sibling.expanded && button("Show all", assigning(sibling, {expanded: true})),
      button("Save as a file", () => download(sibling)),
    ),
  );
}

/** @param {KeyView} view */
function editor(view) {
  const draft = view.draft;
  if (draft === null) {
    return null;
  }
  // Only opening another value resets the text and type; reading the key again does not.
  const key = `editor ${view.metadata.type} ${draft.editorText}`;
  const isGone = view.siblings.length === 0 && draft.text !== "";
  return form(
    "write",
    (fields) =>
      view.merges ? writeDocument(view, draft, fields.text) : writeEdited(view, draft, fields.text, fields.type),
    {class: "card editor", key, ref: focusFirstField},
    h(
      "label",
      {class: "field"},
      h(
        "span",
        null,
        view.siblings.length > 1 ? "The value that replaces all siblings" : view.merges ? "Document (JSON)" : "Value",
      ),
      h("textarea", {name: "text", rows: 10, defaultValue: draft.editorText, dir: "auto", spellcheck: false}),
    ),
    !view.merges &&
      selectField(
        "Type",
        {name: "type", value: view.metadata.type},
        [...new Set([view.metadata.type, "application/json", "text/plain; charset=utf-8"])].map((type) => [
          type,
          type || "none",
        ]),
      ),
    view.metadata.expires &&
      note(
        view.metadata.deadline === undefined && !view.merges
          ? "The bucket's TTL starts again."
          : ["It expires at ", renderTime(view.metadata.expires), ", as before."],
      ),
    buttonRow(
      h("button", {class: "main"}, isGone ? "Store as new" : "Store"),
      button("Cancel", assigning(view, {draft: null})),
    ),
  );
}

/**
 * Describes a replica's versions, using the letters of the siblings shown above.
 * @param {ReplicaDocument} replica
 * @param {Sibling[]} siblings
 */
function describeVersions(replica, siblings) {
  if (replica.record?.document) {
    return (replica.record.siblings[0].tombstone ? "deleted; " : "") + entriesText(replica.record.document);
  }
  const labels = (replica.record?.siblings ?? []).map((version) => {
    const letter = siblings.find((sibling) => sibling.tag === version.tag)?.letter;
    return version.tombstone ? "deleted" : siblings.length === 1 && letter ? "the value" : (letter ?? "another value");
  });
  return labels.length > 0 ? labels.join(", ") : replica.status + (replica.reason ? `: ${replica.reason}` : "");
}

/** @param {ExplainDocument | null} explanation @param {Sibling[]} siblings */
function replicaSection(explanation, siblings) {
  if (!explanation) {
    return null;
  }
  const agreementTexts = {
    same: "All owners have the same versions.",
    different: "The owners differ: the next read repairs the stale ones.",
    unknown: "Not every owner responded.",
  };
  return section(
    "State of each replica",
    h("p", null, agreementTexts[explanation.agreement]),
    table(
      "Replicas",
      ["Node", "Role", "Holds", "Version", "Hint", "Last compared"],
      explanation.replicas.map((replica) => ({
        key: replica.node,
        class: explanation.agreement === "different" && replica.role === "owner" ? "odd" : "",
        cells: [
          nodeLink(replica.node),
          replica.role,
          describeVersions(replica, siblings),
          h("code", null, replica.record?.versionHash.slice(0, 8) ?? "–"),
          replica.hint ? `for ${replica.hint.keptFor.join(", ")}` : "no",
          replica.lastRepair ? renderTime(replica.lastRepair) : "not yet",
        ],
      })),
    ),
  );
}

/** @param {KeyView} view */
function collectionNote({bucket, key}) {
  return remark(
    "A collection has the same name as this plain key. ",
    link(hashOf({bucket, key, collection: true}), "Show its items"),
  );
}

/** @param {KeyView} view */
function keyDetails(view) {
  const canWrite = hasPermission("write", view.bucket);
  const hasSiblings = view.siblings.length > 1;
  const noun = view.sort ? "item" : view.merges ? "document" : "key";
  return [
    view.hasItems && collectionNote(view),
    hasSiblings &&
      remark(
        h("b", null, `${view.siblings.length} siblings, written concurrently. `),
        "No write was lost. Keep one, or write a merged value. ",
        view.difference.lines.size > 0 && "Differing lines are highlighted.",
      ),
    lockCard(view),
    view.loaded &&
      !view.lock &&
      view.siblings.length === 0 &&
      emptyNote(
        `Nothing is stored under this ${view.sort ? "sort key" : "key"}.`,
        canWrite && view.draft === null && [" ", button("Store a value", startEditing(view, NEW_VALUE))],
      ),
    h(
      "div",
      {class: "siblings"},
      view.siblings.map((sibling) => siblingCard(view, sibling)),
    ),
    editor(view),
    actionStatus("write"),
    view.merges && view.loaded && canWrite && patchForm(view),
    view.strong ? strongReplicaSection(view.replicas) : replicaSection(view.replicas, view.siblings),
    view.siblings.length > 0 &&
      canWrite &&
      buttonRow(
        confirmButton("Delete", hasSiblings ? "Delete all siblings?" : `Delete this ${noun}?`, "write", () =>
          deleteKey(view),
        ),
      ),
  ];
}

/** Renders the start page, which suggests buckets. @param {KeyView} view */
function startPage({strong}) {
  loadOnVisit("known buckets", loadSuggestedBuckets);
  return [
    emptyNote(
      strong
        ? "Enter a bucket to see its strong keys and locks, and a key to see its value on every replica."
        : "Enter a bucket to see its keys, a key to see its value on every replica, and a sort key to see an item.",
    ),
    suggestedBuckets.length > 0 &&
      section(
        "Buckets with settings or recent requests",
        h(
          "ul",
          {class: "keys"},
          suggestedBuckets.map((bucket) => h("li", {key: bucket}, link(hashOf({bucket, strong}), renderName(bucket)))),
        ),
      ),
  ];
}

/** Renders the title, and links to the bucket and collection that contain the address. @param {KeyView} view */
function heading({bucket, key, sort, collection, strong}) {
  const levels = [
    bucket && {title: [strong ? "Strong keys of " : "Bucket ", renderName(bucket)], href: hashOf({bucket, strong})},
    (collection || sort) && {title: ["Collection ", renderName(key)], href: hashOf({bucket, key, collection: true})},
    key && !collection && {title: renderName(sort || key), href: ""},
  ].flatMap((level) => level || []);
  const title = levels.pop()?.title ?? (strong ? "Strong keys" : "Keys");
  return h(
    "header",
    {class: "head"},
    levels.length > 0 &&
      h(
        "p",
        {class: "back"},
        levels.map((level, i) => [i > 0 && " / ", link(level.href, level.title)]),
      ),
    h("h1", {tabIndex: -1}, title),
  );
}

/** @param {KeyView} view @param {string[]} path */
function addressForm(view, path) {
  return form(
    "address",
    async (fields) => {
      const [bucket, key, sort] = [fields.bucket, fields.key, fields.sort ?? ""].map((text) => percentEncode(text));
      if (sort && !key) {
        throw new Error("a sort key needs a key: enter the key of its collection");
      }
      const to = hashOf({bucket, key, sort, collection: view.collection && sort === "", strong: view.strong});
      if (location.hash === to) {
        lookUp(path, view.strong);
      } else {
        location.hash = to;
      }
    },
    {class: "row", key: view.path},
    field("Bucket", {name: "bucket", required: true, ...nameInputAttributes(view.bucket, "")}),
    field("Key", {name: "key", ...nameInputAttributes(view.key, "all keys")}),
    !view.strong && field("Sort key", {name: "sort", ...nameInputAttributes(view.sort, "only for an item")}),
    h("button", {class: "main"}, "Look up"),
  );
}

/** @param {KeyView} view @param {string[]} path */
function content(view, path) {
  if (view.bucket === "") {
    return startPage(view);
  }
  if (hasDotSegment(view)) {
    return emptyNote(
      "A browser cannot request a bucket, key or sort key named “.” or “..”. Use the CLI: ",
      commandText(cliCommand(view)),
    );
  }
  if (view.strong) {
    return view.key ? keyDetails(view) : strongKeyListing(view);
  }
  // Reload only if the user is still on this page.
  const reload = () => currentView.path === view.path && !currentView.strong && lookUp(path, false);
  return view.collection ? collectionListing(view, reload) : view.key ? keyDetails(view) : bucketListing(view, reload);
}

/** @param {string[]} path */
export function keysPage(path, strong = false) {
  // Reload on every visit, because earlier results may be stale.
  loadOnVisit(`look ${strong} ${strong && appState.cluster?.strongKeys} ${path.join("/")}`, async () =>
    lookUp(path, strong),
  );
  const view = currentView;
  if (strong && appState.cluster && !appState.cluster.strongKeys) {
    return [heading(view), strongKeyStatus(appState.cluster)];
  }
  return [
    heading(view),
    strong && appState.cluster && strongKeyStatus(appState.cluster),
    addressForm(view, path),
    actionStatus("address"),
    actionStatus(view.statusKey),
    content(view, path),
  ];
}
