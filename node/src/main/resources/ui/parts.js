/** UI components that the pages share. */
import {h} from "./lib/preact.module.js";
import {redraw, appState} from "./state.js";
import {compareNames, errorText, percentDecode, decodeUtf8, renderText} from "./text.js";

/** The id of the open confirmation prompt. @type {string | null} */
let openPromptId = null;

/** The id of the prompt whose button receives the focus on the next draw. @type {string | null} */
let promptToFocus = null;

/** The status of each action, by its status key. @type {Map<string, {busy: boolean, ok: boolean, text: string}>} */
const actionStatuses = new Map();

/** @typedef {preact.ComponentChildren} Children */

/** @param {string} title @param {Children} [description] */
export const pageHeader = (title, description) =>
  h("header", {class: "head"}, h("h1", {tabIndex: -1}, title), description && h("p", null, description));

/** @param {string} title @param {...Children} children */
export const section = (title, ...children) => h("section", {"aria-label": title}, h("h2", null, title), ...children);

/** @param {string} tag @param {string} name the class @returns {(...children: Children[]) => preact.VNode<any>} */
function styled(tag, name) {
  return (...children) => h(tag, {class: name}, ...children);
}

export const emptyNote = styled("p", "empty");
export const note = styled("p", "quiet");
export const remark = styled("p", "remark");
export const buttonRow = styled("p", "buttons");
export const quiet = styled("span", "quiet");

export const commandText = styled("code", "command");

/** @param {string} href @param {...Children} children */
export const link = (href, ...children) => h("a", {href}, ...children);

/** Renders stored text that may wrap anywhere. @param {string} text */
export const looseText = (text) => h("bdi", {class: "loose"}, renderText(text));

/** Returns the handler of a field whose value changes the page. @param {(value: string) => void} store */
export const onValue = (store) => (/** @type {any} */ event) => {
  store(event.currentTarget.value);
  redraw();
};

/**
 * Runs an action and records its status for {@link actionStatus}.
 * @param {string} statusKey
 * @param {() => Promise<string | void>} action may return a message to display
 */
export async function runAction(statusKey, action) {
  if (actionStatuses.get(statusKey)?.busy) {
    return;
  }
  actionStatuses.set(statusKey, {busy: true, ok: true, text: ""});
  openPromptId = null;
  redraw();
  try {
    actionStatuses.set(statusKey, {busy: false, ok: true, text: (await action()) ?? ""});
  } catch (error) {
    actionStatuses.set(statusKey, {busy: false, ok: false, text: errorText(error)});
  }
  redraw();
}

/** @param {string} statusKey */
export function isBusy(statusKey) {
  return actionStatuses.get(statusKey)?.busy ?? false;
}

/**
 * Renders the status of the latest action with a status key.
 * @param {string} statusKey
 */
export function actionStatus(statusKey) {
  const status = actionStatuses.get(statusKey) ?? actionStatuses.get(loadStatusKey(statusKey));
  const failed = status?.ok === false;
  return h(
    "p",
    {class: `outcome ${failed ? "bad" : "good"}`, role: "status"},
    status?.busy ? "…" : [failed && h("b", null, "Failed: "), status?.text],
  );
}

/** @param {string} statusKey */
const loadStatusKey = (statusKey) => `load ${statusKey}`;

/** When the page's data was last requested, by status key. @type {Map<string, number>} */
const lastLoadTimes = new Map();

/**
 * Loads a page's data once per visit.
 * @param {string} statusKey
 * @param {() => Promise<void>} action
 * @param {number} [refreshMillis] the refresh interval in milliseconds; refreshes show neither progress nor errors
 */
export function loadOnVisit(statusKey, action, refreshMillis = Infinity) {
  const last = lastLoadTimes.get(statusKey);
  if (last === undefined) {
    lastLoadTimes.set(statusKey, Date.now());
    // Use a separate status key, so that an action started during the load is not ignored as busy.
    void runAction(loadStatusKey(statusKey), action);
  } else if (Date.now() - last > refreshMillis) {
    // Prevent overlapping refreshes.
    lastLoadTimes.set(statusKey, Infinity);
    const done = () => {
      lastLoadTimes.set(statusKey, Date.now());
      redraw();
    };
    void action().then(done, done);
  }
}

/**
 * Keeps a table's rows in place, with updated content, while it is hovered or focused. New rows appear once the user
 * leaves it.
 * @template T
 * @param {string} label the table's aria-label
 * @param {T[]} before the current rows
 * @param {T[]} after the new rows
 * @param {(one: T) => string} idOf
 * @returns {T[]}
 */
