// The steps of try.js that cover collections, counts and clears.
import assert from "node:assert/strict";

/**
 * @typedef {object} Driver
 * @property {import("playwright-core").Page} page
 * @property {import("./cluster.js").Cluster} cluster
 * @property {(path: string) => Promise<void>} open
 * @property {(text: string | RegExp) => Promise<void>} waitForText
 * @property {(name: string) => Promise<void>} press
 * @property {(name: string) => Promise<void>} screenshot
 */

const MARKUP = "<img src=x onerror=alert(3)>/%";
const MINUTES = 130;

/** @param {number} minute */
const sortKeyAt = (minute) => new Date(Date.UTC(2026, 2, 1, 10, minute)).toISOString().slice(0, 16);

/** @param {Driver} driver */
async function testPaging({page, cluster, open, waitForText, press, screenshot}) {
  for (let minute = 0; minute < MINUTES; minute++) {
    await cluster.putItem(`chat/room7/${sortKeyAt(minute)}`, `message ${minute}`);
  }
  await cluster.putItem(`chat/room7/${sortKeyAt(58)}`, "a concurrent message");
  const rows = page.getByRole("table", {name: "Items"}).getByRole("link");
  const all = Array.from({length: MINUTES}, (_, minute) => sortKeyAt(minute));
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
  await rows.first().getByText(sortKeyAt(59)).waitFor();
  assert.deepEqual(await rows.allTextContents(), all.slice(50, 60).reverse());
  await press("Count");
  await waitForText(/^10 items, about/u);
  await waitForText("2 siblings");
  await waitForText("a concurrent message");
  await waitForText("message 59");
  await screenshot("collection");
}

/** @param {Driver} driver */
async function testEditing({page, cluster, open, waitForText, press}) {
  const item = `chat/odd/${encodeURIComponent(MARKUP)}`;
  await cluster.putItem(item, "old");
  await cluster.putItem("chat/odd/%FF%00", "binary");
  await cluster.put("chat/odd", "plain");
  await open("keys/chat//odd");
  await waitForText("\\xff\\x00");
  await page.getByRole("link", {name: MARKUP}).click();
  await press("Change");
  await page.locator("textarea").fill("new");
  await press("Store");
  await waitForText(/^Stored, durable/u);
  await page.getByRole("table", {name: "Replicas"}).getByText("the value").nth(1).waitFor();
  assert.equal(await (await cluster.request(`/v1/items/${item}`)).text(), "new");
  assert.equal(await (await cluster.request("/v1/kv/chat/odd")).text(), "plain");
  await Promise.all(Array.from({length: 100}, () => cluster.request(`/v1/items/${item}`)));
  await open("requests");
  await page
    .getByRole("table", {name: "Most requested keys"})
    .getByRole("link", {name: `chat / odd / ${MARKUP}`})
    .click();
  await press("Delete");
  await waitForText("Delete this item?");
  await press("Delete");
  await waitForText("Nothing is stored under this sort key.");
  await open("keys/chat/odd/..");
  await waitForText("gramme get --sort=.. chat/odd");
}

/** @param {Driver} driver */
async function testClearing({page, cluster, open, waitForText, press}) {
  /** @param {string} word */
  const clear = async (word) => {
    await page.getByLabel("Type “clear” to confirm").fill(word);
    await press("Delete all");
  };
  await open("keys/chat/room7//2026-03-01T12");
  await press("Clear");
  await clear("no");
  await waitForText(/nothing was deleted/u);
  await clear("clear");
  await waitForText("Deleted 10 items.");
  await waitForText("No items found with this prefix.");
  await open("keys/chat");
  await press("Count");
  await waitForText(/^1 key and 121 items, about/u);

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
  await waitForText(/^Clearing: deleted 0 keys and items so far/u);
  await press("Stop");
  release();
  await waitForText(/^Stopped after deleting/u);
  await press("Clear");
  await clear("clear");
  await waitForText(/^Deleted \d+ keys and items/u);
  await waitForText("No keys found.");
  await page.unroute("**/v1/clear/**");
  assert.equal((await cluster.request("/v1/kv/shop/basket")).status, 200);
}

/**
 * @param {Driver} driver
 * @returns {[string, () => Promise<void>][]}
 */
export const collectionSteps = (driver) => [
  ["a collection is paged in both directions and filtered by prefix", () => testPaging(driver)],
  ["an item is edited, explained and deleted, and its sort key is rendered as text", () => testEditing(driver)],
  ["a clear needs confirmation, and can be stopped and continued", () => testClearing(driver)],
];
