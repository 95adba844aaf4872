// Completes the CommonJS build. Without its own package.json, Node.js and TypeScript would take it for ES modules.
import {copyFileSync, readdirSync, writeFileSync} from "node:fs";

writeFileSync("dist/cjs/package.json", '{"type": "commonjs", "sideEffects": false}\n');
for (const name of readdirSync("dist").filter((file) => file.endsWith(".d.ts"))) {
  copyFileSync(`dist/${name}`, `dist/cjs/${name}`);
}
