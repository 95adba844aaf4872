package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the pages of a {@link FeedReader} to one subscriber, on demand. Thread-safe.
 *
 * <p>The thread that raises {@code wakeups} from zero starts the delivery, which runs until it has accounted for every
 * wakeup. Signals therefore never overlap, and a request from within {@code onNext} does not recurse. Each page is a
 * task of its own, so that a long initial copy does not keep other callbacks from a small executor.
 */
final class FeedSubscription<K, V> implements Flow.Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(Changes.class);

    private final FeedReader<K, V> reader;
    private final Executor executor;
    private final AtomicLong demand = new AtomicLong();
    /** Starts at 1, which holds back all signals until {@code onSubscribe} has returned. */
    private final AtomicInteger wakeups = new AtomicInteger(1);
    /** {@code null} after cancellation or the last signal. */
    private volatile Flow.@Nullable Subscriber<? super ChangePage<K, V>> subscriber;

    private volatile @Nullable IllegalArgumentException invalidRequest;

    private FeedSubscription(AsyncBucket<K, V> bucket, From from, ChangeOptions options) {
        this.executor = bucket.callExecutor().userExecutor();
        this.reader = new FeedReader<>(bucket, from, options, this::wake);
    }

    /** Returns a publisher that opens a feed for each subscriber. */
    static <K, V> Flow.Publisher<ChangePage<K, V>> publisher(
            AsyncBucket<K, V> bucket, From from, ChangeOptions options) {
        FeedReader.checkArguments(from, options);
        return subscriber -> new FeedSubscription<>(bucket, from, options)
                .start(requireNonNull(subscriber, "the subscriber is null"));
    }

    private void start(Flow.Subscriber<? super ChangePage<K, V>> target) {
        subscriber = target;
        try {
            target.onSubscribe(this);
        } catch (RuntimeException | Error failure) {
            onSubscriberFailed(failure);
        }
        reader.start();
        executor.execute(this::deliver);
    }

    @Override
    public void request(long pages) {
        if (pages <= 0) {
            invalidRequest = new IllegalArgumentException(
                    "non-positive subscription request: " + pages + "; request at least one page");
        } else {
            demand.accumulateAndGet(pages, (current, added) -> current + added < 0 ? Long.MAX_VALUE : current + added);
        }
        wake();
    }

    @Override
    public void cancel() {
        subscriber = null;
        reader.close();
    }

    private void wake() {
        if (subscriber != null && wakeups.getAndIncrement() == 0) {
            executor.execute(this::deliver);
        }
    }

    private void deliver() {
        while (true) {
            int handledWakeups = wakeups.get();
            if (signalNext()) {
                if (new Continuation().submit()) {
                    return;
                }
            } else if (wakeups.addAndGet(-handledWakeups) == 0) {
                return;
            }
        }
    }

    /** Sends the next signal, if one is due. Returns whether it was a page. */
    private boolean signalNext() {
        Flow.Subscriber<? super ChangePage<K, V>> target = subscriber;
        if (target == null) {
            return false;
        }
        try {
            Throwable requestError = invalidRequest;
            ChangePage<K, V> page = requestError == null && demand.get() > 0 ? reader.poll() : null;
            if (page != null) {
                demand.decrementAndGet();
                target.onNext(page);
                return true;
            }
            if (requestError != null || reader.isFinished()) {
                finish(requestError == null ? reader.fatalFailure() : requestError);
            }
        } catch (RuntimeException | Error failure) {
            onSubscriberFailed(failure);
        }
        return false;
    }

    private void finish(@Nullable Throwable failure) {
        // Read again, because a concurrent cancellation also finishes the reader, and must not look like completion.
        Flow.Subscriber<? super ChangePage<K, V>> target = subscriber;
        cancel();
        if (target != null && failure != null) {
            target.onError(failure);
        } else if (target != null) {
            target.onComplete();
        }
    }

    /** Ends the feed, because continuing would skip the page that the subscriber did not process. */
    private void onSubscriberFailed(Throwable failure) {
        cancel();
        LOG.warn("a subscriber of a change feed threw an exception, so its subscription was cancelled", failure);
    }

    /** Continues the delivery in a new task, without recursion if the executor runs tasks on the submitting thread. */
    private final class Continuation implements Runnable {
        private final Thread submitter = Thread.currentThread();
        private boolean submitted;
        private boolean ranInline;

        /** Returns false if the caller must continue the delivery itself. */
        boolean submit() {
            executor.execute(this);
            submitted = true;
            return !ranInline;
        }

        @Override
        public void run() {
            if (Thread.currentThread().equals(submitter) && !submitted) {
                ranInline = true;
            } else {
                deliver();
            }
        }
    }
}
