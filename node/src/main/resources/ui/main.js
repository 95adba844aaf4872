/** The application shell: routing, the health indicator and sign-in. */
import {storeToken, accessToken} from "./api.js";
import {bucketsPage} from "./buckets.js";
import {changesPage} from "./changes.js";
import {startPolling} from "./feed.js";
import {historyPage} from "./history.js";
import {indexesPage} from "./indexes.js";
import {keysPage} from "./keys.js";
import {h, render} from "./lib/preact.module.js";
import {closeFeed, feedPage} from "./live.js";
import {nodesPage} from "./nodes.js";
import {overviewPage} from "./overview.js";
import {button, emptyNote, field, form, pageHeader, actionStatus, resetPageState, link, quiet} from "./parts.js";
import {requestsPage} from "./requests.js";
import {ringPage} from "./ring.js";
import {allows, updateState, setRenderer, redraw, appState} from "./state.js";
import {describeHealth} from "./summary.js";
import {formatTime} from "./text.js";
import {tokensPage} from "./tokens.js";

/**
 * @typedef {object} Page
 * @property {string} path
 * @property {string} title
 * @property {(path: string[]) => preact.ComponentChildren} render
 * @property {boolean} [clusterWide] whether it requires a cluster-wide access token
 */

/** @type {Page[]} */
const PAGES = [
  {path: "", title: "Overview", render: overviewPage, clusterWide: true},
  {path: "nodes", title: "Nodes", render: nodesPage, clusterWide: true},
  {path: "requests", title: "Requests", render: requestsPage, clusterWide: true},
  {path: "ring", title: "Ring", render: ringPage, clusterWide: true},
  {path: "keys", title: "Keys", render: keysPage},
  {path: "strong", title: "Strong keys", render: (path) => keysPage(path, true)},
  {path: "indexes", title: "Indexes", render: indexesPage},
  {path: "feed", title: "Feed", render: feedPage},
  {path: "buckets", title: "Buckets", render: bucketsPage},
  {path: "changes", title: "Ring changes", render: changesPage, clusterWide: true},
  {path: "history", title: "History", render: historyPage, clusterWide: true},
  {path: "tokens", title: "Tokens", render: tokensPage, clusterWide: true},
];

