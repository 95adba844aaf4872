// The Node.js worker of build/try-clients, which describes its arguments and output.
import {appendFileSync, existsSync} from "node:fs";
import {setTimeout as sleep} from "node:timers/promises";
import {Gramme} from "gramme-client";

const [directory, rounds, increments] = process.argv.slice(2);
const db = Gramme.fromEnv();
const documents = db.bucket("documents");
const numbers = db.strong("numbers");

for (let round = 0; round < Number(rounds); round++) {
  while (existsSync(`${directory}/pause-${round}`)) {
    await sleep(50);
  }
  for (let i = 0; i < Number(increments); i++) {
    await Promise.all([documents.patch("counter", {inc: {"/count": 1}}), numbers.add("counter", 1)]);
  }
  const write = await db.withLock("locks", "shared", {ttlMs: 60_000, waitMs: 300_000}, async ({token}) => {
    const value = ((await numbers.get("locked")).value ?? 0) + 1;
    await numbers.put("locked", value, {fence: token});
    return `${value} ${token}\n`;
  });
  appendFileSync(`${directory}/node.writes`, write);
}
await db.close();
