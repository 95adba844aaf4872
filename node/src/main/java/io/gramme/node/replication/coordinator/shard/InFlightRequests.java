package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.Timers;
import io.gramme.ring.Key;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a result to the requests that an exception has interrupted, so that none hangs or keeps its place at the
 * admission gate. Those of the failed key end at once. Any other may have been part of the same task, and ends if it
 * outlasts its timeout. The prefetcher keeps their keys in memory. Confined to the shard's event loop.
 */
public final class InFlightRequests {
    private static final int MARGIN_MILLIS = 1_000;

    private final Timers timers;
    private final Set<Tracked<?>> requests = new LinkedHashSet<>();

    InFlightRequests(Timers timers, KeyGuard guard) {
        this.timers = timers;
        guard.onFailure(this::onFailure);
    }

    /** Returns the callback for a request's result, which passes on either that or the failure, but not both. */
    public <R> Consumer<R> track(Key key, int budgetMillis, Consumer<? super R> onResult, Supplier<R> failure) {
        Tracked<R> request = new Tracked<>(key, budgetMillis, onResult, failure);
        requests.add(request);
        return request;
    }

    Stream<Key> keys() {
        return requests.stream().map(request -> request.key);
    }

    private void onFailure(Work work, @Nullable Key key) {
        if (work != Work.REQUEST && work != Work.TASK) {
            return;
        }
        for (Tracked<?> request : requests) {
            boolean hasFailed = Objects.equals(request.key, key);
            if (hasFailed || !request.watched) {
                request.watched = true;
                timers.schedule(hasFailed ? 0 : request.budgetMillis + MARGIN_MILLIS, request::abort);
            }
        }
    }

    private final class Tracked<R> implements Consumer<R> {
        private final Key key;
        private final int budgetMillis;
        private final Consumer<? super R> onResult;
        private final Supplier<R> failure;
        private boolean watched;
        private boolean aborted;

        Tracked(Key key, int budgetMillis, Consumer<? super R> onResult, Supplier<R> failure) {
            this.key = key;
            this.budgetMillis = budgetMillis;
            this.onResult = onResult;
            this.failure = failure;
        }

        @Override
        public void accept(R result) {
            if (!aborted) {
                requests.remove(this);
                onResult.accept(result);
            }
        }

        void abort() {
            if (requests.remove(this)) {
                aborted = true;
                onResult.accept(failure.get());
            }
        }
    }
}
