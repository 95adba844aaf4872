package io.gramme.node.base.traces;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a span within its trace (W3C Trace Context, level 2).
 *
 * @param high the first half of the trace id
 * @param low the second half; the two must not both be 0
 * @param spanId the span id, which must not be 0
 * @param sampled whether the sender records its spans
 */
public record TraceContext(long high, long low, long spanId, boolean sampled) {
    private static final int LENGTH = 55;
    private static final int INVALID_VERSION = 0xff;

    public TraceContext {
        if ((high | low) == 0 || spanId == 0) {
            throw new IllegalArgumentException("trace and span ids must not be 0");
        }
    }

    /**
     * Parses a {@code traceparent} header (§3.2). An invalid header is ignored, as the standard requires (§4.3). For a
     * later version, only the first four fields are used.
     *
     * @return {@code null} if the header is absent or invalid
     */
    public static @Nullable TraceContext of(@Nullable String traceparent) {
        if (traceparent == null || !isWellFormed(traceparent)) {
            return null;
        }
        long high = Long.parseUnsignedLong(traceparent, 3, 19, 16);
        long low = Long.parseUnsignedLong(traceparent, 19, 35, 16);
        long spanId = Long.parseUnsignedLong(traceparent, 36, 52, 16);
        boolean sampled = (Integer.parseInt(traceparent, 53, LENGTH, 16) & 1) != 0;
        return (high | low) == 0 || spanId == 0 ? null : new TraceContext(high, low, spanId, sampled);
    }

    private static boolean isWellFormed(String text) {
        if (text.length() < LENGTH) {
            return false;
        }
        for (int i = 0; i < LENGTH; i++) {
            char c = text.charAt(i);
            boolean dash = i == 2 || i == 35 || i == 52;
            boolean hex = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
            if (dash ? c != '-' : !hex) {
                return false;
            }
        }
        int version = Integer.parseInt(text, 0, 2, 16);
        return version != INVALID_VERSION && (text.length() == LENGTH || (version > 0 && text.charAt(LENGTH) == '-'));
    }

    /** Returns the trace id as 32 hex digits. */
    public String traceId() {
        return hex(high) + hex(low);
    }

    /** Formats a span id as 16 hex digits. */
    public static String hex(long id) {
        String digits = Long.toHexString(id);
        return "0".repeat(16 - digits.length()) + digits;
    }

    /** Formats this context as a {@code traceparent} header. */
    public String text() {
        return "00-" + traceId() + "-" + hex(spanId) + (sampled ? "-01" : "-00");
    }
}
