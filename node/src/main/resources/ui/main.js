/** The application shell: routing, the health indicator and sign-in. */
import {keepToken, token} from "./api.js";
import {buckets} from "./buckets.js";
import {changes} from "./changes.js";
import {start} from "./feed.js";
import {history} from "./history.js";
import {keys} from "./keys.js";
import {h, render} from "./lib/preact.module.js";
import {closeFeed, live} from "./live.js";
import {nodes} from "./nodes.js";
import {overview} from "./overview.js";
import {empty, field, form, head, outcome, resetPageState} from "./parts.js";
import {requests} from "./requests.js";
import {ring} from "./ring.js";
import {change, drawWith, redraw, shared} from "./state.js";
import {clock} from "./text.js";
import {tokens} from "./tokens.js";

/**
 * @typedef {object} Page
 * @property {string} path
 * @property {string} title
 * @property {(path: string[]) => preact.ComponentChildren} draw
 * @property {boolean} [clusterWide] whether it requires a cluster-wide access token
 */

/** @type {Page[]} */
const PAGES = [
  {path: "", title: "Overview", draw: overview, clusterWide: true},
  {path: "nodes", title: "Nodes", draw: nodes, clusterWide: true},
  {path: "requests", title: "Requests", draw: requests, clusterWide: true},
  {path: "ring", title: "Ring", draw: ring, clusterWide: true},
  {path: "keys", title: "Keys", draw: keys},
  {path: "strong", title: "Strong keys", draw: (path) => keys(path, true)},
  {path: "feed", title: "Feed", draw: live},
  {path: "buckets", title: "Buckets", draw: buckets},
  {path: "changes", title: "Changes", draw: changes, clusterWide: true},
  {path: "history", title: "History", draw: history, clusterWide: true},
  {path: "tokens", title: "Tokens", draw: tokens, clusterWide: true},
];

