// Runs the built client in Cloudflare's runtime: with a compatibility date whose fetch rejects the option cache, and
// with one that imitates Node.js. The worker can reach only loopback addresses.
import {execFileSync} from "node:child_process";
import {readdirSync, writeFileSync} from "node:fs";

const {GRAMME_ENDPOINTS: endpoints, GRAMME_TOKEN: token} = process.env;
writeFileSync(
  "worker.js",
  `import {Gramme} from "dist/index.js";
  export default {
    async test() {
      const db = new Gramme(${JSON.stringify({endpoints, token, timeoutMs: 45_000, attemptTimeoutMs: 45_000})});
      const bucket = db.bucket(crypto.randomUUID());
      await bucket.put("k", 2n ** 60n);
      if ((await bucket.get("k")).value !== 2n ** 60n) throw new Error("wrong value");
      if (await bucket.get(".").then(() => true, (error) => !error.message.includes("fetch"))) throw new Error("no fetch");
    },
  };`,
);
const built = readdirSync("dist").filter((name) => name.endsWith(".js"));
const modules = ["worker.js", ...built.map((name) => `dist/${name}`)].map(
  (path) => `(name = "${path}", esModule = embed "${path}")`,
);
const worker = (name, compatibility) => `(name = "${name}", worker = (modules = [${modules}], ${compatibility}))`;
writeFileSync(
  "workerd.capnp",
  `using Workerd = import "/workerd/workerd.capnp";
  const config :Workerd.Config = (services = [
    ${worker("old", 'compatibilityDate = "2024-01-01"')},
    ${worker("new", 'compatibilityDate = "2026-01-01", compatibilityFlags = ["nodejs_compat"]')},
    (name = "internet", network = (allow = ["127.0.0.0/8"])),
  ]);`,
);
execFileSync(process.argv[2], ["test", "workerd.capnp"], {stdio: "inherit", timeout: 120_000});
