// The steps of try.js that cover collections, counts and clears.
import assert from "node:assert/strict";

/**
 * @typedef {object} Driver
 * @property {import("playwright-core").Page} page
 * @property {import("./cluster.js").Cluster} cluster
 * @property {(path: string) => Promise<void>} open
 * @property {(text: string | RegExp) => Promise<void>} see
 * @property {(name: string) => Promise<void>} press
 * @property {(name: string) => Promise<void>} picture
 */

const MARKUP = "<img src=x onerror=alert(3)>/%";
const MINUTES = 130;

/** @param {number} minute */
const time = (minute) => new Date(Date.UTC(2026, 2, 1, 10, minute)).toISOString().slice(0, 16);

/** @param {Driver} driver */
async function paging({page, cluster, open, see, press, picture}) {
  for (let minute = 0; minute < MINUTES; minute++) {
    await cluster.putItem(`chat/room7/${time(minute)}`, `message ${minute}`);
  }
  await cluster.putItem(`chat/room7/${time(58)}`, "a concurrent message");
  const rows = page.getByRole("table", {name: "Items"}).getByRole("link");
  const all = Array.from({length: MINUTES}, (_, minute) => time(minute));
  await open("keys/chat/room7");
  await page.getByRole("link", {name: "Show its items"}).click();
  await press("More");
  await rows.nth(MINUTES - 1).waitFor();
  assert.deepEqual(await rows.allTextContents(), all);
  await page.getByLabel("Order").selectOption("descending");
  await press("Show");
  await rows.nth(MINUTES - 1).waitFor({state: "detached"});
  await press("More");
  await rows.nth(MINUTES - 1).waitFor();
  assert.deepEqual(await rows.allTextContents(), [...all].reverse());
  await page.getByLabel("Sort key prefix").fill("2026-03-01T10:5");
  await press("Show");
  await rows.first().getByText(time(59)).waitFor();
  assert.deepEqual(await rows.allTextContents(), all.slice(50, 60).reverse());
  await press("Count");
  await see(/^10 items, about/u);
  await see("2 siblings");
  await picture("collection");
}

/** @param {Driver} driver */
async function editing({page, cluster, open, see, press}) {
  const item = `chat/odd/${encodeURIComponent(MARKUP)}`;
  await cluster.putItem(item, "old");
  await cluster.putItem("chat/odd/%FF%00", "binary");
  await cluster.put("chat/odd", "plain");
  await open("keys/chat//odd");
  await see("\\xff\\x00");
  await page.getByRole("link", {name: MARKUP}).click();
  await press("Change");
  await page.locator("textarea").fill("new");
  await press("Store");
  await see(/^Stored, durable/u);
  await page.getByRole("table", {name: "Replicas"}).getByText("the value").nth(1).waitFor();
  assert.equal(await (await cluster.ask(`/v1/items/${item}`)).text(), "new");
  assert.equal(await (await cluster.ask("/v1/kv/chat/odd")).text(), "plain");
  await Promise.all(Array.from({length: 100}, () => cluster.ask(`/v1/items/${item}`)));
  await open("requests");
  await page
    .getByRole("table", {name: "Most requested keys"})
    .getByRole("link", {name: `chat / odd / ${MARKUP}`})
    .click();
  await press("Delete");
  await see("Delete this item?");
  await press("Delete");
  await see("Nothing is stored under this sort key.");
  await open("keys/chat/odd/..");
  await see("gramme get --sort=.. chat/odd");
}

/** @param {Driver} driver */
async function clearing({page, cluster, open, see, press}) {
  /** @param {string} word */
  const clear = async (word) => {
    await page.getByLabel("Type “clear” to confirm").fill(word);
    await press("Delete all");
  };
  await open("keys/chat/room7//2026-03-01T12");
  await press("Clear");
  await clear("no");
  await see(/nothing was deleted/u);
  await clear("clear");
  await see("Deleted 10 items.");
  await see("No items found with this prefix.");
  await open("keys/chat");
  await press("Count");
  await see(/^1 key and 121 items, about/u);

  // Shorten the steps, and hold the first one until the user has pressed Stop.
  let release = () => {};
  const held = new Promise((resolve) => (release = () => resolve(null)));
  await page.route("**/v1/clear/**", async (route) => {
    const url = new URL(route.request().url());
    url.searchParams.set("limit", "50");
    await held;
    await route.continue({url: url.href});
  });
  await press("Clear");
  await clear("clear");
  await see(/^Clearing: deleted 0 keys and items so far/u);
  await press("Stop");
  release();
  await see(/^Stopped after deleting/u);
  await press("Clear");
  await clear("clear");
  await see(/^Deleted \d+ keys and items/u);
  await see("No keys found.");
  await page.unroute("**/v1/clear/**");
  assert.equal((await cluster.ask("/v1/kv/shop/basket")).status, 200);
}

/**
 * @param {Driver} driver
 * @returns {[string, () => Promise<void>][]}
 */
export const collectionSteps = (driver) => [
  ["a collection is paged in both directions and filtered by prefix", () => paging(driver)],
  ["an item is edited, explained and deleted, and its sort key is rendered as text", () => editing(driver)],
  ["a clear needs confirmation, and can be stopped and continued", () => clearing(driver)],
];
