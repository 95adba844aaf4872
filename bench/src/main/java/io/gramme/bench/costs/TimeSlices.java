package io.gramme.bench.costs;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Amplifies the cost of a feature that is too cheap to measure directly.
 *
 * <p>Time is divided into slices by the wall clock, which the node and the client share. Normal slices alternate with
 * slices in which one feature (a "part") is repeated many times. {@code bench/costs} patches copies of the node's
 * classes to call this class. {@link #again} is not thread-safe, so the node must have a single event loop.
 */
public final class TimeSlices {
    static final long MILLIS = Long.getLong("costs.turn", 300);
    static final int PARTS = Integer.getInteger("costs.parts", 3);
    /** The number of extra repetitions of a feature during its time slice. */
    static final int MORE = 20;

    private static final int REMEMBERED = 1_024;
    private static final Object[][] LATELY = new Object[PARTS + 1][REMEMBERED];
    private static int place;
    private static boolean repeats;
    private static volatile int now;

    static {
        Thread clock = new Thread(TimeSlices::follow, "turns");
        clock.setDaemon(true);
        clock.start();
    }

    private TimeSlices() {}

    /**
     * Repeats a feature {@link #MORE} times if the current time slice belongs to it.
     *
     * @param part the feature's number, starting at 1
     * @param whom the argument of the current call. The repetitions use the arguments of recent calls, whose data has
     *     left the CPU caches
     */
    @SuppressWarnings("unchecked")
    public static <T> void again(int part, T whom, Consumer<T> same) {
        if (repeats) {
            return;
        }
        LATELY[part][place++ & (REMEMBERED - 1)] = whom;
        if (now == part) {
            repeats = true;
            for (int i = 1; i <= MORE; i++) {
                Object other = LATELY[part][(place * 31 + i * 499) & (REMEMBERED - 1)];
                same.accept(other == null ? whom : (T) other);
            }
            repeats = false;
        }
    }

    /** Returns the factor by which a feature is currently amplified; 1 outside its time slice. */
    public static int times(int part) {
        return now == part ? MORE + 1 : 1;
    }

    private static void follow() {
        while (true) {
            now = at(System.currentTimeMillis() / MILLIS);
            awaitNext(0);
        }
    }

    /** Returns the number of the feature that a time slice amplifies, or 0 for a normal slice. */
    static int at(long turn) {
        int place = (int) (turn % (2L * PARTS));
        return place % 2 == 0 ? 0 : (place + 1) / 2;
    }

    /** Sleeps until the given number of milliseconds after the start of the next time slice. */
    static void awaitNext(long after) {
        long next = (System.currentTimeMillis() / MILLIS + 1) * MILLIS + after;
        await(next);
    }

    static void await(long wallMillis) {
        try {
            long left = wallMillis - System.currentTimeMillis();
            if (left > 0) {
                TimeUnit.MILLISECONDS.sleep(left);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
