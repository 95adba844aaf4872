/** The page with the audit log and the cluster events of all nodes. */
import {queryNodes} from "./api.js";
import {h} from "./lib/preact.module.js";
import {eventList} from "./overview.js";
import {
  selectField,
  emptyNote,
  field,
  pageHeader,
  nodeLink,
  actionStatus,
  section,
  keepRowsWhileInUse,
  table,
  loadOnVisit,
  note,
  quiet,
  remark,
  looseText,
  memberNames,
  onValue,
} from "./parts.js";
import {appState} from "./state.js";
import {renderTime, renderText} from "./text.js";

const MAX_ROWS = 200;
const REFRESH_MILLIS = 15_000;

let timeRange = "7d";
/** The filter text. */
let filterText = "";
/** The URL segment that the filter came from. */
let filterFromUrl = "";
/** @type {AuditDocument[]} */
let auditEvents = [];
/** Events of the other nodes. @type {(EventDocument & {node: string})[]} */
let peerEvents = [];
/** @type {string[]} */
let unresponsive = [];

/** The time range of the entries currently shown. */
let loadedRange = "";

const AUDIT_TITLE = "Audit log";

/** @param {AuditDocument} event */
const auditEventId = (event) => `${event.node} ${event.at} ${event.what} ${event.outcome}`;

/** Each time range has its own status, so that a slow response is not shown for the next range. */
const statusKey = () => `history ${timeRange}`;

async function load() {
  const requestedRange = timeRange;
  const names = memberNames();
  const [auditResults, eventResults] = await Promise.all([
    queryNodes(`v1/admin/audit?since=${timeRange}`, names),
    queryNodes(
      "v1/admin/events",
      names.filter((name) => name !== appState.cluster?.node),
    ),
  ]);
  if (requestedRange !== timeRange) {
    return;
  }
  /** @type {AuditDocument[]} */
  const fetched = Object.values(auditResults.responses).flatMap((response) => response.events);
  fetched.sort((a, b) => b.at.localeCompare(a.at));
  auditEvents =
    loadedRange === timeRange ? keepRowsWhileInUse(AUDIT_TITLE, auditEvents, fetched, auditEventId) : fetched;
  loadedRange = timeRange;
  peerEvents = Object.entries(eventResults.responses).flatMap(([node, response]) =>
    response.events.map((/** @type {EventDocument} */ event) => ({...event, node})),
  );
  unresponsive = auditResults.unresponsive;
}

/** @param {AuditDocument} event */
function tableRow(event) {
  const bad = event.outcome === "failed" || event.outcome === "refused";
  return {
    key: auditEventId(event),
    cells: [
      renderTime(event.at),
      looseText(event.who),
      h("span", {class: "loose"}, renderText(event.what)),
      h(
        "span",
        {class: bad ? "state bad" : ""},
        event.outcome,
        event.why && h("span", {class: "loose"}, ": ", renderText(event.why)),
      ),
      nodeLink(event.node),
      quiet(event.from),
    ],
  };
}

/** Renders the time range and filter controls. */
function controls() {
  return h(
    "div",
    {class: "row"},
    selectField("Time range", {value: timeRange, onChange: onValue((value) => (timeRange = value))}, [
      ["1d", "1 day"],
      ["2d", "2 days"],
      ["7d", "7 days"],
      ["30d", "30 days"],
    ]),
    field("Filter", {
      key: `only ${filterFromUrl}`,
      type: "search",
      defaultValue: filterText,
      placeholder: "plan, a name, refused…",
      onInput: onValue((value) => (filterText = value)),
    }),
  );
}

/** @param {string[]} path the route, whose first segment is the filter */
export function historyPage([filterSegment = ""]) {
  if (filterSegment !== filterFromUrl) {
    filterFromUrl = filterSegment;
    filterText = decodeURIComponent(filterSegment);
  }
  loadOnVisit(statusKey(), load, REFRESH_MILLIS);
  const localEvents = appState.events.map((event) => ({...event, node: appState.cluster?.node ?? ""}));
  const matchesFilter = (/** @type {string[]} */ ...texts) =>
    texts.join(" ").toLowerCase().includes(filterText.toLowerCase());
  const matchingEvents = [...localEvents, ...peerEvents]
    .filter((event) => matchesFilter(event.node, event.text))
    .sort((a, b) => b.at.localeCompare(a.at));
  const matchingAudit = auditEvents.filter((event) => matchesFilter(event.who, event.what, event.node, event.outcome));
  return [
    pageHeader("History", "The audit log is stored on the nodes' disks. Events are kept until a node restarts."),
    controls(),
    actionStatus(statusKey()),
    unresponsive.length > 0 &&
      remark(`${unresponsive.join(", ")} did not respond, so some audit events may be missing.`),
    section(
      AUDIT_TITLE,
      matchingAudit.length === 0
        ? emptyNote(filterText ? `No change in this period matches “${filterText}”.` : "No changes in this period.")
        : table(
            AUDIT_TITLE,
            ["Time", "Caller", "Action", "Outcome", "Node", "Source"],
            matchingAudit.slice(0, MAX_ROWS).map(tableRow),
          ),
      matchingAudit.length > MAX_ROWS &&
        note(
          `The newest ${MAX_ROWS} of ${matchingAudit.length}. To see all, run `,
          h("code", null, `gramme audit --since ${timeRange}`),
        ),
    ),
    section(
      "Events",
      note(appState.following ? "As seen by each node; new events appear automatically." : "Connecting…"),
      matchingEvents.length === 0
        ? emptyNote(filterText ? `No event matches “${filterText}”.` : "No events yet.")
        : eventList(matchingEvents.slice(0, MAX_ROWS)),
    ),
  ];
}
