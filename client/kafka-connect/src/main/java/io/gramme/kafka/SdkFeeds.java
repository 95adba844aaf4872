package io.gramme.kafka;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Change;
import io.gramme.client.ChangeOptions;
import io.gramme.client.ChangePage;
import io.gramme.client.Codec;
import io.gramme.client.CursorTooOldException;
import io.gramme.client.From;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;

/** Reads feeds through the SDK's publisher, because opening its iterator blocks while the cluster is unreachable. */
final class SdkFeeds implements Feeds {
    /** The SDK switches to another node after three missed heartbeats. */
    private static final Duration MAX_FEED_HEARTBEAT = Duration.ofSeconds(5);

    private final Settings settings;
    private final GrammeClient client;
    private final AsyncBucket<byte[], byte[]> bucket;
    /** Holds an element if any feed has received a result since the last wait. */
    private final BlockingQueue<Boolean> arrival = new ArrayBlockingQueue<>(1);

    SdkFeeds(Settings settings) {
        this.settings = settings;
        this.client = settings.clientBuilder().build();
        this.bucket =
                client.bucket(settings.bucket(), Codec.bytes(), Codec.bytes()).async();
    }

    @Override
    public Feed open(int part, From from) {
        ChangeOptions options = ChangeOptions.defaults()
                .withPrefix(settings.prefix())
                .withPart(part, settings.partCount())
                .withHeartbeat(Collections.min(List.of(settings.heartbeatInterval(), MAX_FEED_HEARTBEAT)));
        SubscribedFeed feed = new SubscribedFeed(() -> arrival.offer(true));
        bucket.changes(from, options).subscribe(feed);
        return feed;
    }

    @Override
    public void awaitResult(Duration maxWait) throws InterruptedException {
        arrival.poll(maxWait.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        client.close();
    }

    /** Requests one page at a time, so its queue holds at most a page and the final failure. Thread-safe. */
    private static final class SubscribedFeed implements Feed, Flow.Subscriber<ChangePage<byte[], byte[]>> {
        private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
        private final Queue<Result> results = new ConcurrentLinkedQueue<>();
        private final Runnable onResult;

        SubscribedFeed(Runnable onResult) {
            this.onResult = onResult;
        }

        @Override
        public void onSubscribe(Flow.Subscription newSubscription) {
            subscription.complete(newSubscription);
            newSubscription.request(1);
        }

        @Override
        public void onNext(ChangePage<byte[], byte[]> page) {
            try {
                List<Event> events =
                        page.changes().stream().map(SubscribedFeed::event).toList();
                enqueue(new Page(events, page.cursor(), page.copying(), page.behind()));
            } catch (RuntimeException e) {
                // The SDK would only log this and cancel, and the task would seem to be running.
                onError(e);
            }
        }

        private static Event event(Change<byte[], byte[]> change) {
            String reason = change.reason().map(Enum::name).orElse("").toLowerCase(Locale.ROOT);
            return new Event(change.keyBytes(), change.sortBytes(), change.rawSiblings(), reason);
        }

        @Override
        public void onError(Throwable failure) {
            String detail =
                    failure instanceof GrammeException ? String.valueOf(failure.getMessage()) : failure.toString();
            if (failure instanceof CursorTooOldException) {
                enqueue(new CursorTooOld(detail));
            } else if (failure instanceof GrammeException grammeFailure
                    && isTemporary(grammeFailure.failure().status())) {
                enqueue(new Unavailable(detail));
            } else {
                enqueue(new Rejected(detail));
            }
        }

        /** @param status 0 if no node responded */
        private static boolean isTemporary(int status) {
            return status == 0 || status == 429 || status >= 500;
        }

        @Override
        public void onComplete() {
            enqueue(new Rejected("the feed ended unexpectedly"));
        }

        private void enqueue(Result result) {
            results.add(result);
            onResult.run();
        }

        @Override
        public Result poll() {
            Result result = results.poll();
            if (result instanceof Page) {
                subscription.join().request(1);
            }
            return result == null ? new NoPage() : result;
        }

        @Override
        public void close() {
            subscription.thenAccept(Flow.Subscription::cancel);
        }
    }
}
