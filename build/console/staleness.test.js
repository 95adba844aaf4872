// Unit tests of the overview's staleness figures, without a browser.
import assert from "node:assert/strict";
import {test} from "node:test";
import {describeAgreement, describeStaleReads} from "./ui/staleness.js";

/** @param {Partial<StalenessDocument>} fields @returns {StalenessDocument} */
const report = (fields) => ({
  seconds: 600,
  sampledReads: 0,
  supersededReads: 0,
  incompleteReads: 0,
  pairs: 8,
  uncomparedPairs: 0,
  ...fields,
});

test("counts are added, and the greatest age is shown", () => {
  const reports = [
    report({sampledReads: 150, supersededReads: 1, oldestMissedMillis: 40, agreedSecondsAgo: 61}),
    report({sampledReads: 50, agreedSecondsAgo: 5}),
  ];
  assert.match(describeStaleReads(reports, []), /^0\.5%\. .* 1 of 200 reads .* 40 ms behind/u);
  assert.equal(describeAgreement(reports, []), "on all writes older than 2 min.");
});

test("without evidence, no figure is zero", () => {
  assert.match(describeStaleReads([report({})], []), /^not measured/u);
  assert.match(describeStaleReads([report({sampledReads: 9, incompleteReads: 9})], []), /^unknown/u);
  assert.match(describeStaleReads([report({sampledReads: 9})], ["n2"]), /^unknown/u);
  assert.match(describeStaleReads([report({sampledReads: 1e6, supersededReads: 1})], []), /^under 0\.01%/u);
  assert.match(describeAgreement([report({agreedSecondsAgo: 5})], ["n2"]), /^unknown.* n2/u);
  assert.match(
    describeAgreement([report({agreedSecondsAgo: 5}), report({uncomparedPairs: 1})], []),
    /^being measured/u,
  );
});

test("a few incomplete comparisons do not hide the share", () => {
  assert.match(describeStaleReads([report({sampledReads: 18_123, incompleteReads: 274})], []), /^0%\. .* 274 reads/u);
});

test("an age of zero is shown as a bound", () => {
  const reports = [report({sampledReads: 9, supersededReads: 1, oldestMissedMillis: 0})];
  assert.match(describeStaleReads(reports, []), /under 1 ms behind/u);
});
