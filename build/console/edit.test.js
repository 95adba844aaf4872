// Unit tests of the value editor's logic, without a browser.
import assert from "node:assert/strict";
import {test} from "node:test";
import {bytesToStore, deadlineOf, draftOf, jsonError, ttlQuery} from "./ui/edit.js";
import {displayText} from "./ui/value.js";

const JSON_TYPE = "application/json";
const LATIN = 'text/plain; charset="ISO-8859-1"';

/** @param {string} text one character per byte */
const raw = (text) => Uint8Array.from(text, (character) => character.charCodeAt(0));

/**
 * Opens a value, edits it and returns the stored bytes, one character per byte.
 * @param {string} stored one character per byte
 * @param {string} type
 * @param {(editorText: string) => string} change
 */
function edit(stored, type, change, newType = type) {
  const draft = draftOf(raw(stored), type);
  assert.ok(draft);
  return String.fromCharCode(...bytesToStore(draft, change(draft.editorText), newType));
}

test("storing without typing keeps every byte, with the line endings of any browser", () => {
  for (const [stored, type] of [
    ["a\r\nb\r\n", "text/plain"],
    ["a\r\nb\nc", ""],
    ["\xef\xbb\xbfa\n", "text/csv"],
    ['{"a":[1.0,12345678901234567890],"b":{}}\n', JSON_TYPE],
    ['{ "a" : 1 }\r\n', JSON_TYPE],
    ["caf\xe9", LATIN],
    ["\xff\xfea\x00", "text/plain; charset=utf-16"],
    ["", ""],
  ]) {
    assert.equal(
      edit(stored, type, (text) => text),
      stored,
    );
    assert.equal(
      edit(stored, type, (text) => text.replaceAll("\n", "\r\n")),
      stored,
    );
  }
});

test("lines keep their endings around edits", () => {
  assert.equal(
    edit("a\r\nb\r\n", "", () => "a\nnew\nb\nlast\n"),
    "a\r\nnew\r\nb\r\nlast\r\n",
  );
  assert.equal(
    edit("a\r\nb\nc\r\nd\ne", "", () => "A\nb\nc\nD\ne"),
    "A\r\nb\nc\r\nD\ne",
  );
  assert.equal(
    edit("a\r\nb\nc\r\nd\ne", "", () => "b\nc\ne\nf"),
    "b\nc\r\ne\nf",
  );
});

test("JSON keeps its layout and byte-order mark", () => {
  assert.equal(draftOf(raw('{"a":1}'), JSON_TYPE)?.editorText, '{\n  "a": 1\n}');
  assert.equal(
    edit('{"a b":1,"c":1.0}\n', JSON_TYPE, (text) => text.replace("1", "2")),
    '{"a b":2,"c":1.0}\n',
  );
  assert.equal(
    edit('\xef\xbb\xbf{ "a":\t1 }', JSON_TYPE, (text) => text.replace("1", "2")),
    '\xef\xbb\xbf{ "a":\t2 }',
  );
});

test("text is encoded in the charset of the chosen type, or refused", () => {
  assert.equal(displayText(raw("caf\xe9"), LATIN), "café");
  assert.equal(
    edit("tea", LATIN, () => "café"),
    "caf\xe9",
  );
  assert.equal(
    edit("1", "text/plain; charset=iso-8859-15", () => "€"),
    "\xa4",
  );
  assert.equal(
    edit("\xfe\xff\x00a", "text/plain; charset=UTF-16", () => "é"),
    "\xfe\xff\x00\xe9",
  );
  assert.equal(
    edit("caf\xe9", LATIN, (text) => text, "text/plain; charset=utf-8"),
    "caf\xc3\xa9",
  );
  assert.throws(() => edit("1", LATIN, () => "€"), /cannot encode "€" in iso-8859-1/u);
  assert.throws(() => edit("1", "text/plain; charset=us-ascii", () => "é"), /cannot encode/u);
});

test("a value that the editor could alter cannot be opened", () => {
  for (const [stored, type] of [
    ["a\xff", "text/plain"],
    ["a\rb", ""],
    ["a\r\r\nb", ""],
    ['{"a":\r1}', JSON_TYPE],
    ["\x82\xa0", "text/plain; charset=shift_jis"],
    ["a", "text/plain; charset=unknown"],
  ]) {
    assert.equal(draftOf(raw(stored), type), null, stored);
  }
});

test("invalid JSON is reported only under a JSON type", () => {
  assert.ok(jsonError('{"on": false,}', JSON_TYPE));
  assert.ok(jsonError("", "application/problem+json; charset=utf-8"));
  assert.equal(jsonError('{"on": false}', JSON_TYPE), null);
  assert.equal(jsonError("{", "text/plain"), null);
  assert.equal(jsonError("{", "application/json-seq"), null);
});

test("the TTL of a write is the node's figure less the time spent editing", () => {
  assert.equal(ttlQuery(deadlineOf("60000ms", 500), 10_500), "?ttl=50000ms");
  assert.equal(ttlQuery(deadlineOf(null, 500), 10_500), "");
  assert.throws(() => ttlQuery(deadlineOf("1000ms", 500), 10_500), /has expired/u);
});
