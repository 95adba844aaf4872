/** The parts of the keys page that only strong keys have: their availability, locks, and the replicas' votes. */
import {h} from "./lib/preact.module.js";
import {json} from "./api.js";
import {problem} from "./overview.js";
import {command, empty, nodeName, outcome, confirmButton, section, table} from "./parts.js";
import {change, may, mayIn} from "./state.js";
import {breakLock} from "./stored.js";
import {bytesOf, decoded, moment, escaped} from "./text.js";

/** @typedef {import("./stored.js").KeyView} KeyView */

async function enable() {
  await json("v1/admin/cluster/strong", {method: "POST", timeoutMillis: 70_000});
  change({cluster: await json("v1/admin/cluster")});
}

/** Renders whether strong keys are enabled, and the problems that affect them. @param {ClusterDocument} cluster */
export function availability(cluster) {
  if (!cluster.strongKeys) {
    const question =
      "Enable strong keys? This cannot be undone, and partitions then move only with a majority of their owners.";
    return [
      empty(
        "Strong keys and locks are not enabled. To enable them, run ",
        command("gramme cluster enable strong"),
        ".",
      ),
      may("admin") && h("p", {class: "buttons"}, confirmButton("Enable", question, "enable", enable)),
      outcome("enable"),
    ];
  }
  const troubles = cluster.troubles.filter((trouble) => trouble.reason.startsWith("strong-"));
  return troubles.length === 0
    ? h("p", {class: "quiet"}, "Strong keys are enabled, and every partition has a majority.")
    : h("ul", {class: "reasons", "aria-label": "Problems"}, troubles.map(problem));
}

/** @param {KeyView} view */
export function heldLock(view) {
  const lock = view.lock;
  return (
    lock &&
    h(
      "article",
      {class: "card", "aria-label": "Lock"},
      h(
        "p",
        null,
        "This lock is held",
        lock.owner && [" by ", h("b", null, h("bdi", {class: "loose"}, escaped(lock.owner)))],
      ),
      h("p", {class: "quiet"}, `Fencing token ${lock.token} · expires `, moment(lock.expires), " unless it is renewed"),
      mayIn("write", decoded(bytesOf(view.bucket)) ?? "") &&
        h(
          "p",
          {class: "buttons"},
          confirmButton(
            "Break",
            "Break this lock? Its holder keeps working until its next renewal fails.",
            "write",
            async () => {
              await breakLock(view, lock);
              return "The lock was broken.";
            },
          ),
        ),
    )
  );
}

/** @param {ReplicaDocument} replica */
function describeRecord({record, status, reason}) {
  if (!record) {
    return status + (reason ? `: ${reason}` : "");
  }
  return record.siblings.some((one) => one.tombstone) ? `${record.heldAs} (deleted)` : record.heldAs;
}

/** @param {ExplainDocument | null} found */
export function strongReplicas(found) {
  /** @param {string | null | undefined} text */
  const code = (text) => h("code", null, text ?? "–");
  return (
    found &&
    section(
      "State of each replica",
      table(
        "Replicas",
        ["Node", "Role", "Holds", "Version", "Ballot", "Promise"],
        found.replicas
          .filter((one) => one.role !== "fallback")
          .map((one) => ({
            key: one.node,
            class: one.voting ? "" : "odd",
            cells: [
              nodeName(one.node),
              one.voting === false ? `${one.role}, not voting` : one.role,
              describeRecord(one),
              code(one.record?.version),
              code(one.record?.ballot),
              code(one.promise),
            ],
          })),
      ),
    )
  );
}
