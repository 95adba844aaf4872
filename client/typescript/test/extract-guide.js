// Joins the guide's samples into programs that check their results: node.mts has all samples, and browser.mts those
// that need nothing from Node.js.
import {mkdirSync, readFileSync, writeFileSync} from "node:fs";

const [guide, directory] = process.argv.slice(2);
const blocks = [...readFileSync(guide, "utf8").matchAll(/^```ts\n(.*?)^```/gms)].map((match) => match[1]);
const portable = blocks.filter((block) => !block.includes("gramme-client/"));

const same = `function same(actual: unknown, expected: unknown) {
  if (JSON.stringify(actual) !== JSON.stringify(expected)) throw new Error(JSON.stringify({actual, expected}));
}`;
const checks = `
same(cart, ["apple", "pear"]);
same(alice.status === "fulfilled" && alice.value.value, cart);
same(byAnn.map((row) => row.key), ["42"]);
same([Object.keys((post.value as any).clicks), health.nodes], [["/pricing"], 3]);
same(newestFirst, ["message 10", "message 9"]);
same((await db.strong<{orders: number}>("reports").get("daily")).value?.orders, Number(orderId));
same(outcome, "none");
same(copy.get("alice"), cart);
`;
const end = "await db.close();\nconsole.log('the samples passed');\n";

mkdirSync(directory, {recursive: true});
writeFileSync(
  `${directory}/node.mts`,
  [...blocks, same, checks, 'same(greeting, "hello");', "same(Number(firstId), 1);", end].join("\n"),
);
const inBrowser = portable.join("\n").replace("Gramme.fromEnv();", "new Gramme((globalThis as any).settings);");
writeFileSync(`${directory}/browser.mts`, [inBrowser, same, checks, end].join("\n"));
