// Tests the console in a real browser, against a real cluster that undergoes failures and changes.
//   node try.js GRAMME FOLDER PORT BROWSER [PICTURES]
import assert from "node:assert/strict";
import {join} from "node:path";
import {chromium} from "playwright-core";
import {Cluster, TRACE_ID} from "./cluster.js";
import {collectionSteps} from "./try-collections.js";
import {conflictSteps} from "./try-conflicts.js";
import {documentSteps} from "./try-documents.js";
import {feedSteps} from "./try-feed.js";
import {indexSteps} from "./try-indexes.js";
import {regionSteps} from "./try-regions.js";
import {strongSteps} from "./try-strong.js";
import {recordPageErrors} from "./watch.js";

const [command, folder, port, browserPath, screenshotFolder] = process.argv.slice(2);
const cluster = new Cluster(command, folder, Number(port));
const browser = await chromium.launch({executablePath: browserPath, args: ["--no-sandbox"]});
const page = await browser.newPage({viewport: {width: 1100, height: 700}});
page.setDefaultTimeout(30_000);

/** The timer of the background writes. @type {NodeJS.Timeout | undefined} */
let trafficTimer;

/** @type {string[]} */
const pageErrors = [];
recordPageErrors(page, pageErrors);

/** @param {string} path */
const open = async (path) => {
  await page.goto(`${cluster.admin}/ui/#/${path}`);
};
/** @param {string | RegExp} text */
const waitForText = (text) => page.getByText(text).first().waitFor();
/** @param {string} name */
const press = (name) => page.getByRole("button", {name, exact: true}).first().click();

/** @param {string} name the name of the screenshot for the documentation */
async function screenshot(name) {
  if (screenshotFolder) {
    await page.mouse.move(0, 0);
    await page.waitForTimeout(300);
    await page.screenshot({path: join(screenshotFolder, `${name}.png`)});
  }
}

