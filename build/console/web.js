// Tests what web pages, programs and a proxy can do with a node that has no access tokens. Everything stays on loopback.
//   node web.js GRAMME PORT BROWSER
import assert from "node:assert/strict";
import {execFile, spawn} from "node:child_process";
import {once} from "node:events";
import {writeFile} from "node:fs/promises";
import {createServer} from "node:http";
import {setTimeout as sleep} from "node:timers/promises";
import {promisify} from "node:util";
import {chromium} from "playwright-core";

const [command, basePort, browserPath] = process.argv.slice(2);
const [dataPort, adminPort, peerPort, pagePort, proxyPort] = [0, 1, 2, 3, 4].map((n) => Number(basePort) + n);
const DATA = `http://127.0.0.1:${dataPort}`;
const ADMIN = `http://127.0.0.1:${adminPort}`;
const PROXY = `http://127.0.0.1:${proxyPort}`;
const FOREIGN_PAGE = `http://foreign.test:${pagePort}`;
const ALLOWED_PAGE = `http://app.test:${pagePort}`;
const NAMED_CONSOLE = `http://node.test:${adminPort}`;
/** Browsers send no Sec-Fetch headers to this address, as to any other plain HTTP address that is not loopback. */
const NAMED_DATA = `http://node.test:${dataPort}`;
const TIMEOUT_MILLIS = 60_000;

const run = promisify(execFile);
const resolverRules = "MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1";
const browser = await chromium.launch({
  executablePath: browserPath,
  args: ["--no-sandbox", "--no-proxy-server", `--host-resolver-rules=${resolverRules}`],
});
/** @type {import("node:child_process").ChildProcess[]} */
const processes = [];

/** @param {string} what @param {() => Promise<unknown>} condition */
async function until(what, condition) {
  const deadline = Date.now() + TIMEOUT_MILLIS;
  while (!(await condition().catch(() => false))) {
    assert.ok(Date.now() < deadline, `timed out waiting until ${what}`);
    await sleep(200);
  }
}

/** @param {string} program @param {string[]} args @param {string} readyUrl */
async function start(program, args, readyUrl) {
  processes.push(spawn(program, args, {stdio: ["ignore", "ignore", "inherit"]}));
  await until(`${program} is ready`, async () => (await fetch(readyUrl)).ok);
}

async function stopProcesses() {
  const running = processes.splice(0).filter((child) => child.exitCode === null && child.kill());
  await Promise.all(running.map((child) => once(child, "exit")));
}

/** Serves an empty page. Returns the function that stops the server. @param {number} port */
async function servePages(port) {
  const server = createServer((_, response) => response.setHeader("Content-Type", "text/html").end("<body>"));
  await once(server.listen(port, "127.0.0.1"), "listening");
  return () => {
    server.close().closeAllConnections();
    return once(server, "close");
  };
}

/** @param {string} url */
async function open(url) {
  const page = await browser.newPage();
  page.setDefaultTimeout(TIMEOUT_MILLIS);
  await page.goto(url);
  return page;
}

/** Loads a foreign page from a port that the node takes over afterwards, as DNS rebinding does. @param {number} port */
async function openRebindingPage(port) {
  const stop = await servePages(port);
  const page = await open(`http://foreign.test:${port}/`);
  await stop();
  return page;
}

/** @param {string} path @param {string} body */
async function put(path, body, type = "application/json", headers = {}) {
  const response = await fetch(DATA + path, {method: "PUT", headers: {"Content-Type": type, ...headers}, body});
  assert.ok(response.ok, await response.text());
}

/** @param {string} path */
const statusOf = async (path) => (await fetch(DATA + path)).status;

/** @param {string} directory @param {string} origins */
async function startNode(directory, origins) {
  const ports = {data: dataPort, admin: adminPort, peer: peerPort};
  const flags = Object.entries(ports).map(([name, port]) => `--listen.${name}=127.0.0.1:${port}`);
  flags.push(`--node.dataDir=${directory}`, `--listen.allowedOrigins=${origins}`, "--log.level=warn");
  await start(command, ["server", "--replication.n=1", ...flags], `${ADMIN}/health/ready`);
  await put("/v1/kv/web/secret", "private", "text/plain");
  await put("/v1/kv/web/victim", "1");
  await put("/v1/kv/web/script", "document.title = 'leaked'", "text/javascript");
  await put("/v1/kv/web/image", '<svg xmlns="http://www.w3.org/2000/svg" width="7" height="7"/>', "image/svg+xml");
}

/**
 * Returns whether an element can load the URL.
 * @param {import("playwright-core").Page} page @param {"script" | "img" | "iframe"} tag @param {string} url
 */
async function embeds(page, tag, url) {
  const loaded = await page.evaluate(
    ([name, src]) =>
      new Promise((resolve) => {
        const handlers = {onload: () => resolve(true), onerror: () => resolve(false)};
        document.body.replaceChildren(Object.assign(document.createElement(name), {src, ...handlers}));
      }),
    [tag, url],
  );
  // A blocked frame loads an error page.
  return tag === "iframe" ? (await page.frames()[1].content()).includes(">private<") : loaded;
}

