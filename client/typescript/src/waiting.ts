/** The monotonic time in milliseconds. */
export const now = (): number => performance.now();

const listeners = new WeakMap<AbortSignal, Set<() => void>>();
const ignore = (): void => undefined;

/**
 * Calls the listener when the signal aborts, or at once if it has, and returns a function that removes it. All
 * listeners of a signal share one event listener, because Node.js warns of a leak at the eleventh.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (!signal) {
    return ignore;
  }
  if (signal.aborted) {
    listener();
    return ignore;
  }
  const all = listeners.get(signal) ?? new Set();
  listeners.set(signal, all.add(listener));
  if (all.size === 1) {
    signal.addEventListener("abort", notify);
  }
  return () => {
    // Node.js never collects a signal of AbortSignal.any that has a listener.
    if (all.delete(listener) && all.size === 0) {
      signal.removeEventListener("abort", notify);
    }
  };
}

function notify(event: Event): void {
  listeners.get(event.target as AbortSignal)?.forEach((listener) => listener());
}

/** The longest delay of a timer. With a longer one, it fires at once. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

/** Resolves after the time, or as soon as one of the signals aborts. */
export async function sleep(ms: number, ...signals: (AbortSignal | undefined)[]): Promise<void> {
  let timer;
  let removers: (() => void)[] = [];
  await new Promise<void>((resolve) => {
    timer = setTimeout(resolve, Math.min(Math.max(ms, 0), MAX_TIMER_MS));
    removers = signals.map((signal) => onAbort(signal, () => resolve()));
  });
  clearTimeout(timer);
  removers.forEach((remove) => remove());
}

const BUSY_MS = 50;
const MAX_EXTENSION_MS = 250;
const MAX_EXTENSIONS = 2;

/**
 * Starts a timeout for I/O, and returns a function that cancels it. After a blocked event loop, timers run before the
 * data that has arrived meanwhile is read. A timer that fires late therefore waits a little longer, if `mayHaveData`.
 */
export function ioTimeout(ms: number, onTimeout: () => void, mayHaveData = () => true): () => void {
  let cancel: () => void;
  const start = (delayMs: number, extensions: number) => {
    const dueAt = now() + delayMs;
    const onDue = () => {
      const lateMs = now() - dueAt;
      if (lateMs > BUSY_MS && extensions < MAX_EXTENSIONS && mayHaveData()) {
        start(Math.min(lateMs, MAX_EXTENSION_MS), extensions + 1);
      } else if (typeof setImmediate === "function" && mayHaveData()) {
        // Node.js reads its sockets once more before it runs this.
        const immediate = setImmediate(onTimeout);
        cancel = () => clearImmediate(immediate);
      } else {
        onTimeout();
      }
    };
    const timer = setTimeout(onDue, Math.min(delayMs, MAX_TIMER_MS));
    cancel = () => clearTimeout(timer);
  };
  start(ms, 0);
  return () => cancel();
}

/** Returns a random pause of up to `firstMs` after the first failure. The bound doubles with each further one. */
export function backoffMs(failures: number, maxMs = 250, firstMs = 25): number {
  return Math.random() * Math.min(maxMs, firstMs * 2 ** (failures - 1));
}
