package io.gramme.node.base.config;

import io.gramme.common.text.Units;
import java.util.function.ToLongFunction;

/** Parses the per-second rate limits of an access token. */
public final class AccessTokenLimits {
    public static final AccessTokenLimits REQUESTS = new AccessTokenLimits(
            "a number of requests per second from 1/s to 1000000/s", 1, 1_000_000, Units::countPerSecond);
    public static final AccessTokenLimits BYTES =
            new AccessTokenLimits("a rate from 1KiB/s to 1TiB/s", 1L << 10, 1L << 40, Units::bytesPerSecond);

    private final String expected;
    private final long min;
    private final long max;
    private final ToLongFunction<String> reader;

    private AccessTokenLimits(String expected, long min, long max, ToLongFunction<String> reader) {
        this.expected = expected;
        this.min = min;
        this.max = max;
        this.reader = reader;
    }

    /** Describes the accepted values. */
    public String expected() {
        return expected;
    }

    /** @throws IllegalArgumentException if the text is malformed or out of range */
    public long read(String text) {
        long limit = reader.applyAsLong(text);
        if (limit < min || limit > max) {
            throw new IllegalArgumentException(limit + " is out of range");
        }
        return limit;
    }
}