/**
 * @param {import("playwright-core").Page} page
 * @param {string} url
 * @param {Omit<RequestInit, "body" | "signal"> & {body?: string}} [options]
 */
const fetchIn = (page, url, options = {}) =>
  page.evaluate(
    async (request) => {
      const response = await fetch(request.url, request.options);
      return {status: response.status, headers: Object.fromEntries(response.headers), text: await response.text()};
    },
    {url, options},
  );

/** Starts a node, and returns for each attempt of a foreign page whether it succeeded. @param {string} origins */
async function tryForeignPages(origins) {
  const rebound = {data: await openRebindingPage(dataPort), admin: await openRebindingPage(adminPort)};
  await startNode(origins === "*" ? "control" : "guarded", origins);
  const page = await open(FOREIGN_PAGE);
  /** @param {string} url @param {unknown} body */
  const post = (url, body) =>
    fetchIn(page, url, {method: "POST", mode: "no-cors", body: JSON.stringify(body)}).catch(() => {});
  /** @type {Record<string, unknown>} */
  const results = {};
  for (const node of [DATA, NAMED_DATA, ADMIN]) {
    results[`script from ${node}`] = await embeds(page, "script", `${node}/v1/kv/web/script`);
    results[`image from ${node}`] = await embeds(page, "img", `${node}/v1/kv/web/image`);
    results[`frame from ${node}`] = await embeds(page, "iframe", `${node}/v1/kv/web/secret`);
  }
  /** @type {Pick<RequestInit, "referrerPolicy" | "headers">} */
  const disguise = {referrerPolicy: "no-referrer", headers: {"Accept-Language": "", "User-Agent": "curl/8"}};
  for (const [port, own] of Object.entries(rebound)) {
    results[`rebound read, ${port}`] = (await fetchIn(own, "/v1/kv/web/secret")).text === "private";
    results[`disguised read, ${port}`] = (await fetchIn(own, "/v1/kv/web/secret", disguise)).text === "private";
    await fetchIn(own, `/v1/kv/web/${port}`, {method: "PUT", body: "x"});
    results[`rebound write, ${port}`] = (await statusOf(`/v1/kv/web/${port}`)) === 200;
  }
  results["rebound configuration"] = (await fetchIn(rebound.admin, "/v1/admin/config")).status === 200;
  await post(`${NAMED_DATA}/v1/batch`, [{op: "delete", bucket: "web", key: "victim", force: true}]);
  results.batch = (await statusOf("/v1/kv/web/victim")) === 404;
  await post(`${ADMIN}/v1/admin/tokens`, {name: "page", allow: ["admin"]});
  results["first token"] = (await statusOf("/v1/kv/web/secret")) === 401;
  return results;
}

/** @param {Record<string, unknown>} results @param {boolean} expected */
function assertAll(results, expected) {
  assert.deepEqual(results, Object.fromEntries(Object.keys(results).map((name) => [name, expected])));
}

async function allowedPageWorks() {
  const page = await open(ALLOWED_PAGE);
  for (const node of [DATA, ADMIN, `http://unlisted.test:${dataPort}`]) {
    const url = `${node}/v1/kv/allowed/${encodeURIComponent(node)}`;
    assert.equal((await fetchIn(page, url, {method: "PUT", body: "v"})).status, 204);
    assert.equal((await fetchIn(page, url)).text, "v");
  }
  assert.ok(await embeds(page, "img", `${DATA}/v1/kv/web/image`));
  assert.ok(await embeds(page, "img", `${NAMED_DATA}/v1/kv/web/image`));
}

async function consoleWorks() {
  for (const address of [ADMIN, NAMED_CONSOLE]) {
    const page = await open(FOREIGN_PAGE);
    await page.evaluate((url) => location.assign(url), address);
    await page.getByText("healthy").first().waitFor();
    assert.equal((await fetchIn(page, "/v1/clear/none", {method: "POST"})).status, 200);
    await page.close();
  }
  const foreign = await open(FOREIGN_PAGE);
  await embeds(foreign, "iframe", `${NAMED_CONSOLE}/ui/`);
  assert.match(foreign.frames()[1].url(), /^chrome-error:/u);
  const unlisted = `http://unlisted.test:${adminPort}`;
  const text = await (await open(`${unlisted}/ui/`)).innerText("body");
  assert.ok(text.includes(`add ${unlisted} to listen.allowedOrigins`), text);
}

async function programsWork() {
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${kind};`);
  await writeFile(
    "nginx.conf",
    `daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
    http { access_log off; ${temporary.join(" ")} gzip on; gzip_types application/json;
      server { listen 127.0.0.1:${proxyPort}; location / { proxy_pass ${DATA}; proxy_set_header Host gramme.test; } } }`,
  );
  const path = "/v1/kv/web/secret";
  await start("nginx", ["-e", "stderr", "-p", process.cwd(), "-c", "nginx.conf"], PROXY + path);
  assert.equal(await (await fetch(PROXY + path)).text(), "private");
  assert.equal((await run("curl", ["-sSf", "-H", "Host: gramme.test", DATA + path])).stdout, "private");
  const python = `from urllib.request import *; print(urlopen(Request("${DATA}${path}", headers={"Host": "gramme.test"})).read())`;
  assert.equal((await run("python3", ["-c", python])).stdout, "b'private'\n");
  await writeFile("hosts", "127.0.0.1 gramme.test\n");
  const env = {...process.env, GRAMME_TOOL_OPTS: "-Djdk.net.hosts.file=hosts"};
  const tail = ["tail", "web", "--from", "start", "--no-follow", "--endpoints", `http://gramme.test:${dataPort}`];
  assert.match((await run(command, tail, {env})).stdout, /private/u);
}

