package io.gramme.cli.verify;

import io.gramme.cli.verify.Verdict.Result;
import io.gramme.history.HistoryWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the plain keys, each of which holds a set that only grows. The final read of a key must contain every element
 * whose write was acknowledged, and none that was reported as not applied or never written. Thread-safe.
 *
 * <p>Plain keys are eventually consistent, so a missing element counts as lost only if an owner acknowledged it and the
 * final read reached all owners. Otherwise it may be on a node that is still down.
 */
final class SetHistory {
    private static final int MAX_EXAMPLES = 10;

    private final Map<String, Map<String, Write>> writes = new TreeMap<>();
    private final Map<String, Read> reads = new HashMap<>();

    /** What the response to a write reported. */
    enum WriteOutcome {
        ON_AN_OWNER,
        ONLY_ON_FALLBACKS,
        UNKNOWN,
        NOT_APPLIED
    }

    private record Write(WriteOutcome outcome, long timeNanos) {}

    private record Read(Set<String> elements, boolean fromAllOwners) {}

    synchronized void onWritten(String key, String element, WriteOutcome outcome, long nowNanos) {
        writes.computeIfAbsent(key, _ -> new LinkedHashMap<>()).put(element, new Write(outcome, nowNanos));
    }

    /** Records a final read in place of the previous one. */
    synchronized void onRead(String key, Set<String> elements, boolean fromAllOwners) {
        reads.put(key, new Read(elements, fromAllOwners));
    }

    /** Whether the final read of a key has all its acknowledged elements. */
    synchronized boolean isComplete(String key) {
        Read read = reads.get(key);
        return read != null && missingWrites(key, read.elements()).isEmpty();
    }

    synchronized Set<String> keys() {
        return new TreeSet<>(writes.keySet());
    }

    private Map<String, Write> missingWrites(String key, Set<String> elements) {
        Map<String, Write> missing = new LinkedHashMap<>(writes.getOrDefault(key, Map.of()));
        missing.keySet().removeAll(elements);
        missing.values()
                .removeIf(write ->
                        write.outcome() == WriteOutcome.UNKNOWN || write.outcome() == WriteOutcome.NOT_APPLIED);
        return missing;
    }

    synchronized Verdict check() {
        List<String> lost = new ArrayList<>();
        List<String> unexpected = new ArrayList<>();
        int unconfirmed = 0;
        for (Map.Entry<String, Read> entry : new TreeMap<>(reads).entrySet()) {
            String key = entry.getKey();
            Read read = entry.getValue();
            for (Map.Entry<String, Write> missing :
                    missingWrites(key, read.elements()).entrySet()) {
                Write write = missing.getValue();
                if (read.fromAllOwners() && write.outcome() == WriteOutcome.ON_AN_OWNER) {
                    lost.add(key + " lacks " + HistoryWriter.quote(missing.getKey()) + ", which was acknowledged at "
                            + RunClock.formatSeconds(write.timeNanos()) + " s");
                } else {
                    unconfirmed++;
                }
            }
            unexpected.addAll(describeUnexpected(key, read));
        }
        if (!lost.isEmpty()) {
            return violated("acknowledged writes that were lost: ", lost);
        }
        if (!unexpected.isEmpty()) {
            return violated("writes that must not have appeared: ", unexpected);
        }
        return unconfirmed == 0
                ? Verdict.PASSED
                : Verdict.inconclusive("acknowledged writes that were not found, but may be on nodes that are down or"
                        + " still delivering hints: " + unconfirmed);
    }

    private List<String> describeUnexpected(String key, Read read) {
        List<String> lines = new ArrayList<>();
        for (String element : read.elements()) {
            Write write = writes.getOrDefault(key, Map.of()).get(element);
            if (write == null || write.outcome() == WriteOutcome.NOT_APPLIED) {
                lines.add(key + " contains " + HistoryWriter.quote(element)
                        + (write == null
                                ? ", which this run did not write"
                                : ", which was reported as not applied at " + RunClock.formatSeconds(write.timeNanos())
                                        + " s"));
            }
        }
        Collections.sort(lines);
        return lines;
    }

    private static Verdict violated(String description, List<String> lines) {
        return new Verdict(
                Result.VIOLATED, description + lines.size(), lines.subList(0, Math.min(MAX_EXAMPLES, lines.size())));
    }
}
