/** Returns a check that rejects all but the named options, so that a misspelt one cannot go without effect. */
export function only(...groups: string[]): (options: object) => void {
  const names = new Set(groups.join(" ").split(" "));
  return (options) => {
    if (typeof options !== "object" || (options as unknown) === null) {
      throw new TypeError(`the options must be an object with any of: ${[...names].join(", ")}`);
    }
    for (const name of Object.keys(options)) {
      if (!names.has(name)) {
        throw new TypeError(`unknown option "${name}"; the options are: ${[...names].join(", ")}`);
      }
    }
  };
}

/** The options of every call, for {@link only}. */
export const CALL = "signal timeoutMs";

export function positive(value: number, name: string): number {
  if (typeof value !== "number" || !(value > 0)) {
    throw new RangeError(`${name} must be a positive number, but is ${String(value)}`);
  }
  return value;
}

/** Returns a duration in the form of the HTTP API. */
export function duration(ms: number | undefined, name: string): string | undefined {
  return ms === undefined ? undefined : `${Math.ceil(positive(ms, name))}ms`;
}

export function toInt64(value: bigint | number, name: string): bigint {
  if (typeof value !== "bigint" && !Number.isSafeInteger(value)) {
    throw new RangeError(`${name} must be a bigint or a safe integer, but is ${String(value)}`);
  }
  const integer = BigInt(value);
  if (BigInt.asIntN(64, integer) !== integer) {
    throw new RangeError(`${name} must fit in 64 bits, but is ${integer}`);
  }
  return integer;
}
