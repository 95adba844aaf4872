// Runs the guide's samples in Chromium, which imports the built modules without a bundler. The page has another origin
// than the nodes.
import assert from "node:assert/strict";
import {once} from "node:events";
import {readFileSync} from "node:fs";
import {createServer} from "node:http";
import {chromium} from "playwright-core";

const PAGE = '<script type="importmap">{"imports": {"gramme-client": "/dist/index.js"}}</script>';

const server = createServer((request, response) => {
  const isModule = /^\/(dist|guide)\/[\w-]+\.m?js$/.test(request.url);
  response.setHeader("content-type", isModule ? "text/javascript" : "text/html");
  response.end(isModule ? readFileSync(`.${request.url}`) : PAGE);
}).listen(0, "127.0.0.1");
await once(server, "listening");

const browser = await chromium.launch({executablePath: process.argv[2], args: ["--no-proxy-server", "--disable-quic"]});
try {
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${server.address().port}/`);
  const {GRAMME_ENDPOINTS: endpoints, GRAMME_TOKEN: token} = process.env;
  const result = await page.evaluate(
    async (settings) => {
      globalThis.settings = settings;
      await import("/guide/browser.mjs");
      const {Gramme} = await import("/dist/index.js");
      const bucket = new Gramme(settings).bucket(`browser-${crypto.randomUUID()}`);
      const watch = bucket.watch("k");
      await watch.next();
      const changed = watch.next();
      await bucket.put("k", 2n ** 60n + 1n, {metadata: {by: "page"}});
      const {value, metadata} = (await changed).value;
      await bucket.put("k", 2);
      return {value, metadata, siblings: (await bucket.siblings("k")).values.length};
    },
    {endpoints, token, timeoutMs: 45_000, attemptTimeoutMs: 45_000},
  );
  assert.deepEqual(result, {value: 2n ** 60n + 1n, metadata: {by: "page"}, siblings: 2});
} finally {
  await browser.close();
  server.close();
}
