package io.gramme.node.base.config;

import io.gramme.common.text.Units;
import java.util.function.ToLongFunction;

/** Parses the per-second rate limits of an access token. */
public final class AccessTokenLimits {
    public static final AccessTokenLimits REQUESTS = new AccessTokenLimits(
            "a number of requests per second from 1/s to 1000000/s", 1, 1_000_000, Units::parseCountPerSecond);
    public static final AccessTokenLimits BYTES =
            new AccessTokenLimits("a rate from 1KiB/s to 1TiB/s", 1L << 10, 1L << 40, Units::parseBytesPerSecond);

    private final String expected;
    private final long min;
    private final long max;
    private final ToLongFunction<String> parser;

    private AccessTokenLimits(String expected, long min, long max, ToLongFunction<String> parser) {
        this.expected = expected;
        this.min = min;
        this.max = max;
        this.parser = parser;
    }

    /** Describes the accepted values. */
    public String expected() {
        return expected;
    }

    /** @throws IllegalArgumentException if the text is malformed or out of range */
    public long parse(String text) {
        long limit = parser.applyAsLong(text);
        if (limit < min || limit > max) {
            throw new IllegalArgumentException(limit + " is out of range");
        }
        return limit;
    }
}
