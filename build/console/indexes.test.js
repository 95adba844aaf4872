// Unit tests of the Indexes page's conditions and rows, without a browser.
import assert from "node:assert/strict";
import {test} from "node:test";
import {findParameters, queryString} from "./ui/address.js";
import {parseFindPage, unmatchedFields} from "./ui/rows.js";

/** The parameters as a node decodes them. @param {Record<string, string>} fields */
const sent = (fields) => Object.fromEntries(new URLSearchParams(queryString(findParameters(fields))));

test("a value is JSON if it is a scalar, and otherwise a string", () => {
  assert.equal(sent({eq0: "Ghent", eq1: '"9000"', eq2: "9007199254740993"}).eq, '["Ghent","9000",9007199254740993]');
  assert.equal(sent({eq0: "null", eq1: "[1]", eq2: '1,"a'}).eq, '[null,"[1]","1,\\"a"]');
  assert.deepEqual(sent({from: "2026-03", to: "0"}), {eq: "[]", from: '"2026-03"', to: "0"});
});

test("a condition cannot add parameters", () => {
  assert.deepEqual(sent({eq0: "a&r=1", prefix: "+&r=1#", order: "descending", r: "1"}), {
    eq: '["a&r=1"]',
    prefix: "+&r=1#",
    reverse: "true",
  });
});

test("a field cannot be skipped", () => {
  assert.throws(() => sent({eq0: "open", eq2: "7"}), /all fields before it/u);
});

test("terms and values keep their digits, whatever their members are called", () => {
  const {rows, next} = parseFindPage(
    `{"rows":[{"key":"term","term":["\\"term\\":],",9007199254740993],"siblings":[{"size":9,"value":{"term":1.0}}]},` +
      `{"keyBase64":"/w==","sort":"a/b","term":[null,1.50],"siblings":[{"size":1,"text":"x"},{"size":2}]}],"next":"C"}`,
  );
  assert.deepEqual(
    rows.map(({key, sort, term, siblings, values}) => [key, sort, term, siblings, values[0].text]),
    [
      ["term", "", ['"\\"term\\":],"', "9007199254740993"], 1, '{"term":1.0}'],
      ["%FF", "a%2Fb", ["null", "1.50"], 2, "x"],
    ],
  );
  assert.equal(next, "C");
});

test("a field that is null at both ends of the index gets a warning", async () => {
  /** @param {unknown[][]} last @param {unknown[][]} [first] */
  const check = (last, first) =>
    unmatchedFields(["/a", "/b"], async (reverse) => ({
      rows: ((reverse ? last : first) ?? []).map((term) => ({term})),
      next: first && "C",
    }));
  assert.equal(await check([]), "No value has the field /a.");
  assert.equal(await check([], []), "");
  assert.equal(await check([[1, null]], [[0, null]]), "Every sampled row has no value or null in /b.");
  assert.equal(await check([["open", null]], [["closed", 7]]), "");
});
