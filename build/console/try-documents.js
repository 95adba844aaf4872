// The steps of try.js that cover documents.
import assert from "node:assert/strict";

/** @typedef {import("./try-collections.js").Driver} Driver */

const MARKUP = "<img src=x onerror=alert(5)>";
const POST = "/v1/kv/posts/42";

/** @param {Driver["cluster"]} cluster @param {string} body */
async function patch(cluster, body) {
  const headers = {"Content-Type": "application/vnd.gramme.patch+json"};
  assert.equal((await cluster.request(`${POST}?w=3`, {method: "PATCH", headers, body})).status, 204);
}

/** @param {Driver["cluster"]} cluster */
const readStored = async (cluster, path = POST) => (await cluster.request(path)).text();

/**
 * @param {Driver} driver
 * @param {string} operation
 * @param {string | null} path
 * @param {string} operand
 */
async function submitPatch({page, press}, operation, path, operand) {
  await page.getByLabel("Operation").selectOption(operation);
  await page.locator("[name=path]").waitFor({state: path === null ? "detached" : "visible"});
  if (path !== null) {
    await page.getByLabel("Path").fill(path);
  }
  await page.locator("[name=operand]").fill(operand);
  await press("Apply");
}

/** @param {Driver} driver */
async function testPatching(driver) {
  const {page, cluster, open, waitForText, press} = driver;
  await open("buckets");
  await page.getByLabel("Bucket", {exact: true}).fill("posts");
  await press("Settings");
  await page.locator("[name=siblings]").selectOption("merge");
  await press("Save");
  await waitForText("Saved and applied on all nodes.");

  await open("keys/posts/42");
  await submitPatch(driver, "inc", "/views", "9007199254740993");
  await waitForText('"views": 9007199254740993');
  await submitPatch(driver, "add", "/a~1b", MARKUP);
  await waitForText(`"${MARKUP}"`);
  await submitPatch(driver, "merge", null, `{"${MARKUP}": 1.10, "title": "Draft"}`);
  await waitForText(`"${MARKUP}": 1.10`);
  await submitPatch(driver, "inc", `/title/${MARKUP}`, "1");
  await waitForText(`cannot increment "/title/${MARKUP}"`);
  await submitPatch(driver, "remove", "/a~1b", MARKUP);
  await page.locator(".value").getByText("a/b").waitFor({state: "detached"});
  assert.equal(await readStored(cluster), `{"${MARKUP}":1.10,"title":"Draft","views":9007199254740993}`);
  await page.getByRole("table", {name: "Replicas"}).getByText("2 registers, 1 share, 4 receipts").first().waitFor();

  await open("keys/posts/42/likes");
  await waitForText("Nothing is stored under this sort key.");
  await page.route(
    (url) => url.pathname === "/v1/items/posts/42/likes",
    async (route) => {
      await route.fetch();
      await route.abort();
    },
    {times: 1},
  );
  await submitPatch(driver, "inc", "", "5");
  await waitForText(/the change may have taken effect/u);
  await press("Apply");
  await waitForText("Applied.");
  assert.equal(await readStored(cluster, "/v1/items/posts/42/likes"), "5");
  await press("Apply");
  await page.locator(".value").getByText("10").waitFor();
}

/** @param {Driver} driver */
async function testEditing({page, cluster, open, waitForText, press}) {
  const editor = page.locator("textarea");
  /** @param {string | RegExp} old @param {string} text */
  async function change(old, text) {
    await editor.fill((await editor.inputValue()).replace(old, text));
    await press("Store");
  }
  await open("keys/posts/42");
  await press("Change");
  await patch(cluster, '{"inc":{"/views":2},"add":{"/tags":["java"]}}');
  await change("Draft", "Final");
  await waitForText(/^Stored, durable/u);
  assert.equal(
    await readStored(cluster),
    `{"${MARKUP}":1.10,"tags":["java"],"title":"Final","views":9007199254740995}`,
  );

  await press("Change");
  await patch(cluster, '{"inc":{"/views":2}}');
  await change("9007199254740995", "0");
  await waitForText(/another client changed \/views first/u);
  await waitForText('"views": 9007199254740997');
  await change('"Final"', "Final");
  await waitForText(/not valid JSON/u);
  await change("Final", "null");
  await waitForText('"title": null');
  assert.equal(await readStored(cluster), `{"${MARKUP}":1.10,"tags":["java"],"title":null,"views":0}`);

  await press("Delete");
  await waitForText("Delete this document?");
  await press("Delete");
  await press("Store a value");
  await change("", '{"again": true}');
  await waitForText('"again": true');
  assert.equal(await readStored(cluster), '{"again":true}');
}

/**
 * @param {Driver} driver
 * @returns {[string, () => Promise<void>][]}
 */
export const documentSteps = (driver) => [
  ["a document is patched, and a patch that is repeated after a lost response counts once", () => testPatching(driver)],
  ["editing a document keeps digits and concurrent changes to other fields", () => testEditing(driver)],
];
