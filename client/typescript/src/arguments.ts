/** Returns a value's built-in type, such as `Object`, `Map` or `Promise`, also for values of other realms. */
export function kindOf(value: unknown): string {
  const isThenable = typeof (value as {then?: unknown} | null | undefined)?.then === "function";
  return isThenable ? "Promise" : Object.prototype.toString.call(value).slice(8, -1);
}

/** Describes an invalid argument for an error message. */
export function shown(value: unknown): string {
  if (typeof value === "string") {
    return `the string ${JSON.stringify(value)}`;
  }
  const kind = kindOf(value);
  return Object(value) === value
    ? `of type ${kind}${kind === "Promise" ? " (is an await missing?)" : ""}`
    : String(value);
}

/** Returns a check that rejects options that would go without effect, such as misspelt ones or a promise. */
export function only(...groups: string[]): (options: object) => void {
  const names = new Set(groups.join(" ").split(" "));
  return (options) => {
    if (kindOf(options) !== "Object") {
      throw new TypeError(
        `the options must be an object with any of: ${[...names].join(", ")}, but are ${shown(options)}`,
      );
    }
    for (const [name, value] of Object.entries(options)) {
      if (!names.has(name)) {
        throw new TypeError(`unknown option "${name}"; the options are: ${[...names].join(", ")}`);
      }
      if (["Promise", "Map", "Set"].includes(kindOf(value))) {
        throw new TypeError(`the option ${name} must not be ${shown(value)}`);
      }
      if (value === undefined && (name === "ifMatch" || name === "fence")) {
        const remedy = name === "fence" ? "pass a lease's token" : "pass an ETag, or use ifAbsent for an absent key";
        throw new TypeError(`${name} is undefined; ${remedy}, or omit it to write unconditionally`);
      }
    }
  };
}

/** The options of every call, for {@link only}. */
export const CALL = "signal timeoutMs";

export function positive(value: number, name: string): number {
  if (typeof value !== "number" || !(value > 0)) {
    throw new RangeError(`${name} must be a positive number, but is ${shown(value)}`);
  }
  return value;
}

/** Returns a duration in the form of the HTTP API. */
export function duration(ms: number | undefined, name: string): string | undefined {
  return ms === undefined ? undefined : `${Math.ceil(positive(ms, name))}ms`;
}

export function toInt64(value: bigint | number, name: string): bigint {
  if (typeof value !== "bigint" && !Number.isSafeInteger(value)) {
    throw new RangeError(`${name} must be a bigint or a safe integer, but is ${shown(value)}`);
  }
  const integer = BigInt(value);
  if (BigInt.asIntN(64, integer) !== integer) {
    throw new RangeError(`${name} must fit in 64 bits, but is ${integer}`);
  }
  return integer;
}
