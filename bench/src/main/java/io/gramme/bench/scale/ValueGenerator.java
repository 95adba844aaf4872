package io.gramme.bench.scale;

import java.util.Arrays;
import java.util.Random;

/** Gives each number its own key and random-looking value, so that a scenario can verify what it reads. Immutable. */
final class ValueGenerator {
    private static final int OFFSET_BITS = 20;
    /** Odd, so that multiplying by it permutes the longs. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final int length;
    private final byte[] randomBytes;

    ValueGenerator(int length) {
        this.length = length;
        this.randomBytes = new byte[(1 << OFFSET_BITS) + length];
        new Random(1).nextBytes(randomBytes);
    }

    /** Returns a unique key. Consecutive numbers have scattered keys, because appending to an index is cheaper. */
    static String key(long number) {
        return Long.toHexString(number * GOLDEN_RATIO);
    }

    byte[] of(long number) {
        int from = offset(number);
        return Arrays.copyOfRange(randomBytes, from, from + length);
    }

    /** Throws unless a value is the one of this number. */
    void verify(long number, byte[] value) {
        int from = offset(number);
        if (!Arrays.equals(value, 0, value.length, randomBytes, from, from + length)) {
            throw new IllegalStateException("a read returned a wrong value");
        }
    }

    private static int offset(long number) {
        return (int) ((number * GOLDEN_RATIO) >>> (Long.SIZE - OFFSET_BITS));
    }
}
