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
    private final TreeMap<Long, Long> ends = new TreeMap<>();

    private final Set<Long> done = new HashSet<>();
    private long offset;
    private long pieces;
    private long last;

    /** @param offset the end of the prefix that an earlier run completed */
    public CompletedPrefix(long offset) {
        this(offset, 0);
    }

    /** @param last the number of the last piece that an earlier run completed */
    CompletedPrefix(long offset, long last) {
        this.offset = offset;
        this.last = last;
    }

    /** Registers a piece as in flight. Numbers and end offsets must increase. */
    public synchronized void onStarted(long number, long end) {
        ends.put(number, end);
    }

    /** Marks a piece as complete and extends the prefix if possible. */
    public synchronized void onDone(long number) {
        done.add(number);
        pieces++;
        while (!ends.isEmpty() && done.remove(ends.firstKey())) {
            last = ends.firstKey();
            offset = ends.pollFirstEntry().getValue();
        }
    }

    /** The end offset of the completed prefix. */
    public synchronized long offset() {
        return offset;
    }

    /** The number of the last piece in the completed prefix. */
    synchronized long number() {
        return last;
    }
}
