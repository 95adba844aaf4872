// The steps of try.js in which another client writes during an edit, or a request is sent twice.
import assert from "node:assert/strict";

/** @typedef {import("./try-collections.js").Driver} Driver */

const PATCH = {"Content-Type": "application/vnd.gramme.patch+json"};
const ORDER = '{"address":{"city":"Gent","zip":9000},"status":"paid"}';

/**
 * Returns the actions of a user who edits one key, and those of another client.
 * @param {Driver} driver
 * @param {"kv" | "items" | "strong"} kind
 * @param {string} name the bucket, the key and any sort key
 */
function keyOf({page, cluster, open, press}, kind, name) {
  const path = `/v1/${kind}/${name}`;
  const editor = page.locator("textarea");
  /** @param {string} method @param {string} [body] @param {Record<string, string>} [headers] */
  async function write(method, body, headers = method === "PATCH" ? PATCH : {}, query = "") {
    const context = (await cluster.request(path)).headers.get("Gramme-Context");
    const options = {method, body, headers: {...headers, ...(context && {"Gramme-Context": context})}};
    const response = await cluster.request(path + query, options);
    assert.ok(response.ok, await response.text());
  }
  return {
    path,
    editor,
    write,
    async show() {
      await open(`${kind === "strong" ? "strong" : "keys"}/${name}`);
      // Otherwise the previous key's buttons and messages remain until the next frame.
      await page.reload();
    },
    /** Opens the editor and types. Returns the new text. @param {string | RegExp} old @param {string} text */
    async type(old, text) {
      await press("Change");
      await editor.fill((await editor.inputValue()).replace(old, text));
      return editor.inputValue();
    },
    async stored() {
      const response = await cluster.request(path);
      return response.status === 404 ? null : response.text();
    },
    /**
     * Handles the page's next writes of the key.
     * @param {number} count
     * @param {(route: import("playwright-core").Route) => Promise<unknown>} before runs before each is sent on
     */
    async interceptWrites(count, before) {
      let left = count;
      await page.route(
        (url) => url.pathname === path,
        async (route) => {
          if (route.request().method() !== "GET" && left-- > 0) {
            await before(route);
          }
          await route.fallback();
        },
      );
    },
  };
}

/** @param {Driver} driver @param {string} bucket @param {object} settings */
async function configure({cluster}, bucket, settings) {
  assert.ok((await cluster.request(`/v1/buckets/${bucket}`, {method: "PATCH", body: JSON.stringify(settings)})).ok);
}

/** @param {Driver} driver @param {string} name @param {string} json */
async function openDocument(driver, name, json) {
  await configure(driver, "merged", {siblings: "merge"});
  const key = keyOf(driver, "kv", `merged/${name}`);
  await key.write("PATCH", json);
  await key.show();
  return key;
}

/** @param {Driver} driver */
async function testSet(driver) {
  const key = await openDocument(driver, "set", '{"add":{"/roles":["admin","user"]}}');
  await key.type('"user"', '"user", "x"');
  await key.write("PATCH", '{"remove":{"/roles":["admin"]}}');
  await driver.press("Store");
  await driver.waitForText(/^Stored/u);
  assert.equal(await key.stored(), '{"roles":["user","x"]}');
}

/** @param {Driver} driver */
async function testNull(driver) {
  const key = await openDocument(driver, "null", `{"merge":${ORDER}}`);
  await key.type("9000", "null");
  await key.write("PUT", ORDER.replace("paid", "shipped"), {}, "?ttl=1h");
  await key.interceptWrites(1, () => key.write("PATCH", '{"merge":{"address":{"city":"Namur"}}}'));
  await driver.press("Store");
  await driver.waitForText(/^Stored/u);
  assert.equal(await key.stored(), '{"address":{"city":"Namur","zip":null},"status":"shipped"}');
  assert.ok((await driver.cluster.request(key.path)).headers.has("Gramme-Expires"));
}

