package io.gramme.node.store.storage.engine;

import java.util.Arrays;
import java.util.function.BiConsumer;

/** The bytes of each log segment that one group's index still references. Not thread-safe. */
final class LiveBytes {
    private long[] bytes = new long[0];
    private int firstSegment;

    void add(int segment, long delta) {
        if (bytes.length == 0) {
            firstSegment = segment;
        }
        if (segment < firstSegment) {
            long[] grown = new long[bytes.length + firstSegment - segment];
            System.arraycopy(bytes, 0, grown, firstSegment - segment, bytes.length);
            bytes = grown;
            firstSegment = segment;
        } else if (segment - firstSegment >= bytes.length) {
            dropLeadingZeros();
            bytes = Arrays.copyOf(bytes, Math.max(segment - firstSegment + 1, bytes.length + bytes.length / 2 + 4));
        }
        bytes[segment - firstSegment] += delta;
    }

    /** Drops the leading zeros. */
    private void dropLeadingZeros() {
        int zeros = 0;
        while (zeros < bytes.length && bytes[zeros] == 0) {
            zeros++;
        }
        if (zeros > 0 && zeros < bytes.length) {
            bytes = Arrays.copyOfRange(bytes, zeros, bytes.length);
            firstSegment += zeros;
        }
    }

    boolean isEmpty() {
        return Arrays.stream(bytes).noneMatch(count -> count > 0);
    }

    long of(int segment) {
        int index = segment - firstSegment;
        return index >= 0 && index < bytes.length ? bytes[index] : 0;
    }

    /** Visits each segment with a non-zero count, in ascending order. */
    void forEach(BiConsumer<Integer, Long> visitor) {
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] != 0) {
                visitor.accept(firstSegment + i, bytes[i]);
            }
        }
    }

    LiveBytes copy() {
        LiveBytes copy = new LiveBytes();
        copy.bytes = bytes.clone();
        copy.firstSegment = firstSegment;
        return copy;
    }
}
