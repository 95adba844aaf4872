/** The page for listing, creating and revoking access tokens. */
import {queryNodes, json, keepToken} from "./api.js";
import {h} from "./lib/preact.module.js";
import {
  autofocus,
  button,
  copyButton,
  empty,
  field,
  form,
  head,
  members,
  filterList,
  outcome,
  confirmButton,
  section,
  table,
  visit,
} from "./parts.js";
import {change, here, may, redraw, shared} from "./state.js";
import {moment} from "./text.js";

/** @type {TokenDocument[]} */
let tokenList = [];
/** The newly created token, which is shown only once. @type {{name: string, token: string, notes?: string[]} | null} */
let created = null;

/** The nodes that did not report token usage. @type {string[]} */
let silent = [];

/** Loads the tokens. Each node tracks last use separately, so the latest time of all nodes is shown. */
async function load() {
  /** @type {TokenDocument[]} */
  const all = (await json("v1/admin/tokens")).tokens;
  const others = members().flatMap((member) => (member.name === here() ? [] : member.name));
  const seen = await queryNodes("v1/admin/tokens", others, (answer) => answer.json());
  const uses = Object.values(seen.answers).flatMap((answer) => answer.tokens);
  tokenList = all.map((token) => ({
    ...token,
    lastUsed: [token, ...uses.filter((/** @type {TokenDocument} */ one) => one.name === token.name)]
      .flatMap((one) => one.lastUsed ?? [])
      .sort()
      .at(-1),
  }));
  silent = seen.silent;
}

/** @param {Record<string, string>} fields @param {HTMLFormElement} target */
async function create(fields, target) {
  const allow = ["read", "write", "admin"].filter((what) => fields[what]);
  const buckets = fields.buckets.split(/[\s,]+/u).filter(Boolean);
  const body = {
    name: fields.name,
    allow,
    ...(buckets.length > 0 && {buckets}),
    ...(fields.expires && {expires: fields.expires}),
    ...(fields.requests && {requests: fields.requests}),
  };
  created = await json("v1/admin/tokens", {method: "POST", body: body, timeoutMillis: 30_000});
  target.reset();
  if (shared.who?.open) {
    // The cluster now requires a token, so this page needs one too.
    keepToken(created?.token ?? "");
    change({who: await json("v1/whoami"), signIn: null});
  }
  await load();
}

function createdCard() {
  if (!created) {
    return null;
  }
  const {name, token, notes = []} = created;
  return h(
    "div",
    {class: "card made", role: "status", ref: autofocus},
    h("p", null, h("b", null, `The token ${name} is shown only once. `), "Nodes keep only its hash, so save it now."),
    h("pre", {class: "value", tabIndex: 0}, token),
    notes.map((note) => h("p", {key: note}, note)),
    h(
      "p",
      {class: "buttons"},
      copyButton(token),
      button("I have saved it", () => {
        created = null;
        redraw();
      }),
    ),
  );
}

/** @param {TokenDocument} token */
function row(token) {
  return {
    key: `${token.name} ${token.from}`,
    cells: [
      h("b", null, token.name),
      token.allow.join(", "),
      token.buckets?.join(", ") || "all",
      token.state + (token.from === "configuration" ? ", from the configuration" : ""),
      token.expires ? moment(token.expires) : "never",
      token.lastUsed ? moment(token.lastUsed) : h("span", {class: "quiet"}, "not since the nodes started"),
      token.from === "cluster" &&
        may("admin") &&
        confirmButton("Revoke", `Reject all clients that use ${token.name}?`, "tokens", async () => {
          await json(`v1/admin/tokens/${encodeURIComponent(token.name)}`, {
            method: "DELETE",
            timeoutMillis: 30_000,
          });
          await load();
          return `${token.name} is revoked.`;
        }),
    ],
  };
}

/** @param {string} what @param {string} about */
const permissionCheckbox = (what, about) =>
  h("label", {class: "check"}, h("input", {type: "checkbox", name: what}), h("b", null, what), ` ${about}`);

export function tokens() {
  visit("tokens", load);
  const {shown, control} = filterList("tokens", tokenList, (token) => token.name);
  return [
    head(
      "Tokens",
      shared.who?.open
        ? "There are no tokens, so any client has full access. The first token turns authentication on, so create it for yourself, with admin permission."
        : undefined,
    ),
    createdCard(),
    outcome("tokens"),
    silent.length > 0 &&
      h("p", {class: "remark"}, `${silent.join(", ")} did not respond, so the last-used times may be incomplete.`),
    control,
    tokenList.length > 0 &&
      table("Tokens", ["Name", "Permissions", "Buckets", "State", "Expires", "Last used", ""], shown.map(row)),
    may("admin")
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
            ),
            h("button", {class: "main"}, "Create"),
            outcome("token"),
          ),
        )
      : empty("Creating tokens requires admin permission."),
  ];
}
