package io.gramme.client;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The changes that a feed delivers between two cursors. The first page of a feed and the heartbeats of an idle feed
 * have no changes, but their cursors are worth saving, because a cursor expires. Immutable.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class ChangePage<K, V> implements Iterable<Change<K, V>> {
    private final List<Change<K, V>> changes;
    private final boolean synced;
    private final Progress progress;
    private final long sizeBytes;
    private final long sentNanos;

    /** The content of the line that ends a page. */
    record Progress(
            String cursor,
            Duration behind,
            Duration slowestBehind,
            Duration elapsed,
            boolean caughtUp,
            boolean copying,
            List<String> silent) {}

    ChangePage(List<Change<K, V>> changes, boolean synced, Progress progress, long sizeBytes) {
        this(changes, synced, progress, sizeBytes, 0);
    }

    private ChangePage(List<Change<K, V>> changes, boolean synced, Progress progress, long sizeBytes, long sentNanos) {
        this.sentNanos = sentNanos;
        this.changes = List.copyOf(changes);
        this.synced = synced;
        this.progress = progress;
        this.sizeBytes = sizeBytes;
    }

    /** Returns the changes, in the order in which to apply them. A key may occur more than once. */
    public List<Change<K, V>> changes() {
        return changes;
    }

    @Override
    public Iterator<Change<K, V>> iterator() {
        return changes.iterator();
    }

    /** Returns the text to pass to {@link From#cursor}. Save it only after applying this page and all before it. */
    public String cursor() {
        return progress.cursor();
    }

    /**
     * Returns whether this page completes the initial copy of {@link From#start()}. After applying it, a consumer that
     * held data before the copy discards the keys that it has not received since the copy began.
     */
    public boolean synced() {
        return synced;
    }

    /** Returns whether the initial copy continues after this page. */
    public boolean copying() {
        return progress.copying();
    }

    /**
     * Returns whether the initial copy, if any, is complete, and every change that was made before the current
     * connection was opened has been delivered. It can become false again for a while after a reconnection.
     */
    public boolean caughtUp() {
        return progress.caughtUp();
    }

    /**
     * Returns the feed's lag when the node sent this page: every change that a majority of its owners had stored that
     * long before has been delivered, apart from an unfinished initial copy. An idle feed reports up to half its
     * heartbeat. The time that the page has waited for a slow consumer is not included.
     */
    public Duration behind() {
        return progress.behind();
    }

    /** Returns the names of the members that do not respond to the serving node. */
    public List<String> silent() {
        return progress.silent();
    }

    /** Returns a copy with the time at which it was sent. */
    ChangePage<K, V> withSendTime(SendTimes times, long receivedNanos) {
        return new ChangePage<>(
                changes, synced, progress, sizeBytes, times.nextSentNanos(progress.elapsed(), receivedNanos));
    }

    /** Returns the time on the wire's clock up to which changes have been delivered, however long this page waited. */
    long currentAsOfNanos() {
        return sentNanos - TimeUnit.NANOSECONDS.convert(behind());
    }

    /** Like {@link #currentAsOfNanos} for the slowest member's log; empty if the node did not report it. */
    OptionalLong slowestMemberAsOfNanos() {
        Duration lag = progress.slowestBehind();
        return lag.isNegative() ? OptionalLong.empty() : OptionalLong.of(sentNanos - TimeUnit.NANOSECONDS.convert(lag));
    }

    /** Returns the size of the page in the response. */
    long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public String toString() {
        return "ChangePage[changes=" + changes.size() + ", synced=" + synced + ", copying=" + copying() + ", caughtUp="
                + caughtUp() + ", behind=" + behind() + "]";
    }
}
