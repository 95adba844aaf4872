const MAX_KEYS = 10_000;
const MAX_HEADER_LENGTH = 2048;

/** The contexts that a session has seen, for its most recently used keys (rule 7). */
export class SeenContexts {
  readonly #byPath = new Map<string, string[]>();

  /** Returns the value of `Gramme-Read-After`. */
  readAfter(path: string): string | undefined {
    return this.#byPath.get(path)?.join(",");
  }

  /** Replaces the contexts that a request sent with that of its response. */
  onResponse(path: string, sent: string | undefined, context: string | undefined): void {
    if (context === undefined || context.length > MAX_HEADER_LENGTH) {
      return;
    }
    const replaced = [context, ...(sent?.split(",") ?? [])];
    const contexts = [...(this.#byPath.get(path) ?? []).filter((seen) => !replaced.includes(seen)), context];
    while (contexts.join(",").length > MAX_HEADER_LENGTH) {
      contexts.shift();
    }
    this.#byPath.delete(path);
    this.#byPath.set(path, contexts);
    if (this.#byPath.size > MAX_KEYS) {
      const [oldest = ""] = this.#byPath.keys();
      this.#byPath.delete(oldest);
    }
  }
}
