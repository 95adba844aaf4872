// The steps of try.js that cover the Feed page.
import assert from "node:assert/strict";

/** @typedef {import("./try-collections.js").Driver} Driver */

const MARKUP = "<img src=x onerror=alert(6)>/%";

/** @param {Driver} driver */
const eventRows = ({page}) => page.getByRole("table", {name: "Events"}).locator("tbody tr");

/** Waits until the page's node serves this many feeds. @param {Driver} driver @param {number} count */
async function waitForOpenFeeds({page, cluster}, count) {
  for (let attempt = 0; ; attempt++) {
    const open = /^gramme_feeds_open\S* (\S+)$/mu.exec(await (await cluster.request("/metrics")).text())?.[1];
    if (Number(open) === count) {
      return;
    }
    assert.ok(attempt < 300, `${open} feeds are open instead of ${count}`);
    await page.waitForTimeout(100);
  }
}

/** @param {Driver} driver */
async function testFollowing(driver) {
  const {page, cluster, open, waitForText, screenshot} = driver;
  /** @param {string | RegExp} text */
  const waitForNewest = (text) => eventRows(driver).first().filter({hasText: text}).waitFor();
  await cluster.put("stock/before", "x");
  await open("keys/stock");
  await page.getByRole("link", {name: "Follow changes"}).click();
  await page.mouse.move(0, 0);
  await waitForText("Following.");
  await cluster.put("stock/tea", '{"id":12345678901234567890,"price":4.50}', "application/json");
  await waitForNewest('{"id":12345678901234567890,"price":4.50}');
  await cluster.putItem("stock/deliveries/2026-03-01", "40 boxes");
  await waitForNewest("deliveries / 2026-03-01");
  await cluster.put("stock/tea", '{"id":12345678901234567890,"price":4.80}', "application/json");
  await waitForNewest("2 siblings");
  await cluster.request("/v1/kv/stock/before?force=true", {method: "DELETE"});
  await waitForNewest(/before.*deleted/u);
  await screenshot("feed");
  await cluster.put("stock/%FF%00raw", new Uint8Array([0, 255, 65]), "application/octet-stream");
  await waitForNewest(/\\xff\\x00raw.*3 B/u);
  await cluster.put(`stock/${encodeURIComponent(MARKUP)}`, "<script>alert(7)</script>\u202E\n");
  await waitForNewest("<script>alert(7)</script>\\u{202e}\\x0a");
  await page.getByRole("link", {name: MARKUP}).click();
  await waitForText("All owners have the same versions.");
  await waitForOpenFeeds(driver, 0);
}

/** @param {Driver} driver */
async function testPausing(driver) {
  const {page, cluster, open, waitForText, press} = driver;
  await open("feed");
  await page.getByLabel("Bucket").fill("stock");
  await page.getByLabel("Key prefix").fill("a&/");
  await press("Follow");
  await waitForText("Following.");
  await waitForOpenFeeds(driver, 1);
  await press("Pause");
  await waitForOpenFeeds(driver, 0);
  await cluster.put("stock/other", "outside the prefix");
  await cluster.put("stock/a%26%2Fpaused", "written during the pause");
  await page.keyboard.press("Enter");
  await waitForText("written during the pause");
  assert.equal(await page.getByText("outside the prefix").count(), 0);
  for (let i = 0; i < 210; i++) {
    await cluster.put(`stock/a%26%2F${i}`, `number ${i}`);
  }
  await waitForText("number 209");
  await page.getByText("written during the pause").waitFor({state: "detached"});
  assert.equal(await eventRows(driver).count(), 200);
}

/** @param {Driver} driver */
async function testReconnecting({page, cluster, open, waitForText, press}) {
  await open("feed/stock");
  await waitForText("Following.");
  await cluster.local("kill", "1");
  await waitForText(/^Reconnecting: /u);
  const write = {method: "PUT", headers: {"Content-Type": "text/plain"}, body: "written while n1 was down"};
  assert.ok((await cluster.request("/v1/kv/stock/missed", write, 2)).ok);
  await cluster.local("start");
  await waitForText(write.body);

  await press("Pause");
  await page.route(
    (url) => url.pathname === "/v1/changes/stock",
    (route) => route.fulfill({status: 410, json: {type: "cursor-too-old", detail: "the cursor is too old"}}),
    {times: 1},
  );
  await press("Resume");
  await waitForText("Stopped: the cursor is too old");
  await press("Start again");
  await waitForText("No changes yet.");
  await waitForText("Following.");
}

/**
 * @param {Driver} driver
 * @returns {[string, () => Promise<void>][]}
 */
export const feedSteps = (driver) => [
  ["a bucket's changes appear as text, and leaving the page closes the feed", () => testFollowing(driver)],
  ["a paused feed holds no connection and misses nothing, and the list is bounded", () => testPausing(driver)],
  ["the feed resumes after its node was down, and starts again after 410", () => testReconnecting(driver)],
];
