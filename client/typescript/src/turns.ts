import {now, sleep} from "./waiting.js";

const MAX_WAIT_MS = 30_000;
const DEFAULT_PATIENCE_MS = 10_000;

/** The unfinished calls on one key. */
interface Line {
  calls: number;
  lastWrite: Promise<void> | undefined;
  /** The reads since the last write. */
  reads: Set<Promise<void>>;
  succeededAt: number;
}

/** The keys of a call, and what ends its wait. */
export interface Claim {
  reads?: readonly string[];
  writes?: readonly string[];
  /** The call goes ahead out of turn if no call on its keys has succeeded for this long. */
  patienceMs?: number;
  signals?: (AbortSignal | undefined)[];
}

/**
 * Runs the calls on each key in the order in which they were made, as one connection would. Reads may overlap each
 * other. No call waits beyond 30 seconds or its patience, so an outage does not build an endless queue.
 */
export class Turns {
  readonly #lines = new Map<string, Line>();

  /** Takes the call's place at once, and runs it in its turn. */
  async run<R>(claim: Claim, call: () => Promise<R>): Promise<R> {
    let end = (): void => undefined;
    const ended = new Promise<void>((resolve) => (end = resolve));
    const writes = new Set(claim.writes);
    const lines = new Map([...writes, ...(claim.reads ?? [])].map((key) => [key, this.#line(key)]));
    const earlier = [...lines].flatMap(([key, line]) => enter(line, ended, writes.has(key)));
    try {
      if (earlier.length > 0) {
        await wait(Promise.all(earlier), [...lines.values()], claim);
      }
      const result = await call();
      lines.forEach((line) => (line.succeededAt = now()));
      return result;
    } finally {
      end();
      for (const [key, line] of lines) {
        line.reads.delete(ended);
        line.lastWrite = line.lastWrite === ended ? undefined : line.lastWrite;
        if (--line.calls === 0) {
          this.#lines.delete(key);
        }
      }
    }
  }

  #line(key: string): Line {
    const line = this.#lines.get(key) ?? {calls: 0, lastWrite: undefined, reads: new Set(), succeededAt: -Infinity};
    this.#lines.set(key, line);
    return line;
  }
}

/** Adds a call to a line, and returns the ends of the calls that it must follow. */
function enter(line: Line, ended: Promise<void>, isWrite: boolean): Promise<void>[] {
  const earlier = [...(line.lastWrite ? [line.lastWrite] : []), ...(isWrite ? line.reads : [])];
  line.calls++;
  if (isWrite) {
    line.lastWrite = ended;
    line.reads.clear();
  } else {
    line.reads.add(ended);
  }
  return earlier;
}

async function wait(earlier: Promise<unknown>, lines: Line[], claim: Claim): Promise<void> {
  const turn = new AbortController();
  void earlier.then(() => turn.abort(null));
  const signals = [turn.signal, ...(claim.signals ?? [])];
  const {patienceMs = DEFAULT_PATIENCE_MS} = claim;
  const end = now() + Math.max(MAX_WAIT_MS, patienceMs);
  for (;;) {
    const since = now();
    await sleep(Math.min(patienceMs, end - since), ...signals);
    if (signals.some((signal) => signal?.aborted) || now() >= end || lines.every((line) => line.succeededAt < since)) {
      return;
    }
  }
}
