package io.gramme.node.replication.find;

import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.replication.coordinator.FindResult.Row;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.TermEntry;
import io.gramme.node.store.terms.Match;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one page of a find. A row stands at its key's current first matching term, whichever entry led to it.
 * Discarding a key whose term has changed since the scan would drop the busiest keys from a leaderboard. Pure.
 */
final class RowPage {
    /** A page ends with the row that reaches this size. It is small because a shard builds many pages at once. */
    static final int MAX_BYTES = 1 << 20;

    private final FindRequest request;
    /** From the request's position to the end of the match. */
    private final NameRange range;
    /** The rows before {@link #remainder}. */
    private final NavigableMap<byte[], Row> placed;
    /** The rows in the remainder, which enter the page if it gets that far. */
    private final NavigableMap<byte[], Row> ahead;

    private final Set<Key> keys = new HashSet<>();
    private NameRange remainder;
    private long valueBytes;
    /** The first row that did not fit, at which the next page starts. */
    private byte @Nullable [] firstOmitted;

    RowPage(FindRequest request) {
        Match match = request.match();
        NameRange whole = new NameRange(match.lowerBound(), match.upperBound(), match.reverse());
        this.request = request;
        this.range = request.position() == null || whole.isEmpty() ? whole : whole.remainderAfter(request.position());
        this.remainder = range;
        this.placed = new TreeMap<>(range::compare);
        this.ahead = new TreeMap<>(range::compare);
    }

    /** The entries that have not been decided. */
    NameRange remainder() {
        return remainder;
    }

    boolean contains(Key key) {
        return keys.contains(key);
    }

    /**
     * Adds a key that has been read, if it matches and belongs on this page or a later one.
     *
     * @param scannedTo a key beyond this position is left to the scan that returns its entry
     * @return whether the key was added
     */
    boolean add(Key key, LiveView view, byte[] scannedTo) {
        Match.Term term = request.match().firstTerm(view);
        byte[] entry = term == null ? null : TermEntry.of(term.encoded(), key);
        if (term == null
                || entry == null
                || !range.contains(entry)
                || range.remainderAfter(scannedTo).contains(entry)
                || !keys.add(key)) {
            return false;
        }
        ListedKey listed = ListedKey.of(key, view, request.values() ? Detail.VALUES : Detail.NAMES);
        Row row = new Row(listed, term.scalars());
        (remainder.contains(entry) ? ahead : placed).put(entry, row);
        valueBytes += bytesOf(row);
        trim();
        return true;
    }

    /** A row carries its whole term, which may be as long as its value, even if the request omits values. */
    private long bytesOf(Row row) {
        return request.values()
                ? row.listed().valueBytes()
                : row.term().stream().mapToLong(term -> term.text().length()).sum();
    }

    /** Releases the last rows at once if those before them fill the page, because rows arrive in any order. */
    private void trim() {
        while (true) {
            NavigableMap<byte[], Row> rows = ahead.isEmpty() ? placed : ahead;
            long otherBytes = valueBytes - bytesOf(rows.lastEntry().getValue());
            if (placed.size() + ahead.size() <= request.limit() && otherBytes < MAX_BYTES) {
                return;
            }
            byte[] omitted = rows.pollLastEntry().getKey();
            firstOmitted = firstOmitted == null || range.compare(omitted, firstOmitted) < 0 ? omitted : firstOmitted;
            valueBytes = otherBytes;
        }
    }

    /** Records that every candidate before a position has been decided. */
    void advanceTo(byte[] position) {
        remainder = remainder.remainderAfter(position);
        while (!ahead.isEmpty() && !remainder.contains(ahead.firstKey())) {
            Map.Entry<byte[], Row> row = ahead.pollFirstEntry();
            placed.put(row.getKey(), row.getValue());
        }
    }

    int missingRows() {
        return request.limit() - placed.size();
    }

    boolean isFull() {
        return missingRows() <= 0 || (ahead.isEmpty() && valueBytes >= MAX_BYTES);
    }

    FindResult.Page finish(Epoch epoch) {
        byte[] next = remainder.isEmpty() ? null : remainder.start();
        if (firstOmitted != null && !remainder.contains(firstOmitted)) {
            next = range.before(firstOmitted);
        }
        List<Row> rows = new ArrayList<>(placed.values());
        return new FindResult.Page(rows, next, epoch);
    }
}
