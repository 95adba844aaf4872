/** The Feed page, which follows the change feed of a bucket. Its address is #/feed/BUCKET//PREFIX. */
import {hasDots, hashOf, parse, query} from "./address.js";
import {ApiError, pause, errorOf, stream} from "./api.js";
import {h} from "./lib/preact.module.js";
import {button, empty, field, form, head, stableRows, table, nameInput} from "./parts.js";
import {MAX_ROWS, apply, emptyLog} from "./rows.js";
import {redraw} from "./state.js";
import {bytes, clock, name, escaped, segment, span} from "./text.js";

/** @typedef {import("./rows.js").Row} Row */

const RETRY = 2_000;
/** A feed that is further behind is reported as delayed. An idle one is up to 2.5 s behind. */
const MAX_LAG_MILLIS = 15_000;

/**
 * @typedef {object} View
 * @property {import("./address.js").Address} address
 * @property {import("./rows.js").Log} log
 * @property {Row[]} shown
 * @property {boolean} paused
 * @property {AbortController | null} following ends the connection and its retries
 * @property {string} reconnectReason why the page is reconnecting
 * @property {string} failure why the feed has ended
 */

/** The feed of the current address. @type {View | null} */
let view = null;

/** @param {View} feed @param {AbortSignal} signal */
async function connect(feed, signal) {
  const {address, log} = feed;
  log.page = [];
  // The cursor of a large cluster does not fit in a URL.
  const headers = log.position ? {"Last-Event-ID": log.position.cursor} : undefined;
  await stream(`v1/changes/${address.bucket}${query({prefix: address.prefix})}`, {headers, signal}, "\n", (lines) => {
    for (const line of lines) {
      const problem = apply(log, line, Date.now());
      if (problem) {
        throw errorOf(problem.status, problem);
      }
    }
    feed.reconnectReason = "";
    redraw();
  });
}

/** @param {View} feed @param {AbortSignal} signal */
async function follow(feed, signal) {
  while (!signal.aborted && !feed.failure) {
    const error = await connect(feed, signal).catch((thrown) => thrown);
    if (signal.aborted) {
      return;
    }
    // After a 401 in the stream, the next request is rejected too, which opens the sign-in form.
    if (error instanceof ApiError && error.status >= 400 && error.status < 500 && ![401, 429].includes(error.status)) {
      feed.failure = error.message;
    } else {
      feed.reconnectReason = error instanceof ApiError ? error.message : "the connection was lost";
    }
    redraw();
    await pause(RETRY);
  }
}

/** Connects or disconnects. A paused or hidden page holds no connection, and later resumes from its cursor. */
function updateConnection() {
  if (view && (view.paused || document.hidden)) {
    view.following?.abort();
    view.following = null;
  } else if (view && !view.following) {
    view.following = new AbortController();
    void follow(view, view.following.signal);
  }
  redraw();
}

/** Closes the feed. The next draw of this page starts a new one. */
export function closeFeed() {
  view?.following?.abort();
  view = null;
}

window.addEventListener("hashchange", closeFeed);
document.addEventListener("visibilitychange", updateConnection);

/** @param {View} view @returns {[string, string]} the tone and the text */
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
  const silent = position.silent?.length ? ` No response from ${position.silent.join(", ")}.` : "";
  return position.behindMillis > MAX_LAG_MILLIS ? ["warning", `Delayed.${silent}`] : ["good", `Following.${silent}`];
}

/** @param {View} feed */
function controls(feed) {
  const [tone, text] = status(feed);
  const behind = feed.log.position?.behindMillis ?? 0;
  const onClick = () => {
    feed.paused = !feed.paused;
    if (feed.failure) {
      closeFeed();
    }
    updateConnection();
  };
  return h(
    "p",
    {class: "buttons"},
    // One key for all labels, so that the button keeps the focus.
    button(feed.failure ? "Start again" : feed.paused ? "Resume" : "Pause", onClick, {key: "pause"}),
    h("span", {class: `loose state ${tone}`, role: "status"}, escaped(text)),
    // Outside the status, which a screen reader announces on every change.
    feed.following && behind > MAX_LAG_MILLIS && h("span", {class: "quiet"}, `${span(behind / 1000)} behind`),
  );
}

/** @param {string} bucket @param {Row} row */
function tableRow(bucket, {id, at, key, sort, reason, siblings, values}) {
  return {
    key: id,
    class: siblings > 1 ? "odd" : "",
    cells: [
      h("a", {href: hashOf({bucket, key, sort})}, name(key), sort && [" / ", name(sort)]),
      clock(at),
      reason || (siblings > 1 ? `${siblings} siblings` : "value"),
      values.length > 0 &&
        h(
          "ul",
          null,
          values.map(({text, size}) =>
            h("li", text ? null : {class: "quiet"}, text ? h("bdi", {class: "name"}, escaped(text)) : bytes(size)),
          ),
        ),
    ],
  };
}

/** @param {import("./address.js").Address} address */
function events(address) {
  if (view?.address.bucket !== address.bucket || view.address.prefix !== address.prefix) {
    closeFeed();
    view = {address, log: emptyLog(), shown: [], paused: false, following: null, reconnectReason: "", failure: ""};
    updateConnection();
  }
  view.shown = stableRows("Events", view.shown, view.log.rows, (row) => row.id);
  return [
    controls(view),
    view.shown.length > 0
      ? table(
          "Events",
          ["Key", "Received", "Event", "Value"],
          view.shown.map((row) => tableRow(address.bucket, row)),
        )
      : empty("No changes yet."),
  ];
}

/** @param {string[]} path */
export function live(path) {
  const address = parse(path);
  return [
    head("Feed", `The last ${MAX_ROWS} changes of a bucket since you opened it here, newest first.`),
    form(
      "feed",
      async (fields) => {
        location.hash = hashOf({bucket: segment(fields.bucket), prefix: segment(fields.prefix)}, "#/feed");
      },
      {class: "row", key: path.join("/")},
      field("Bucket", {name: "bucket", required: true, ...nameInput(address.bucket, "")}),
      field("Key prefix", {name: "prefix", ...nameInput(address.prefix, "all keys")}),
      h("button", {class: "main"}, "Follow"),
    ),
    hasDots(address)
      ? empty("A browser cannot request a bucket named “.” or “..”. Use gramme tail.")
      : address.bucket !== "" && events(address),
  ];
}
