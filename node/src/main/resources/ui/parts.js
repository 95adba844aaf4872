/** UI components that the pages share. */
import {h} from "./lib/preact.module.js";
import {redraw, shared} from "./state.js";
import {bytesOf, decoded} from "./text.js";

/** The id of the open confirmation prompt. @type {string | null} */
let openPrompt = null;

/** The id of the prompt whose button receives the focus on the next draw. @type {string | null} */
let focused = null;

/** The status of each action, by the name of the place that displays it. @type {Map<string, {busy: boolean, good: boolean, text: string}>} */
const statuses = new Map();

/**
 * Renders a page header.
 * @param {string} title
 * @param {preact.ComponentChildren} [about]
 */
export function head(title, about) {
  return h("header", {class: "head"}, h("h1", {tabIndex: -1}, title), about && h("p", null, about));
}

/**
 * Renders a section with a heading.
 * @param {string} title
 * @param {...preact.ComponentChildren} children
 */
export function section(title, ...children) {
  return h("section", {"aria-label": title}, h("h2", null, title), ...children);
}

/** @param {...preact.ComponentChildren} children */
export function empty(...children) {
  return h("p", {class: "empty"}, ...children);
}

/** @param {string} command the equivalent shell command */
export function command(command) {
  return h("code", {class: "command"}, command);
}

/**
 * Runs an action and records its status for {@link outcome}.
 * @param {string} place
 * @param {() => Promise<string | void>} work may return a message to display
 */
export async function run(place, work) {
  if (statuses.get(place)?.busy) {
    return;
  }
  statuses.set(place, {busy: true, good: true, text: ""});
  openPrompt = null;
  redraw();
  try {
    statuses.set(place, {busy: false, good: true, text: (await work()) ?? ""});
  } catch (error) {
    statuses.set(place, {busy: false, good: false, text: error instanceof Error ? error.message : String(error)});
  }
  redraw();
}

/** @param {string} place */
export function isBusy(place) {
  return statuses.get(place)?.busy ?? false;
}

/**
 * Renders the status of a place's latest action.
 * @param {string} place
 */
export function outcome(place) {
  const work = statuses.get(place) ?? statuses.get(loading(place));
  const failed = work?.good === false;
  return h(
    "p",
    {class: `outcome ${failed ? "bad" : "good"}`, role: "status"},
    work?.busy ? "…" : [failed && h("b", null, "Failed: "), work?.text],
  );
}

/** @param {string} place */
const loading = (place) => `load ${place}`;

/** When the page's data was last requested, by place. @type {Map<string, number>} */
const loadedAt = new Map();

/**
 * Loads a page's data once per visit.
 * @param {string} place
 * @param {() => Promise<void>} work
 * @param {number} [every] the refresh interval in milliseconds; refreshes show neither progress nor errors
 */
export function visit(place, work, every = Infinity) {
  const last = loadedAt.get(place);
  if (last === undefined) {
    loadedAt.set(place, Date.now());
    // Use a separate place, so that an action started during the load is not ignored as busy.
    void run(loading(place), work);
  } else if (Date.now() - last > every) {
    // Prevent overlapping refreshes.
    loadedAt.set(place, Infinity);
    const done = () => {
      loadedAt.set(place, Date.now());
      redraw();
    };
    void work().then(done, done);
  }
}

/**
 * Keeps a table's rows in place, with updated content, while it is hovered or focused. New rows appear once the user
 * leaves it.
 * @template T
 * @param {string} label the table's aria-label
 * @param {T[]} before the current rows
 * @param {T[]} after the new rows
 * @param {(one: T) => string} name
 * @returns {T[]}
 */
export function stableRows(label, before, after, name) {
  // Ignore hover on touch screens, on which the last touched element stays hovered.
  const using = matchMedia("(hover: hover)").matches ? ":is(:hover, :focus-within)" : ":focus-within";
  if (before.length === 0 || !document.querySelector(`table[aria-label="${label}"]${using}`)) {
    return after;
  }
  const fresh = new Map(after.map((one) => [name(one), one]));
  return before.map((one) => fresh.get(name(one)) ?? one);
}

/** The filter text of each list, by the list's name. @type {Map<string, string>} */
const filters = new Map();
const FILTER_THRESHOLD = 20;
const MAX_VISIBLE_ITEMS = 100;

/**
 * Truncates a long list and provides a filter field for it.
 * @template T
 * @param {string} what the plural name of the items
 * @param {T[]} all
 * @param {(one: T) => string} text
 * @returns {{shown: T[], control: preact.ComponentChildren}}
 */
export function filterList(what, all, text) {
  const wanted = (filters.get(what) ?? "").toLowerCase();
  const found = wanted === "" ? all : all.filter((one) => text(one).toLowerCase().includes(wanted));
  const onInput = (/** @type {any} */ event) => {
    filters.set(what, event.currentTarget.value);
    redraw();
  };
  const control = all.length > FILTER_THRESHOLD && [
    h("div", {class: "row"}, field(`Filter ${what}`, {type: "search", defaultValue: filters.get(what), onInput})),
    h(
      "p",
      {class: "quiet", role: "status"},
      found.length > MAX_VISIBLE_ITEMS
        ? `The first ${MAX_VISIBLE_ITEMS} of ${found.length} ${what}.`
        : `${found.length} of ${all.length} ${what}.`,
    ),
  ];
  return {shown: found.slice(0, MAX_VISIBLE_ITEMS), control};
}

