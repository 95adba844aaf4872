// Unit tests of the patches that the console builds, without a browser.
import assert from "node:assert/strict";
import {test} from "node:test";
import {mergePatch, operationPatch} from "./ui/patch.js";

test("a merge patch has only the fields that differ", () => {
  const before = '{"a":{"b":1,"c":[1,{"d":null}],"e":{}},"gone":true,"none":null,"views":7}';
  const after = '{"views": 7, "none": null, "a": {"e": {}, "b": 2, "c": [1, {"d": null}]}, "new": {"x": {}}}';
  assert.equal(mergePatch(before, after), '{"gone":null,"a":{"b":2},"new":{"x":{}}}');
  assert.equal(mergePatch(before, ` ${before}\r\n`), "");
});

test("a merge patch keeps digits and unusual names", () => {
  assert.equal(mergePatch('{"n":9007199254740992}', '{"n":9007199254740993}'), '{"n":9007199254740993}');
  assert.equal(mergePatch('{"n":1.0}', '{"n":1.00}'), '{"n":1.00}');
  const odd = String.raw`{"__proto__":"} ,\"","":["]"],"}":1,"a/b~":"{"}`;
  assert.equal(mergePatch("{}", odd), odd);
  assert.equal(mergePatch(String.raw`{"\u0061":1}`, '{"a":1}'), "");
});

test("a merge patch can change the kind of a field or of the root", () => {
  assert.equal(mergePatch('{"a":1,"b":{"c":1}}', '{"a":{},"b":[]}'), '{"a":{},"b":[]}');
  assert.equal(mergePatch('{"a":{"b":1}}', '{"a":{}}'), '{"a":{"b":null}}');
  assert.equal(mergePatch("5", "6"), "6");
  assert.equal(mergePatch("[1]", "{}"), "{}");
});

test("there is no merge patch for a new null, a repeated name or invalid JSON", () => {
  assert.equal(mergePatch('{"a":1}', '{"a":null}'), null);
  assert.equal(mergePatch("{}", '{"a":{"b":null}}'), null);
  assert.equal(mergePatch('{"a":1}', '{"a":2,"a":1}'), null);
  assert.equal(mergePatch('{"a":1}', '{"a":'), null);
  assert.equal(mergePatch("text", "{}"), null);
});

test("an operation keeps digits, and its text cannot add another operation", () => {
  assert.equal(operationPatch("inc", "/n", " +09007199254740993 "), '{"inc":{"/n":9007199254740993}}');
  assert.equal(operationPatch("add", "", "1.10"), '{"add":{"":[1.10]}}');
  assert.equal(operationPatch("remove", "/t", '"42"'), '{"remove":{"/t":["42"]}}');
  const text = '1]},"inc":{"/n":[1';
  assert.deepEqual(JSON.parse(operationPatch("add", `/${text}`, text)), {add: {[`/${text}`]: [text]}});
  assert.throws(() => operationPatch("merge", "", '{},"inc":{"/n":1}'), /not valid JSON/u);
  assert.throws(() => operationPatch("inc", "/n", "1.5"), /the amount 1.5 is not an integer/u);
});
