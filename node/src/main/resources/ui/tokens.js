/** The page for listing, creating and revoking access tokens. */
import {queryNodes, fetchJson, storeToken} from "./api.js";
import {h} from "./lib/preact.module.js";
import {
  buttonRow,
  focusFirstField,
  button,
  copyButton,
  emptyNote,
  field,
  form,
  pageHeader,
  sortedMembers,
  filterList,
  actionStatus,
  confirmButton,
  section,
  table,
  loadOnVisit,
  quiet,
  remark,
} from "./parts.js";
import {updateState, localNodeName, hasPermission, redraw, appState} from "./state.js";
import {renderTime} from "./text.js";

/** @type {TokenDocument[]} */
let tokenDocuments = [];
/** The newly created token, which is shown only once. @type {{name: string, token: string, notes?: string[]} | null} */
let createdToken = null;

/** The nodes that did not report token usage. @type {string[]} */
let unresponsive = [];

/** Loads the tokens. Each node tracks last use separately, so the latest time of all nodes is shown. */
async function load() {
  /** @type {TokenDocument[]} */
  const all = (await fetchJson("v1/admin/tokens")).tokens;
  const others = sortedMembers().flatMap((member) => (member.name === localNodeName() ? [] : member.name));
  const peerResults = await queryNodes("v1/admin/tokens", others);
  const peerTokens = Object.values(peerResults.responses).flatMap((response) => response.tokens);
  tokenDocuments = all.map((token) => ({
    ...token,
    lastUsed: [token, ...peerTokens.filter((/** @type {TokenDocument} */ copy) => copy.name === token.name)]
      .flatMap((copy) => copy.lastUsed ?? [])
      .sort()
      .at(-1),
  }));
  unresponsive = peerResults.unresponsive;
}

/** @param {Record<string, string>} fields @param {HTMLFormElement} target */
async function create(fields, target) {
  const allow = ["read", "write", "admin", "backup"].filter((permission) => fields[permission]);
  const buckets = fields.buckets.split(/[\s,]+/u).filter(Boolean);
  const body = {
    name: fields.name,
    allow,
    ...(buckets.length > 0 && {buckets}),
    ...(fields.expires && {expires: fields.expires}),
    ...(fields.requests && {requests: fields.requests}),
    ...(fields.chargeWork && {chargeWork: true}),
  };
  createdToken = await fetchJson("v1/admin/tokens", {method: "POST", body, timeoutMillis: 30_000});
  target.reset();
  if (appState.identity?.open) {
    // The cluster now requires a token, so this page needs one too.
    storeToken(createdToken?.token ?? "");
    updateState({identity: await fetchJson("v1/whoami"), signIn: null});
  }
  await load();
}

function createdTokenCard() {
  if (!createdToken) {
    return null;
  }
  const {name, token, notes = []} = createdToken;
  return h(
    "div",
    {class: "card made", role: "status", ref: focusFirstField},
    h("p", null, h("b", null, `The token ${name} is shown only once. `), "Nodes keep only its hash, so save it now."),
    h("pre", {class: "value", tabIndex: 0}, token),
    notes.map((text) => h("p", {key: text}, text)),
    buttonRow(
      copyButton(token),
      button("I have saved it", () => {
        createdToken = null;
        redraw();
      }),
    ),
  );
}

/** @param {TokenDocument} token */
function tableRow(token) {
  return {
    key: `${token.name} ${token.from}`,
    cells: [
      h("b", null, token.name),
      token.allow.join(", "),
      token.buckets?.join(", ") || "all",
      token.state + (token.from === "configuration" ? ", from the configuration" : ""),
      token.expires ? renderTime(token.expires) : "never",
      token.lastUsed ? renderTime(token.lastUsed) : quiet("not since the nodes started"),
      token.from === "cluster" &&
        hasPermission("admin") &&
        confirmButton("Revoke", `Reject all clients that use ${token.name}?`, "tokens", async () => {
          await fetchJson(`v1/admin/tokens/${encodeURIComponent(token.name)}`, {
            method: "DELETE",
            timeoutMillis: 30_000,
          });
          await load();
          return `${token.name} is revoked.`;
        }),
    ],
  };
}

/** @param {string} permission @param {string} description */
const permissionCheckbox = (permission, description) =>
  h(
    "label",
    {class: "check"},
    h("input", {type: "checkbox", name: permission}),
    h("b", null, permission),
    ` ${description}`,
  );

export function tokensPage() {
  loadOnVisit("tokens", load);
  const {visible, control} = filterList("tokens", tokenDocuments, (token) => token.name);
  return [
    pageHeader(
      "Tokens",
      appState.identity?.open
        ? "There are no tokens, so any client has full access. The first token turns authentication on, so create it for yourself, with admin permission."
        : undefined,
    ),
    createdTokenCard(),
    actionStatus("tokens"),
    unresponsive.length > 0 &&
      remark(`${unresponsive.join(", ")} did not respond, so the last-used times may be incomplete.`),
    control,
    tokenDocuments.length > 0 &&
      table("Tokens", ["Name", "Permissions", "Buckets", "State", "Expires", "Last used", ""], visible.map(tableRow)),
    hasPermission("admin")
      ? section(
          "Create a token",
          form(
            "token",
            create,
            {class: "card"},
            h(
              "div",
              {class: "fields"},
              field("Name", {name: "name", required: true, pattern: "[A-Za-z0-9][A-Za-z0-9._\\-]{0,63}"}),
              field("Only these buckets", {name: "buckets", placeholder: "all"}),
              field("Expires after", {name: "expires", placeholder: "never"}, "such as 90d"),
              field("Rate limit", {name: "requests", placeholder: "no limit"}, "such as 100/s, per node"),
            ),
            h(
              "fieldset",
              null,
              h("legend", null, "Permissions"),
              permissionCheckbox("read", "values and lists"),
              permissionCheckbox("write", "values and deletes"),
              permissionCheckbox("admin", "change settings, the ring and tokens"),
              permissionCheckbox("backup", "all data, for the backup agent"),
            ),
            permissionCheckbox("chargeWork", "the rate limit counts each operation of a batch or clear"),
            h("button", {class: "main"}, "Create"),
            actionStatus("token"),
          ),
        )
      : emptyNote("Creating tokens requires admin permission."),
  ];
}
