package io.gramme.testkit.load;

import io.gramme.client.ChangePage;
import io.gramme.client.Changes;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Passes the pages of a change feed to a consumer on a thread of its own, until the feed ends. Thread-safe. */
public final class FeedConsumer implements AutoCloseable {
    private final Changes<?, ?> feed;
    private final CompletableFuture<Void> completion;

    public <K, V> FeedConsumer(Changes<K, V> feed, Consumer<ChangePage<K, V>> consumer) {
        this.feed = feed;
        this.completion = Threads.start("follower", () -> feed.forEach(consumer));
    }

    /** Throws if the feed has ended, with the failure of the feed or the consumer as the cause. */
    public void requireRunning() {
        if (completion.isDone()) {
            throw new AssertionError(
                    "the consumer of a change feed has stopped",
                    completion.handle((result, failure) -> failure).join());
        }
    }

    /** Closes the feed and waits for the consumer to return. */
    @Override
    public void close() {
        feed.close();
        completion.exceptionally(failure -> null).join();
    }
}
