// Soak test: two console pages stay open for minutes or hours while their node is restarted and killed.
//   node stay.js GRAMME FOLDER PORT BROWSER MINUTES
import assert from "node:assert/strict";
import {join} from "node:path";
import {chromium} from "playwright-core";
import {Cluster} from "./cluster.js";
import {recordPageErrors} from "./watch.js";

const [command, folder, port, browserPath, minutes] = process.argv.slice(2);
const cluster = new Cluster(command, folder, Number(port));
const browser = await chromium.launch({executablePath: browserPath, args: ["--no-sandbox"]});
/** @type {string[]} */
const pageErrors = [];

/** A node that stays up and serves no page. It receives the load and the changes that cause events. */
const STABLE_NODE = 2;
const MAX_HEAP_BYTES = 64 << 20;
const MAX_ELEMENTS = 20_000;
const durationMillis = Number(minutes) * 60_000;
const roundMillis = Math.max(15_000, durationMillis / 20);
const rounds = Math.floor(durationMillis / roundMillis);

/** @param {number} time */
const sleep = (time) =>
  new Promise((resolve) => {
    setTimeout(resolve, time);
  });

/** @param {string} path */
async function open(path) {
  // Use a separate window for each page, because a browser may suspend hidden tabs.
  const page = await (await browser.newContext()).newPage();
  recordPageErrors(page, pageErrors);
  page.setDefaultTimeout(60_000);
  await page.goto(`${cluster.admin}/ui/#/${path}`);
  await page.locator("h1").waitFor();
  const devTools = await page.context().newCDPSession(page);
  await devTools.send("Performance.enable");
  const startedAt = await page.evaluate(() => performance.timeOrigin);
  return {page, devTools, startedAt};
}

/** @param {Awaited<ReturnType<typeof open>>} tab @returns {Promise<string>} the page's size after garbage collection */
async function checkPageSize({page, devTools, startedAt}) {
  assert.equal(await page.evaluate(() => performance.timeOrigin), startedAt, "the page was reloaded");
  await devTools.send("HeapProfiler.collectGarbage");
  const {metrics} = await devTools.send("Performance.getMetrics");
  const [heap, elements] = ["JSHeapUsedSize", "Nodes"].map(
    (name) => metrics.find((metric) => metric.name === name)?.value ?? 0,
  );
  assert.ok(
    heap < MAX_HEAP_BYTES && elements < MAX_ELEMENTS,
    `a page has grown to ${heap} bytes, ${elements} elements`,
  );
  return `${(heap / 2 ** 20).toFixed(1)} MiB, ${elements} DOM nodes`;
}

/** @param {import("playwright-core").Page} page */
const chartPath = (page) => page.locator(".chart .line").first().getAttribute("d");

/** Commits a zone change, which moves no data but causes an event on every node. @param {number} round */
async function commitZoneChange(round) {
  const staged = await cluster.request(
    "/v1/admin/plan/zone",
    {method: "POST", body: JSON.stringify({node: "n3", zone: `z${round}`})},
    STABLE_NODE,
  );
  assert.ok(staged.ok, await staged.clone().text());
  const headers = {"If-Match": staged.headers.get("ETag") ?? ""};
  const committed = await cluster.request("/v1/admin/plan/commit", {method: "POST", headers}, STABLE_NODE);
  const {epoch} = await committed.json();
  assert.equal(committed.status, 200);
  return new RegExp(`^ring ([0-9]+[.])?${epoch} is in force`, "u");
}

/** @param {number} round @returns {Promise<string>} a description of the fault injected into the pages' node */
async function injectFault(round) {
  if (round === Math.floor(rounds / 2)) {
    await cluster.local("stop", "1");
    await cluster.local("start");
    return ", n1 was restarted";
  } else if (round === Math.floor((rounds * 3) / 4)) {
    await cluster.local("kill", "1");
    await sleep(10_000);
    await cluster.local("start");
    return ", n1 was killed and started";
  }
  return "";
}

let failed = 0;
/** @type {NodeJS.Timeout | undefined} */
let loadTimer;
try {
  await cluster.up(3);
  loadTimer = setInterval(() => {
    const path = `/v1/kv/orders/${Math.floor(Math.random() * 500)}`;
    const options = Math.random() < 0.5 ? {method: "PUT", body: "x"} : {};
    void cluster
      .request(path, options, STABLE_NODE)
      .then((response) => response.arrayBuffer())
      .catch(() => {});
  }, 300);
  const overview = await open("");
  await overview.page.getByRole("button", {name: "1 hour"}).click();
  const history = await open("history");
  const startedAt = Date.now();
  for (let round = 1; round <= rounds; round++) {
    await sleep(startedAt + round * roundMillis - Date.now());
    const fault = await injectFault(round);
    const event = await commitZoneChange(round);
    for (const {page} of [overview, history]) {
      await page.getByText(event).first().waitFor();
      await page.getByRole("alert").waitFor({state: "detached"});
    }
    const before = await chartPath(overview.page);
    await sleep(12_000);
    assert.notEqual(await chartPath(overview.page), before, "the chart did not update");
    assert.deepEqual(pageErrors, []);
    const sizes = `overview ${await checkPageSize(overview)}; history ${await checkPageSize(history)}`;
    console.log(
      `${((Date.now() - startedAt) / 60_000).toFixed(1)} min: charts update, the newest event is shown; ${sizes}${fault}`,
    );
  }
  console.log("no reload, no error");
} catch (error) {
  failed = 1;
  console.error(error, pageErrors);
  for (const [i, page] of browser
    .contexts()
    .flatMap((context) => context.pages())
    .entries()) {
    await page.screenshot({path: join(folder, `../failed-${i}.png`), fullPage: true}).catch(() => {});
  }
  console.error(`The pages are in ${join(folder, "..")}.`);
}
clearInterval(loadTimer);
await browser.close();
process.exitCode = failed;
