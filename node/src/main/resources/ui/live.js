/** The Feed page, which follows the change feed of a bucket. Its address is #/feed/BUCKET//PREFIX. */
import {hasDotSegment, hashOf, parseAddress, queryString} from "./address.js";
import {RequestError, sleep, toRequestError, readStream} from "./api.js";
import {h} from "./lib/preact.module.js";
import {
  buttonRow,
  button,
  emptyNote,
  field,
  form,
  pageHeader,
  keepRowsWhileInUse,
  table,
  nameInputAttributes,
  link,
  quiet,
} from "./parts.js";
import {MAX_ROWS, applyFeedLine, emptyLog} from "./rows.js";
import {redraw} from "./state.js";
import {formatTime, renderName, renderText, percentEncode, formatDuration} from "./text.js";
import {previewList} from "./value.js";

/** @typedef {import("./rows.js").Row} Row */

const RETRY_MILLIS = 2_000;
/** A feed that is further behind is reported as delayed. An idle one is up to 2.5 s behind. */
const DELAY_WARNING_MILLIS = 15_000;

/**
 * @typedef {object} FeedView
 * @property {import("./address.js").Address} address
 * @property {import("./rows.js").FeedLog} log
 * @property {Row[]} visibleRows
 * @property {boolean} paused
 * @property {AbortController | null} connection ends the connection and its retries
 * @property {string} reconnectReason why the page is reconnecting
 * @property {string} failure why the feed has ended
 */

/** The feed of the current address. @type {FeedView | null} */
let currentFeed = null;

/** @param {FeedView} feed @param {AbortSignal} signal */
async function connect(feed, signal) {
  const {address, log} = feed;
  log.page = [];
  // The cursor of a large cluster does not fit in a URL.
  const headers = log.position ? {"Last-Event-ID": log.position.cursor} : undefined;
  await readStream(
    `v1/changes/${address.bucket}${queryString({prefix: address.prefix})}`,
    {headers, signal},
    "\n",
    (lines) => {
      for (const line of lines) {
        const problem = applyFeedLine(log, line, Date.now());
        if (problem) {
          throw toRequestError(problem.status, problem);
        }
      }
      feed.reconnectReason = "";
      redraw();
    },
  );
}

/** @param {FeedView} feed @param {AbortSignal} signal */
async function follow(feed, signal) {
  while (!signal.aborted && !feed.failure) {
    const error = await connect(feed, signal).catch((thrown) => thrown);
    if (signal.aborted) {
      return;
    }
    // After a 401 in the stream, the next request is rejected too, which opens the sign-in form.
    if (
      error instanceof RequestError &&
      error.status >= 400 &&
      error.status < 500 &&
      ![401, 429].includes(error.status)
    ) {
      feed.failure = error.message;
    } else {
      feed.reconnectReason = error instanceof RequestError ? error.message : "the connection was lost";
    }
    redraw();
    await sleep(RETRY_MILLIS);
  }
}

/** Connects or disconnects. A paused or hidden page holds no connection, and later resumes from its cursor. */
function updateConnection() {
  if (currentFeed && (currentFeed.paused || document.hidden)) {
    currentFeed.connection?.abort();
    currentFeed.connection = null;
  } else if (currentFeed && !currentFeed.connection) {
    currentFeed.connection = new AbortController();
    void follow(currentFeed, currentFeed.connection.signal);
  }
  redraw();
}

/** Closes the feed. The next draw of this page starts a new one. */
export function closeFeed() {
  currentFeed?.connection?.abort();
  currentFeed = null;
}

window.addEventListener("hashchange", closeFeed);
document.addEventListener("visibilitychange", updateConnection);

/** @param {FeedView} view @returns {[string, string]} the tone and the text */
function status({failure, paused, reconnectReason, log: {position}}) {
  if (failure) {
    return ["bad", `Stopped: ${failure}`];
  } else if (paused) {
    return ["", "Paused. Resume shows the keys that changed in the meantime."];
  } else if (reconnectReason) {
    return ["warning", `Reconnecting: ${reconnectReason}`];
  } else if (!position) {
    return ["", "Connecting…"];
  }
  const unresponsiveNote = position.silent?.length ? ` No response from ${position.silent.join(", ")}.` : "";
  return position.behindMillis > DELAY_WARNING_MILLIS
    ? ["warning", `Delayed.${unresponsiveNote}`]
    : ["good", `Following.${unresponsiveNote}`];
}

/** @param {FeedView} feed */
function controls(feed) {
  const [colorClass, text] = status(feed);
  const lagMillis = feed.log.position?.behindMillis ?? 0;
  const onClick = () => {
    feed.paused = !feed.paused;
    if (feed.failure) {
      closeFeed();
    }
    updateConnection();
  };
  return buttonRow(
    // One key for all labels, so that the button keeps the focus.
    button(feed.failure ? "Start again" : feed.paused ? "Resume" : "Pause", onClick, {key: "pause"}),
    h("span", {class: `loose state ${colorClass}`, role: "status"}, renderText(text)),
    // Outside the status, which a screen reader announces on every change.
    feed.connection && lagMillis > DELAY_WARNING_MILLIS && quiet(`${formatDuration(lagMillis / 1000)} behind`),
  );
}

/** @param {string} bucket @param {Row} row */
function tableRow(bucket, {id, at, key, sort, reason, siblings, values}) {
  return {
    key: id,
    class: siblings > 1 ? "odd" : "",
    cells: [
      link(hashOf({bucket, key, sort}), renderName(key), sort && [" / ", renderName(sort)]),
      formatTime(at),
      reason || (siblings > 1 ? `${siblings} siblings` : "value"),
      values.length > 0 && previewList(values),
    ],
  };
}

/** @param {import("./address.js").Address} address */
function eventTable(address) {
  if (currentFeed?.address.bucket !== address.bucket || currentFeed.address.prefix !== address.prefix) {
    closeFeed();
    currentFeed = {
      address,
      log: emptyLog(),
      visibleRows: [],
      paused: false,
      connection: null,
      reconnectReason: "",
      failure: "",
    };
    updateConnection();
  }
  currentFeed.visibleRows = keepRowsWhileInUse(
    "Events",
    currentFeed.visibleRows,
    currentFeed.log.rows,
    (row) => row.id,
  );
  return [
    controls(currentFeed),
    currentFeed.visibleRows.length > 0
      ? table(
          "Events",
          ["Key", "Received", "Event", "Value"],
          currentFeed.visibleRows.map((row) => tableRow(address.bucket, row)),
        )
      : emptyNote("No changes yet."),
  ];
}

/** @param {string[]} path */
export function feedPage(path) {
  const address = parseAddress(path);
  return [
    pageHeader("Feed", `The last ${MAX_ROWS} changes of a bucket since you opened it here, newest first.`),
    form(
      "feed",
      async (fields) => {
        location.hash = hashOf({bucket: percentEncode(fields.bucket), prefix: percentEncode(fields.prefix)}, "#/feed");
      },
      {class: "row", key: path.join("/")},
      field("Bucket", {name: "bucket", required: true, ...nameInputAttributes(address.bucket, "")}),
      field("Key prefix", {name: "prefix", ...nameInputAttributes(address.prefix, "all keys")}),
      h("button", {class: "main"}, "Follow"),
    ),
    hasDotSegment(address)
      ? emptyNote("A browser cannot request a bucket named “.” or “..”. Use gramme tail.")
      : address.bucket !== "" && eventTable(address),
  ];
}
