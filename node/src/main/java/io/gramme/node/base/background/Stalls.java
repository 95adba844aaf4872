package io.gramme.node.base.background;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.Timers;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects background work whose every attempt on one event loop has been blocked for ten minutes. A stall ends with the
 * next progress, or when the attempts cease. Confined to the control loop.
 */
final class Stalls {
    private static final Logger LOG = LoggerFactory.getLogger(Stalls.class);
    private static final long STALL_MILLIS = 600_000;
    /** How much later than announced an attempt may end, for example by a timeout. */
    private static final long GRACE_MILLIS = 60_000;

    private final BackgroundBudget.Ports ports;
    /** The timer that ends each stall unless another blocked attempt renews it. */
    private final Map<Source, Timers.Timer> stalled = new HashMap<>();

    private Consumer<Boolean> listener = isStalled -> {};

    private record Source(LoopAttempts loop, Task task) {}

    private record Blocked(long sinceMillis, long abandonedAtMillis, boolean isReported) {}

    Stalls(BackgroundBudget.Ports ports) {
        this.ports = ports;
    }

    void setListener(Consumer<Boolean> onChange) {
        listener = onChange;
    }

    private void renew(Source source, long millis) {
        Timers.Timer earlier = stalled.put(source, ports.timers().schedule(millis, () -> end(source)));
        if (earlier != null) {
            earlier.cancel();
        } else {
            LOG.warn("Background work of kind {} has made no progress for ten minutes or more", source.task.text());
            listener.accept(true);
        }
    }

    private void end(Source source) {
        Timers.Timer timer = stalled.remove(source);
        if (timer != null) {
            timer.cancel();
            listener.accept(!stalled.isEmpty());
        }
    }

    /** The attempts of one event loop. Confined to that loop, and involves the control loop only during a stall. */
    final class LoopAttempts {
        private final Map<Task, Blocked> blocked = new EnumMap<>(Task.class);

        void onBlocked(Task task, long retryMillis) {
            long nowMillis = ports.clock().monotonicMillis();
            Blocked earlier = blocked.get(task);
            long sinceMillis =
                    earlier == null || nowMillis > earlier.abandonedAtMillis ? nowMillis : earlier.sinceMillis;
            boolean isStalled = nowMillis - sinceMillis >= STALL_MILLIS;
            blocked.put(task, new Blocked(sinceMillis, nowMillis + retryMillis + GRACE_MILLIS, isStalled));
            if (isStalled) {
                ports.control().execute(() -> renew(new Source(this, task), retryMillis + GRACE_MILLIS));
            }
        }

        void onProgress(Task task) {
            Blocked earlier = blocked.remove(task);
            if (earlier != null && earlier.isReported) {
                ports.control().execute(() -> end(new Source(this, task)));
            }
        }
    }
}