export function keepRowsWhileInUse(label, before, after, idOf) {
  // Ignore hover on touch screens, on which the last touched element stays hovered.
  const inUseSelector = matchMedia("(hover: hover)").matches ? ":is(:hover, :focus-within)" : ":focus-within";
  if (before.length === 0 || !document.querySelector(`table[aria-label="${label}"]${inUseSelector}`)) {
    return after;
  }
  const fresh = new Map(after.map((item) => [idOf(item), item]));
  return before.map((item) => fresh.get(idOf(item)) ?? item);
}

/** The filter text of each list, by the list's name. @type {Map<string, string>} */
const filterTexts = new Map();
const FILTER_THRESHOLD = 20;
const MAX_VISIBLE_ITEMS = 100;

/**
 * Truncates a long list and provides a filter field for it.
 * @template T
 * @param {string} pluralNoun the plural name of the items
 * @param {T[]} all
 * @param {(one: T) => string} text
 * @returns {{visible: T[], control: Children}}
 */
export function filterList(pluralNoun, all, text) {
  const filterText = (filterTexts.get(pluralNoun) ?? "").toLowerCase();
  const matches = filterText === "" ? all : all.filter((item) => text(item).toLowerCase().includes(filterText));
  const onInput = onValue((value) => filterTexts.set(pluralNoun, value));
  const control = all.length > FILTER_THRESHOLD && [
    h(
      "div",
      {class: "row"},
      field(`Filter ${pluralNoun}`, {type: "search", defaultValue: filterTexts.get(pluralNoun), onInput}),
    ),
    h(
      "p",
      {class: "quiet", role: "status"},
      matches.length > MAX_VISIBLE_ITEMS
        ? `The first ${MAX_VISIBLE_ITEMS} of ${matches.length} ${pluralNoun}.`
        : `${matches.length} of ${all.length} ${pluralNoun}.`,
    ),
  ];
  return {visible: matches.slice(0, MAX_VISIBLE_ITEMS), control};
}

/** Clears statuses, prompts and filters on navigation. */
export function resetPageState() {
  openPromptId = null;
  lastLoadTimes.clear();
  filterTexts.clear();
  for (const [statusKey, status] of actionStatuses) {
    if (!status.busy) {
      actionStatuses.delete(statusKey);
    }
  }
}

/**
 * @param {string} label
 * @param {() => void} onClick
 * @param {Record<string, any>} [attributes]
 */
export function button(label, onClick, attributes) {
  return h("button", {key: label, type: "button", onClick, ...attributes}, label);
}

/** @param {string} label @param {string} statusKey @param {() => Promise<string | void>} action @param {object} [attributes] */
export const actionButton = (label, statusKey, action, attributes) =>
  button(label, () => void runAction(statusKey, action), attributes);

/**
 * Renders a button for an irreversible action, which asks for confirmation inline.
 * @param {string} label
 * @param {string} question
 * @param {string} statusKey identifies the element that displays the outcome
 * @param {() => Promise<string | void>} action
 */
export function confirmButton(label, question, statusKey, action) {
  const id = `${statusKey} ${question}`;
  /** @param {string | null} next the prompt to open, or null to close it */
  const setPrompt = (next) => () => {
    openPromptId = next;
    promptToFocus = id;
    redraw();
  };
  // Keep the keyboard focus at the position of the prompt.
  const ref = (/** @type {HTMLElement | null} */ element) => {
    if (element && promptToFocus === id) {
      promptToFocus = null;
      element.focus();
    }
  };
  if (openPromptId !== id) {
    return button(label, setPrompt(id), {ref});
  }
  const onConfirm = () => {
    setPrompt(null)();
    void runAction(statusKey, action);
  };
  return h(
    "span",
    {key: `${label}?`, class: "question", role: "group", "aria-label": question},
    question,
    " ",
    button(label, onConfirm, {class: "danger", ref}),
    " ",
    button("No", setPrompt(null)),
  );
}

/** A ref callback for a newly opened element: focuses its first field, which scrolls it into view. @param {HTMLElement | null} opened */
export function focusFirstField(opened) {
  /** @type {HTMLElement | null | undefined} */ (opened?.querySelector("textarea, input, select, button"))?.focus();
}

/** @param {string} text */
async function copy(text) {
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(text);
    return;
  }
  // The Clipboard API requires HTTPS, so fall back to copying a selection.
  const before = /** @type {HTMLElement | null} */ (document.activeElement);
  const field = document.createElement("textarea");
  field.value = text;
  document.body.append(field);
  field.select();
  const done = document.execCommand("copy");
  field.remove();
  before?.focus();
  if (!done) {
    throw new Error("this browser does not allow copying: select the text and copy it manually");
  }
}

