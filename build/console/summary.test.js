// Unit tests of what the overview shows first, without a browser.
import assert from "node:assert/strict";
import {test} from "node:test";
import {
  bySeverity,
  describeHealth,
  describeMoves,
  describeSpares,
  recentEvents,
  withFinishedMoves,
} from "./ui/summary.js";

/** @param {string} reason @param {boolean} [warning] */
const problem = (reason, warning = false) => ({member: "n1", reason, since: "", text: "", next: "", warning});

/** @param {Partial<ClusterDocument>} fields @returns {ClusterDocument} */
const cluster = (fields) => ({
  clusterName: "",
  node: "n1",
  epoch: "1",
  n: 3,
  healthy: true,
  strongKeys: false,
  partitions: {ok: 4, degraded: 0, withoutQuorum: 0},
  troubles: [],
  members: [],
  withoutSeat: [],
  ...fields,
});

/** @param {number} arrived @param {number[]} percents @param {number} [etaSeconds] @returns {TransfersDocument} */
const receiver = (arrived, percents, etaSeconds) => ({
  pending: percents.length,
  arrived,
  bytesPerSecond: 1024,
  etaSeconds,
  incoming: percents.map((copiedPercent, partition) => ({partition, state: "copying", copiedPercent})),
});

test("the most serious problem comes first, and a cause before its consequence", () => {
  const problems = [problem("spare-dead", true), problem("untrusted"), problem("dead"), problem("wrong-secret")];
  assert.deepEqual(
    bySeverity(problems).map(({reason}) => reason),
    ["wrong-secret", "dead", "untrusted", "spare-dead"],
  );
});

test("a total outage is neither degraded nor partial, and not every warning is the backup's", () => {
  const title = (/** @type {number} */ withoutQuorum) =>
    describeHealth(cluster({healthy: false, partitions: {ok: 0, degraded: 4 - withoutQuorum, withoutQuorum}})).title;
  assert.deepEqual([4, 1, 0].map(title), ["Unavailable", "Unavailable for some keys", "Degraded, but serving"]);
  assert.equal(describeHealth(cluster({troubles: [problem("spare-dead", true)]})).label, "Warnings");
});

test("ring versions do not push a failure out of the recent events", () => {
  const events = Array.from({length: 50}, (_, sequence) => ({
    sequence,
    at: "",
    alarm: sequence === 0,
    routine: sequence > 1,
    text: "",
  }));
  assert.deepEqual(
    recentEvents(events).map(({sequence}) => sequence),
    [49, 1, 0],
  );
});

test("a move has its progress, including the arrived partitions, and the time of its slowest receiver", () => {
  const {fraction, text} = describeMoves([receiver(1, [50], 30), receiver(1, [0], 130), receiver(4, [])]);
  assert.equal(fraction, 0.8125);
  assert.match(text, /^81% copied at 2 KiB\/s, about 2 min left$/u);
  assert.match(describeMoves([receiver(0, [0], 5), receiver(0, [0])]).text, /no estimate yet/u);
  assert.equal(describeMoves([]).fraction, undefined);
});

test("the progress does not fall when one receiver finishes", () => {
  const before = {n4: receiver(2, [90]), n5: receiver(0, [0])};
  const after = withFinishedMoves(before, {n4: receiver(0, []), n5: receiver(0, [0])});
  assert.equal(describeMoves(Object.values(after)).fraction, 0.75);
});

test("spares are named, even dead ones and when there are none", () => {
  assert.equal(describeSpares({spares: ["n4"], deadSpares: ["n5"]}), "n4, n5 (dead).");
  assert.equal(describeSpares(undefined), "none.");
});
