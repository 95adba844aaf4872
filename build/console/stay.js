// Soak test: two console pages stay open for minutes or hours while their node is restarted and killed.
//   node stay.js GRAMME FOLDER PORT BROWSER MINUTES
import assert from "node:assert/strict";
import {join} from "node:path";
import {chromium} from "playwright-core";
import {Cluster} from "./cluster.js";
import {watch} from "./watch.js";

const [command, folder, port, browserPath, minutes] = process.argv.slice(2);
const cluster = new Cluster(command, folder, Number(port));
const browser = await chromium.launch({executablePath: browserPath, args: ["--no-sandbox"]});
/** @type {string[]} */
const faults = [];

/** A node that stays up and serves no page. It receives the load and the changes that cause events. */
const OTHER = 2;
const MOST_HEAP = 64 << 20;
const MOST_ELEMENTS = 20_000;
const millis = Number(minutes) * 60_000;
const every = Math.max(15_000, millis / 20);
const rounds = Math.floor(millis / every);

/** @param {number} time */
const pause = (time) =>
  new Promise((resume) => {
    setTimeout(resume, time);
  });

/** @param {string} path */
async function open(path) {
  // Use a separate window for each page, because a browser may suspend hidden tabs.
  const page = await (await browser.newContext()).newPage();
  watch(page, faults);
  page.setDefaultTimeout(60_000);
  await page.goto(`${cluster.admin}/ui/#/${path}`);
  await page.locator("h1").waitFor();
  const tools = await page.context().newCDPSession(page);
  await tools.send("Performance.enable");
  const begun = await page.evaluate(() => performance.timeOrigin);
  return {page, tools, begun};
}

/** @param {Awaited<ReturnType<typeof open>>} one @returns {Promise<string>} the page's size after garbage collection */
async function size({page, tools, begun}) {
  assert.equal(await page.evaluate(() => performance.timeOrigin), begun, "the page was reloaded");
  await tools.send("HeapProfiler.collectGarbage");
  const {metrics} = await tools.send("Performance.getMetrics");
  const [heap, elements] = ["JSHeapUsedSize", "Nodes"].map(
    (name) => metrics.find((metric) => metric.name === name)?.value ?? 0,
  );
  assert.ok(heap < MOST_HEAP && elements < MOST_ELEMENTS, `a page has grown to ${heap} bytes, ${elements} elements`);
  return `${(heap / 2 ** 20).toFixed(1)} MiB, ${elements} DOM nodes`;
}

/** @param {import("playwright-core").Page} page */
const line = (page) => page.locator(".chart .line").first().getAttribute("d");

/** Commits a zone change, which moves no data but causes an event on every node. @param {number} round */
async function happen(round) {
  const staged = await cluster.ask(
    "/v1/admin/plan/zone",
    {method: "POST", body: JSON.stringify({node: "n3", zone: `z${round}`})},
    OTHER,
  );
  assert.ok(staged.ok, await staged.clone().text());
  const headers = {"If-Match": staged.headers.get("ETag") ?? ""};
  const done = await cluster.ask("/v1/admin/plan/commit", {method: "POST", headers}, OTHER);
  const {epoch} = await done.json();
  assert.equal(done.status, 200);
  return new RegExp(`^ring ([0-9]+[.])?${epoch} is in force`, "u");
}

/** @param {number} round @returns {Promise<string>} a description of the fault injected into the pages' node */
async function trouble(round) {
  if (round === Math.floor(rounds / 2)) {
    await cluster.local("stop", "1");
    await cluster.local("start");
    return ", n1 was restarted";
  } else if (round === Math.floor((rounds * 3) / 4)) {
    await cluster.local("kill", "1");
    await pause(10_000);
    await cluster.local("start");
    return ", n1 was killed and started";
  }
  return "";
}

let failed = 0;
/** @type {NodeJS.Timeout | undefined} */
let load;
try {
  await cluster.up(3);
  load = setInterval(() => {
    const path = `/v1/kv/orders/${Math.floor(Math.random() * 500)}`;
    const options = Math.random() < 0.5 ? {method: "PUT", body: "x"} : {};
    void cluster
      .ask(path, options, OTHER)
      .then((answer) => answer.arrayBuffer())
      .catch(() => {});
  }, 300);
  const overview = await open("");
  await overview.page.getByRole("button", {name: "1 hour"}).click();
  const history = await open("history");
  const begun = Date.now();
  for (let round = 1; round <= rounds; round++) {
    await pause(begun + round * every - Date.now());
    const what = await trouble(round);
    const event = await happen(round);
    for (const {page} of [overview, history]) {
      await page.getByText(event).first().waitFor();
      await page.getByRole("alert").waitFor({state: "detached"});
    }
    const before = await line(overview.page);
    await pause(12_000);
    assert.notEqual(await line(overview.page), before, "the chart did not update");
    assert.deepEqual(faults, []);
    const sizes = `overview ${await size(overview)}; history ${await size(history)}`;
    console.log(
      `${((Date.now() - begun) / 60_000).toFixed(1)} min: charts update, the newest event is shown; ${sizes}${what}`,
    );
  }
  console.log("no reload, no error");
} catch (error) {
  failed = 1;
  console.error(error, faults);
  for (const [i, page] of browser
    .contexts()
    .flatMap((context) => context.pages())
    .entries()) {
    await page.screenshot({path: join(folder, `../failed-${i}.png`), fullPage: true}).catch(() => {});
  }
  console.error(`The pages are in ${join(folder, "..")}.`);
}
clearInterval(load);
await browser.close();
process.exitCode = failed;
