/** The state that all pages share. A change triggers a redraw, at most once per animation frame. */

/**
 * @typedef {object} Shared
 * @property {WhoamiDocument | null} who the access token's name and permissions; null until the node responds
 * @property {string | null} signIn the reason why a sign-in is required, or null
 * @property {ClusterDocument | null} cluster the latest response, which may be stale
 * @property {number} lastResponseAt when it arrived, in milliseconds; 0 before the first
 * @property {{since: number} | null} outage set while this node is not responding
 * @property {RingDocument | null} ring
 * @property {import("./metrics.js").Tick[]} ticks the load of the last hour, oldest first
 * @property {Record<string, import("./metrics.js").Reading>} readings the latest reading of each node
 * @property {Record<string, HintsDocument>} hints by the node that stores them
 * @property {Record<string, TransfersDocument>} transfers by receiving node
 * @property {EventDocument[]} events this node's events, oldest first
 * @property {boolean} following whether the event stream is open
 */

/** @type {Shared} */
export const shared = {
  who: null,
  signIn: null,
  cluster: null,
  lastResponseAt: 0,
  outage: null,
  ring: null,
  ticks: [],
  readings: {},
  hints: {},
  transfers: {},
  events: [],
  following: false,
};

let draw = () => {};
let redrawScheduled = false;

/** @param {() => void} drawer draws the whole page */
export function drawWith(drawer) {
  draw = drawer;
}

/** Schedules a redraw. */
export function redraw() {
  if (!redrawScheduled) {
    redrawScheduled = true;
    requestAnimationFrame(() => {
      redrawScheduled = false;
      draw();
    });
  }
}

/** @param {Partial<Shared>} changes */
export function change(changes) {
  Object.assign(shared, changes);
  redraw();
}

/**
 * Whether the access token has a permission for the whole cluster.
 * @param {"read" | "write" | "admin"} what
 * @returns {boolean}
 */
export function may(what) {
  const who = shared.who;
  return who !== null && who.buckets.length === 0 && allows(who, what);
}

/**
 * Whether the access token has a permission for a bucket.
 * @param {"read" | "write" | "admin"} what
 * @param {string} bucket
 * @returns {boolean}
 */
export function mayIn(what, bucket) {
  const who = shared.who;
  return who !== null && (who.buckets.length === 0 || who.buckets.includes(bucket)) && allows(who, what);
}

/**
 * @param {WhoamiDocument} who
 * @param {"read" | "write" | "admin"} what
 */
function allows(who, what) {
  return who.allow.includes(what) || (what === "read" && who.allow.includes("admin"));
}

/** This node's name. */
export function here() {
  return shared.cluster?.node ?? "this node";
}
