import type {Bucket} from "./bucket.js";

const NAMES = {lww: "is not last-writer-wins", keep: "does not keep siblings"};

/**
 * Returns a check of the bucket's setting `siblings`, on which the writes of a store depend. Another setting causes a
 * `TypeError`. The check reads the settings until it has succeeded once.
 */
export function siblingsCheck<T>(bucket: Bucket<T>, name: string, expected: "lww" | "keep"): () => Promise<void> {
  let checked: Promise<void> | undefined;
  const check = async () => {
    if (((await bucket.settings()).siblings ?? "keep") !== expected) {
      const remedy = `configure({siblings: "${expected}"}) on an unused bucket`;
      throw new TypeError(`the bucket ${JSON.stringify(name)} ${NAMES[expected]}; call ${remedy}`);
    }
  };
  return () =>
    (checked ??= check().catch((error: unknown) => {
      checked = undefined;
      throw error;
    }));
}
