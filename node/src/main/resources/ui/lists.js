/** Renders the keys, strong keys or locks of a bucket, and the items of a collection. */
import {hashOf} from "./address.js";
import {bulkControls} from "./bulk.js";
import {h} from "./lib/preact.module.js";
import {selectField, emptyNote, field, form, table, link, looseText, actionButton, buttonRow} from "./parts.js";
import {loadEntries} from "./stored.js";
import {formatBytes, percentDecode, decodeUtf8, renderTime, renderName, percentEncode} from "./text.js";
import {previewList} from "./value.js";

/** @typedef {import("./stored.js").KeyView} KeyView */
/** @typedef {import("./stored.js").Entry} Entry */

/**
 * Renders the form that sets the prefix and one option of a list.
 * @param {KeyView} view
 * @param {string} label the label of the prefix
 * @param {preact.ComponentChildren} option a select named `option`
 */
function filterForm(view, label, option) {
  return form(
    "prefix",
    async (fields) => {
      const prefix = percentEncode(fields.prefix);
      const [reverse, plain, locks] = ["reverse", "plain", "locks"].map((name) => fields.option === name);
      location.hash = hashOf({...view, prefix, reverse, plain, locks});
    },
    {class: "row", key: `prefix ${view.path}`},
    field(label, {name: "prefix", defaultValue: decodeUtf8(percentDecode(view.prefix)) ?? ""}),
    option,
    h("button", null, "Show"),
  );
}

/**
 * Renders the end of a list: a button for the next page, or a note that the list is empty.
 * @param {KeyView} view
 * @param {string} pluralNoun the plural name of the entries
 */
function listFooter(view, pluralNoun) {
  if (view.cursor) {
    return buttonRow(actionButton("More", view.statusKey, () => loadEntries(view)));
  }
  return (
    view.loaded &&
    view.entries.length === 0 &&
    emptyNote(`No ${pluralNoun} found`, view.prefix && " with this prefix", ".")
  );
}

/** @param {string} bucket @param {Entry} entry */
function entryLinks(bucket, {key, sort}) {
  return h(
    "li",
    {key: `${key}/${sort}`},
    link(hashOf({bucket, key, collection: sort !== ""}), renderName(key)),
    sort && [" / ", link(hashOf({bucket, key, sort}), renderName(sort))],
  );
}

/** @param {KeyView} view @param {() => void} reload */
export function bucketListing(view, reload) {
  return [
    filterForm(
      view,
      "Key prefix",
      selectField("Include", {name: "option", value: view.plain ? "plain" : ""}, [
        ["", "keys and items"],
        ["plain", "plain keys only"],
      ]),
    ),
    h("p", null, link(hashOf({bucket: view.bucket, prefix: view.prefix}, "#/feed"), "Follow changes")),
    h("p", null, link(`#/indexes/${view.bucket}`, "Find by a field")),
    bulkControls(view, reload),
    h(
      "ul",
      {class: "keys"},
      view.entries.map((entry) => entryLinks(view.bucket, entry)),
    ),
    listFooter(view, "keys"),
  ];
}

/** @param {KeyView} view */
export function strongKeyListing(view) {
  /** @param {string} key */
  const keyLink = (key) => link(hashOf({bucket: view.bucket, key, strong: true}), renderName(key));
  const locks = view.entries.flatMap(({key, lock}) =>
    lock
      ? {
          key,
          cells: [keyLink(key), looseText(lock.owner), h("code", null, lock.token), renderTime(lock.expires)],
        }
      : [],
  );
  return [
    filterForm(
      view,
      "Key prefix",
      selectField("Include", {name: "option", value: view.locks ? "locks" : ""}, [
        ["", "strong keys and locks"],
        ["locks", "locks only, with their holders"],
      ]),
    ),
    view.locks
      ? locks.length > 0 && table("Locks", ["Lock", "Owner", "Fencing token", "Expires"], locks)
      : h(
          "ul",
          {class: "keys"},
          view.entries.map(({key}) => h("li", {key}, keyLink(key))),
        ),
    listFooter(view, view.locks ? "held locks" : "strong keys"),
  ];
}

/** @param {KeyView} view @param {Entry} entry */
function tableRow({bucket, key}, {sort, siblings, values}) {
  const latest = siblings.map((sibling) => sibling.lastModified).sort((a, b) => Date.parse(b) - Date.parse(a))[0];
  return {
    key: sort,
    class: siblings.length > 1 ? "odd" : "",
    cells: [
      link(hashOf({bucket, key, sort}), renderName(sort)),
      [siblings.length > 1 && h("b", null, `${siblings.length} siblings`), previewList(values)],
      formatBytes(siblings.reduce((sum, sibling) => sum + sibling.size, 0)),
      renderTime(latest),
    ],
  };
}

/** @param {KeyView} view @param {() => void} reload */
export function collectionListing(view, reload) {
  return [
    filterForm(
      view,
      "Sort key prefix",
      selectField("Order", {name: "option", value: view.reverse ? "reverse" : ""}, [
        ["", "ascending"],
        ["reverse", "descending"],
      ]),
    ),
    bulkControls(view, reload),
    view.entries.length > 0 &&
      table(
        "Items",
        ["Sort key", "Value", ".Size", "Written"],
        view.entries.map((entry) => tableRow(view, entry)),
      ),
    listFooter(view, "items"),
  ];
}