/** @param {Driver} driver */
async function testDeleted(driver) {
  const {page, press, waitForText} = driver;
  const key = await openDocument(driver, "deleted", `{"merge":${ORDER}}`);
  const typed = await key.type("Gent", "Liège");
  await key.interceptWrites(1, () => key.write("DELETE"));
  await press("Store");
  await waitForText(/another client deleted the key/u);
  assert.equal(await key.stored(), null);
  assert.equal(await key.editor.inputValue(), typed);
  await press("Store as new");
  await waitForText(/^Stored/u);
  assert.equal(await key.stored(), ORDER.replace("Gent", "Liège"));

  await key.write("DELETE");
  await page.getByLabel("Operation").selectOption("inc");
  await page.getByLabel("Path").fill("/views");
  await page.getByLabel("Amount").fill("1");
  await press("Apply");
  await waitForText(/another client deleted the key/u);
  assert.equal(await key.stored(), null);
}

/** @param {Driver} driver */
async function testSameField(driver) {
  const {page, press, waitForText} = driver;
  const key = await openDocument(driver, "busy", `{"merge":${ORDER}}`);
  const typed = await key.type("Gent", "Liège");
  await key.write("PATCH", '{"merge":{"address":{"city":"Namur"},"status":"shipped"}}');
  await press("Store");
  await waitForText(/another client changed \/address\/city first/u);
  assert.equal(await key.editor.inputValue(), typed);
  // The second half of a double click is no confirmation.
  await page.getByRole("button", {name: "Store", exact: true}).dispatchEvent("click", {detail: 2});
  await page.evaluate(() => new Promise(requestAnimationFrame));
  assert.ok(await page.getByText(/another client changed/u).isVisible());
  await key.interceptWrites(3, () => key.write("PATCH", '{"inc":{"/views":1}}'));
  await press("Store");
  await waitForText(/^Stored/u);
  assert.equal(await key.stored(), '{"address":{"city":"Liège","zip":9000},"status":"shipped","views":3}');
}

/** @param {Driver} driver @param {ReturnType<typeof keyOf>} key */
async function testValue({cluster, press, waitForText}, key) {
  await key.write("PUT", "old", {"Gramme-Meta-Owner": "first"}, "?ttl=1h");
  await key.show();
  await key.type("old", "mine");
  await key.write("PUT", "theirs", {"Gramme-Meta-Owner": "second"});
  await press("Store");
  await waitForText(/another client changed the key/u);
  assert.equal(await key.stored(), "theirs");
  await press("Store");
  await waitForText(/^Stored/u);
  const {headers} = await cluster.request(key.path);
  assert.deepEqual(
    [await key.stored(), headers.get("Gramme-Meta-Owner"), headers.get("Gramme-Ttl")],
    ["mine", "second", null],
  );

  await key.write("PUT", "newer");
  await press("Delete");
  await waitForText(/^Delete this/u);
  await press("Delete");
  await waitForText(/another client changed the key/u);
  assert.equal(await key.stored(), "newer");

  await key.type("newer", "mine");
  await key.write("DELETE");
  await press("Store");
  await waitForText(/another client deleted the key/u);
  assert.deepEqual([await key.stored(), await key.editor.inputValue()], [null, "mine"]);
}

/** @param {Driver} driver */
async function testValues(driver) {
  await configure(driver, "latest", {siblings: "lww"});
  await testValue(driver, keyOf(driver, "kv", "kept/value"));
  await testValue(driver, keyOf(driver, "kv", "latest/value"));
  await testValue(driver, keyOf(driver, "items", "latest/list/item"));
  await testValue(driver, keyOf(driver, "strong", "kept/value"));
}