/** @type {[string, () => Promise<void>][]} */
const steps = [
  ...regionSteps({page, cluster, open, waitForText, press, screenshot}),
  [
    "a new node is staged with its cost, committed and tracked",
    async () => {
      await cluster.up(2);
      await cluster.local("add");
      await open("changes");
      await page.getByRole("heading", {name: "Ring changes"}).waitFor();
      await press("Add n3");
      await waitForText(/partition replicas will move/u);
      await screenshot("changes");
      await cluster.request("/v1/admin/plan/weight", {method: "POST", body: '{"node": "n1", "weight": 2}'}, 2);
      const elsewhere = page.getByRole("region", {name: /^Staged on n2/u});
      await elsewhere.getByRole("button", {name: "Discard"}).click();
      await elsewhere.waitFor({state: "detached"});
      await press("Commit");
      await waitForText(/Committed as ring version/u);
      await open("ring");
      await page.locator(".wheel .dot").nth(2).waitFor();
      await page.waitForFunction(() => !document.querySelector(".wheel .moving"), null, {timeout: 60_000});
      await open("history");
      await waitForText("plan commit (join n3)");
      await screenshot("history");
      await cluster.local("down", "--purge");
    },
  ],
  [
    "a healthy cluster is reported as healthy, with load charts",
    async () => {
      await cluster.up(3);
      trafficTimer = setInterval(
        () => void cluster.put(`orders/${Math.floor(Math.random() * 500)}`, "x").catch(() => {}),
        40,
      );
      await page.reload();
      await open("");
      await waitForText("The cluster is healthy");
      await page.locator(".chart .line[d*=L]").first().waitFor({state: "attached"});
    },
  ],
  [
    "names and values are always rendered as text",
    async () => {
      await cluster.put(
        "shop/%3Cimg%20src=x%20onerror=alert(1)%3E",
        "<script>alert(2)</script>\u0000\u202Eabc",
        "text/html",
      );
      await cluster.put("shop/%FF%00raw", new Uint8Array([0, 255, 65]), "application/octet-stream");
      await cluster.put("shop/large", "x".repeat(1_000_000));
      await open("keys/shop");
      await waitForText("<img src=x onerror=alert(1)>");
      await page.getByRole("link", {name: "<img src=x onerror=alert(1)>"}).click();
      await waitForText("<script>alert(2)</script>");
      await waitForText("\\x00\\u{202e}");
      await open("keys/shop/%FF%00raw");
      await waitForText("\\x00\\xff");
      await open("keys/shop/large");
      await press("Show all");
      await page.waitForFunction(() => document.querySelector(".value")?.textContent?.length === 1_000_000);
    },
  ],
  [
    "siblings are shown side by side and resolved manually",
    async () => {
      await cluster.put(
        "shop/basket",
        '{"items":["apples","bread"],"for":"Sunday","id":12345678901234567890}',
        "application/json",
      );
      await cluster.put(
        "shop/basket?ttl=2h",
        '{"items":["apples","pears"],"for":"Sunday","id":12345678901234567890}',
        "application/json",
      );
      await open("keys/shop/basket");
      await waitForText(/2 siblings, written concurrently/u);
      assert.deepEqual(
        (await page.locator(".differs").allTextContents()).map((line) => line.trim()),
        ['"bread"', '"pears"'],
      );
      await screenshot("conflict");
      await page.getByRole("article").nth(1).getByRole("button", {name: "Keep this one"}).click();
      await waitForText(/^Stored, durable on/u);
      const resolved = await cluster.request("/v1/kv/shop/basket");
      assert.equal(resolved.status, 200);
      const hours = (Date.parse(resolved.headers.get("Gramme-Expires") ?? "") - Date.now()) / 3_600_000;
      assert.ok(hours > 1.9 && hours < 2.1, "the kept sibling must keep its expiry time");
      assert.equal(await resolved.text(), '{"items":["apples","pears"],"for":"Sunday","id":12345678901234567890}');
    },
  ],
  [
    "a hot key and the slowest requests are shown",
    async () => {
      await Promise.all(Array.from({length: 60}, () => cluster.request("/v1/kv/shop/basket")));
      await open("requests");
      await page.getByRole("table", {name: "Most requested keys"}).getByRole("link", {name: "shop / basket"}).waitFor();
      await page.getByRole("table", {name: "Slowest requests"}).getByRole("row").nth(1).waitFor();
      await screenshot("requests");
      // Pick a write, because all writes here are traced and other slow requests may not be.
      const writeRow = page.getByRole("table", {name: "Slowest requests"}).getByRole("row", {name: /put/u}).first();
      await writeRow.locator("summary").click();
      await writeRow.getByText(TRACE_ID).waitFor();
      await writeRow.getByRole("button", {name: "Copy"}).click();
      await writeRow.getByText("Copied.").waitFor();
      const first = page.getByRole("table", {name: "Most requested keys"}).getByRole("row").nth(1);
      await first.hover();
      await Promise.all(Array.from({length: 150}, () => cluster.request("/v1/kv/shop/hotter")));
      await page.waitForTimeout(7_000);
      assert.match((await first.textContent()) ?? "", /basket/u, "a row moved while it was hovered");
      await page.mouse.move(0, 0);
      await first.getByRole("link", {name: "shop / hotter"}).waitFor();
    },
  ],
  [
    "the editor changes only what was typed, even if the browser's clock is wrong",
    async () => {
      /** @param {string} key @param {string} text */
      const store = async (key, text) => {
        await open(`keys/edits/${key}`);
        await page.reload();
        await page.evaluate(() => {
          const now = Date.now;
          Date.now = () => now() + 86_400_000;
        });
        await press("Change");
        await page.locator("textarea").fill(text);
        await press("Store");
      };
      /** @param {string} key */
      const stored = async (key) => {
        await waitForText(/^Stored, durable/u);
        const response = await cluster.request(`/v1/kv/edits/${key}`);
        return {bytes: String.fromCharCode(...new Uint8Array(await response.arrayBuffer())), headers: response.headers};
      };
      await cluster.put("edits/lines?ttl=1h", "\ufeffa\r\nb\nc\r\n");
      await store("lines", "a\nb\nC\n");
      const lines = await stored("lines");
      assert.equal(lines.bytes, "\xef\xbb\xbfa\r\nb\nC\r\n");
      assert.ok(Number.parseInt(lines.headers.get("Gramme-Ttl") ?? "", 10) > 3_000_000);

      await cluster.put("edits/latin", "tea", "text/plain; charset=iso-8859-1");
      await store("latin", "€");
      await waitForText(/cannot encode "€" in iso-8859-1/u);
      await store("latin", "café");
      const latin = await stored("latin");
      assert.equal(latin.bytes, "caf\xe9");
      assert.equal(latin.headers.get("Content-Type"), "text/plain; charset=iso-8859-1");

      await cluster.put("edits/flag", '{"on":true}', "application/json");
      await store("flag", '{"on": false,}');
      await waitForText(/this is not valid JSON/u);
      assert.equal(await (await cluster.request("/v1/kv/edits/flag")).text(), '{"on":true}');
      await press("Store");
      assert.equal((await stored("flag")).bytes, '{"on": false,}');
      await page.reload();
    },
  ],
  ...collectionSteps({page, cluster, open, waitForText, press, screenshot}),
  ...strongSteps({page, cluster, open, waitForText, press, screenshot}),
  ...documentSteps({page, cluster, open, waitForText, press, screenshot}),
  ...indexSteps({page, cluster, open, waitForText, press, screenshot}),
  ...conflictSteps({page, cluster, open, waitForText, press, screenshot}),
  [
    "a bucket's settings are changed and appear in the audit log",
    async () => {
      await open("buckets");
      await page.getByRole("textbox", {name: "Bucket", exact: true}).fill("shop");
      await press("Settings");
      await page.getByLabel("TTL of values").fill("30d");
      await page.getByLabel("Writes need a context").selectOption("no");
      await page.getByLabel("Availability objective").fill("99.5%");
      await page.getByLabel("Quota").fill("10GiB");
      // Pages are redrawn constantly, which must not reset the user's input.
      await page.waitForTimeout(2_500);
      await press("Save");
      await waitForText(/^Saved/u);
      await waitForText(/of 99.5 % availability/u);
      await waitForText(/0 % of 10 GiB/u);
      await screenshot("buckets");
      await open("history");
      await waitForText(/bucket set shop ttl=30d requireContext=false/u);
    },
  ],
  [
    "a killed node is reported with its pending hints",
    async () => {
      await open("");
      await cluster.local("kill", "3");
      await waitForText("Degraded, but serving");
      await waitForText(/n3 is dead/u);
      await waitForText(/hints? pending for/u);
      await screenshot("overview");
      await open("ring");
      await page.locator(".wheel .hint .arrow").first().waitFor();
      await screenshot("ring");
      await open("nodes");
      await waitForText("dead");
      await screenshot("nodes");
      await page.getByRole("link", {name: "n2", exact: true}).click();
      await press("Drain");
      await waitForText("Stop serving clients on n2?");
      await press("No");
      await page.waitForFunction(() => document.activeElement?.textContent === "Drain");
    },
  ],
  [
    "the page recovers without a reload after its node was down",
    async () => {
      await open("history");
      await page.evaluate(() => document.body.setAttribute("data-same", "yes"));
      await cluster.local("kill", "1");
      await waitForText(/n1 has not responded since/u);
      await cluster.local("start");
      await page.getByRole("alert").waitFor({state: "detached"});
      await waitForText(/As seen by each node; new events appear/u);
      await open("");
      await waitForText("The cluster is healthy");
      await waitForText(/n3 \(.*\) is alive/u);
      assert.equal(await page.evaluate(() => document.body.getAttribute("data-same")), "yes");
    },
  ],
  ...feedSteps({page, cluster, open, waitForText, press, screenshot}),
  [
    "nothing overflows on a phone in dark mode, and every field has a label",
    async () => {
      await page.setViewportSize({width: 360, height: 740});
      await page.emulateMedia({colorScheme: "dark", reducedMotion: "reduce"});
      await cluster.putItem(`shop/orders/${"long".repeat(200)}`, "x");
      for (const path of [
        "",
        "nodes",
        "nodes/n1",
        "requests",
        "ring",
        "keys/shop",
        "keys/shop/large",
        "keys/shop/orders/",
        "indexes/shop",
        "feed/orders",
        "buckets",
        "changes",
        "history",
        "tokens",
      ]) {
        await open(path);
        await page
          .locator(/\/$|^feed/u.test(path) ? "table:is([aria-label=Items], [aria-label=Events])" : "h1")
          .waitFor();
        const layout = await page.evaluate(() => ({
          overflow: document.documentElement.scrollWidth - innerWidth,
          unlabelled: [...document.querySelectorAll("input, select, textarea")].filter(
            (field) => !(/** @type {HTMLInputElement} */ (field).labels?.length),
          ).length,
        }));
        assert.deepEqual(layout, {overflow: 0, unlabelled: 0}, path);
      }
      await open("");
      await page.locator(".chart").first().waitFor();
      await screenshot("phone");
      await page.emulateMedia({colorScheme: "light"});
      await page.setViewportSize({width: 1100, height: 700});
    },
  ],
  [
    "the console works with the keyboard alone",
    async () => {
      await open("");
      await page.locator(".chart").first().waitFor();
      await page.locator("h1").focus();
      await page.keyboard.press("Tab");
      await page.getByRole("link", {name: "Keys", exact: true}).focus();
      await page.keyboard.press("Enter");
      await page.waitForFunction(() => document.activeElement?.tagName === "H1" && location.hash === "#/keys");
      await page.keyboard.press("Tab");
      await page.keyboard.type("shop");
      await page.keyboard.press("Tab");
      await page.keyboard.type("basket");
      await page.keyboard.press("Enter");
      await waitForText("All owners have the same versions.");
    },
  ],
  [
    "the first token turns authentication on, and permissions are enforced",
    async () => {
      await open("tokens");
      await page.getByLabel("Name").fill("root");
      await page.getByLabel("admin").check();
      await page.getByLabel("write").check();
      await press("Create");
      await waitForText(/The token root is shown only once/u);
      cluster.token = (await page.locator(".made .value").textContent()) ?? "";
      await waitForText("Last used");
      await screenshot("tokens");
      await press("Sign out");
      await waitForText("This cluster requires an access token.");
      await page.getByLabel("Token").fill("wrong");
      await press("Sign in");
      await waitForText(/the token is unknown to this node/u);
      await page.getByLabel("Token").fill(cluster.token);
      await press("Sign in");
      await waitForText("Last used");
      const created = await cluster.request("/v1/admin/tokens", {
        method: "POST",
        body: '{"name": "guest", "allow": ["read"], "buckets": ["shop"]}',
      });
      await press("Sign out");
      await page.getByLabel("Token").fill((await created.json()).token);
      await press("Sign in");
      await waitForText("may not write or administer; only shop");
      await open("keys/shop/basket");
      await press("Save as a file");
      assert.equal(await page.getByRole("button", {name: "Delete"}).count(), 0);
      await open("keys/shop/orders/");
      await press("Count");
      await waitForText(/^1 item, about/u);
      assert.equal(await page.getByRole("button", {name: "Clear"}).count(), 0);
      await open("feed/orders");
      await waitForText(/^Stopped: /u);
      await open("feed/shop");
      await waitForText("Following.");
      await cluster.put("shop/followed", "with a token");
      await waitForText("with a token");
      await cluster.request("/v1/admin/tokens/guest", {method: "DELETE"});
      await waitForText(/^The token was rejected/u);
    },
  ],
];

let passed = 0;
let failed = 0;
for (const [name, step] of steps) {
  const startedAt = Date.now();
  try {
    await step();
    assert.deepEqual(pageErrors, []);
    passed++;
    console.log(`ok   ${name} (${((Date.now() - startedAt) / 1000).toFixed(1)} s)`);
  } catch (error) {
    failed = 1;
    await page.screenshot({path: join(folder, "../failed.png"), fullPage: true}).catch(() => {});
    console.error(`FAILED ${name}\n`, error, `\nThe page is in ${join(folder, "../failed.png")}.`);
    break;
  }
}
clearInterval(trafficTimer);
await browser.close();
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed;
