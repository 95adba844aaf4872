package io.gramme.node.replication.feed;

import io.gramme.gossip.Announcement;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.Clock;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The time at which the ring's newest term began. A second restore of the cluster repeats the epochs and disk
 * generations of the first, so only this time reveals that a cursor belongs to the discarded history.
 *
 * <p>Each node notes when it enters a term. Gossip spreads the earliest of these times, which also reaches nodes that
 * join later. Every node stores it, and snapshots leave it out. Confined to the control loop, except for {@link #check}.
 */
public final class TermStart {
    /** The gossip announcement kind. Must never change. */
    private static final int ANNOUNCEMENT_KIND = 4;

    /** More than the clocks may differ, and less than a restored node waits before it proposes a new term. */
    private static final long SKEW_MILLIS = 3_000;

    /** How long a node that has entered the term late may take to receive the earlier time. */
    private static final long GOSSIP_MILLIS = 30_000;

    private static final int CELL_BYTES = 2 * Long.BYTES;

    private final Clock clock;
    private final CellWriter cell;
    private final Consumer<Announcement> gossip;
    private volatile Start start;

    /** A term of 0 means that no start is known. */
    private record Start(long term, long wallMillis) {}

    /** How a cursor relates to the start of the term. */
    enum Verdict {
        ACCEPTED,
        /** The cursor predates the known start, but a peer may still report an earlier one. */
        UNDECIDED,
        DISCARDED_HISTORY
    }

    /** @param stored the cell's contents at startup */
    public TermStart(Clock clock, CellWriter cell, Consumer<Announcement> gossip, Optional<byte[]> stored) {
        this.clock = clock;
        this.cell = cell;
        this.gossip = gossip;
        this.start = stored.filter(bytes -> bytes.length == CELL_BYTES)
                .map(ByteBuffer::wrap)
                .map(in -> new Start(in.getLong(), in.getLong()))
                .orElse(new Start(0, 0));
    }

    /** Call before the term's first ring is written. One executor writes both, so this reaches the disk first. */
    public void onNewTerm(int term) {
        merge(new Start(term, clock.wallMillis()));
    }

    /** Handles a gossip announcement, ignoring those of other kinds. */
    public void onAnnouncement(Announcement announcement) {
        if (announcement.kind() == ANNOUNCEMENT_KIND && announcement.payload().length == Long.BYTES) {
            merge(new Start(
                    announcement.version(),
                    ~ByteBuffer.wrap(announcement.payload()).getLong()));
        }
    }

    private void merge(Start other) {
        Start known = start;
        if (other.term > known.term || (other.term == known.term && other.wallMillis < known.wallMillis)) {
            start = other;
            ByteBuffer bytes = ByteBuffer.allocate(CELL_BYTES);
            cell.write(bytes.putLong(other.term).putLong(other.wallMillis).array(), () -> {});
        }
    }

    /** Offers the known start to gossip. The greater payload wins there, so it holds the complement of the time. */
    public void announce() {
        Start known = start;
        if (known.term > 0) {
            byte[] payload =
                    ByteBuffer.allocate(Long.BYTES).putLong(~known.wallMillis).array();
            gossip.accept(new Announcement(ANNOUNCEMENT_KIND, known.term, payload));
        }
    }

    /** A start in the future was noted while the clock was wrong, and proves nothing. Callable from any thread. */
    Verdict check(FeedCursor cursor, long nowMillis) {
        Start known = start;
        if (cursor.epoch().term() < known.term
                || cursor.completeUntilMillis() >= known.wallMillis - SKEW_MILLIS
                || known.wallMillis > nowMillis + SKEW_MILLIS) {
            return Verdict.ACCEPTED;
        }
        return nowMillis - known.wallMillis < GOSSIP_MILLIS ? Verdict.UNDECIDED : Verdict.DISCARDED_HISTORY;
    }
}
