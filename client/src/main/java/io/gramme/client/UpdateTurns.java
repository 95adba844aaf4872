package io.gramme.client;

import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets one client's updates of a key take turns, because all but one of those that run together must start again.
 * Thread-safe; futures are completed outside the lock.
 *
 * <p>Turns only save work, so an update goes ahead if no earlier one has succeeded for a request timeout. Behind a slow
 * update, only one does, because all together would race again. In an outage, all do.
 */
final class UpdateTurns {
    private final RequestDispatcher requests;
    private final Map<Key, Line> lines = new HashMap<>();

    private static final class Line {
        final Set<Turn> turns = new LinkedHashSet<>();
        /** Counts the updates that have succeeded or gone ahead of their turn. */
        long progress;
        /** Counts those that the cluster could not serve. */
        long outages;

        /** The turns that are about to begin. */
        final Deque<Turn> due = new ArrayDeque<>();
    }

    UpdateTurns(RequestDispatcher requests) {
        this.requests = requests;
    }

    /** Takes the last place for a key. The turn begins or fails by the deadline, and must be ended. */
    Turn take(Key key, long deadlineNanos) {
        Turn turn;
        int length;
        synchronized (this) {
            turn = new Turn(key, lines.computeIfAbsent(key, absent -> new Line()), deadlineNanos);
            turn.line.turns.add(turn);
            length = turn.line.turns.size();
        }
        if (length == 1 || length > requests.settings().maxPending()) {
            turn.begun.complete(null);
        } else {
            turn.awaitProgress(-1, 0);
        }
        return turn;
    }

    /** The place of one update. */
    final class Turn {
        final CompletableFuture<@Nullable Void> begun = new CompletableFuture<>();
        private final Key key;
        private final Line line;
        private final long deadlineNanos;

        private Turn(Key key, Line line, long deadlineNanos) {
            this.key = key;
            this.line = line;
            this.deadlineNanos = deadlineNanos;
        }

        private void awaitProgress(long earlierProgress, long earlierOutages) {
            long progress;
            long outages;
            synchronized (UpdateTurns.this) {
                progress = line.progress;
                outages = line.outages;
                line.progress += !begun.isDone() && progress == earlierProgress && outages == earlierOutages ? 1 : 0;
            }
            long restNanos = deadlineNanos - requests.wire().nanos();
            if (restNanos <= 0) {
                begun.completeExceptionally(new OverloadedException(Failure.local(
                        "overloaded",
                        "timed out behind this client's earlier updates of the key",
                        Outcome.NONE,
                        true)));
            } else if (progress == earlierProgress) {
                begun.complete(null);
            }
            if (begun.isDone()) {
                return;
            }
            long waitNanos =
                    Math.min(restNanos, requests.settings().requestTimeout().toNanos());
            CompletableFuture<@Nullable Void> timer = requests.completeAfter(Duration.ofNanos(waitNanos));
            timer.thenRun(() -> awaitProgress(progress, outages));
            begun.thenRun(() -> timer.complete(null));
        }

        /**
         * Lets the next update begin, unless a later one is running. Idempotent.
         *
         * @param failure {@code null} after a success
         */
        void end(@Nullable Throwable failure) {
            boolean handsOver;
            synchronized (UpdateTurns.this) {
                if (!line.turns.contains(this)) {
                    return;
                }
                line.progress += failure == null ? 1 : 0;
                line.outages +=
                        failure != null && Bucket.cause(failure) instanceof GrammeException e && e.retryable() ? 1 : 0;
                Turn next = begun.isDone() && !begun.isCompletedExceptionally() ? successor() : null;
                handsOver = next != null && line.due.add(next) && line.due.size() == 1;
                line.turns.remove(this);
                if (line.turns.isEmpty()) {
                    lines.remove(key);
                }
            }
            begun.complete(null);
            if (handsOver) {
                handOver();
            }
        }

        /** An update that fails at once ends within this call, so recursion would be as deep as the queue. */
        private void handOver() {
            Turn next;
            synchronized (UpdateTurns.this) {
                next = line.due.peek();
            }
            while (next != null) {
                next.begun.complete(null);
                synchronized (UpdateTurns.this) {
                    line.due.remove();
                    next = line.due.peek();
                }
            }
        }

        private @Nullable Turn successor() {
            return line.turns.stream()
                    .dropWhile(turn -> turn != this)
                    .skip(1)
                    .findFirst()
                    .orElse(null);
        }
    }
}
