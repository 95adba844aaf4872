package io.gramme.node.api.http.data;

import io.gramme.common.time.Backoff;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.FairSlots;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.coordinator.KeyWait;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Tracks requests that wait for a key to change ({@code Prefer: wait=n}, RFC 7240). Confined to one event loop.
 *
 * <p>A watch responds only with the result of an ordinary read, so it sees the same data as any read. It reads again
 * when an owner of the key reports a change, when the value expires, and when the cluster view changes. A slow poll
 * covers lost reports, and writes that only fallbacks have stored. Below feature level 5 there are no reports, and a
 * watch polls at intervals that grow to one second.
 */
public final class Watches {
    /**
     * The maximum number of one caller's concurrent watches per event loop, of which a bucket that is alone gets 1,024.
     * Watches beyond a share are served as plain reads.
     */
    static final int MAX_WATCHES = 1_280;
    /** The longest wait; shorter than the idle timeout of connections. */
    public static final int MAX_WAIT_SECONDS = 60;

    static final String PREFERENCE_APPLIED = "Preference-Applied";
    /** How often a waiting request checks its access token and the cluster view. */
    static final int TICK_MILLIS = 1_000;

    private static final int SLOW_POLL_MILLIS = 5_000;
    private static final Backoff POLL_BACKOFF = new Backoff(50, TICK_MILLIS);
    /** Spreads the reads of many watches of one key, so that they stay within its bucket's share of the shard. */
    private static final long WAKE_SPACING_NANOS = 70_000;
    /** The wake-ups per tick that are served at once. Each owner reports a write, so a few are normal. */
    private static final int PROMPT_WAKES = 8;

    private static final int LATE_WAKE_MILLIS = 50;

    private final DataServices services;
    private final FairSlots slots = new FairSlots(MAX_WATCHES);
    private long nextWakeNanos;

    Watches(DataServices services) {
        this.services = services;
        this.nextWakeNanos = services.clock().monotonicNanos();
    }

    /** Returns the value of a preference, which is empty if it has none, or {@code null} if it is absent. */
    static @Nullable String preference(@Nullable String prefer, String name) {
        if (prefer == null) {
            return null;
        }
        for (String preference : prefer.toLowerCase(Locale.ROOT).split(",", -1)) {
            String[] parts = preference.split(";", 2)[0].split("=", 2);
            if (parts[0].strip().equals(name)) {
                return parts.length == 2 ? parts[1].strip().replace("\"", "") : "";
            }
        }
        return null;
    }

    /** Returns the wait that a {@code Prefer} header requests, capped at the maximum; 0 for none. */
    public static int parseWaitSeconds(@Nullable String prefer) {
        String number = preference(prefer, "wait");
        return number != null && number.matches("\\d{1,9}") ? Math.min(MAX_WAIT_SECONDS, Integer.parseInt(number)) : 0;
    }

    /** Returns the time for which a request asks to watch its key; 0 if it is a plain read. */
    static int waitSeconds(HttpExchange exchange) {
        return exchange.header(HttpHeaders.IF_NONE_MATCH) == null ? 0 : parseWaitSeconds(exchange.header("Prefer"));
    }

    /** Registers a watch. Returns {@code null} if the request does not ask to wait, or the limit has been reached. */
    @Nullable
    Watch register(HttpExchange exchange, Key key) {
        int seconds = waitSeconds(exchange);
        return seconds == 0 || !hasRoom(exchange, key) ? null : new Watch(exchange, key, seconds);
    }

    /** Registers a request for the queue of a lock. At the limit, its wait is over at once. */
    Watch registerWaiter(HttpExchange exchange, Key key) {
        return new Watch(exchange, key, hasRoom(exchange, key) ? parseWaitSeconds(exchange.header("Prefer")) : 0);
    }

    private boolean hasRoom(HttpExchange exchange, Key key) {
        return slots.hasRoom(services.buckets().share(key.bucket()), exchange.callerName());
    }

    /** One waiting request. It alternates between a step, such as a read, and a sleep. */
    final class Watch {
        private final HttpExchange exchange;
        private final int seconds;
        private final long deadlineMillis;
        private final BucketShare share;
        private final String caller;
        private final boolean hasSlot;
        private final @Nullable KeyWait wait;
        private Runnable step = () -> {};
        private @Nullable ClusterView viewAtStep;
        /** Present during a sleep. */
        private Timers.@Nullable Timer timer;

