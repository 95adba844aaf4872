// The steps of try.js that cover secondary indexes.
import assert from "node:assert/strict";

/** @typedef {import("./try-collections.js").Driver} Driver */

const MARKUP = "<img src=x onerror=alert(5)>/%&+";

/** @param {Driver} driver */
async function testCreating({page, cluster, open, waitForText}) {
  await cluster.request("/v1/buckets/tickets", {method: "PUT", body: '{"siblings": "merge"}'});
  for (let i = 0; i < 120; i++) {
    await cluster.put(`tickets/t${i}`, JSON.stringify({status: "open", rank: i}), "application/json");
  }
  await cluster.put(`tickets/${encodeURIComponent(MARKUP)}`, JSON.stringify({status: MARKUP}), "application/json");
  await open("keys/tickets");
  await page.getByRole("link", {name: "Find by a field"}).click();
  await waitForText("This bucket has no indexes.");
  await waitForText(/^A find needs every partition/u);
  await page.getByLabel("Name").focus();
  for (const text of ["by-status", "status", "/rank"]) {
    await page.keyboard.type(text);
    await page.keyboard.press("Tab");
  }
  await page.keyboard.press("Enter");
  await waitForText(/is not a JSON Pointer/u);
  await page.getByLabel("First field").fill("/status");
  await page.keyboard.press("Enter");
  await waitForText(/^Created by-status\. Warning: /u);
  await page.getByRole("table", {name: "Indexes"}).getByText("ready", {exact: true}).waitFor();
}

/** @param {Driver} driver */
async function testFinding({page, waitForText, press}) {
  const rows = page.getByRole("table", {name: "Rows"}).getByRole("link");
  await page.getByRole("link", {name: "by-status"}).press("Enter");
  await page.getByLabel("/status equals").fill("open");
  await page.getByLabel("From").fill("10");
  await page.getByLabel("Order").selectOption("descending");
  await press("Find");
  await rows.first().getByText("t119").waitFor();
  await waitForText("100 rows so far.");
  await press("Count");
  await waitForText("110 rows in total.");
  await press("More");
  await waitForText("110 rows.");
  assert.equal(await rows.last().textContent(), "t10");

  await page.getByLabel("/status equals").fill(MARKUP);
  await page.getByLabel("From").fill("");
  await page.keyboard.press("Enter");
  await waitForText("1 row.");
  await rows.press("Enter");
  await page.getByRole("heading", {name: MARKUP}).waitFor();
  await page.goBack();
  await waitForText("1 row.");
  assert.equal(await page.getByLabel("/status equals").inputValue(), MARKUP);
}

/** @param {Driver} driver */
async function testDropping({page, cluster, waitForText, press}) {
  await press("Drop");
  await waitForText(/^Drop by-status\?/u);
  await page.keyboard.press("Enter");
  await waitForText("This bucket has no indexes.");
  assert.equal((await cluster.request("/v1/find/tickets/by-status")).status, 404);
}

/** @param {Driver} driver */
async function testWarning({page, open, waitForText, press}) {
  await open("indexes/tickets");
  await page.getByLabel("Name").fill("typo");
  await page.getByLabel("First field").fill("/status");
  await page.getByLabel("Second field").fill("/Rank");
  await page.getByLabel("Ignore letter case").check();
  await press("Create");
  await waitForText(/^Every sampled row has no value or null in \/Rank/u);
  await page.getByRole("link", {name: "typo"}).press("Enter");
  await page.getByLabel("/status equals").fill(MARKUP.toUpperCase());
  await press("Find");
  await waitForText("1 row.");
}

/**
 * @param {Driver} driver
 * @returns {[string, () => Promise<void>][]}
 */
export const indexSteps = (driver) => [
  ["an index is created with the keyboard, with its limits and warnings", () => testCreating(driver)],
  ["a find is paged, and a row opens its key", () => testFinding(driver)],
  ["an index is dropped", () => testDropping(driver)],
  ["an index ignores letter case, and a field that matches nothing gets a warning", () => testWarning(driver)],
];
