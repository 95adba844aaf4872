/** The parts of the keys page that only documents have: the patch form, and the entries that each replica holds. */
import {h} from "./lib/preact.module.js";
import {selectField, field, form, actionStatus, section, onValue} from "./parts.js";
import {operationPatch} from "./patch.js";
import {applyPatch} from "./stored.js";
import {formatCount} from "./text.js";

/** @typedef {import("./stored.js").KeyView} KeyView */

/** The label, the operand's label and its example, by operation. @type {Record<string, [string, string, string]>} */
const OPERATIONS = {
  inc: ["Increment a counter", "Amount", "1"],
  add: ["Add to a set", "Element", 'java, 42 or "42"'],
  remove: ["Remove from a set", "Element", 'java, 42 or "42"'],
  merge: ["Merge fields", "JSON", '{"title": "Hello"}'],
};

/** @param {KeyView} view */
export function patchForm(view) {
  const [, operand, placeholder] = OPERATIONS[view.operation];
  const onChange = onValue((value) => (view.operation = value));
  return section(
    "Patch",
    form(
      "patch",
      async (fields) => applyPatch(view, operationPatch(fields.operation, fields.path, fields.operand)),
      {class: "row", key: view.statusKey},
      selectField(
        "Operation",
        {name: "operation", value: view.operation, onChange},
        Object.entries(OPERATIONS).map(([operation, [label]]) => [operation, label]),
      ),
      view.operation !== "merge" && field("Path", {name: "path", placeholder: "/views; empty for the root"}),
      field(operand, {name: "operand", required: true, placeholder}),
      h("button", {class: "main"}, "Apply"),
    ),
    actionStatus("patch"),
  );
}

/**
 * Describes a replica's entries, without the kinds that it has none of.
 * @param {EntriesDocument} entries
 */
export function entriesText({registers, elements, shares, resets, receipts, doubledPatches, plainValues}) {
  /** @type {[number, string, string?][]} */
  const kinds = [
    [registers, "register"],
    [elements, "element"],
    [shares, "share"],
    [resets, "reset"],
    [receipts, "receipt"],
    [doubledPatches, "doubled patch", "doubled patches"],
    [plainValues, "plain value"],
  ];
  return kinds.flatMap((kind) => (kind[0] > 0 ? formatCount(...kind) : [])).join(", ");
}
