import {GrammeError, withOutcome} from "./errors.js";
import {now, sleep} from "./waiting.js";

/** The unfinished calls on one key. */
interface Line {
  calls: number;
  lastWrite: Promise<void> | undefined;
  /** The reads since the last write. */
  reads: Set<Promise<void>>;
  /** When a call last succeeded or went ahead of its turn. */
  progressAt: number;
  /** The latest call that the cluster could not serve. */
  outage: {error: GrammeError; startedAt: number; endedAt: number} | undefined;
}

/** The keys of a call. */
export interface Claim {
  reads?: readonly string[];
  writes?: readonly string[];
  /** Is set if turns only save work, so that the call may go ahead of a slow one. */
  impatience?: Impatience;
}

interface Impatience {
  /** How long the call waits while no other on its keys succeeds. */
  patienceMs: number;
  /** The time at which it fails, unless it has started. */
  deadline: number;
  signals: (AbortSignal | undefined)[];
}

/**
 * Runs the calls on each key in the order in which they were made, as one connection would. Reads may overlap each
 * other. A call that has waited through the whole of another's outage fails too, so no endless queue builds up.
 */
export class Turns {
  readonly #lines = new Map<string, Line>();

  /**
   * Takes the call's place at once, and runs it in its turn.
   * @param onSkipped is called in that turn instead, if the call fails because of an outage
   */
  async run<R>(claim: Claim, call: () => Promise<R>, onSkipped?: () => void): Promise<R> {
    let end = (): void => undefined;
    const ended = new Promise<void>((resolve) => (end = resolve));
    const writes = new Set(claim.writes);
    const lines = new Map([...writes, ...(claim.reads ?? [])].map((key) => [key, this.#line(key)]));
    const earlier = [...lines].flatMap(([key, line]) => enter(line, ended, writes.has(key)));
    let hasRun = false;
    try {
      if (earlier.length > 0 && claim.impatience) {
        await waitBriefly(Promise.all(earlier), [...lines.values()], claim.impatience);
      } else if (earlier.length > 0) {
        const queuedAt = now();
        await Promise.all(earlier);
        const outage = [...lines.values()].find((line) => line.outage && line.outage.startedAt > queuedAt)?.outage;
        if (outage) {
          onSkipped?.();
          throw withOutcome(outage.error, "none");
        }
      }
      hasRun = true;
      return await record(call, [...lines.values()]);
    } finally {
      void Promise.all(hasRun ? [] : earlier).then(end);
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
    const line = this.#lines.get(key) ?? {
      calls: 0,
      lastWrite: undefined,
      reads: new Set(),
      progressAt: -Infinity,
      outage: undefined,
    };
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

async function record<R>(call: () => Promise<R>, lines: Line[]): Promise<R> {
  const startedAt = now();
  try {
    const result = await call();
    lines.forEach((line) => Object.assign(line, {progressAt: now(), outage: undefined}));
    return result;
  } catch (error) {
    if (error instanceof GrammeError && error.retryable) {
      lines.forEach((line) => (line.outage = {error, startedAt, endedAt: now()}));
    }
    throw error;
  }
}

/** Behind a slow call, only one waiter goes ahead, because all together would race again. In an outage, all do. */
async function waitBriefly(earlier: Promise<unknown>, lines: Line[], impatience: Impatience): Promise<void> {
  const turn = new AbortController();
  void earlier.then(() => turn.abort(null));
  const {patienceMs, deadline} = impatience;
  const signals = [turn.signal, ...impatience.signals];
  for (;;) {
    const since = now();
    await sleep(Math.min(patienceMs, deadline - since), ...signals);
    if (now() >= deadline) {
      const failure = {type: "overloaded", outcome: "none", retryable: true} as const;
      throw new GrammeError("timed out behind this client's earlier updates of the key", failure);
    }
    if (signals.some((signal) => signal?.aborted)) {
      return;
    }
    if (lines.every((line) => line.progressAt < since)) {
      lines.filter(({outage}) => !outage || outage.endedAt < since).forEach((line) => (line.progressAt = now()));
      return;
    }
  }
}
