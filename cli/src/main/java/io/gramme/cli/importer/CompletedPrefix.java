package io.gramme.cli.importer;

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
    private long lastNumber;

    /** Registers a piece as in flight. Numbers must increase. */
    public synchronized void onStarted(long number, long endOffset) {
        endOffsets.put(number, endOffset);
    }

    /** Marks a piece as complete and extends the prefix if possible. */
    public synchronized void onDone(long number) {
        completedAhead.add(number);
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
