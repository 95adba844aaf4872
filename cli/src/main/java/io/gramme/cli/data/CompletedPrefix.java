package io.gramme.cli.data;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks the contiguous completed prefix of an ordered input whose pieces finish out of order. Thread-safe. Memory use
 * is proportional to the number of pieces in flight.
 */
public final class CompletedPrefix {
    /** The end offset of each piece that is not yet in the completed prefix, by piece number. */
    private final TreeMap<Long, Long> endOffsets = new TreeMap<>();

    private final Set<Long> completedAhead = new HashSet<>();
    private long offset;
    private long completedCount;
    private long lastNumber;

    /** @param offset the end of the prefix that an earlier run completed */
    public CompletedPrefix(long offset) {
        this(offset, 0);
    }

    /** @param lastNumber the number of the last piece that an earlier run completed */
    CompletedPrefix(long offset, long lastNumber) {
        this.offset = offset;
        this.lastNumber = lastNumber;
    }

    /** Registers a piece as in flight. Numbers and end offsets must increase. */
    public synchronized void onStarted(long number, long endOffset) {
        endOffsets.put(number, endOffset);
    }

    /** Marks a piece as complete and extends the prefix if possible. */
    public synchronized void onDone(long number) {
        completedAhead.add(number);
        completedCount++;
        while (!endOffsets.isEmpty() && completedAhead.remove(endOffsets.firstKey())) {
            lastNumber = endOffsets.firstKey();
            offset = endOffsets.pollFirstEntry().getValue();
        }
    }

    /** The end offset of the completed prefix. */
    public synchronized long offset() {
        return offset;
    }

    /** The number of the last piece in the completed prefix. */
    synchronized long lastNumber() {
        return lastNumber;
    }
}
