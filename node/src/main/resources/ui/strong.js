/** The parts of the keys page that only strong keys have: their availability, locks, and the replicas' votes. */
import {h} from "./lib/preact.module.js";
import {fetchJson} from "./api.js";
import {problemItem} from "./overview.js";
import {
  buttonRow,
  commandText,
  emptyNote,
  nodeLink,
  actionStatus,
  confirmButton,
  section,
  table,
  note,
  looseText,
} from "./parts.js";
import {updateState, hasPermission} from "./state.js";
import {breakLock} from "./stored.js";
import {renderTime} from "./text.js";

/** @typedef {import("./stored.js").KeyView} KeyView */

async function enable() {
  await fetchJson("v1/admin/cluster/strong", {method: "POST", timeoutMillis: 70_000});
  updateState({cluster: await fetchJson("v1/admin/cluster")});
}

/** Renders whether strong keys are enabled, and the problems that affect them. @param {ClusterDocument} cluster */
export function strongKeyStatus(cluster) {
  if (!cluster.strongKeys) {
    const question =
      "Enable strong keys? This cannot be undone, and partitions then move only with a majority of their owners.";
    return [
      emptyNote(
        "Strong keys and locks are not enabled. To enable them, run ",
        commandText("gramme cluster enable strong"),
        ".",
      ),
      hasPermission("admin") && buttonRow(confirmButton("Enable", question, "enable", enable)),
      actionStatus("enable"),
    ];
  }
  const problems = cluster.troubles.filter((trouble) => trouble.reason.startsWith("strong-"));
  return problems.length === 0
    ? note("Strong keys are enabled, and every partition has a majority.")
    : h("ul", {class: "reasons", "aria-label": "Problems"}, problems.map(problemItem));
}

/** @param {KeyView} view */
export function lockCard(view) {
  const lock = view.lock;
  return (
    lock &&
    h(
      "article",
      {class: "card", "aria-label": "Lock"},
      h("p", null, "This lock is held", lock.owner && [" by ", h("b", null, looseText(lock.owner))]),
      note(`Fencing token ${lock.token} · expires `, renderTime(lock.expires), " unless it is renewed"),
      hasPermission("write", view.bucket) &&
        buttonRow(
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
  return record.siblings.some((sibling) => sibling.tombstone) ? `${record.heldAs} (deleted)` : record.heldAs;
}

/** @param {ExplainDocument | null} explanation */
export function strongReplicaSection(explanation) {
  /** @param {string | null | undefined} text */
  const code = (text) => h("code", null, text ?? "–");
  return (
    explanation &&
    section(
      "State of each replica",
      table(
        "Replicas",
        ["Node", "Role", "Holds", "Version", "Ballot", "Promise"],
        explanation.replicas
          .filter((replica) => replica.role !== "fallback")
          .map((replica) => ({
            key: replica.node,
            class: replica.voting ? "" : "odd",
            cells: [
              nodeLink(replica.node),
              replica.voting === false ? `${replica.role}, not voting` : replica.role,
              describeRecord(replica),
              code(replica.record?.version),
              code(replica.record?.ballot),
              code(replica.promise),
            ],
          })),
      ),
    )
  );
}
