package io.gramme.node.store.storage.engine;

import java.util.List;

/**
 * A group's entry in the manifest. Immutable: {@code liveBytes} is not modified after construction.
 *
 * @param group 0..15
 * @param runs the names of the sorted runs, oldest first
 * @param position the runs reflect all of the group's log frames before this position
 * @param sequence the highest sequence number issued when the runs were complete
 * @param liveBytes the bytes per segment that the index references at that position
 */
record GroupState(int group, List<String> runs, long position, long sequence, LiveBytes liveBytes) {
    static GroupState empty(int group) {
        return new GroupState(group, List.of(), 0, 0, new LiveBytes());
    }

    /** The entry of a group that is rebuilt from a log with gaps, until its first flush. */
    static GroupState rebuilding(int group) {
        return new GroupState(group, List.of(), 0, 1, new LiveBytes());
    }

    /** Whether the group has needed every segment since the first, so that compaction has deleted none. */
    boolean needsWholeLog() {
        return position == 0 && sequence == 0;
    }

    GroupState withRuns(List<String> names) {
        return new GroupState(group, List.copyOf(names), position, sequence, liveBytes);
    }
}