/** @param {Driver} driver */
async function testSiblings(driver) {
  const {cluster, press, waitForText} = driver;
  for (const name of ["kept", "was-kept"]) {
    await cluster.put(`${name}/siblings`, "one");
    await cluster.put(`${name}/siblings`, "two");
  }
  const key = keyOf(driver, "kv", "kept/siblings");
  await key.show();
  await waitForText(/2 siblings/u);
  await key.write("DELETE");
  await press("Keep this one");
  await waitForText(/another client deleted the key/u);
  assert.equal(await key.stored(), null);

  // Siblings that the bucket's new setting hides are no conflict.
  await configure(driver, "was-kept?discardSiblings=true", {siblings: "lww"});
  const hidden = keyOf(driver, "kv", "was-kept/siblings");
  await hidden.show();
  await hidden.type("two", "three");
  await press("Store");
  await waitForText(/^Stored/u);
  assert.equal(await hidden.stored(), "three");
}

/** The first copy of each write is applied, another client writes, and the page sees only the second response. @param {Driver} driver */
async function testResending(driver) {
  const {press, waitForText} = driver;
  await configure(driver, "latest", {siblings: "lww"});
  await configure(driver, "merged", {siblings: "merge"});
  const plainKeys = ["kept", "latest", "merged"].map((bucket) => keyOf(driver, "kv", `${bucket}/resent`));
  for (const key of [...plainKeys, keyOf(driver, "strong", "kept/resent")]) {
    await key.write("PUT", "1");
    await key.show();
    await key.type("1", "2");
    await key.interceptWrites(2, async (route) => {
      assert.ok((await route.fetch()).ok());
      await key.write("PUT", "1");
    });
    await press("Store");
    await waitForText(/^Stored/u);
    assert.equal(await key.stored(), "1", key.path);
    await press("Delete");
    await waitForText(/^Delete this/u);
    await press("Delete");
    await waitForText(/^Deleted\./u);
    assert.equal(await key.stored(), "1", key.path);
  }
}

/** @param {Driver} driver */
async function testSettings(driver) {
  const {page, cluster, open, press, waitForText} = driver;
  const stored = async () => {
    const {r, w} = await (await cluster.request("/v1/buckets/contended")).json();
    return {r, w};
  };
  await open("buckets");
  await page.getByLabel("Bucket", {exact: true}).fill("contended");
  await press("Settings");
  await page.getByLabel("Responses for a read (R)").fill("3");
  await configure(driver, "contended", {r: 1, w: 1});
  await press("Save");
  await waitForText(/another operator changed r to 1\./u);
  assert.deepEqual(await stored(), {r: 1, w: 1});
  await press("Save");
  await waitForText(/^Saved/u);
  assert.deepEqual(await stored(), {r: 3, w: 1});

  // A setting that discards siblings is saved only after a warning.
  assert.ok((await cluster.request("/v1/kv/contended/k", {method: "PUT", body: "v"})).ok);
  await page.getByLabel("Bucket", {exact: true}).fill("contended");
  await press("Settings");
  await page.getByLabel("Siblings").selectOption("lww");
  await press("Save");
  await waitForText(/the bucket has keys, and lww permanently leaves one value/u);
  await press("Save");
  await waitForText(/^Saved/u);
}

/** @type {[string, (driver: Driver) => Promise<void>][]} */
const STEPS = [
  ["appending to a set does not restore an element that was removed meanwhile", testSet],
  ["setting a field to null keeps concurrent changes to other fields and to the TTL", testNull],
  ["neither an edit nor a patch revives a deleted document", testDeleted],
  ["a change to the same field is a conflict, and a busy counter is none", testSameField],
  ["a value of any kind is stored or deleted only if it is as shown", testValues],
  ["keeping a sibling does not revive a deleted key", testSiblings],
  ["a write that is sent twice applies once and is reported as a success", testResending],
  ["a setting that another operator has changed is a conflict", testSettings],
];

/**
 * @param {Driver} driver
 * @returns {[string, () => Promise<void>][]}
 */
export const conflictSteps = (driver) =>
  STEPS.map(([name, step]) => [name, () => step(driver).finally(() => driver.page.unrouteAll())]);
