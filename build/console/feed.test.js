// Unit tests of the Feed page's rows, without a browser.
import assert from "node:assert/strict";
import {test} from "node:test";
import {MAX_ROWS, applyFeedLine, emptyLog} from "./ui/rows.js";

const CURSOR = '{"type":"cursor","cursor":"C","behindMillis":0}';

/** @param {string[]} lines */
function logOf(...lines) {
  const log = emptyLog();
  lines.forEach((line) => applyFeedLine(log, line, 0));
  return log;
}

/** @param {string} key */
const deleted = (key) => `{"type":"deleted","key":"${key}","reason":"expired"}`;

/** @param {string[]} siblings */
const previewTexts = (...siblings) =>
  logOf(`{"type":"value","key":"value","siblings":[${siblings.join(",")}]}`, CURSOR).rows[0].values.map(
    (preview) => preview.text,
  );

test("events appear with the cursor that follows them, newest first", () => {
  const log = logOf(deleted("a"), deleted("b"), '{"type":"unknown","key":"x"}', CURSOR, deleted("c"));
  assert.deepEqual(
    log.rows.map((row) => `${row.key} ${row.reason}`),
    ["b expired", "a expired"],
  );
  assert.equal(log.position?.cursor, "C");
});

test("only the newest rows are kept, also within a page", () => {
  const lines = Array.from({length: MAX_ROWS + 1}, (_, i) => deleted(String(i)));
  assert.equal(logOf(...lines).page.length, MAX_ROWS);
  const {rows} = logOf(deleted("old"), CURSOR, ...lines, CURSOR);
  assert.deepEqual([rows.length, rows[0].key, rows.at(-1)?.key], [MAX_ROWS, String(MAX_ROWS), "1"]);
});

test("JSON values keep their text", () => {
  for (const value of ["12345678901234567890", "null", '"},\\"value\\":"', '{"value":[1.10, {"value":"]"}],"2":1}']) {
    assert.deepEqual(
      previewTexts(
        '{"metadata":{"value":"x"},"text":"value"}',
        `{"value":${value},"valueBase64":""}`,
        `{"value":${value}}`,
      ),
      ["value", value, value],
    );
  }
});

test("long values, binary values and many siblings are abbreviated", () => {
  const long = `{"text":"${"😀".repeat(100_000)}"}`;
  assert.deepEqual(previewTexts(long, '{"base64":"/w=="}', '{"text":""}', long), [`${"😀".repeat(160)}…`, null, ""]);
});

test("an error line returns its problem", () => {
  assert.deepEqual(applyFeedLine(emptyLog(), '{"type":"error","problem":{"status":410}}', 0), {status: 410});
});
