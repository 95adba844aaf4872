package io.gramme.node.api.http.data;

import io.gramme.common.time.Backoff;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
import io.vertx.core.http.HttpHeaders;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks requests that wait for a key to change ({@code Prefer: wait=n}, RFC 7240). Confined to one event loop.
 *
 * <p>A watch polls its key with an ordinary read, at intervals that grow to one second. It therefore sees the same data
 * as any read, regardless of which nodes stored the write, and reports a change within one second plus one read. Faster
 * notification would require every replica to track the watchers; one read per second per watch is cheaper and is
 * bounded.
 */
public final class Watches {
    /** The maximum number of concurrent watches per event loop. Further requests are served as plain reads. */
    static final int MAX_WATCHES = 1_024;
    /** The longest wait; shorter than the idle timeout of connections. */
    public static final int MAX_WAIT_SECONDS = 60;

    private static final Backoff POLL_BACKOFF = new Backoff(50, 1_000);

    private final Timers timers;
    private final Clock clock;
    private int activeWatches;

    Watches(Timers timers, Clock clock) {
        this.timers = timers;
        this.clock = clock;
    }

    /** Returns the wait that a {@code Prefer} header requests, capped at the maximum; 0 for none. */
    public static int parseWaitSeconds(@Nullable String prefer) {
        if (prefer == null) {
            return 0;
        }
        for (String preference : prefer.toLowerCase(Locale.ROOT).split(",", -1)) {
            String[] parts = preference.split(";", 2)[0].split("=", 2);
            if (parts.length == 2 && parts[0].strip().equals("wait")) {
                String number = parts[1].strip().replace("\"", "");
                return number.matches("\\d{1,9}") ? Math.min(MAX_WAIT_SECONDS, Integer.parseInt(number)) : 0;
            }
        }
        return 0;
    }

    /** Returns the time for which a request asks to watch its key; 0 if it is a plain read. */
    static int waitSeconds(HttpExchange exchange) {
        return exchange.header(HttpHeaders.IF_NONE_MATCH) == null ? 0 : parseWaitSeconds(exchange.header("Prefer"));
    }

    /** Registers a watch. Returns {@code null} if the request does not ask to wait, or the limit has been reached. */
    @Nullable
    Watch register(HttpExchange exchange) {
        int seconds = waitSeconds(exchange);
        if (seconds == 0 || activeWatches >= MAX_WATCHES) {
            return null;
        }
        activeWatches++;
        exchange.setHeader("Preference-Applied", "wait=" + seconds);
        return new Watch(exchange, clock.monotonicNanos() + seconds * 1_000_000_000L);
    }

    /** One waiting request. */
    final class Watch {
        private final HttpExchange exchange;
        private final long deadlineNanos;
        private int polls;
        private boolean released;

        Watch(HttpExchange exchange, long deadlineNanos) {
            this.exchange = exchange;
            this.deadlineNanos = deadlineNanos;
        }

        /** Schedules the next poll. Returns {@code false} if the wait has expired and the caller must respond. */
        boolean scheduleNext(Consumer<Watch> task) {
            long remainingMillis = (deadlineNanos - clock.monotonicNanos()) / 1_000_000;
            if (remainingMillis <= 0) {
                return false;
            }
            timers.schedule(Math.min(remainingMillis, POLL_BACKOFF.delay(polls++)), () -> {
                if (exchange.isFinished() || !AccessControl.revalidate(exchange)) {
                    unregister();
                } else {
                    task.accept(this);
                }
            });
            return true;
        }

        /** Unregisters the watch. Idempotent. */
        void unregister() {
            if (!released) {
                released = true;
                activeWatches--;
            }
        }
    }
}
