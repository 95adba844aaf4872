// Unit tests of the patches that the console builds, without a browser.
import assert from "node:assert/strict";
import {test} from "node:test";
import {operationPatch, planEdit} from "./ui/patch.js";

/** Plans an edit and describes it in one line. @param {string} opened @param {string} edited */
function plan(opened, edited, current = opened, reviewed = opened) {
  const {conflicts, method, body} = planEdit(opened, reviewed, current, edited);
  return conflicts.length > 0 ? `conflict ${conflicts.join(" ")}`.trim() : body && `${method} ${body}`;
}

/** Returns the merge patch of an edit that has no other operation. @param {string} before @param {string} after */
const mergePatch = (before, after) => plan(before, after).replace(/^PATCH \{"merge":(.*)\}$/u, "$1");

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

test("invalid JSON and a repeated name are refused", () => {
  assert.throws(() => plan('{"a":1}', '{"a":2,"a":1}'), /not valid JSON \(a name occurs twice/u);
  assert.throws(() => plan('{"a":1}', '{"a":'), /not valid JSON/u);
  assert.throws(() => plan("", ""), /not valid JSON/u);
});

test("a new null is put into the current document, not into the one that was opened", () => {
  const [opened, edited] = ['{"a":{"zip":1},"s":"paid"}', '{"a":{"zip":null},"s":"paid"}'];
  assert.equal(plan(opened, edited, '{"a":{"zip":1},"n":1.10}'), 'PUT {"a":{"zip":null},"n":1.10}');
  assert.equal(plan(opened, edited, '{"a":{"zip":1},"s":"sent"}'), 'PUT {"a":{"zip":null},"s":"sent"}');
  assert.equal(plan("1", "null"), "PUT null");
});

test("a value that is not JSON is replaced only if it is as shown", () => {
  assert.equal(plan("text", "{}"), "PUT {}");
  assert.equal(plan("text", "{}", "other text"), "conflict");
  assert.equal(plan("{}", "{}", "text"), "");
});

test("elements that are appended or removed are sent as set operations", () => {
  assert.equal(
    plan('{"r":["admin","user"]}', '{"r":["user","x"]}'),
    'PATCH {"remove":{"/r":["admin"]},"add":{"/r":["x"]}}',
  );
  assert.equal(plan('{"a/~":[2],"t":1}', '{"a/~":[2,10],"t":2}'), 'PATCH {"merge":{"t":2},"add":{"/a~1~0":[10]}}');
  assert.equal(plan('["a","c"]', '["a","c","b"]'), 'PATCH {"merge":["a","c","b"]}');
  assert.equal(plan('["z","a",",]"]', '["z",",]"]'), 'PATCH {"remove":{"":["a"]}}');
});

test("an edit of a set keeps the elements that another client has added or removed", () => {
  const [opened, edited] = ['{"r":["admin","user"]}', '{"r":["admin","user","x"]}'];
  assert.equal(plan(opened, edited, '{"r":["new","user"]}'), 'PATCH {"add":{"/r":["x"]}}');
  assert.equal(plan(opened, edited, '{"r":["x"]}'), "");
  assert.equal(plan(opened, edited, "{}"), 'PATCH {"merge":{"r":["x"]}}');
  assert.equal(plan(opened, '{"r":[]}', '{"r":["admin","new","user"]}'), 'PATCH {"remove":{"/r":["admin","user"]}}');
  assert.equal(
    plan(opened, '{"r":["admin","user","z","y"]}', '{"r":["user"]}'),
    'PATCH {"merge":{"r":["user","z","y"]}}',
  );
});

test("an array is stored as typed if set operations would give another result", () => {
  const many = JSON.stringify(Array.from({length: 101}, (_, i) => i));
  for (const [before, after] of [
    ['["a","b"]', '["b","a"]'],
    ['["a","c"]', '["a","b","c"]'],
    ['["z","m"]', '["z","m","a"]'],
    ['["a"]', '["a","a"]'],
    ['["a","a","b"]', '["a","b"]'],
    ['["a"]', '["a",{"b":1}]'],
    ['["a"]', "[]"],
    ["[5.5,50.6]", "[5.5,50.7]"],
    ["[]", many],
  ]) {
    assert.equal(mergePatch(before, after), after);
  }
});

test("a field that both have changed is a conflict until the user has reviewed it", () => {
  const [opened, edited, theirs] = ['{"a":1,"b":1,"c":1}', '{"a":2,"c":1}', '{"a":3,"b":3,"c":3}'];
  assert.equal(plan(opened, edited, theirs), "conflict /a /b");
  assert.equal(plan(opened, edited, theirs, theirs), 'PATCH {"merge":{"b":null,"a":2}}');
  assert.equal(plan(opened, edited, '{"a":4,"b":3,"c":4}', theirs), "conflict /a");
  assert.equal(plan(opened, edited, '{"a":2,"c":3}'), "");
});

test("an edit neither restores a removed field nor removes or replaces unseen data", () => {
  const opened = '{"a":{"b":1},"l":["x","y"]}';
  assert.equal(plan(opened, '{"a":{"b":2},"l":["x","y"]}', '{"l":["x","y"]}'), "conflict /a");
  assert.equal(plan(opened, '{"a":{"b":2},"l":["x","y"]}', '{"a":{},"l":["x","y"]}'), "conflict /a/b");
  assert.equal(plan(opened, '{"l":["x","y"]}', '{"a":{"b":1,"c":1},"l":["x","y"]}'), "conflict /a");
  assert.equal(plan(opened, '{"a":{"b":1},"l":["y","x"]}', '{"a":{"b":1},"l":["x"]}'), "conflict /l");
  assert.equal(plan(opened, '{"a":{"b":1},"l":["x","z"]}', '{"a":{"b":1},"l":["x","w"]}'), "conflict /l");
});

test("a document that was deleted or created meanwhile is a conflict", () => {
  assert.equal(plan('{"a":1,"b":1}', '{"a":2,"b":1}', ""), "conflict");
  assert.equal(plan('["a"]', '["a","b"]', ""), "conflict");
  assert.equal(plan('{"a":1,"b":1}', '{"a":2,"b":1}', "", ""), 'PUT {"a":2,"b":1}');
  assert.equal(plan("", '{"a":1}'), 'PUT {"a":1}');
  assert.equal(plan("", '{"a":1}', '{"b":1}'), "conflict");
  assert.equal(plan("", '{"a":1}', '{"b":1}', '{"b":1}'), 'PATCH {"merge":{"a":1}}');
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
