/** The pages for browsing keys, items and strong keys, inspecting their values and replicas, and resolving conflicts. */
import {h} from "./lib/preact.module.js";
import {cliCommand, hasDots, hashOf, parse} from "./address.js";
import {queryNodes, json} from "./api.js";
import {entriesText, patchForm} from "./documents.js";
import {draftOf} from "./edit.js";
import {keyList, itemList, strongKeyList} from "./lists.js";
import {
  autofocus,
  choice,
  command,
  empty,
  field,
  form,
  members,
  nodeName,
  outcome,
  confirmButton,
  run,
  section,
  table,
  nameInput,
  visit,
} from "./parts.js";
import {mayIn, redraw, shared} from "./state.js";
import {list, emptyViewState, read, remove, write, writeDocument, writeEdited} from "./stored.js";
import {availability, heldLock, strongReplicas} from "./strong.js";
import {bytes, bytesOf, decoded, moment, name, nameIn, segment} from "./text.js";
import {isLong, value} from "./value.js";

/** @typedef {import("./stored.js").KeyView} KeyView */
/** @typedef {import("./stored.js").Sibling} Sibling */

/** @type {KeyView} */
let current = {...parse([]), ...emptyViewState()};
let lookupCount = 0;
/** The suggested buckets, percent-encoded. @type {string[]} */
let suggested = [];

/** There is no list of all buckets, so suggest those with settings, with recent requests, or in the token's scope. */
async function loadSuggested() {
  const {answers} = await queryNodes(
    "v1/admin/top/buckets?limit=100",
    members().flatMap((member) => (member.reachable ? member.name : [])),
    (answer) => answer.json(),
  );
  const {buckets} = await json("v1/buckets").catch(() => ({buckets: []}));
  const found = [...buckets, ...Object.values(answers).flatMap((top) => top.buckets)];
  const own = (shared.who?.buckets ?? []).map((bucket) => segment(bucket));
  suggested = [...new Set([...own, ...found.map((one) => nameIn(one, "bucket"))])].filter(Boolean).sort();
}

/** @param {string[]} path @param {boolean} strong */
function lookUp(path, strong) {
  const view = {...parse(path, strong), ...emptyViewState(), path: path.join("/"), place: `look ${++lookupCount}`};
  current = view;
  if (view.bucket !== "" && !hasDots(view)) {
    void run(view.place, () => (view.key && !view.collection ? read(view) : list(view)));
  }
}

/** @param {KeyView} view @param {Sibling} one */
const edit = (view, one) => () => {
  view.draft = one.draft;
  view.metadata = one;
  redraw();
};

/** @param {Sibling} one */
function download(one) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([/** @type {BlobPart} */ (one.bytes)]));
  link.download = `value-${one.tag}`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}

/** @param {KeyView} view @param {Sibling} one */
function card(view, one) {
  const several = view.siblings.length > 1;
  const writes = mayIn("write", decoded(bytesOf(view.bucket)) ?? "");
  return h(
    "article",
    {key: one.tag, class: "card sibling", "aria-label": `Written ${one.at}`},
    h(
      "p",
      {class: "quiet"},
      several && h("b", {class: "letter"}, one.letter),
      moment(one.at),
      ` · ${bytes(one.bytes.length)} · `,
      h("bdi", null, one.type || "no type"),
      view.current && ` · version ${view.current.version}`,
      one.expires && [" · expires ", moment(one.expires)],
    ),
    Object.entries(one.meta).map(([header, text]) =>
      h("p", {key: header, class: "quiet"}, `${header}: `, h("bdi", null, text)),
    ),
    value(one, view.difference),
    h(
      "p",
      {class: "buttons"},
      several &&
        writes &&
        h(
          "button",
          {
            type: "button",
            class: "main",
            onClick: () => void run("write", () => write(view, one.bytes, one)),
          },
          "Keep this one",
        ),
      writes &&
        one.draft &&
        h("button", {type: "button", onClick: edit(view, one)}, several ? "Start from this one" : "Change"),
      isLong(one) &&
        !one.whole &&
        h(
          "button",
          {
            type: "button",
            onClick: () => {
              one.whole = true;
              redraw();
            },
          },
          "Show all",
        ),
      h("button", {type: "button", onClick: () => download(one)}, "Save as a file"),
    ),
  );
}

