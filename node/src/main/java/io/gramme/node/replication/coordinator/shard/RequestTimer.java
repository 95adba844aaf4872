package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
import java.util.ArrayList;
import java.util.List;

/**
 * A single timer that checks all of a shard's in-flight requests every few milliseconds, because a timer per request
 * would cost more than most requests do. Admission control bounds its size, and the replica timeout bounds requests
 * that continue after responding. Confined to the shard's event loop.
 */
public final class RequestTimer {
    /** The resolution of deadlines. */
    public static final int TICK_MILLIS = 10;

    /** The time after its deadline at which an operation stops waiting for replies that an exception has lost. */
    public static final long MAX_OVERTIME_NANOS = 60_000_000_000L;

    private final Clock clock;
    private final KeyGuard guard;
    private final Timers timers;
    private final List<Timed> operations = new ArrayList<>();
    private boolean armed;

    /** An operation with a deadline. */
    public interface Timed {
        /** Checks the deadlines. Returns {@code false} if the operation has finished and needs no more ticks. */
        boolean onTick(long nowNanos);
    }

    RequestTimer(Clock clock, Timers timers, KeyGuard guard) {
        this.guard = guard;
        this.clock = clock;
        this.timers = timers;
    }

    public void add(Timed timed) {
        operations.add(timed);
        if (!armed) {
            arm();
        }
    }

    private void arm() {
        armed = true;
        timers.schedule(TICK_MILLIS, this::tick);
    }

    private void tick() {
        long nowNanos = clock.monotonicNanos();
        int size = operations.size();
        int retained = 0;
        for (int i = 0; i < size; i++) {
            Timed timed = operations.get(i);
            boolean[] continues = {false};
            guard.contain(Work.REQUEST, null, () -> continues[0] = timed.onTick(nowNanos));
            if (continues[0]) {
                operations.set(retained++, timed);
            }
        }
        operations.subList(retained, size).clear();
        if (operations.isEmpty()) {
            armed = false;
        } else {
            arm();
        }
    }

    public int size() {
        return operations.size();
    }
}
