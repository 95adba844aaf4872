package io.gramme.kafka;

import io.gramme.client.From;
import io.gramme.client.Siblings;
import java.time.Duration;
import java.util.List;

/** The port through which a task reads the parts of its bucket's change feed. */
interface Feeds extends AutoCloseable {
    /** Opens a part without blocking. Its first page has no events. */
    Feed open(int part, From from);

    /** Waits until any feed has received a result since the last call, but at most for the given time. */
    void awaitResult(Duration maxWait) throws InterruptedException;

    @Override
    void close();

    /** One open part, which reconnects by itself once it has delivered a page. */
    interface Feed extends AutoCloseable {
        /** Returns the next result without blocking. */
        Result poll();

        @Override
        void close();
    }

    /** The result of a poll. */
    sealed interface Result {}

    /** No page has arrived. */
    record NoPage() implements Result {}

    /** The cluster can no longer deliver all changes since the cursor. The feed has ended. */
    record CursorTooOld(String detail) implements Result {}

    /** The cluster refused the feed, for example because of the token. The feed has ended. */
    record Rejected(String detail) implements Result {}

    /** No node could start the feed, so it has delivered no page. The feed has ended. */
    record Unavailable(String detail) implements Result {}

    /** @param cursor resumes after all events of this page */
    record Page(List<Event> events, String cursor, boolean copying, Duration behind) implements Result {}

    /**
     * The current state of a plain key or an item.
     *
     * @param sort empty for a plain key
     * @param siblings empty after a delete
     * @param reason why there is no value; empty if there is one
     */
    record Event(byte[] key, byte[] sort, Siblings<byte[]> siblings, String reason) {}
}
