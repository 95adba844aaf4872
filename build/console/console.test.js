// Unit tests of the console's logic, without a browser.
import assert from "node:assert/strict";
import {test} from "node:test";
import {appState, hasPermission} from "./ui/state.js";
import {svgPath, roundUpScale} from "./ui/chart.js";
import {
  loadBetween,
  memoryBudgetFacts,
  mergeBudgets,
  mergeHotKeys,
  perSecond,
  quantile,
  parseScrape,
  findSlowDisk,
} from "./ui/metrics.js";
import {formatBytes, percentDecode, renderText, renderBytes, percentEncode, shortenNodeNames} from "./ui/text.js";
import {previewStart, differingLines, indentJson, isEditable, firstDifference, displayText} from "./ui/value.js";

/** @param {preact.ComponentChildren[]} parts */
const plainText = (parts) =>
  parts
    .map((part) => (typeof part === "object" && part && "props" in part ? `[${part.props.children}]` : part))
    .join("");

test("invisible characters in a name are escaped", () => {
  assert.equal(plainText(renderText("a\u202Eb\u0000\n<script>")), "a[\\u{202e}]b[\\x00\\x0a]<script>");
  assert.equal(plainText(renderText("one\ntwo\tthree\r", true)), "one\ntwo\tthree[\\x0d]");
  assert.equal(plainText(renderText("Grüße, 世界 👋")), "Grüße, 世界 👋");
});

test("binary data is shown as escaped bytes", () => {
  assert.equal(plainText(renderBytes(Uint8Array.of(0x61, 0xff, 0x00, 0x62))), "a[\\xff\\x00]b");
});

test("any name survives percent-encoding and decoding", () => {
  const all = Uint8Array.from({length: 256}, (_, byte) => byte);
  assert.deepEqual(percentDecode(percentEncode(all)), all);
  assert.equal(percentEncode("a/b ü%"), "a%2Fb%20%C3%BC%25");
});

test("sizes use binary units", () => {
  assert.deepEqual([0, 1023, 1024, 1536, 5 * 1024 ** 3].map(formatBytes), [
    "0 B",
    "1,023 B",
    "1 KiB",
    "1.5 KiB",
    "5 GiB",
  ]);
});

test("JSON is indented without losing digits", () => {
  const text = '{"id": 12345678901234567890, "a":["x: [1]",{}], "e":"\\""}';
  assert.equal(
    displayText(new TextEncoder().encode(text), "application/json"),
    '{\n  "id": 12345678901234567890,\n  "a": [\n    "x: [1]",\n    {}\n  ],\n  "e": "\\""\n}',
  );
  assert.equal(indentJson("[]"), "[]");
  assert.equal(displayText(new TextEncoder().encode("{no json"), "application/json"), "{no json");
});

test("a value that a textarea would alter is not editable", () => {
  assert.deepEqual(
    ["a\r\nb\n\tc", "", "a\u0000", "a\rb", null].map((text) => isEditable(text)),
    [true, true, false, false, false],
  );
});

test("lines that differ between siblings are highlighted", () => {
  assert.deepEqual([...differingLines(['[\n  "a",\n  "b"\n]', '[\n  "a"\n]'])], ['"b"']);
});

/** @param {number} seconds @param {number[]} fsyncCounts counts of fsyncs below 1 ms, below 100 ms, and in total */
const metricsText = (seconds, fsyncCounts) => `# HELP x y
jvm_uptime_seconds ${seconds}
gramme_build_info{version="0.3.0",commit="x"} 1
gramme_coordinator_seconds_count{op="get",result="ok"} ${seconds * 10}
gramme_coordinator_seconds_count{op="put",result="timed_out"} ${seconds}
gramme_storage_bytes{kind="free"} 5
gramme_log_fsync_seconds_bucket{le="0.001"} ${fsyncCounts[0]}
gramme_log_fsync_seconds_bucket{le="0.1"} ${fsyncCounts[1]}
gramme_log_fsync_seconds_bucket{le="+Inf"} ${fsyncCounts[2]}`;

test("rates and latencies are computed between two readings", () => {
  const load = loadBetween(
    parseScrape(metricsText(10, [0, 0, 0]), 0),
    parseScrape(metricsText(15, [50, 100, 100]), 5_000),
  );
  assert.ok(load);
  assert.equal(load.counts.reads, 50);
  assert.equal(load.counts.errors, 5);
  assert.equal(perSecond([load, load], "reads"), 20);
  assert.equal(quantile(load.histograms.fsync, 0.5), 0.001);
  assert.equal(quantile(load.histograms.fsync, 0.75), 0.0505);
  assert.equal(quantile({bounds: [1, Infinity], counts: [0, 3]}, 0.99), 1);
  assert.equal(quantile({bounds: [1], counts: [0]}, 0.99), null);
});

test("finds and ranges count as reads", () => {
  const lines = ["find", "range", "patch"].map((op) => `gramme_coordinator_seconds_count{op="${op}",result="ok"} 1`);
  const {counts} = parseScrape(lines.join("\n"), 0);
  assert.deepEqual([counts.reads, counts.writes], [2, 1]);
});

