/** The page with the audit log and the cluster events of all nodes. */
import {queryNodes} from "./api.js";
import {h} from "./lib/preact.module.js";
import {eventList} from "./overview.js";
import {choice, empty, field, head, members, nodeName, outcome, section, stableRows, table, visit} from "./parts.js";
import {redraw, shared} from "./state.js";
import {moment, escaped} from "./text.js";

const MAX_ROWS = 200;
const REFRESH_MILLIS = 15_000;

let since = "7d";
/** The filter text. */
let filter = "";
/** The URL segment that the filter came from. */
let filterFromUrl = "";
/** @type {AuditDocument[]} */
let audit = [];
/** Events of the other nodes. @type {(EventDocument & {node: string})[]} */
let events = [];
/** @type {string[]} */
let silent = [];

/** The time range of the entries currently shown. */
let shownRange = "";

const AUDIT_TITLE = "Audit log";

/** @param {AuditDocument} event */
const auditEventId = (event) => `${event.node} ${event.at} ${event.what} ${event.outcome}`;

/** Each time range has its own status, so that a slow response is not shown for the next range. */
const place = () => `history ${since}`;

async function load() {
  const range = since;
  const names = members().map((member) => member.name);
  const [changes, eventResults] = await Promise.all([
    queryNodes(`v1/admin/audit?since=${since}`, names, (answer) => answer.json()),
    queryNodes(
      "v1/admin/events",
      names.filter((name) => name !== shared.cluster?.node),
      (answer) => answer.json(),
    ),
  ]);
  if (range !== since) {
    return;
  }
  /** @type {AuditDocument[]} */
  const found = Object.values(changes.answers).flatMap((answer) => answer.events);
  found.sort((a, b) => b.at.localeCompare(a.at));
  audit = shownRange === since ? stableRows(AUDIT_TITLE, audit, found, auditEventId) : found;
  shownRange = since;
  events = Object.entries(eventResults.answers).flatMap(([node, answer]) =>
    answer.events.map((/** @type {EventDocument} */ event) => ({...event, node})),
  );
  silent = changes.silent;
}

/** @param {AuditDocument} event */
function row(event) {
  const bad = event.outcome === "failed" || event.outcome === "refused";
  return {
    key: auditEventId(event),
    cells: [
      moment(event.at),
      h("bdi", {class: "loose"}, escaped(event.who)),
      h("span", {class: "loose"}, escaped(event.what)),
      h(
        "span",
        {class: bad ? "state bad" : ""},
        event.outcome,
        event.why && h("span", {class: "loose"}, ": ", escaped(event.why)),
      ),
      nodeName(event.node),
      h("span", {class: "quiet"}, event.from),
    ],
  };
}

/** Renders the time range and filter controls. */
function controls() {
  return h(
    "div",
    {class: "row"},
    choice(
      "Time range",
      {
        value: since,
        onChange: (/** @type {any} */ event) => {
          since = event.currentTarget.value;
          redraw();
        },
      },
      [
        ["1d", "1 day"],
        ["2d", "2 days"],
        ["7d", "7 days"],
        ["30d", "30 days"],
      ],
    ),
    field("Filter", {
      key: `only ${filterFromUrl}`,
      type: "search",
      defaultValue: filter,
      placeholder: "plan, a name, refused…",
      onInput: (/** @type {any} */ event) => {
        filter = event.currentTarget.value;
        redraw();
      },
    }),
  );
}

/** @param {string[]} path the route, whose first segment is the filter */
export function history([only = ""]) {
  if (only !== filterFromUrl) {
    filterFromUrl = only;
    filter = decodeURIComponent(only);
  }
  visit(place(), load, REFRESH_MILLIS);
  const own = shared.events.map((event) => ({...event, node: shared.cluster?.node ?? ""}));
  const matchesFilter = (/** @type {string[]} */ ...texts) =>
    texts.join(" ").toLowerCase().includes(filter.toLowerCase());
  const all = [...own, ...events]
    .filter((one) => matchesFilter(one.node, one.text))
    .sort((a, b) => b.at.localeCompare(a.at));
  const changes = audit.filter((one) => matchesFilter(one.who, one.what, one.node, one.outcome));
  return [
    head("History", "The audit log is stored on the nodes' disks. Events are kept until a node restarts."),
    controls(),
    outcome(place()),
    silent.length > 0 &&
      h("p", {class: "remark"}, `${silent.join(", ")} did not respond, so some audit events may be missing.`),
    section(
      AUDIT_TITLE,
      changes.length === 0
        ? empty(filter ? `No change in this period matches “${filter}”.` : "No changes in this period.")
        : table(
            AUDIT_TITLE,
            ["Time", "Caller", "Action", "Outcome", "Node", "Source"],
            changes.slice(0, MAX_ROWS).map(row),
          ),
      changes.length > MAX_ROWS &&
        h(
          "p",
          {class: "quiet"},
          `The newest ${MAX_ROWS} of ${changes.length}. To see all, run `,
          h("code", null, `gramme audit --since ${since}`),
        ),
    ),
    section(
      "Events",
      h(
        "p",
        {class: "quiet"},
        shared.following ? "As seen by each node; new events appear automatically." : "Connecting…",
      ),
      all.length === 0
        ? empty(filter ? `No event matches “${filter}”.` : "No events yet.")
        : eventList(all.slice(0, MAX_ROWS)),
    ),
  ];
}