        private long nextStepMillis;
        private boolean isWoken;
        private int wakes;
        private int polls;
        private boolean closed;

        private Watch(HttpExchange exchange, Key key, int seconds) {
            this.exchange = exchange;
            this.seconds = seconds;
            this.deadlineMillis = services.clock().monotonicMillis() + seconds * 1_000L;
            this.wait = services.coordinator().openWait(key, this::onWake);
            this.share = services.buckets().share(key.bucket());
            this.caller = exchange.callerName();
            this.hasSlot = seconds > 0 && slots.tryAcquire(share, caller);
            if (hasSlot) {
                exchange.setHeader(PREFERENCE_APPLIED, "wait=" + seconds);
            }
            exchange.onDisconnect(this::close);
        }

        /** Returns the source of wake-ups, or {@code null} if the cluster offers none. */
        @Nullable
        KeyWait keyWait() {
            return wait;
        }

        /** The granted wait, which may be 0. */
        int seconds() {
            return seconds;
        }

        /** Runs a read now, and again after each {@link #awaitChange}. */
        void startReading(Runnable read) {
            start(() -> {
                if (wait != null) {
                    wait.subscribe();
                }
                read.run();
            });
        }

        /** Runs a step now, and again after each {@link #sleep}. */
        void start(Runnable repeatedStep) {
            step = repeatedStep;
            runStep();
        }

        private void runStep() {
            isWoken = false;
            viewAtStep = services.views().current();
            step.run();
        }

        /** Sleeps until these values may have changed. Returns {@code false} if the caller must respond instead. */
        boolean awaitChange(List<Sibling> values) {
            long millis = wait == null ? POLL_BACKOFF.delay(polls++) : SLOW_POLL_MILLIS;
            for (Sibling value : values) {
                if (value.content().expiryMillis() != 0) {
                    long remainingMillis =
                            value.content().expiryMillis() - services.clock().wallMillis();
                    // A lease can outlast its expiry time.
                    millis = Math.min(millis, remainingMillis > 0 ? remainingMillis : POLL_BACKOFF.delay(polls++));
                }
            }
            return sleep(millis);
        }

        /** Sleeps until a wake-up, but at most this long. Returns {@code false} if the caller must respond instead. */
        boolean sleep(long millis) {
            long nowMillis = services.clock().monotonicMillis();
            if (closed || nowMillis >= deadlineMillis) {
                return false;
            }
            nextStepMillis = Math.min(deadlineMillis, nowMillis + millis);
            schedule(isWoken ? wakeDelayMillis() : Math.min(TICK_MILLIS, nextStepMillis - nowMillis));
            return true;
        }

        private void onWake() {
            if (timer != null && !isWoken) {
                timer.cancel();
                schedule(wakeDelayMillis());
            }
            isWoken = true;
        }

        private long wakeDelayMillis() {
            long nowNanos = services.clock().monotonicNanos();
            long backlogNanos = Math.max(0, nextWakeNanos - nowNanos);
            nextWakeNanos = nowNanos + backlogNanos + WAKE_SPACING_NANOS;
            return backlogNanos / 1_000_000 + (wakes++ < PROMPT_WAKES ? 0 : LATE_WAKE_MILLIS);
        }

        private void schedule(long millis) {
            timer = services.timers().schedule(millis, this::onTimer);
        }

        @SuppressWarnings("ReferenceEquality") // views are shared snapshots
        private void onTimer() {
            timer = null;
            wakes = isWoken ? wakes : 0;
            long remainingMillis = nextStepMillis - services.clock().monotonicMillis();
            if (exchange.isFinished() || !AccessControl.revalidate(exchange)) {
                close();
            } else if (isWoken || remainingMillis <= 0 || services.views().current() != viewAtStep) {
                runStep();
            } else {
                schedule(Math.min(TICK_MILLIS, remainingMillis));
            }
        }

        /** Unregisters the watch. Idempotent. */
        void close() {
            close(false);
        }

        /** @param hasTurn see {@link KeyWait#close} */
        void close(boolean hasTurn) {
            if (closed) {
                return;
            }
            closed = true;
            exchange.suggestSince(0);
            if (hasSlot) {
                slots.release(share, caller);
            }
            if (timer != null) {
                timer.cancel();
                timer = null;
            }
            if (wait != null) {
                wait.close(hasTurn);
            }
        }
    }
}
