package io.gramme.client;

import io.gramme.ring.Key;
import java.time.Duration;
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
 * <p>Turns only save work, so an update goes ahead if no earlier one has succeeded for a request timeout. An outage or
 * a blocked function therefore does not hold up the whole queue.
 */
final class UpdateTurns {
    private final RequestDispatcher requests;
    private final Map<Key, Line> lines = new HashMap<>();

    private static final class Line {
        final Set<Turn> turns = new LinkedHashSet<>();
        long successes;
    }

    UpdateTurns(RequestDispatcher requests) {
        this.requests = requests;
    }

    /** Takes the last place for a key. The turn begins by the deadline, and must be ended. */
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
            turn.awaitProgress(-1);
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

        private void awaitProgress(long earlierSuccesses) {
            long successes;
            synchronized (UpdateTurns.this) {
                successes = line.successes;
            }
            long restNanos = deadlineNanos - requests.wire().nanos();
            if (begun.isDone() || successes == earlierSuccesses || restNanos <= 0) {
                begun.complete(null);
                return;
            }
            long waitNanos =
                    Math.min(restNanos, requests.settings().requestTimeout().toNanos());
            CompletableFuture<@Nullable Void> timer = requests.completeAfter(Duration.ofNanos(waitNanos));
            timer.thenRun(() -> awaitProgress(successes));
            begun.thenRun(() -> timer.complete(null));
        }

        /** Lets the next update begin. Idempotent. */
        void end(boolean hasSucceeded) {
            Turn next = null;
            synchronized (UpdateTurns.this) {
                if (!line.turns.remove(this)) {
                    return;
                }
                line.successes += hasSucceeded ? 1 : 0;
                if (line.turns.isEmpty()) {
                    lines.remove(key);
                } else {
                    next = line.turns.iterator().next();
                }
            }
            begun.complete(null);
            if (next != null) {
                next.begun.complete(null);
            }
        }
    }
}
