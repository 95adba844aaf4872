/** Renders the keys, strong keys or locks of a bucket, and the items of a collection. */
import {hashOf} from "./address.js";
import {bulk} from "./bulk.js";
import {h} from "./lib/preact.module.js";
import {button, choice, empty, field, form, run, table} from "./parts.js";
import {list} from "./stored.js";
import {bytes, bytesOf, decoded, moment, name, escaped, segment} from "./text.js";

/** @typedef {import("./stored.js").KeyView} KeyView */
/** @typedef {import("./stored.js").Entry} Entry */

/**
 * Renders the form that sets the prefix and one option of a list.
 * @param {KeyView} view
 * @param {string} label the label of the prefix
 * @param {preact.ComponentChildren} option a select named `option`
 */
function filter(view, label, option) {
  return form(
    "prefix",
    async (fields) => {
      const prefix = segment(fields.prefix);
      const [reverse, plain, locks] = ["reverse", "plain", "locks"].map((name) => fields.option === name);
      location.hash = hashOf({...view, prefix, reverse, plain, locks});
    },
    {class: "row", key: `prefix ${view.path}`},
    field(label, {name: "prefix", defaultValue: decoded(bytesOf(view.prefix)) ?? ""}),
    option,
    h("button", null, "Show"),
  );
}

/**
 * Renders the end of a list: a button for the next page, or a note that the list is empty.
 * @param {KeyView} view
 * @param {string} what the plural name of the entries
 */
function listFooter(view, what) {
  if (view.cursor) {
    return h(
      "p",
      null,
      button("More", () => void run(view.place, () => list(view))),
    );
  }
  return view.loaded && view.entries.length === 0 && empty(`No ${what} found`, view.prefix && " with this prefix", ".");
}

/** @param {string} bucket @param {Entry} entry */
function links(bucket, {key, sort}) {
  return h(
    "li",
    {key: `${key}/${sort}`},
    h("a", {href: hashOf({bucket, key, collection: sort !== ""})}, name(key)),
    sort && [" / ", h("a", {href: hashOf({bucket, key, sort})}, name(sort))],
  );
}

/** @param {KeyView} view @param {() => void} reload */
export function keyList(view, reload) {
  return [
    filter(
      view,
      "Key prefix",
      choice("Include", {name: "option", value: view.plain ? "plain" : ""}, [
        ["", "keys and items"],
        ["plain", "plain keys only"],
      ]),
    ),
    h("p", null, h("a", {href: hashOf({bucket: view.bucket, prefix: view.prefix}, "#/feed")}, "Follow changes")),
    bulk(view, reload),
    h(
      "ul",
      {class: "keys"},
      view.entries.map((entry) => links(view.bucket, entry)),
    ),
    listFooter(view, "keys"),
  ];
}

/** @param {KeyView} view */
export function strongKeyList(view) {
  /** @param {string} key */
  const link = (key) => h("a", {href: hashOf({bucket: view.bucket, key, strong: true})}, name(key));
  const locks = view.entries.flatMap(({key, lock}) =>
    lock
      ? {
          key,
          cells: [
            link(key),
            h("bdi", {class: "loose"}, escaped(lock.owner)),
            h("code", null, lock.token),
            moment(lock.expires),
          ],
        }
      : [],
  );
  return [
    filter(
      view,
      "Key prefix",
      choice("Include", {name: "option", value: view.locks ? "locks" : ""}, [
        ["", "strong keys and locks"],
        ["locks", "locks only, with their holders"],
      ]),
    ),
    view.locks
      ? locks.length > 0 && table("Locks", ["Lock", "Owner", "Fencing token", "Expires"], locks)
      : h(
          "ul",
          {class: "keys"},
          view.entries.map(({key}) => h("li", {key}, link(key))),
        ),
    listFooter(view, view.locks ? "held locks" : "strong keys"),
  ];
}

/** @param {KeyView} view @param {Entry} entry */
function row({bucket, key}, {sort, siblings}) {
  const latest = siblings.map((one) => one.lastModified).sort((a, b) => Date.parse(b) - Date.parse(a))[0];
  return {
    key: sort,
    class: siblings.length > 1 ? "odd" : "",
    cells: [
      h("a", {href: hashOf({bucket, key, sort})}, name(sort)),
      siblings.length > 1
        ? h("b", null, `${siblings.length} siblings`)
        : h("bdi", {class: "loose"}, escaped(siblings[0].contentType || "no type")),
      bytes(siblings.reduce((sum, one) => sum + one.size, 0)),
      moment(latest),
    ],
  };
}

/** @param {KeyView} view @param {() => void} reload */
export function itemList(view, reload) {
  return [
    filter(
      view,
      "Sort key prefix",
      choice("Order", {name: "option", value: view.reverse ? "reverse" : ""}, [
        ["", "ascending"],
        ["reverse", "descending"],
      ]),
    ),
    bulk(view, reload),
    view.entries.length > 0 &&
      table(
        "Items",
        ["Sort key", "Value", ".Size", "Written"],
        view.entries.map((entry) => row(view, entry)),
      ),
    listFooter(view, "items"),
  ];
}