/** Clears statuses, prompts and filters on navigation. */
export function resetPageState() {
  openPrompt = null;
  loadedAt.clear();
  filters.clear();
  for (const [place, work] of statuses) {
    if (!work.busy) {
      statuses.delete(place);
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

/**
 * Renders a button for an irreversible action, which asks for confirmation inline.
 * @param {string} label
 * @param {string} question
 * @param {string} place the place that displays the outcome
 * @param {() => Promise<string | void>} work
 */
export function confirmButton(label, question, place, work) {
  const id = `${place} ${question}`;
  /** @param {string | null} next the prompt to open, or null to close it */
  const setPrompt = (next) => () => {
    openPrompt = next;
    focused = id;
    redraw();
  };
  // Keep the keyboard focus at the position of the prompt.
  const ref = (/** @type {HTMLElement | null} */ element) => {
    if (element && focused === id) {
      focused = null;
      element.focus();
    }
  };
  if (openPrompt !== id) {
    return button(label, setPrompt(id), {ref});
  }
  const yes = () => {
    setPrompt(null)();
    void run(place, work);
  };
  return h(
    "span",
    {key: `${label}?`, class: "question", role: "group", "aria-label": question},
    question,
    " ",
    button(label, yes, {class: "danger", ref}),
    " ",
    button("No", setPrompt(null)),
  );
}

/** A ref callback for a newly opened element: focuses its first field, which scrolls it into view. @param {HTMLElement | null} opened */
export function autofocus(opened) {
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
  const place = `copy ${text}`;
  return [
    button(
      "Copy",
      () =>
        void run(place, async () => {
          await copy(text);
          return "Copied.";
        }),
    ),
    outcome(place),
  ];
}

/**
 * Renders a form that runs an action with its fields on submit.
 * @param {string} place
 * @param {(fields: Record<string, string>, form: HTMLFormElement) => Promise<string | void>} work
 * @param {Record<string, any>} attributes
 * @param {...preact.ComponentChildren} children
 */
export function form(place, work, attributes, ...children) {
  return h(
    "form",
    {
      ...attributes,
      onSubmit: (/** @type {SubmitEvent & {currentTarget: HTMLFormElement}} */ event) => {
        event.preventDefault();
        const target = event.currentTarget;
        const fields = Object.fromEntries(Array.from(new FormData(target), ([name, value]) => [name, String(value)]));
        void run(place, () => work(fields, target));
      },
    },
    ...children,
  );
}

/**
 * Renders a labelled input.
 * @param {string} label
 * @param {Record<string, any>} attributes the input's attributes
 * @param {preact.ComponentChildren} [hint]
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
export function nameInput(path, placeholder) {
  const text = decoded(bytesOf(path));
  return text === null ? {placeholder: "binary name"} : {defaultValue: text, placeholder};
}

/**
 * Renders a labelled select. The value is only the initial one; the user's choice survives redraws.
 * @param {string} label
 * @param {Record<string, any>} attributes
 * @param {(string | [string, string])[]} options values, or pairs of value and label
 */
export function choice(label, {value: initial, ...attributes}, options) {
  return h(
    "label",
    {class: "field"},
    h("span", null, label),
    h(
      "select",
      attributes,
      options.map((option) => {
        const [value, text] = typeof option === "string" ? [option, option] : option;
        return h("option", {key: value, value, selected: value === initial}, text);
      }),
    ),
  );
}

/**
 * Renders a table that collapses into cards on narrow screens.
 * @param {string} label
 * @param {string[]} heads the column headings; a leading dot marks a numeric column
 * @param {{key: string, cells: preact.ComponentChildren[], class?: string}[]} rows
 */
export function table(label, heads, rows) {
  const names = heads.map((head) => head.replace(/^\./u, ""));
  /** @param {number} i */
  const kind = (i) => (heads[i].startsWith(".") ? "number" : "");
  return h(
    "table",
    {"aria-label": label},
    h(
      "thead",
      null,
      h(
        "tr",
        null,
        names.map((name, i) => h("th", {key: name, scope: "col", class: kind(i)}, name)),
      ),
    ),
    h(
      "tbody",
      null,
      rows.map((row) =>
        h(
          "tr",
          {key: row.key, class: row.class},
          row.cells.map((cell, i) => h("td", {key: names[i], class: kind(i), "data-head": names[i]}, cell)),
        ),
      ),
    ),
  );
}

/**
 * Returns a node's colour class, which is the same on every page.
 * @param {string} node
 * @returns {string}
 */
export function tone(node) {
  const names = [...(shared.cluster?.members ?? []), ...(shared.cluster?.withoutSeat ?? [])]
    .map((member) => member.name)
    .sort((a, b) => a.localeCompare(b, "en", {numeric: true}));
  return `tone${Math.max(0, names.indexOf(node)) % 8}`;
}

/** @param {string} node */
export function nodeName(node) {
  return h(
    "a",
    {class: `node ${tone(node)}`, href: `#/nodes/${encodeURIComponent(node)}`},
    h("span", {class: "key"}),
    node,
  );
}

/** Returns the members sorted by name. @returns {MemberDocument[]} */
export function members() {
  return [...(shared.cluster?.members ?? [])].sort((a, b) => a.name.localeCompare(b.name, "en", {numeric: true}));
}