test("a node shows its fullest memory pool and its refusals for memory", () => {
  const text = `gramme_memory_used_bytes{pool="uploads"} 500
gramme_memory_used_bytes{pool="peer_input"} 150
gramme_memory_limit_bytes{pool="uploads"} 1000
gramme_memory_limit_bytes{pool="peer_input"} 200
gramme_shed_total{reason="memory"} 1
gramme_shed_total{reason="read_memory"} 2
gramme_shed_total{reason="slow_client"} 4
gramme_shed_total{reason="inflight"} 8`;
  assert.deepEqual(memoryBudgetFacts(parseScrape(text, 0)), [
    ["Fullest memory pool", `peer_input, 75% of ${formatBytes(200)}`],
    ["Refused for memory", "7 requests since the start"],
  ]);
  assert.deepEqual(memoryBudgetFacts(parseScrape(metricsText(1, [0, 0, 0]), 0)), []);
});

test("no rates are computed across a restart", () => {
  assert.equal(
    loadBetween(parseScrape(metricsText(100, [0, 0, 0]), 0), parseScrape(metricsText(3, [0, 0, 0]), 5_000)),
    null,
  );
});

test("a slow disk is reported only if it is an outlier", () => {
  const fast = loadBetween(
    parseScrape(metricsText(1, [0, 0, 0]), 0),
    parseScrape(metricsText(2, [100, 100, 100]), 1_000),
  );
  const slow = loadBetween(
    parseScrape(metricsText(1, [0, 0, 0]), 0),
    parseScrape(metricsText(2, [0, 100, 100]), 1_000),
  );
  assert.ok(fast && slow);
  const sample = {at: 1_000, loads: {n1: fast, n2: slow, n3: fast}};
  assert.equal(findSlowDisk([sample], ["n1", "n2", "n3"])?.node, "n2");
  assert.equal(findSlowDisk([{...sample, loads: {n1: slow, n2: slow, n3: slow}}], ["n1", "n2", "n3"]), null);
  assert.equal(findSlowDisk([{...sample, loads: {n1: fast, n2: fast, n3: fast}}], ["n1", "n2", "n3"]), null);
});

test("a line has a gap if samples are missing", () => {
  const times = [0, 15_000, 30_000, 45_000, 60_000];
  assert.equal(
    svgPath(times, [1, 2, null, 0, 1], {from: 0, to: 60_000, top: 2}),
    "M0.00 50.00L25.00 0.00M75.00 100.00L100.00 50.00",
  );
  assert.equal(
    svgPath([0, 10_000, 50_000, 60_000], [1, 1, 2, 2], {from: 0, to: 100_000, top: 2}),
    "M0.00 50.00L10.00 50.00M50.00 0.00L60.00 0.00",
  );
  assert.deepEqual([0.013, 7, 99.9, 100].map(roundUpScale), [0.02, 8, 100, 100]);
});

test("a hot key is found even if its requests go to several nodes", () => {
  const key = (/** @type {string} */ name, /** @type {number} */ requests) => ({
    bucket: "b",
    key: name,
    requests,
    writes: 0,
  });
  const merged = mergeHotKeys([
    {seconds: 10, requests: 100, keys: [key("a", 20), key("hot", 15)]},
    {seconds: 20, requests: 200, keys: [key("hot", 40)]},
  ]);
  assert.deepEqual(merged[0], {path: "b/hot", strong: false, perSecond: 3.5, share: 0.175, writes: 0});
});

test("long siblings are shown from their first difference", () => {
  const same = "x".repeat(9_000);
  assert.equal(firstDifference([`${same}a`, `${same}b`, same]), 9_000);
  assert.equal(firstDifference([Uint8Array.of(1, 2), Uint8Array.of(1, 3)]), 1);
  assert.deepEqual([firstDifference(["alone"]), firstDifference(["a", "a"]), firstDifference([])], [0, 0, 0]);
  assert.equal(previewStart(`${same}\n  "line": 1`, 9_010), 9_001);
  assert.equal(previewStart(same, 8_999), 8_935);
  assert.equal(previewStart(same, 100), 0);
});

test("node names with a common prefix stay distinct on the ring", () => {
  assert.deepEqual(shortenNodeNames(["gramme-1", "gramme-10"]), ["1", "10"]);
  assert.deepEqual(shortenNodeNames(["n1", "n2"]), ["n1", "n2"]);
  assert.deepEqual(shortenNodeNames(["db-eu-1.example.com", "db-us-1.example.com"]), ["eu-1", "us-1"]);
  assert.deepEqual(shortenNodeNames(["berlin"]), ["berl"]);
});

test("a bucket's error budget combines all nodes", () => {
  const objective = {bucket: "b", objective: /** @type {const} */ ("availability"), allowed: 0.01};
  const merged = mergeBudgets([
    {objectives: [{...objective, requests: 1_000, missed: 8, hourRequests: 100, hourMissed: 2}]},
    {objectives: [{...objective, requests: 1_000, missed: 2, hourRequests: 100, hourMissed: 0}]},
  ]);
  assert.deepEqual(merged.get("b"), [{allowed: 0.01, withinMillis: undefined, remaining: 0.5, burnRate: 1}]);
});

test("a token that is restricted to buckets has its permissions only there", () => {
  const granted = () => [undefined, "caf%C3%A9", "other"].map((bucket) => hasPermission("read", bucket));
  assert.deepEqual(granted(), [false, false, false]);
  appState.identity = {name: "t", open: false, allow: ["admin"], buckets: ["café"]};
  assert.deepEqual(granted(), [false, true, false]);
  appState.identity.buckets = [];
  assert.deepEqual(granted(), [true, true, true]);
  assert.equal(hasPermission("write"), false);
});
