package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.ShardLog;
import io.gramme.ring.Partitions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Applies frames to the groups' indexes in log order during recovery.
 *
 * <p>A group with sorted runs receives the frames after its position. Later frames win, and a moved frame applies only
 * if the entry still points to its source. A group that is being rebuilt receives all frames, and the highest sequence
 * number wins for each key, because compaction may have moved or deleted older frames.
 */
final class LogReplay {
    private final Partitions partitions;
    private final List<GroupStore> groups;
    private final long[] positions = new long[Groups.COUNT];
    private final Map<Integer, TreeMap<byte[], Long>> sequences = new TreeMap<>();
    private final long start;

    /** @param rebuilt the groups that are rebuilt from the log alone */
    LogReplay(Partitions partitions, Manifest manifest, List<GroupStore> groups, Set<Integer> rebuilt) {
        this.partitions = partitions;
        this.groups = groups;
        long least = Long.MAX_VALUE;
        for (GroupState state : manifest.groups()) {
            boolean fromStart = rebuilt.contains(state.group());
            positions[state.group()] = fromStart ? LogPosition.START : state.position();
            least = Math.min(least, positions[state.group()]);
            if (fromStart) {
                sequences.put(state.group(), new TreeMap<>(IndexKey::compare));
            }
        }
        this.start = least;
    }

    /** The first position that any group needs. */
    long start() {
        return start;
    }

    void visit(Frame frame) {
        long hash = frame.key().hash();
        int number = Groups.ofPartition(partitions.of(hash));
        if (frame.position() < positions[number]) {
            return;
        }
        GroupStore group = groups.get(number);
        group.sawSequence(frame.sequence());
        byte[] indexKey = IndexKey.of(partitions, frame.space(), frame.key());
        TreeMap<byte[], Long> greatest = sequences.get(number);
        if (greatest == null) {
            replay(group, indexKey, frame);
        } else if (frame.sequence() >= greatest.getOrDefault(indexKey, Long.MIN_VALUE)) {
            greatest.put(indexKey, frame.sequence());
            group.apply(indexKey, entry(frame));
        }
    }

    private static void replay(GroupStore group, byte[] indexKey, Frame frame) {
        if (frame.type().isMoved()) {
            group.move(indexKey, frame.source(), frame.position());
        } else {
            group.apply(indexKey, entry(frame));
        }
    }

    private static IndexEntry entry(Frame frame) {
        int segment = LogPosition.segment(frame.position());
        int offset = LogPosition.offset(frame.position());
        if (frame.header() == null) {
            return IndexEntry.removal(segment, offset, ShardLog.removeFrameBytes(frame.key()));
        }
        int recordBytes = frame.recordView().remaining();
        Invariants.check(recordBytes >= 0, "record of %s bytes", recordBytes);
        return IndexEntry.live(segment, offset, ShardLog.putFrameBytes(frame.key(), recordBytes), frame.recordHeader());
    }
}
