package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.transport.Wire;
import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * An open change feed, which delivers the changes of a bucket in pages. One thread at a time may read it, and any
 * thread may close it.
 *
 * <pre>{@code
 * try (Changes<String, Order> feed = orders.changes(From.cursor(saved))) {
 *     for (ChangePage<String, Order> page : feed) {
 *         page.changes().forEach(this::apply);
 *         save(page.cursor());
 *     }
 * }
 * }</pre>
 *
 * <p>A feed delivers states, not history: after a plain key, item or document changes, its state at that time or later
 * is delivered at least once. Quick changes may be coalesced, events may repeat, and different keys have no order.
 * Strong keys are included only with {@link ChangeOptions#withStrong}.
 *
 * <p>When its node fails, the feed continues at another node, and it keeps trying for as long as none is available.
 * Reading throws a {@link GrammeException} only if the feed cannot continue, after the pages received before:
 * {@link CursorTooOldException}, {@link AuthException} or {@link InvalidRequestException}. Closing the client ends the
 * feed with a {@link TransportException}. If a waiting thread is interrupted, it keeps its interrupt status and gets a
 * {@link CancellationException}; the feed stays open.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class Changes<K, V> implements Iterable<ChangePage<K, V>>, AutoCloseable {
    private final FeedReader<K, V> reader;
    private final Wire wire;
    /** A future rather than a monitor, so that the callback pool replaces a thread that waits here. */
    private volatile CompletableFuture<Boolean> ready = new CompletableFuture<>();

    private volatile boolean closed;
    private volatile @Nullable ChangePage<K, V> nextPage;

    private Changes(AsyncBucket<K, V> bucket, From from, ChangeOptions options) {
        this.wire = bucket.callExecutor().requests().wire();
        this.reader = new FeedReader<>(bucket, from, options, () -> ready.complete(true));
    }

    /** Opens a feed and waits for its first page. */
    static <K, V> Changes<K, V> open(AsyncBucket<K, V> bucket, From from, ChangeOptions options) {
        FeedReader.checkArguments(from, options);
        Changes<K, V> changes = new Changes<>(bucket, from, options);
        try {
            changes.reader.start();
            changes.awaitPage(Long.MAX_VALUE);
            return changes;
        } catch (RuntimeException failure) {
            changes.close();
            throw failure;
        }
    }

    /**
     * Returns the next page, waiting for it if necessary.
     *
     * @return empty if no page arrives within the timeout, or if the feed {@linkplain #isFinished is finished}
     */
    public Optional<ChangePage<K, V>> poll(Duration timeout) {
        requireNonNull(timeout, "the timeout is null");
        return Optional.ofNullable(takePage(Math.max(0, TimeUnit.NANOSECONDS.convert(timeout))));
    }

    /** Returns an iterator over the remaining pages. It waits for each, and ends when the feed is finished. */
    @Override
    public Iterator<ChangePage<K, V>> iterator() {
        return new Iterator<>() {
            // Kept here, so that closing the feed after hasNext() does not make next() fail.
            private @Nullable ChangePage<K, V> peekedPage;

            @Override
            public boolean hasNext() {
                peekedPage = peekedPage == null ? takePage(Long.MAX_VALUE) : peekedPage;
                return peekedPage != null;
            }

            @Override
            public ChangePage<K, V> next() {
                ChangePage<K, V> page = hasNext() ? peekedPage : null;
                if (page == null) {
                    throw new NoSuchElementException("the change feed is finished");
                }
                peekedPage = null;
                return page;
            }
        };
    }

    /**
     * Returns whether the feed has ended normally: it was closed, or it does not {@linkplain ChangeOptions#withFollow
     * follow} and its last page has been returned.
     */
    public boolean isFinished() {
        return closed || (nextPage == null && reader.isFinished() && reader.fatalFailure() == null);
    }

    /** Returns why the feed has failed, or why no node has served it for the request timeout; empty while it works. */
    public Optional<GrammeException> failure() {
        return Optional.ofNullable(reader.failure());
    }

    /** Closes the connection and discards unread pages. A thread that waits for a page returns. Idempotent. */
    @Override
    public void close() {
        closed = true;
        reader.close();
    }

    private @Nullable ChangePage<K, V> takePage(long timeoutNanos) {
        awaitPage(timeoutNanos);
        ChangePage<K, V> page = nextPage;
        nextPage = null;
        return closed ? null : page;
    }

    /** Waits until {@link #nextPage} is set, the feed has ended or the time is up. */
    private void awaitPage(long timeoutNanos) {
        long startNanos = wire.nanos();
        while (nextPage == null) {
            CompletableFuture<Boolean> signal = new CompletableFuture<>();
            ready = signal;
            nextPage = reader.poll();
            if (nextPage != null) {
                return;
            }
            if (reader.isFinished()) {
                GrammeException fatal = reader.fatalFailure();
                if (fatal != null) {
                    Bucket.await(CompletableFuture.failedFuture(fatal));
                }
                return;
            }
            if (!awaitSignal(signal, timeoutNanos - (wire.nanos() - startNanos))) {
                return;
            }
        }
    }

    private static boolean awaitSignal(CompletableFuture<Boolean> signal, long timeoutNanos) {
        try {
            return signal.get(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException timedOut) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the thread was interrupted while it waited for changes");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
