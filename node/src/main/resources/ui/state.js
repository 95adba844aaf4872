/** The state that all pages share. A change triggers a redraw, at most once per animation frame. */
import {percentEncode} from "./text.js";

/**
 * @typedef {object} AppState
 * @property {WhoamiDocument | null} identity the access token's name and permissions; null until the node responds
 * @property {string | null} signIn the reason why a sign-in is required, or null
 * @property {ClusterDocument | null} cluster the latest response, which may be stale
 * @property {number} lastResponseAt when it arrived, in milliseconds; 0 before the first
 * @property {{since: number} | null} outage set while this node is not responding
 * @property {RingDocument | null} ring
 * @property {import("./metrics.js").Sample[]} samples the load of the last hour, oldest first
 * @property {Record<string, import("./metrics.js").Scrape>} scrapes the latest scrape of each node
 * @property {Record<string, HintsDocument>} hints by the node that stores them
 * @property {Record<string, TransfersDocument>} transfers by receiving node
 * @property {EventDocument[]} events this node's events, oldest first
 * @property {boolean} following whether the event stream is open
 */

/** @type {AppState} */
export const appState = {
  identity: null,
  signIn: null,
  cluster: null,
  lastResponseAt: 0,
  outage: null,
  ring: null,
  samples: [],
  scrapes: {},
  hints: {},
  transfers: {},
  events: [],
  following: false,
};

let render = () => {};
let redrawScheduled = false;

/** @param {() => void} renderer draws the whole page */
export function setRenderer(renderer) {
  render = renderer;
}

/** Schedules a redraw. */
export function redraw() {
  if (!redrawScheduled) {
    redrawScheduled = true;
    requestAnimationFrame(() => {
      redrawScheduled = false;
      render();
    });
  }
}

/** @param {Partial<AppState>} changes */
export function updateState(changes) {
  Object.assign(appState, changes);
  redraw();
}

/** @typedef {WhoamiDocument["allow"][number]} Permission */

/** @param {WhoamiDocument} identity @param {Permission} permission */
export const allows = ({allow}, permission) =>
  allow.includes(permission) || (permission === "read" && allow.includes("admin"));

/**
 * Whether the access token has a permission.
 * @param {Permission} permission
 * @param {string} [bucket] percent-encoded; by default, the whole cluster
 */
export function hasPermission(permission, bucket) {
  const {identity} = appState;
  const inScope = identity?.buckets.length === 0 || identity?.buckets.some((name) => percentEncode(name) === bucket);
  return identity !== null && inScope === true && allows(identity, permission);
}

/** This node's name. */
export function localNodeName() {
  return appState.cluster?.node ?? "this node";
}
