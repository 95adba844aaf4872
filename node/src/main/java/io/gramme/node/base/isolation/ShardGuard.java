package io.gramme.node.base.isolation;

import io.gramme.common.time.Backoff;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants.BrokenInvariant;
import io.gramme.node.base.runtime.Timers;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One shard's {@link KeyGuard}, and the list of its failing keys. A key leaves the list when its work succeeds, when it
 * gets a new record, or when it has not failed for a while. A failed {@link Work#TASK} stays until the process ends.
 */
public final class ShardGuard implements KeyGuard {
    static final int MAX_KEYS = 256;
    static final int MAX_ALARMS_PER_SWEEP = 10;
    static final long SWEEP_MILLIS = 60_000;

    /** Longer than the default interval of anti-entropy, which finds a lasting failure again. */
    static final long RETENTION_MILLIS = 15 * 60_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.gramme");
    private static final Backoff BACKOFF_MILLIS = new Backoff(1_000, 30_000);

    private final Clock clock;
    private final Timers timers;
    private final Probe probe;
    private final Consumer<String> onAlarm;
    private final Map<Id, Entry> entries = new LinkedHashMap<>();
    private final List<BiConsumer<Work, @Nullable Key>> listeners = new ArrayList<>();
    private Runnable onEmptinessChanged = () -> {};
    private BiConsumer<Key, String> onDamage = (key, reason) -> {};
    private volatile List<FailingKey> published = List.of();
    private boolean sweepScheduled;
    private int alarms;

    /** Lets the simulator inject exceptions, fail on those that it did not inject, and lower sizes. */
    public interface Probe {
        Probe NONE = new Probe() {};

        default void beforeWork(Work work, Key key) {}

        default void onException(Throwable exception) {}

        default int scaled(int size) {
            return size;
        }
    }

    private record Id(Work work, @Nullable Key key) {}

    /** @param lastMillis the time of the last failure, on the monotonic clock */
    private record Entry(FailingKey failure, long lastMillis) {}

    public ShardGuard(Clock clock, Timers timers, Probe probe, Consumer<String> onAlarm) {
        this.clock = clock;
        this.timers = timers;
        this.probe = probe;
        this.onAlarm = onAlarm;
    }

    /** The failing keys, oldest first. Callable from any thread. */
    public List<FailingKey> failingKeys() {
        return published;
    }

    /** Sets the listener for the first failing key and for the end of the last. */
    public void onEmptinessChanged(Runnable listener) {
        onEmptinessChanged = listener;
    }

    /** Sets the listener for damaged records. It is called in the middle of a read, and must not use the store. */
    public void onDamage(BiConsumer<Key, String> listener) {
        onDamage = listener;
    }

    @Override
    public void reportDamage(Key key, String reason) {
        onDamage.accept(key, reason);
    }

    @Override
    public <T extends @Nullable Object> T attempt(Work work, Key key, Supplier<T> step, T ifFailed) {
        Entry earlier = entries.isEmpty() ? null : entries.get(new Id(work, key));
        if (earlier != null && work.backsOff() && isBackingOff(earlier)) {
            return ifFailed;
        }
        try {
            probe.beforeWork(work, key);
            T result = step.get();
            if (earlier != null && entries.remove(new Id(work, key), earlier)) {
                publish();
            }
            return result;
        } catch (RuntimeException | StackOverflowError exception) {
            if (mustPass(exception)) {
                throw exception;
            }
            onException(work, key, exception);
            return ifFailed;
        }
    }

    private boolean isBackingOff(Entry entry) {
        int retries = (int) Math.min(entry.failure.failures() - 1, Byte.MAX_VALUE);
        return clock.monotonicMillis() - entry.lastMillis < BACKOFF_MILLIS.delay(retries);
    }

    @Override
    public void contain(Work work, @Nullable Key key, Runnable task) {
        try {
            if (key != null) {
                probe.beforeWork(work, key);
            }
            task.run();
        } catch (RuntimeException | StackOverflowError exception) {
            if (mustPass(exception)) {
                throw exception;
            }
            onException(work, key, exception);
        }
    }

    private static boolean mustPass(Throwable exception) {
        return exception instanceof BrokenInvariant || exception instanceof Signal;
    }

    private void onException(Work work, @Nullable Key key, Throwable exception) {
        probe.onException(exception);
        add(new Id(work, key), exception.getClass().getSimpleName(), exception);
        listeners.forEach(listener -> listener.accept(work, key));
    }

    @Override
    public void report(Work work, Key key, String cause) {
        add(new Id(work, key), cause, null);
    }

    @Override
    public boolean hasFailed(Work work, Key key) {
        return entries.containsKey(new Id(work, key));
    }

    private void add(Id id, String cause, @Nullable Throwable exception) {
        Entry earlier = entries.get(id);
        FailingKey failure = earlier == null
                ? new FailingKey(id.work, id.key, cause, clock.wallMillis(), 1)
                : new FailingKey(id.work, id.key, cause, earlier.failure.sinceMillis(), earlier.failure.failures() + 1);
        if (earlier == null && entries.size() == MAX_KEYS) {
            entries.remove(entries.keySet().stream()
                    .filter(other -> other.work != Work.TASK)
                    .findFirst()
                    .orElseGet(() -> entries.keySet().iterator().next()));
        }
        entries.put(id, new Entry(failure, clock.monotonicMillis()));
        publish();
        if (earlier == null && alarms++ < MAX_ALARMS_PER_SWEEP) {
            if (exception != null) {
                LOG.error("this node {}", failure.text(), exception);
            }
            onAlarm.accept("this node " + failure.text() + "; " + failure.remedy());
        }
        scheduleSweep();
    }

    private void scheduleSweep() {
        if (!sweepScheduled) {
            sweepScheduled = true;
            timers.schedule(SWEEP_MILLIS, this::sweep);
        }
    }

    private void sweep() {
        sweepScheduled = false;
        alarms = 0;
        long cutoffMillis = clock.monotonicMillis() - RETENTION_MILLIS;
        entries.values().removeIf(entry -> entry.failure.work() != Work.TASK && entry.lastMillis <= cutoffMillis);
        publish();
        if (!entries.isEmpty()) {
            scheduleSweep();
        }
    }

    @Override
    public int scaled(int size) {
        return probe.scaled(size);
    }

    @Override
    public void onChanged(Key key) {
        if (!entries.isEmpty()
                && entries.keySet().removeIf(id -> id.work != Work.TASK && Objects.equals(key, id.key))) {
            publish();
        }
    }

    @Override
    public void onFailure(BiConsumer<Work, @Nullable Key> listener) {
        listeners.add(listener);
    }

    private void publish() {
        boolean wasEmpty = published.isEmpty();
        published = entries.values().stream().map(Entry::failure).toList();
        if (wasEmpty != published.isEmpty()) {
            onEmptinessChanged.run();
        }
    }
}
