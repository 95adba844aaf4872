package io.gramme.chaos.system.hosts;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the occurrences of given strings in all frames. It misses a string that spans two frames, so search for
 * strings that are sent often. Thread-safe.
 */
final class PacketCapture {
    private static final int BYTE_PAIRS = 1 << 16;

    private volatile SearchPatterns search = new SearchPatterns(List.of());

    /** The search strings, with a table of their first two bytes that quickly rules out most offsets. */
    private static final class SearchPatterns {
        final List<byte[]> patterns;
        final Map<String, LongAdder> counts = new TreeMap<>();
        final boolean[] isPrefix = new boolean[BYTE_PAIRS];

        SearchPatterns(List<String> names) {
            patterns = names.stream()
                    .map(name -> name.getBytes(StandardCharsets.UTF_8))
                    .toList();
            names.forEach(name -> counts.put(name, new LongAdder()));
            patterns.forEach(pattern -> isPrefix[bytePair(pattern, 0)] = true);
        }
    }

    /** Replaces the search strings and resets the counts. Each string must have at least two bytes. */
    void searchFor(List<String> texts) {
        search = new SearchPatterns(texts);
    }

    /** Returns the number of occurrences of each string. */
    Map<String, Long> counts() {
        Map<String, Long> counts = new TreeMap<>();
        search.counts.forEach((text, count) -> counts.put(text, count.sum()));
        return counts;
    }

    void scan(byte[] frame, int length) {
        SearchPatterns current = search;
        if (current.patterns.isEmpty()) {
            return;
        }
        for (int offset = 0; offset < length - 1; offset++) {
            byte[] found = current.isPrefix[bytePair(frame, offset)] ? matchAt(current, frame, offset, length) : null;
            if (found != null) {
                LongAdder count = current.counts.get(new String(found, StandardCharsets.UTF_8));
                if (count != null) {
                    count.increment();
                }
                offset += found.length - 1;
            }
        }
    }

    private static int bytePair(byte[] bytes, int offset) {
        return (bytes[offset] & 0xff) << 8 | (bytes[offset + 1] & 0xff);
    }

    private static byte @Nullable [] matchAt(SearchPatterns current, byte[] frame, int offset, int length) {
        for (byte[] pattern : current.patterns) {
            if (offset + pattern.length <= length
                    && java.util.Arrays.equals(pattern, 0, pattern.length, frame, offset, offset + pattern.length)) {
                return pattern;
            }
        }
        return null;
    }
}