/** Returns the URL segments after #/, undecoded because keys may be binary. */
function routeSegments() {
  return location.hash.replace(/^#?\/?/u, "").split("/");
}

/** Whether the token is restricted to some buckets. */
const isBucketScoped = () => (appState.identity?.buckets.length ?? 0) > 0;

/** @param {Page} activePage */
function menu(activePage) {
  const pages = PAGES.filter((page) => !page.clusterWide || !isBucketScoped());
  return h(
    "nav",
    {"aria-label": "Pages"},
    pages.map((page) =>
      h(
        "a",
        {key: page.path, href: `#/${page.path}`, "aria-current": page === activePage ? "page" : undefined},
        page.title,
      ),
    ),
  );
}

function healthIndicator() {
  const {cluster, outage} = appState;
  if (outage) {
    return h("a", {class: "health stale", href: "#/"}, "No response");
  }
  if (!cluster) {
    return null;
  }
  const {color, label} = describeHealth(cluster);
  return h("a", {class: `health ${color}`, href: "#/"}, label);
}

function identityLabel() {
  const identity = appState.identity;
  if (!identity) {
    return null;
  }
  if (identity.open) {
    return h("span", {class: "who quiet"}, "No tokens: authentication is off");
  }
  const missing = /** @type {const} */ (["read", "write", "admin"]).filter((needed) => !allows(identity, needed));
  const limits = [
    missing.length > 0 &&
      `may not ${missing.map((permission) => (permission === "admin" ? "administer" : permission)).join(" or ")}`,
    identity.buckets.length > 0 && `only ${identity.buckets.join(", ")}`,
  ]
    .filter(Boolean)
    .join("; ");
  return h(
    "span",
    {class: "who"},
    h("bdi", null, identity.name),
    limits && quiet(` ${limits}`),
    " ",
    accessToken() && button("Sign out", () => switchToken(""), {class: "plain"}),
  );
}

/**
 * Switches to another token and reloads, so that no data fetched with the old one remains.
 * @param {string} token the new token, or an empty string to sign out
 */
function switchToken(token) {
  storeToken(token);
  location.reload();
}

/** Renders a banner with the age of the data while the node is not responding. */
function outageBanner() {
  const {outage, cluster, lastResponseAt} = appState;
  if (!outage) {
    return null;
  }
  const others = (cluster?.members ?? []).filter((member) => member.name !== cluster?.node && member.state === "alive");
  return h(
    "div",
    {class: "banner", role: "alert"},
    h("b", null, `${cluster?.node ?? "This node"} has not responded since ${formatTime(outage.since)}. `),
    lastResponseAt > 0 ? `The data shown is from ${formatTime(lastResponseAt)}. ` : "",
    "This page retries automatically.",
    others.length > 0 && [
      " The console is also available on ",
      others.map((member, i) => [i > 0 && ", ", link(`${location.protocol}//${member.admin}/ui/`, member.name)]),
    ],
  );
}

/** @param {string} reason */
function signInPage(reason) {
  return h(
    "main",
    {id: "page", class: "narrow"},
    pageHeader(
      "Sign in",
      accessToken() ? `The token was rejected: ${reason}.` : "This cluster requires an access token.",
    ),
    form(
      "sign-in",
      async (fields) => {
        const enteredToken = fields.token.trim();
        if (!/^[!-~]+$/u.test(enteredToken)) {
          throw new Error("this is not a valid token: it contains spaces or invalid characters");
        }
        switchToken(enteredToken);
      },
      {class: "card"},
      field(
        "Token",
        {name: "token", type: "password", required: true, autofocus: true},
        "Stored only in this tab, until you close it.",
      ),
      h("button", {class: "main"}, "Sign in"),
      actionStatus("sign-in"),
    ),
    emptyNote(
      "No token? A cluster administrator can create one: ",
      h("code", null, "gramme token create me --allow read"),
    ),
  );
}

function currentPage() {
  const path = routeSegments();
  const requested = PAGES.find((page) => page.path === path[0]) ?? PAGES[0];
  return requested.clusterWide && isBucketScoped() ? (PAGES.find((page) => !page.clusterWide) ?? requested) : requested;
}

function app() {
  const activePage = currentPage();
  // Show problems in the title too, so they are visible while the tab is in the background.
  const alarm = appState.outage || appState.cluster?.healthy === false || appState.cluster?.troubles.length ? "▲ " : "";
  document.title = `${alarm}${activePage.title} · ${appState.cluster?.clusterName ?? "Gramme"}`;
  if (appState.signIn !== null) {
    closeFeed();
    return signInPage(appState.signIn);
  }
  const ready = appState.identity && (appState.cluster || isBucketScoped());
  return [
    h("a", {class: "skip", href: "#page", onClick: skipToContent}, "Skip to the page"),
    h(
      "div",
      {class: "bar"},
      h(
        "a",
        {class: "brand", href: "#/"},
        h("img", {src: "icon.svg", alt: "", width: 22, height: 22}),
        appState.cluster?.clusterName ?? "Gramme",
      ),
      healthIndicator(),
      identityLabel(),
    ),
    menu(activePage),
    h(
      "main",
      {id: "page", key: activePage.path},
      ready ? activePage.render(routeSegments().slice(1)) : emptyNote(appState.outage ? "" : "Loading…"),
    ),
    // The banner is below the page and always visible, so it does not shift content when it appears.
    outageBanner(),
  ];
}

/** @param {Event} event */
function skipToContent(event) {
  event.preventDefault();
  document.querySelector("h1")?.focus();
}

function onRoute() {
  resetPageState();
  redraw();
  // Focus the heading, so that screen readers and the Tab key continue from there.
  requestAnimationFrame(() => requestAnimationFrame(() => document.querySelector("h1")?.focus()));
}

setRenderer(() => render(h("div", {class: "app"}, app()), document.body));
window.addEventListener("hashchange", onRoute);
updateState({});
startPolling();