/** Renders a button that copies text and confirms it. @param {string} text */
export function copyButton(text) {
  const statusKey = `copy ${text}`;
  return [
    actionButton("Copy", statusKey, async () => {
      await copy(text);
      return "Copied.";
    }),
    actionStatus(statusKey),
  ];
}

/**
 * Renders a form that runs an action with its fields on submit.
 * @param {string} statusKey
 * @param {(fields: Record<string, string>, form: HTMLFormElement) => Promise<string | void>} action
 * @param {Record<string, any>} attributes
 * @param {...Children} children
 */
export function form(statusKey, action, attributes, ...children) {
  return h(
    "form",
    {
      ...attributes,
      // The second half of a double click would confirm a warning that the user has not read.
      onClick: (/** @type {any} */ event) =>
        event.detail > 1 && event.target.type === "submit" && event.preventDefault(),
      onSubmit: (/** @type {SubmitEvent & {currentTarget: HTMLFormElement}} */ event) => {
        event.preventDefault();
        const target = event.currentTarget;
        const fields = Object.fromEntries(Array.from(new FormData(target), ([name, value]) => [name, String(value)]));
        void runAction(statusKey, () => action(fields, target));
      },
    },
    ...children,
  );
}

/**
 * Renders a labelled input.
 * @param {string} label
 * @param {Record<string, any>} attributes the input's attributes
 * @param {Children} [hint]
 */
export function field(label, attributes, hint) {
  return h(
    "label",
    {class: "field"},
    h("span", null, label),
    h("input", {autocomplete: "off", autocapitalize: "off", spellcheck: false, ...attributes}),
    hint && h("small", null, hint),
  );
}

/**
 * Returns the input attributes for a name. A binary name cannot be typed.
 * @param {string} path
 * @param {string} placeholder
 */
export function nameInputAttributes(path, placeholder) {
  const text = decodeUtf8(percentDecode(path));
  return text === null ? {placeholder: "binary name"} : {defaultValue: text, placeholder};
}

/**
 * Renders a labelled select. The value is only the initial one; the user's choice survives redraws.
 * @param {string} label
 * @param {Record<string, any>} attributes
 * @param {(string | [string, string])[]} options values, or pairs of value and label
 */
export function selectField(label, {value: initialValue, ...attributes}, options) {
  return h(
    "label",
    {class: "field"},
    h("span", null, label),
    h(
      "select",
      attributes,
      options.map((option) => {
        const [value, text] = typeof option === "string" ? [option, option] : option;
        return h("option", {key: value, value, selected: value === initialValue}, text);
      }),
    ),
  );
}

/**
 * Renders a table that collapses into cards on narrow screens.
 * @param {string} label
 * @param {string[]} headings the column headings; a leading dot marks a numeric column
 * @param {{key: string, cells: Children[], class?: string}[]} rows
 */
export function table(label, headings, rows) {
  const names = headings.map((heading) => heading.replace(/^\./u, ""));
  /** @param {number} i */
  const columnClass = (i) => (headings[i].startsWith(".") ? "number" : "");
  return h(
    "table",
    {"aria-label": label},
    h(
      "thead",
      null,
      h(
        "tr",
        null,
        names.map((name, i) => h("th", {key: name, scope: "col", class: columnClass(i)}, name)),
      ),
    ),
    h(
      "tbody",
      null,
      rows.map((row) =>
        h(
          "tr",
          {key: row.key, class: row.class},
          row.cells.map((cell, i) => h("td", {key: names[i], class: columnClass(i), "data-head": names[i]}, cell)),
        ),
      ),
    ),
  );
}

/**
 * Returns a node's colour class, which is the same on every page.
 * @param {string} node
 */
export function nodeColorClass(node) {
  const names = [...(appState.cluster?.members ?? []), ...(appState.cluster?.withoutSeat ?? [])]
    .map((member) => member.name)
    .sort(compareNames);
  return `tone${Math.max(0, names.indexOf(node)) % 8}`;
}

/** @param {string} node */
export function nodeLink(node) {
  return h(
    "a",
    {class: `node ${nodeColorClass(node)}`, href: `#/nodes/${encodeURIComponent(node)}`},
    h("span", {class: "key"}),
    node,
  );
}

/** Returns the members sorted by name. @returns {MemberDocument[]} */
export function sortedMembers() {
  return [...(appState.cluster?.members ?? [])].sort((a, b) => compareNames(a.name, b.name));
}

export const reachableNodes = () => sortedMembers().flatMap((member) => (member.reachable ? member.name : []));

export const memberNames = () => sortedMembers().map((member) => member.name);
