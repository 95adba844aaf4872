// Unit tests of the buckets' usage and the disks' trend, without a browser.
import assert from "node:assert/strict";
import {test} from "node:test";
import {describeTrend, mergeUsage} from "./ui/usage.js";

test("copies are counted once, and a quota shows the fullest node", () => {
  const reports = [
    {buckets: [{bucket: "a b", keys: 4, bytes: 400, used: 0.9}]},
    {buckets: [{bucket: "a b", keys: 2, bytes: 200, used: 0.4}]},
    {buckets: [{keys: 2, bytes: 20}]},
  ];
  assert.deepEqual(Object.fromEntries(mergeUsage(reports, 2)), {
    "a%20b": {keys: 3, bytes: 300, used: 0.9},
    "": {keys: 1, bytes: 10, used: 0},
  });
});

test("a disk has a forecast only while it fills", () => {
  assert.equal(describeTrend(undefined), "–");
  assert.equal(describeTrend({roomBytes: 2048}), "–");
  assert.equal(describeTrend({roomBytes: 2048, bytesPerHour: -1}), "not filling");
  assert.equal(describeTrend({roomBytes: 2048, bytesPerHour: 1024, secondsUntilFull: 7200}), "2 h 0 min, at 1 KiB/h");
});
