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

/** Returns a random pause of up to 25 ms after the first failure. The bound doubles with each further one. */
export function backoffMs(failures: number, maxMs = 250): number {
  return Math.random() * Math.min(maxMs, 25 * 2 ** (failures - 1));
}
