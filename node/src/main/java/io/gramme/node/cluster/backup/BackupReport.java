package io.gramme.node.cluster.backup;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An agent's report of its progress. Absent texts are empty.
 *
 * @param completeMillis the time up to which the backup is complete, or 0 if it is not known
 * @param ranges the restorable periods, or {@code null} if they are not known
 * @param copied the finished fraction of a running copy, or {@link #NO_COPY}
 */
public record BackupReport(
        String location,
        String agent,
        String generation,
        long completeMillis,
        @Nullable List<Range> ranges,
        double copied,
        String problem) {
    public static final double NO_COPY = -1;
    static final BackupReport NONE = new BackupReport("", "", "", 0, null, NO_COPY, "");

    /** A restorable period. */
    public record Range(long fromMillis, long untilMillis) {}

    public List<Range> knownRanges() {
        return ranges == null ? List.of() : ranges;
    }

    /** Adds the fields that an agent omits until it has read the store. */
    BackupReport completedFrom(BackupReport previous) {
        BackupReport known = location.equals(previous.location) ? previous : NONE;
        return new BackupReport(
                location,
                agent,
                generation.isEmpty() ? known.generation : generation,
                completeMillis == 0 ? known.completeMillis : completeMillis,
                ranges == null ? known.knownRanges() : ranges,
                copied,
                problem);
    }
}
