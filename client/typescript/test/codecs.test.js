// Round trips of generated values: each follows the conversions in the guide, or the value is refused.
import assert from "node:assert/strict";
import {test} from "node:test";
import {codecs, sortKeys} from "gramme-client";

const SEEDS = 2000;
const REFUSED = Symbol("refused");
const PIECES = [
  "",
  "a",
  "_",
  "\0",
  "\x01",
  "\x02",
  '"',
  "\\",
  "\n",
  "é",
  "😀",
  "\ud83d",
  "\uFEFF",
  "$1",
  "1e5",
  "9007199254740993",
  "__proto__",
];
const NUMBERS = [
  0,
  -0,
  1,
  -1,
  0.1,
  2 ** 53 - 1,
  2 ** 53,
  -(2 ** 60),
  1e21,
  5e-324,
  Number.MAX_VALUE,
  NaN,
  Infinity,
  -Infinity,
];
const NOT_JSON = [
  new Map(),
  new Set(),
  new Uint8Array(1),
  new Error("e"),
  /a/,
  Promise.resolve(),
  new Date(NaN),
  Object(1),
];
const OMITTED = [undefined, () => 1, Symbol("s")];

function generators(seed) {
  let state = seed;
  const below = (bound) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((((state ^ (state << 13)) >>> 0) / 2 ** 32) * bound);
  };
  const pick = (choices) => choices[below(choices.length)];
  const list = (element) => Array.from({length: below(5)}, element);
  const bits = () => (BigInt(below(2 ** 32)) << 32n) | BigInt(below(2 ** 32));
  const text = () => list(() => pick(PIECES)).join("");
  const bytes = () => Uint8Array.from(list(() => pick([0, 1, 2, 0x5f, 0xff, below(256)])));
  const double = () => (below(2) ? pick(NUMBERS) : new Float64Array(BigUint64Array.of(bits()).buffer)[0]);
  const bigint = () =>
    pick([1n, -1n]) * pick([bits() >> BigInt(below(64)), 2n ** 53n - 1n, 2n ** 53n, 2n ** 63n, bits() ** 2n]);
  const date = () => new Date(below(2 ** 32) * 90_000 - 8e13 + below(1000));
  const scalar = () => pick([text, text, double, bigint, date, () => pick([true, false, null, ...OMITTED])])();
  const any = (depth = 0) => {
    if (depth === 3 || below(3) === 0) {
      return below(20) ? scalar() : pick(NOT_JSON);
    }
    return below(2) ? list(() => any(depth + 1)) : Object.fromEntries(list(() => [text(), any(depth + 1)]));
  };
  const mostly = (generate) => () => (below(4) ? generate() : any(2));
  return {text, bytes, double, bigint, date, any, mostly};
}

/** The guide's conversions of JSON values. Returns undefined for a value that is omitted. */
function asJson(value) {
  if (NOT_JSON.includes(value) || (typeof value === "number" && !Number.isFinite(value))) {
    return REFUSED;
  }
  if (typeof value === "bigint") {
    return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  }
  if (value instanceof Date) {
    return value.toISOString();
  }
  if (typeof value !== "object" || value === null) {
    return OMITTED.includes(value) ? undefined : value === 0 ? 0 : value;
  }
  const members = Object.entries(value).map(([name, member]) => [name, asJson(member)]);
  if (members.some(([, member]) => member === REFUSED)) {
    return REFUSED;
  }
  return Array.isArray(value)
    ? members.map(([, member]) => member ?? null)
    : Object.fromEntries(members.filter(([, member]) => member !== undefined));
}

const exactIf = (isValid) => (value) => (isValid(value) ? value : REFUSED);
const asText = exactIf((value) => typeof value === "string" && value.isWellFormed());
const asBytes = exactIf((value) => value instanceof Uint8Array);
const asInstant = exactIf(
  (value) => value instanceof Date && /^\d{4}$/.test(String(value.getUTCFullYear()).padStart(4, "0")),
);
const asLong = (value) =>
  Number.isSafeInteger(value) || (typeof value === "bigint" && BigInt.asIntN(64, value) === value)
    ? BigInt(value)
    : REFUSED;
const asPair = (first, second) => (value) => {
  const parts = Array.isArray(value) && value.length === 2 ? [first(value[0]), second(value[1])] : [REFUSED];
  return parts.includes(REFUSED) ? REFUSED : parts;
};

function asDouble(value) {
  if (typeof value === "number") {
    return value;
  }
  return typeof value === "string" && /^\s*\d+(e\d+)?\s*$/.test(value) ? Number(value) : REFUSED;
}

const {longs, doubles, instants, pair} = sortKeys;
for (const [name, codec, generate, convert] of [
  ["json", codecs.json, (g) => g.any(), (value) => (OMITTED.includes(value) ? REFUSED : asJson(value))],
  ["text", codecs.text, (g) => g.mostly(g.text)(), asText],
  ["bytes", codecs.bytes, (g) => g.mostly(g.bytes)(), asBytes],
  ["longs", longs, (g) => g.mostly(g.bigint)(), asLong],
  ["doubles", doubles, (g) => g.mostly(g.double)(), asDouble],
  ["instants", instants, (g) => g.mostly(g.date)(), asInstant],
  [
    "pair(text, text)",
    pair(codecs.text, codecs.text),
    (g) => g.mostly(() => [g.text(), g.text()])(),
    asPair(asText, asText),
  ],
  [
    "pair(pair(longs, bytes), instants)",
    pair(pair(longs, codecs.bytes), instants),
    (g) => [[g.bigint(), g.bytes()], g.date()],
    asPair(asPair(asLong, asBytes), asInstant),
  ],
]) {
  test(`${name} converts a value as documented, or refuses it`, () => {
    let refusals = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const value = generate(generators(Math.imul(seed, 0x9e3779b1)));
      const expected = convert(value);
      if (expected === REFUSED) {
        refusals++;
        assert.throws(() => codec.encode(value), /^(Type|Range)Error/, `seed ${seed}`);
      } else {
        assert.deepEqual({seed, value: codec.decode(codec.encode(value))}, {seed, value: expected});
      }
    }
    assert.ok(refusals > 0 && refusals < 0.9 * SEEDS, `${refusals} refusals`);
  });
}

test("a decoded instant keeps its nanoseconds only until it is changed, and must exist", () => {
  const date = instants.decode(Buffer.from("2026-03-01T10:00:00.123456789Z"));
  date.setUTCMilliseconds(0);
  assert.equal(Buffer.from(instants.encode(date)).toString(), "2026-03-01T10:00:00.000000000Z");
  assert.throws(() => instants.decode(Buffer.from("2026-02-30T10:00:00.000000000Z")), RangeError);
});
