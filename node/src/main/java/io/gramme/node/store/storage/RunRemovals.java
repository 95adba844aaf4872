package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The number of removals in a sorted run, per log segment that holds their frames. It shows how many removals a merge
 * could drop and which segments prevent that. Immutable; takes 8 bytes per segment.
 */
public final class RunRemovals {
    /** A run without removals. */
    public static final RunRemovals NONE = new RunRemovals(new int[0], new int[0]);

    private final int[] segments;
    private final int[] counts;

    private RunRemovals(int[] segments, int[] counts) {
        this.segments = segments;
        this.counts = counts;
    }

    /** Counts removals while a run is written. */
    public static final class Counter {
        private final TreeMap<Integer, Integer> bySegment = new TreeMap<>();

        /** Counts the entry if it is a removal. */
        public void add(IndexEntry entry) {
            if (entry.removed()) {
                bySegment.merge(entry.segment(), 1, Integer::sum);
            }
        }

        /** The counts so far. */
        public RunRemovals removals() {
            int[] segments = new int[bySegment.size()];
            int[] counts = new int[segments.length];
            int index = 0;
            for (Map.Entry<Integer, Integer> entry : bySegment.entrySet()) {
                segments[index] = entry.getKey();
                counts[index++] = entry.getValue();
            }
            return new RunRemovals(segments, counts);
        }
    }

    /** The number of removals whose frames are in matching segments. */
    public long countIn(IntPredicate segmentFilter) {
        long sum = 0;
        for (int i = 0; i < segments.length; i++) {
            sum += segmentFilter.test(segments[i]) ? counts[i] : 0;
        }
        return sum;
    }

    /** The encoded length in bytes. */
    public int bytes() {
        return Integer.BYTES + 2 * Integer.BYTES * segments.length;
    }

    /** Writes the number of segments, then each segment and its count in ascending order. */
    public void encode(ByteBuffer into) {
        into.putInt(segments.length);
        for (int i = 0; i < segments.length; i++) {
            into.putInt(segments[i]).putInt(counts[i]);
        }
    }

    /** Reads the output of {@link #encode}. The caller must have verified the checksum. */
    public static RunRemovals decode(ByteBuffer from) {
        int size = from.getInt();
        Invariants.check(size >= 0 && size <= from.remaining() / 8, "removals in %s segments", size);
        int[] segments = new int[size];
        int[] counts = new int[size];
        for (int i = 0; i < size; i++) {
            segments[i] = from.getInt();
            counts[i] = from.getInt();
        }
        return new RunRemovals(segments, counts);
    }
}