/** @param {KeyView} view */
function editor(view) {
  const draft = view.draft;
  if (draft === null) {
    return null;
  }
  // A new origin resets the text and type. Strong keys and documents are read again while their text is edited.
  const origin = view.strong || view.merges ? draft.shown : view.siblings.findIndex((one) => one.draft === draft);
  return form(
    "write",
    (fields) =>
      view.merges ? writeDocument(view, draft, fields.text) : writeEdited(view, draft, fields.text, fields.type),
    {class: "card editor", key: `editor ${origin}`, ref: autofocus},
    h(
      "label",
      {class: "field"},
      h(
        "span",
        null,
        view.siblings.length > 1 ? "The value that replaces all siblings" : view.merges ? "Document (JSON)" : "Value",
      ),
      h("textarea", {name: "text", rows: 10, defaultValue: draft.shown, dir: "auto", spellcheck: false}),
    ),
    !view.merges &&
      choice(
        "Type",
        {name: "type", value: view.metadata.type},
        [...new Set([view.metadata.type, "application/json", "text/plain; charset=utf-8"])].map((type) => [
          type,
          type || "none",
        ]),
      ),
    view.metadata.expires &&
      h(
        "p",
        {class: "quiet"},
        view.metadata.deadline === undefined && !view.merges
          ? "The bucket's TTL starts again."
          : ["It expires at ", moment(view.metadata.expires), ", as before."],
      ),
    h(
      "p",
      {class: "buttons"},
      h("button", {class: "main"}, "Store"),
      h(
        "button",
        {
          type: "button",
          onClick: () => {
            view.draft = null;
            redraw();
          },
        },
        "Cancel",
      ),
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
  const found = (replica.record?.siblings ?? []).map((one) => {
    const letter = siblings.find((sibling) => sibling.tag === one.tag)?.letter;
    return one.tombstone ? "deleted" : siblings.length === 1 && letter ? "the value" : (letter ?? "another value");
  });
  return found.length > 0 ? found.join(", ") : replica.status + (replica.reason ? `: ${replica.reason}` : "");
}

/**
 * @param {ExplainDocument | null} found
 * @param {Sibling[]} siblings
 */
function replicas(found, siblings) {
  if (!found) {
    return null;
  }
  const words = {
    same: "All owners have the same versions.",
    different: "The owners differ: the next read repairs the stale ones.",
    unknown: "Not every owner responded.",
  };
  return section(
    "State of each replica",
    h("p", null, words[found.agreement]),
    table(
      "Replicas",
      ["Node", "Role", "Holds", "Version", "Hint", "Last compared"],
      found.replicas.map((one) => ({
        key: one.node,
        class: found.agreement === "different" && one.role === "owner" ? "odd" : "",
        cells: [
          nodeName(one.node),
          one.role,
          describeVersions(one, siblings),
          h("code", null, one.record?.versionHash.slice(0, 8) ?? "–"),
          one.hint ? `for ${one.hint.keptFor.join(", ")}` : "no",
          one.lastRepair ? moment(one.lastRepair) : "not yet",
        ],
      })),
    ),
  );
}

/** @param {KeyView} view */
function collectionNote({bucket, key}) {
  return h(
    "p",
    {class: "remark"},
    "A collection has the same name as this plain key. ",
    h("a", {href: hashOf({bucket, key, collection: true})}, "Show its items"),
  );
}

/** @param {KeyView} view */
function keyDetails(view) {
  const bucket = decoded(bytesOf(view.bucket)) ?? "";
  const several = view.siblings.length > 1;
  const what = view.sort ? "item" : view.merges ? "document" : "key";
  return [
    view.hasItems && collectionNote(view),
    several &&
      h(
        "p",
        {class: "remark"},
        h("b", null, `${view.siblings.length} siblings, written concurrently. `),
        "No write was lost. Keep one, or write a merged value. ",
        view.difference.lines.size > 0 && "Differing lines are highlighted.",
      ),
    heldLock(view),
    view.loaded &&
      !view.lock &&
      view.siblings.length === 0 &&
      empty(
        `Nothing is stored under this ${view.sort ? "sort key" : "key"}.`,
        mayIn("write", bucket) &&
          view.draft === null && [
            " ",
            h(
              "button",
              {
                type: "button",
                onClick: () => {
                  view.metadata = {type: "text/plain; charset=utf-8", meta: {}};
                  view.draft = draftOf(new Uint8Array(), view.metadata.type);
                  redraw();
                },
              },
              "Store a value",
            ),
          ],
      ),
    h(
      "div",
      {class: "siblings"},
      view.siblings.map((one) => card(view, one)),
    ),
    editor(view),
    outcome("write"),
    view.merges && view.loaded && mayIn("write", bucket) && patchForm(view),
    view.strong ? strongReplicas(view.replicas) : replicas(view.replicas, view.siblings),
    view.siblings.length > 0 &&
      mayIn("write", bucket) &&
      h(
        "p",
        {class: "buttons"},
        confirmButton("Delete", several ? "Delete all siblings?" : `Delete this ${what}?`, "write", async () => {
          await remove(view);
          return "Deleted.";
        }),
      ),
  ];
}

/** Renders the start page, which suggests buckets. @param {KeyView} view */
function start({strong}) {
  visit("known buckets", loadSuggested);
  return [
    empty(
      strong
        ? "Enter a bucket to see its strong keys and locks, and a key to see its value on every replica."
        : "Enter a bucket to see its keys, a key to see its value on every replica, and a sort key to see an item.",
    ),
    suggested.length > 0 &&
      section(
        "Buckets with settings or recent requests",
        h(
          "ul",
          {class: "keys"},
          suggested.map((bucket) => h("li", {key: bucket}, h("a", {href: hashOf({bucket, strong})}, name(bucket)))),
        ),
      ),
  ];
}

/** Renders the title, and links to the bucket and collection that contain the address. @param {KeyView} view */
function heading({bucket, key, sort, collection, strong}) {
  const levels = [
    bucket && {title: [strong ? "Strong keys of " : "Bucket ", name(bucket)], href: hashOf({bucket, strong})},
    (collection || sort) && {title: ["Collection ", name(key)], href: hashOf({bucket, key, collection: true})},
    key && !collection && {title: name(sort || key), href: ""},
  ].flatMap((level) => level || []);
  const title = levels.pop()?.title ?? (strong ? "Strong keys" : "Keys");
  return h(
    "header",
    {class: "head"},
    levels.length > 0 &&
      h(
        "p",
        {class: "back"},
        levels.map((level, i) => [i > 0 && " / ", h("a", {href: level.href}, level.title)]),
      ),
    h("h1", {tabIndex: -1}, title),
  );
}

/** @param {KeyView} view @param {string[]} path */
function addressForm(view, path) {
  return form(
    "address",
    async (fields) => {
      const [bucket, key, sort] = [fields.bucket, fields.key, fields.sort ?? ""].map((text) => segment(text));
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
    field("Bucket", {name: "bucket", required: true, ...nameInput(view.bucket, "")}),
    field("Key", {name: "key", ...nameInput(view.key, "all keys")}),
    !view.strong && field("Sort key", {name: "sort", ...nameInput(view.sort, "only for an item")}),
    h("button", {class: "main"}, "Look up"),
  );
}

/** @param {KeyView} view @param {string[]} path */
function content(view, path) {
  if (view.bucket === "") {
    return start(view);
  }
  if (hasDots(view)) {
    return empty(
      "A browser cannot request a bucket, key or sort key named “.” or “..”. Use the CLI: ",
      command(cliCommand(view)),
    );
  }
  if (view.strong) {
    return view.key ? keyDetails(view) : strongKeyList(view);
  }
  // Reload only if the user is still on this page.
  const reload = () => current.path === view.path && !current.strong && lookUp(path, false);
  return view.collection ? itemList(view, reload) : view.key ? keyDetails(view) : keyList(view, reload);
}

/** @param {string[]} path */
export function keys(path, strong = false) {
  // Reload on every visit, because earlier results may be stale.
  visit(`look ${strong} ${strong && shared.cluster?.strongKeys} ${path.join("/")}`, async () => lookUp(path, strong));
  const view = current;
  if (strong && shared.cluster && !shared.cluster.strongKeys) {
    return [heading(view), availability(shared.cluster)];
  }
  return [
    heading(view),
    strong && shared.cluster && availability(shared.cluster),
    addressForm(view, path),
    outcome("address"),
    outcome(view.place),
    content(view, path),
  ];
}
