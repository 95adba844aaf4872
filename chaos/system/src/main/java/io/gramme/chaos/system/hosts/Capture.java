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
final class Capture {
    private static final int PAIRS = 1 << 16;

    private volatile Wanted search = new Wanted(List.of());

    /** The search strings, with a table of their first two bytes that quickly rules out most offsets. */
    private static final class Wanted {
        final List<byte[]> texts;
        final Map<String, LongAdder> seen = new TreeMap<>();
        final boolean[] begins = new boolean[PAIRS];

        Wanted(List<String> names) {
            texts = names.stream()
                    .map(name -> name.getBytes(StandardCharsets.UTF_8))
                    .toList();
            names.forEach(name -> seen.put(name, new LongAdder()));
            texts.forEach(text -> begins[pair(text, 0)] = true);
        }
    }

    /** Replaces the search strings and resets the counts. Each string must have at least two bytes. */
    void searchFor(List<String> texts) {
        search = new Wanted(texts);
    }

    /** Returns the number of occurrences of each string. */
    Map<String, Long> seen() {
        Map<String, Long> seen = new TreeMap<>();
        search.seen.forEach((text, times) -> seen.put(text, times.sum()));
        return seen;
    }

    void scan(byte[] frame, int bytes) {
        Wanted now = search;
        if (now.texts.isEmpty()) {
            return;
        }
        for (int at = 0; at < bytes - 1; at++) {
            byte[] found = now.begins[pair(frame, at)] ? at(now, frame, at, bytes) : null;
            if (found != null) {
                LongAdder times = now.seen.get(new String(found, StandardCharsets.UTF_8));
                if (times != null) {
                    times.increment();
                }
                at += found.length - 1;
            }
        }
    }

    private static int pair(byte[] bytes, int at) {
        return (bytes[at] & 0xff) << 8 | (bytes[at + 1] & 0xff);
    }

    private static byte @Nullable [] at(Wanted now, byte[] frame, int at, int bytes) {
        for (byte[] text : now.texts) {
            if (at + text.length <= bytes
                    && java.util.Arrays.equals(text, 0, text.length, frame, at, at + text.length)) {
                return text;
            }
        }
        return null;
    }
}
