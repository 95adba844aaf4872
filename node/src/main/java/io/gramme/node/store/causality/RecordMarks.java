package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Timestamps by which a record remembers writes that it no longer holds. Each is 0 until its first event, and a merge
 * keeps the later one. A record has marks once it was written at feature level 9 or above.
 *
 * @param deletedHlc the newest delete that overrides conditional writes; see {@link Sibling#basisHlc}
 * @param fencedHlc the newest conditional write that needed a majority
 * @param contestedHlc such writes up to this time may have lost against one that had not seen them
 * @param forgottenHlc requests up to this time were dropped, unless they may have a twin
 * @param settledHlc requests up to this time were dropped, because no twin of them can appear any more
 * @param renewal the newest renewal of a document's expiry, or {@code null}
 */
public record RecordMarks(
        long deletedHlc,
        long fencedHlc,
        long contestedHlc,
        long forgottenHlc,
        long settledHlc,
        @Nullable Renewal renewal) {
    public static final RecordMarks NONE = new RecordMarks(0, 0, 0, 0, 0, null);

    /** An upper bound of the encoded length. */
    static final int MAX_BYTES = 64;

    private static final int COUNT = 6;

    /** A patch that has given its document a new expiry time. */
    public record Renewal(long hlc, long expiryMillis) {
        private static final Comparator<@Nullable Renewal> ORDER =
                Comparator.nullsFirst(Comparator.comparingLong(Renewal::hlc).thenComparingLong(Renewal::expiryMillis));
    }

    /** Drops a mark that another one implies, so that it takes no space. */
    public RecordMarks {
        forgottenHlc = forgottenHlc > settledHlc ? forgottenHlc : 0;
    }

    /** Returns a record's marks, or {@link #NONE} if it has none. */
    public static RecordMarks of(KeyRecord record) {
        RecordMarks marks = record.marks();
        return marks == null ? NONE : marks;
    }

    /** Returns the marks of two merged records, or {@code null} if neither has any. */
    static @Nullable RecordMarks merge(KeyRecord first, KeyRecord second) {
        RecordMarks left = first.marks();
        RecordMarks right = second.marks();
        if (left == null || right == null || left.equals(right)) {
            return left == null ? right : left;
        }
        return new RecordMarks(
                Math.max(left.deletedHlc, right.deletedHlc),
                Math.max(left.fencedHlc, right.fencedHlc),
                Math.max(contestedHlc(first, second), contestedHlc(second, first)),
                Math.max(left.forgottenHlc, right.forgottenHlc),
                Math.max(left.settledHlc, right.settledHlc),
                Renewal.ORDER.compare(left.renewal, right.renewal) < 0 ? right.renewal : left.renewal);
    }

    /** A side's fenced writes are contested if the other side has a later one, and has not seen all of this side. */
    private static long contestedHlc(KeyRecord side, KeyRecord other) {
        RecordMarks marks = of(side);
        boolean isOutrun =
                marks.fencedHlc < of(other).fencedHlc && !other.context().covers(side.context());
        return isOutrun ? marks.fencedHlc : marks.contestedHlc;
    }

    /** Whether requests may have been dropped while their clients can still retry them. */
    public boolean hasForgottenRecently(long nowMillis) {
        return RequestId.mayBeRetried(forgottenHlc, nowMillis);
    }

    public RecordMarks withForgotten(long hlc) {
        return hlc <= forgottenHlc
                ? this
                : new RecordMarks(deletedHlc, fencedHlc, contestedHlc, hlc, settledHlc, renewal);
    }

    RecordMarks withSettled(long hlc) {
        return hlc <= settledHlc
                ? this
                : new RecordMarks(deletedHlc, fencedHlc, contestedHlc, forgottenHlc, hlc, renewal);
    }

    public RecordMarks withRenewal(Renewal newest) {
        return new RecordMarks(deletedHlc, fencedHlc, contestedHlc, forgottenHlc, settledHlc, newest);
    }

    /**
     * Extends the expiry of a document's entry that was written concurrently with the renewal that these marks hold. It
     * would otherwise expire before the rest of the document.
     *
     * @param entrySide the marks of the record that holds the entry
     */
    Sibling renewConcurrent(Sibling entry, RecordMarks entrySide) {
        if (renewal == null || Renewal.ORDER.compare(entrySide.renewal, renewal) >= 0) {
            return entry;
        }
        long renewedMillis = HybridClock.millis(renewal.hlc);
        long expiryMillis = entry.content().expiryMillis();
        return expiryMillis > renewedMillis && expiryMillis < renewal.expiryMillis
                ? entry.renewed(renewedMillis, renewal.expiryMillis)
                : entry;
    }

    /** Whether a record with these marks has dropped the request. */
    boolean excludes(RetiredRequest request) {
        return request.hlc() <= settledHlc || (!request.mayHaveTwin() && request.hlc() <= forgottenHlc);
    }

    /** Writes one bit for each mark that is set, their distances from the record's timestamp, and a renewal's expiry. */
    void write(long recordHlc, ByteSink sink) {
        long[] marks = {deletedHlc, fencedHlc, contestedHlc, forgottenHlc, settledHlc, renewal == null ? 0 : renewal.hlc
        };
        int present = 0;
        for (int i = 0; i < COUNT; i++) {
            present |= marks[i] == 0 ? 0 : 1 << i;
        }
        sink.varint(present);
        for (long mark : marks) {
            if (mark != 0) {
                sink.varint(recordHlc - mark);
            }
        }
        if (renewal != null) {
            sink.varint(renewal.expiryMillis);
        }
    }

    static RecordMarks read(long recordHlc, ByteSource source) throws MalformedRecordException {
        int present = source.boundedInt((1 << COUNT) - 1);
        if (present == 0) {
            return NONE;
        }
        long[] marks = new long[COUNT];
        for (int i = 0; i < COUNT; i++) {
            marks[i] = (present & (1 << i)) == 0 ? 0 : readTimestamp(recordHlc, source);
        }
        Renewal renewal = marks[5] == 0 ? null : new Renewal(marks[5], source.varint(Long.MAX_VALUE));
        RecordMarks result = new RecordMarks(marks[0], marks[1], marks[2], marks[3], marks[4], renewal);
        if (result.forgottenHlc != marks[3]) {
            throw new MalformedRecordException("a mark of forgotten requests that are settled");
        }
        return result;
    }

    /** Reads a timestamp above 0 from its distance to the record's. */
    static long readTimestamp(long recordHlc, ByteSource source) throws MalformedRecordException {
        long hlc = recordHlc - source.varint(recordHlc);
        if (hlc == 0) {
            throw new MalformedRecordException("a timestamp of 0 that is marked as present");
        }
        return hlc;
    }
}
