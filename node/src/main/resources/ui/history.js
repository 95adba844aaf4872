/** The page with the audit log and the cluster events of all nodes. */
import {everywhere} from "./api.js";
import {h} from "./lib/preact.module.js";
import {eventList} from "./overview.js";
import {choice, empty, field, head, members, nodeName, outcome, section, steady, table, visit} from "./parts.js";
import {redraw, shared} from "./state.js";
import {moment, open} from "./text.js";

const MOST = 200;
const OFTEN = 15_000;

let since = "7d";
/** The filter text. */
let wanted = "";
/** The URL segment that the filter came from. */
let asked = "";
/** @type {AuditDocument[]} */
let audit = [];
/** Events of the other nodes. @type {(EventDocument & {node: string})[]} */
let events = [];
/** @type {string[]} */
let silent = [];

/** The time range of the entries currently shown. */
let shown = "";

const CHANGES = "Audit log";

/** @param {AuditDocument} event */
const named = (event) => `${event.node} ${event.at} ${event.what} ${event.outcome}`;

/** Each time range has its own status, so that a slow response is not shown for the next range. */
const place = () => `history ${since}`;

async function load() {
  const reach = since;
  const names = members().map((member) => member.name);
  const [changes, happened] = await Promise.all([
    everywhere(`v1/admin/audit?since=${since}`, names, (answer) => answer.json()),
    everywhere(
      "v1/admin/events",
      names.filter((name) => name !== shared.cluster?.node),
      (answer) => answer.json(),
    ),
  ]);
  if (reach !== since) {
    return;
  }
  /** @type {AuditDocument[]} */
  const found = Object.values(changes.answers).flatMap((answer) => answer.events);
  found.sort((a, b) => b.at.localeCompare(a.at));
  audit = shown === since ? steady(CHANGES, audit, found, named) : found;
  shown = since;
  events = Object.entries(happened.answers).flatMap(([node, answer]) =>
    answer.events.map((/** @type {EventDocument} */ event) => ({...event, node})),
  );
  silent = changes.silent;
}

/** @param {AuditDocument} event */
function row(event) {
  const bad = event.outcome === "failed" || event.outcome === "refused";
  return {
    key: named(event),
    cells: [
      moment(event.at),
      h("bdi", {class: "loose"}, open(event.who)),
      h("span", {class: "loose"}, open(event.what)),
      h(
        "span",
        {class: bad ? "state bad" : ""},
        event.outcome,
        event.why && h("span", {class: "loose"}, ": ", open(event.why)),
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
      key: `only ${asked}`,
      type: "search",
      defaultValue: wanted,
      placeholder: "plan, a name, refused…",
      onInput: (/** @type {any} */ event) => {
        wanted = event.currentTarget.value;
        redraw();
      },
    }),
  );
}

/** @param {string[]} path the route, whose first segment is the filter */
export function history([only = ""]) {
  if (only !== asked) {
    asked = only;
    wanted = decodeURIComponent(only);
  }
  visit(place(), load, OFTEN);
  const own = shared.events.map((event) => ({...event, node: shared.cluster?.node ?? ""}));
  const fits = (/** @type {string[]} */ ...texts) => texts.join(" ").toLowerCase().includes(wanted.toLowerCase());
  const all = [...own, ...events].filter((one) => fits(one.node, one.text)).sort((a, b) => b.at.localeCompare(a.at));
  const changes = audit.filter((one) => fits(one.who, one.what, one.node, one.outcome));
  return [
    head("History", "The audit log is stored on the nodes' disks. Events are kept until a node restarts."),
    controls(),
    outcome(place()),
    silent.length > 0 &&
      h("p", {class: "remark"}, `${silent.join(", ")} did not respond, so some audit events may be missing.`),
    section(
      CHANGES,
      changes.length === 0
        ? empty(wanted ? `No change in this period matches “${wanted}”.` : "No changes in this period.")
        : table(CHANGES, ["Time", "Caller", "Action", "Outcome", "Node", "Source"], changes.slice(0, MOST).map(row)),
      changes.length > MOST &&
        h(
          "p",
          {class: "quiet"},
          `The newest ${MOST} of ${changes.length}. To see all, run `,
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
        ? empty(wanted ? `No event matches “${wanted}”.` : "No events yet.")
        : eventList(all.slice(0, MOST)),
    ),
  ];
}
