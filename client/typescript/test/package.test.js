// The package as module loaders, compilers and editors see it.
import assert from "node:assert/strict";
import {execFile} from "node:child_process";
import {mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync} from "node:fs";
import {createRequire} from "node:module";
import {tmpdir} from "node:os";
import {resolve} from "node:path";
import {test} from "node:test";
import {promisify} from "node:util";

const ts = createRequire(import.meta.url)("typescript");
const ENTRIES = {
  "gramme-client": "index",
  "gramme-client/keyv": "keyv",
  "gramme-client/express-session": "express-session",
};

async function evaluate(flags, source) {
  return (await promisify(execFile)(process.execPath, [...flags, "-e", source], {timeout: 120_000})).stdout.trim();
}

test("require and import load the same classes if Node.js can require ES modules", async () => {
  const source = 'import("gramme-client").then((m) => console.log(m.Gramme === require("gramme-client").Gramme))';
  assert.equal(await evaluate([], source), "true");
});

test("otherwise require loads the CommonJS build, and each build recognises the errors of the other", async () => {
  const source = `
    require("gramme-client/keyv"), require("gramme-client/express-session");
    const Required = require("gramme-client").GrammeError;
    import("gramme-client").then(({GrammeError: Imported}) => {
      class Own extends Imported {}
      const [required, imported, own] = [Required, Imported, Own].map((type) => new type("", {}));
      console.log(required instanceof Imported, imported instanceof Required, own instanceof Own);
      console.log(Required === Imported, imported instanceof Own, new Error() instanceof Imported, null instanceof Imported);
    });`;
  assert.equal(await evaluate(["--no-experimental-require-module"], source), "true true true\nfalse false false false");
});

test("TypeScript finds declarations of the right module format with every resolution", (t) => {
  const project = mkdtempSync(`${tmpdir()}/gramme-`);
  t.after(() => rmSync(project, {recursive: true}));
  mkdirSync(`${project}/node_modules`);
  symlinkSync(resolve("."), `${project}/node_modules/gramme-client`);
  const {CommonJS, ESNext} = ts.ModuleKind;
  for (const [kind, mode, directory] of [
    ["Node10", undefined, "dist/cjs"],
    ["Node16", CommonJS, "dist/cjs"],
    ["Node16", ESNext, "dist"],
    ["NodeNext", CommonJS, "dist/cjs"],
    ["NodeNext", ESNext, "dist"],
    ["Bundler", ESNext, "dist"],
  ]) {
    const options = {moduleResolution: ts.ModuleResolutionKind[kind]};
    for (const [name, file] of Object.entries(ENTRIES)) {
      const found = ts.resolveModuleName(name, `${project}/a.ts`, options, ts.sys, undefined, undefined, mode);
      assert.equal(found.resolvedModule?.resolvedFileName, resolve(`${directory}/${file}.d.ts`), `${kind} ${name}`);
    }
  }
});

test("the sources have no import cycle, not even of types", () => {
  const finished = new Set();
  const visit = (file, importers) => {
    assert.ok(!importers.includes(file), `cycle: ${[...importers.slice(importers.indexOf(file)), file].join(" -> ")}`);
    if (!finished.has(file)) {
      for (const {fileName} of ts.preProcessFile(readFileSync(`src/${file}`, "utf8")).importedFiles) {
        if (fileName.startsWith("./")) {
          visit(fileName.slice(2).replace(/js$/, "ts"), [...importers, file]);
        }
      }
      finished.add(file);
    }
  };
  readdirSync("src").forEach((file) => visit(file, []));
});

test("the public declarations name only types that the package exports", () => {
  const entries = Object.values(ENTRIES).map((file) => resolve(`dist/${file}.d.ts`));
  const program = ts.createProgram(
    [
      ...entries,
      ...readdirSync("dist")
        .filter((file) => file.endsWith(".d.ts"))
        .map((file) => resolve("dist", file)),
    ],
    {noLib: true, noResolve: true, types: [], module: ts.ModuleKind.NodeNext},
  );
  const checker = program.getTypeChecker();
  const target = (symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
  const exported = entries
    .flatMap((entry) => checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(entry))))
    .map(target);
  const named = new Set();
  const visit = (node) => {
    const name = ts.isTypeReferenceNode(node)
      ? node.typeName
      : ts.isExpressionWithTypeArguments(node) && node.expression;
    const symbol = name && checker.getSymbolAtLocation(name);
    if (symbol && target(symbol).declarations?.some((declaration) => !ts.isTypeParameterDeclaration(declaration))) {
      named.add(target(symbol));
    }
    ts.forEachChild(node, visit);
  };
  exported.flatMap((symbol) => symbol.declarations).forEach(visit);
  assert.ok(named.size > 40, `only ${named.size} types were found`);
  assert.deepEqual(
    [...named].filter((symbol) => !exported.includes(symbol)).map(({name}) => name),
    [],
  );
});
