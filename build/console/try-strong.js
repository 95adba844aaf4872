// The steps of try.js that cover strong keys and locks.
import assert from "node:assert/strict";

/** @typedef {import("./try-collections.js").Driver} Driver */

const MARKUP = "<img src=x onerror=alert(4)>/%";

/** @param {Driver} driver */
async function testEditing({page, cluster, open, waitForText, press}) {
  const path = `/v1/strong/users/${encodeURIComponent(MARKUP)}`;
  await open("strong");
  await waitForText("Strong keys are enabled, and every partition has a majority.");
  await page.getByLabel("Bucket", {exact: true}).fill("users");
  await page.getByLabel("Key", {exact: true}).fill(MARKUP);
  await press("Look up");
  await press("Store a value");
  await page.locator("textarea").fill("first");
  await press("Store");
  await waitForText(/^Stored as version \d+/u);
  await page.getByRole("table", {name: "Replicas"}).getByText("vote", {exact: true}).nth(1).waitFor();
  assert.equal((await cluster.request(path.replace("strong", "kv"))).status, 404);

  await press("Change");
  await page.locator("textarea").fill("mine");
  await cluster.request(path, {method: "PUT", body: "theirs"});
  await press("Store");
  await waitForText(/another client changed the key first/u);
  await waitForText("theirs");
  assert.equal(await (await cluster.request(path)).text(), "theirs");
  await press("Store");
  await waitForText(/^Stored as version \d+/u);
  assert.equal(await (await cluster.request(path)).text(), "mine");

  await open("strong/users");
  await page.getByRole("link", {name: MARKUP}).click();
  await press("Delete");
  await waitForText("Delete this key?");
  await press("Delete");
  await waitForText("Nothing is stored under this key.");
  assert.equal((await cluster.request(path)).status, 404);
}

/** @param {Driver} driver */
async function testLocking({page, cluster, open, waitForText, press}) {
  const path = "/v1/locks/jobs/nightly";
  const granted = await cluster.request(`${path}?ttl=10m&owner=${encodeURIComponent(MARKUP)}`, {method: "POST"});
  const {token} = await granted.json();
  await open("strong/jobs");
  await page.getByLabel("Include").selectOption("locks");
  await press("Show");
  const locks = page.getByRole("table", {name: "Locks"});
  await locks.getByText(MARKUP).waitFor();
  await locks.getByRole("link", {name: "nightly"}).click();
  await waitForText(`Fencing token ${token}`);
  assert.equal((await cluster.request(`${path}?token=${token}&ttl=10m`, {method: "PUT"})).status, 200);
  await press("Break");
  await waitForText(/^Break this lock/u);
  await press("Break");
  await waitForText("The lock was broken.");
  assert.equal((await cluster.request(path)).status, 404);
}

/**
 * @param {Driver} driver
 * @returns {[string, () => Promise<void>][]}
 */
export const strongSteps = (driver) => [
  ["a strong key is created, changed only if it is as shown, and deleted", () => testEditing(driver)],
  ["a lock is listed with its holder, and broken although it was renewed", () => testLocking(driver)],
];
