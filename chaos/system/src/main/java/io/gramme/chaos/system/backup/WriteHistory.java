package io.gramme.chaos.system.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The writes to one bucket, from which follow the states that a restore may produce. Times are epoch milliseconds of
 * this machine, whose clock the nodes share, so the comparisons need no tolerance. Thread-safe.
 */
final class WriteHistory {
    /** The value of a delete. Every put has a higher number of its own. */
    static final long ABSENT = 0;

    /** The acknowledgement time of a write that failed, and may take effect at any time. */
    static final long NEVER = Long.MAX_VALUE;

    private final Map<String, List<Write>> writesByKey = new TreeMap<>();

    record Write(long value, long sentMillis, long acknowledgedMillis) {}

    /** The time T of a restore, and its completeness time C. */
    record Point(long atMillis, long completeMillis) {}

    /** Adds a write that was sent after the key's previous one had ended. */
    synchronized void add(String key, Write write) {
        writesByKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(write);
    }

    /** Adds a command that has changed the whole bucket to the given state. */
    synchronized void addState(Map<String, List<Long>> state, long sentMillis, long acknowledgedMillis) {
        writesByKey.forEach((key, writes) ->
                writes.add(new Write(state.getOrDefault(key, List.of(ABSENT)).get(0), sentMillis, acknowledgedMillis)));
    }

    /** Counts the writes that were acknowledged before a time. */
    synchronized long acknowledgedBefore(long millis) {
        return writesByKey.values().stream()
                .flatMap(List::stream)
                .filter(write -> write.acknowledgedMillis < millis)
                .count();
    }

    /**
     * Describes each key whose state is not allowed at its point.
     *
     * @param state the values of the siblings of each key that exists
     */
    synchronized List<String> violations(Map<String, List<Long>> state, Function<String, Point> pointOfKey) {
        Set<String> keys = new TreeSet<>(writesByKey.keySet());
        keys.addAll(state.keySet());
        List<String> violations = new ArrayList<>();
        for (String key : keys) {
            List<Write> writes = writesByKey.getOrDefault(key, List.of());
            List<Long> found = state.getOrDefault(key, List.of(ABSENT));
            Point point = pointOfKey.apply(key);
            if (!isAllowed(found, writes, point)) {
                violations.add(key + " has " + found + " at " + point + ", after " + writes);
            }
        }
        return violations;
    }

    /**
     * A key must have the value of its last write that was acknowledged before C, or of a later one that was sent by T.
     * A failed write may appear beside that value or instead of it.
     */
    private static boolean isAllowed(List<Long> found, List<Write> writes, Point point) {
        List<Long> current = new ArrayList<>(List.of(ABSENT));
        List<Long> failed = new ArrayList<>();
        for (Write write : writes) {
            if (write.acknowledgedMillis < point.completeMillis) {
                current.clear();
            }
            if (write.sentMillis <= point.atMillis) {
                (write.acknowledgedMillis == NEVER ? failed : current).add(write.value);
            }
        }
        List<Long> acknowledged =
                found.stream().filter(value -> !failed.contains(value)).toList();
        return acknowledged.size() <= 1 && current.containsAll(acknowledged);
    }
}