/** Returns the URL segments after #/, undecoded because keys may be binary. */
function route() {
  return location.hash.replace(/^#?\/?/u, "").split("/");
}

/** Whether the token is restricted to some buckets. */
const isBucketScoped = () => (shared.who?.buckets.length ?? 0) > 0;

/** @param {Page} active */
function menu(active) {
  const pages = PAGES.filter((page) => !page.clusterWide || !isBucketScoped());
  return h(
    "nav",
    {"aria-label": "Pages"},
    pages.map((page) =>
      h(
        "a",
        {key: page.path, href: `#/${page.path}`, "aria-current": page === active ? "page" : undefined},
        page.title,
      ),
    ),
  );
}

function health() {
  const {cluster, outage} = shared;
  if (outage) {
    return h("a", {class: "health stale", href: "#/"}, "No response");
  }
  if (!cluster) {
    return null;
  }
  const [tone, text] = cluster.healthy
    ? ["good", "Healthy"]
    : cluster.partitions.withoutQuorum > 0
      ? ["bad", "No quorum for some keys"]
      : ["warning", "Degraded"];
  return h("a", {class: `health ${tone}`, href: "#/"}, text);
}

function identity() {
  const who = shared.who;
  if (!who) {
    return null;
  }
  if (who.open) {
    return h("span", {class: "who quiet"}, "No tokens: authentication is off");
  }
  const missing = /** @type {("read" | "write" | "admin")[]} */ (["read", "write", "admin"]).filter(
    (what) => !who.allow.includes(what) && !(what === "read" && who.allow.includes("admin")),
  );
  const limits = [
    missing.length > 0 && `may not ${missing.map((what) => (what === "admin" ? "administer" : what)).join(" or ")}`,
    who.buckets.length > 0 && `only ${who.buckets.join(", ")}`,
  ]
    .filter(Boolean)
    .join("; ");
  return h(
    "span",
    {class: "who"},
    h("bdi", null, who.name),
    limits && h("span", {class: "quiet"}, ` ${limits}`),
    " ",
    token() && h("button", {type: "button", class: "plain", onClick: () => switchToken("")}, "Sign out"),
  );
}

/**
 * Switches to another token and reloads, so that no data fetched with the old one remains.
 * @param {string} token the new token, or an empty string to sign out
 */
function switchToken(token) {
  keepToken(token);
  location.reload();
}

/** Renders a banner with the age of the data while the node is not responding. */
function outageBanner() {
  const {outage, cluster, lastResponseAt} = shared;
  if (!outage) {
    return null;
  }
  const others = (cluster?.members ?? []).filter((member) => member.name !== cluster?.node && member.state === "alive");
  return h(
    "div",
    {class: "banner", role: "alert"},
    h("b", null, `${cluster?.node ?? "This node"} has not responded since ${clock(outage.since)}. `),
    lastResponseAt > 0 ? `The data shown is from ${clock(lastResponseAt)}. ` : "",
    "This page retries automatically.",
    others.length > 0 && [
      " The console is also available on ",
      others.map((member, i) => [
        i > 0 && ", ",
        h("a", {href: `${location.protocol}//${member.admin}/ui/`}, member.name),
      ]),
    ],
  );
}

/** @param {string} reason */
function signIn(reason) {
  return h(
    "main",
    {id: "page", class: "narrow"},
    head("Sign in", token() ? `The token was rejected: ${reason}.` : "This cluster requires an access token."),
    form(
      "sign-in",
      async (fields) => {
        const given = fields.token.trim();
        if (!/^[!-~]+$/u.test(given)) {
          throw new Error("this is not a valid token: it contains spaces or invalid characters");
        }
        switchToken(given);
      },
      {class: "card"},
      field(
        "Token",
        {name: "token", type: "password", required: true, autofocus: true},
        "Stored only in this tab, until you close it.",
      ),
      h("button", {class: "main"}, "Sign in"),
      outcome("sign-in"),
    ),
    empty("No token? A cluster administrator can create one: ", h("code", null, "gramme token create me --allow read")),
  );
}

function page() {
  const path = route();
  const wanted = PAGES.find((one) => one.path === path[0]) ?? PAGES[0];
  return wanted.clusterWide && isBucketScoped() ? (PAGES.find((one) => !one.clusterWide) ?? wanted) : wanted;
}

function app() {
  const active = page();
  // Show problems in the title too, so they are visible while the tab is in the background.
  const alarm = shared.outage || shared.cluster?.healthy === false ? "▲ " : "";
  document.title = `${alarm}${active.title} · ${shared.cluster?.clusterName ?? "Gramme"}`;
  if (shared.signIn !== null) {
    closeFeed();
    return signIn(shared.signIn);
  }
  const ready = shared.who && (shared.cluster || isBucketScoped());
  return [
    h("a", {class: "skip", href: "#page", onClick: skip}, "Skip to the page"),
    h(
      "div",
      {class: "bar"},
      h(
        "a",
        {class: "brand", href: "#/"},
        h("img", {src: "icon.svg", alt: "", width: 22, height: 22}),
        shared.cluster?.clusterName ?? "Gramme",
      ),
      health(),
      identity(),
    ),
    menu(active),
    h(
      "main",
      {id: "page", key: active.path},
      ready ? active.draw(route().slice(1)) : empty(shared.outage ? "" : "Loading…"),
    ),
    // The banner is below the page and always visible, so it does not shift content when it appears.
    outageBanner(),
  ];
}

/** @param {Event} event */
function skip(event) {
  event.preventDefault();
  document.querySelector("h1")?.focus();
}

function onRoute() {
  resetPageState();
  redraw();
  // Focus the heading, so that screen readers and the Tab key continue from there.
  requestAnimationFrame(() => requestAnimationFrame(() => document.querySelector("h1")?.focus()));
}

drawWith(() => render(h("div", {class: "app"}, app()), document.body));
window.addEventListener("hashchange", onRoute);
change({});
start();