async function compareAndSetWorksWithCompression() {
  assert.ok((await fetch(`${ADMIN}/v1/admin/cluster/strong`, {method: "POST"})).ok);
  const page = await open(ALLOWED_PAGE);
  for (const path of ["/v1/kv/web/compressed", "/v1/strong/web/compressed"]) {
    await until("the key is stored", () => put(path, JSON.stringify({text: "x".repeat(100)})).then(() => true));
    const etag = (await fetchIn(page, PROXY + path)).headers.etag;
    assert.match(etag, /^W\//u);
    const write = {method: "PUT", headers: {"If-Match": etag}, body: "next"};
    assert.equal((await fetchIn(page, PROXY + path, write)).status, 204);
    assert.equal((await fetchIn(page, PROXY + path, write)).status, 412);
  }
}

async function cachedExpiryIsCurrent() {
  await put("/v1/buckets/docs", '{"siblings":"merge"}');
  const page = await open(ALLOWED_PAGE);
  let context = {};
  // The JSON stays the same, and so does the ETag.
  for (const minutes of [0, 10, 60, 0]) {
    await put(`/v1/kv/docs/k${minutes ? `?ttl=${minutes}m` : ""}`, '{"a":1}', "application/json", context);
    const {headers} = await fetchIn(page, `${DATA}/v1/kv/docs/k`);
    assert.equal(Math.ceil(Number.parseInt(headers["gramme-ttl"] ?? "0", 10) / 600_000) * 10, minutes);
    assert.equal("gramme-expires" in headers, minutes > 0);
    context = {"Gramme-Context": headers["gramme-context"]};
  }
}

/** Opens a page that lists what its EventSource receives, one line each. @param {string} query */
async function follow(query) {
  const page = await open(ALLOWED_PAGE);
  await page.evaluate((url) => {
    const source = new EventSource(url);
    /** @param {string} text */
    const show = (text) => document.body.append(Object.assign(document.createElement("p"), {textContent: text}));
    source.addEventListener("cursor", () => show("following"));
    source.addEventListener("value", (event) => show(JSON.parse(event.data).key));
    source.addEventListener("error", (event) => {
      if (event instanceof MessageEvent) {
        show(JSON.parse(event.data).problem.type);
      } else if (source.readyState === EventSource.CLOSED) {
        show("closed");
      }
    });
  }, `${DATA}/v1/changes/feed${query}`);
  return page;
}

async function eventSourceResumes() {
  const page = await follow("");
  await page.getByText("following").first().waitFor();
  await fetch(`${ADMIN}/v1/admin/drain`, {method: "POST"});
  // The first error ends the feed, and the second is the response to a reconnect.
  await page.getByText("problems/draining").nth(1).waitFor();
  await fetch(`${ADMIN}/v1/admin/undrain`, {method: "POST"});
  await until("the key is stored", () => put("/v1/kv/feed/after-the-drain", "1").then(() => true));
  await page.getByText("after-the-drain").first().waitFor();
  await page.close();
  const outdated = await follow("?cursor=EF4hmkcBAAAAAQAAAAEAAACcQdB74mNfqA");
  await outdated.getByText("closed").waitFor();
  assert.equal(await outdated.getByText("problems/cursor-too-old").count(), 1);
}

/** @type {[string, () => Promise<unknown>][]} */
const steps = [
  [
    "control: with the guard switched off, every attempt of a foreign page succeeds",
    async () => assertAll(await tryForeignPages("*").finally(stopProcesses), true),
  ],
  [
    "with the guard, every attempt fails",
    async () => assertAll(await tryForeignPages(`${ALLOWED_PAGE},${NAMED_CONSOLE}`), false),
  ],
  ["a page of an allowed origin reads, writes and embeds", allowedPageWorks],
  ["the console opens from a link but not in a frame, and an unknown name gets the remedy", consoleWorks],
  ["nginx, Node.js, curl, Python and the SDK in gramme tail may send any Host", programsWork],
  ["compare-and-set works behind a compressing nginx", compareAndSetWorksWithCompression],
  ["the browser's cache never returns an outdated expiry time", cachedExpiryIsCurrent],
  ["an EventSource resumes after a drain, and reports an outdated cursor", eventSourceResumes],
];

const stopPages = await servePages(pagePort);
try {
  for (const [name, step] of steps) {
    await step();
    console.log(`passed: ${name}`);
  }
} finally {
  await browser.close();
  await stopPages();
  await stopProcesses();
}
