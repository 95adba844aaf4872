package io.gramme.node.store.storage.engine;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RunBuild;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.SegmentReader;
import io.gramme.node.store.storage.log.ShardLog;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies frames to the groups' indexes in log order during recovery.
 *
 * <p>A group with sorted runs receives the frames after its position. Later frames win, and a moved frame applies only
 * if the entry still points to its source. A group that is being rebuilt receives all frames. There, a moved frame
 * applies unless the key has a frame with a higher sequence number, because its source has usually been deleted.
 *
 * <p>A delta that reaches its size limit is written to a sorted run, so the heap does not grow with the number of keys.
 * No manifest lists these runs until the group's first flush, so a crash before that only repeats the replay.
 */
final class LogReplay {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.storage");

    /** The shards' guards belong to their loops, and no record may keep the node from starting. */
    static final KeyGuard GUARD = new KeyGuard() {
        @Override
        public <T extends @Nullable Object> T attempt(Work work, Key key, Supplier<T> step, T ifFailed) {
            try {
                return step.get();
            } catch (RuntimeException | StackOverflowError e) {
                LOG.error("recovery cannot index key {}, so every find of its bucket will read it", key, e);
                return ifFailed;
            }
        }
    };

    private final EngineSettings settings;
    private final Partitions partitions;
    private final Manifest manifest;
    private final List<GroupStore> groups;
    private final Set<Integer> rebuiltGroups;
    private final SegmentCatalog segments;
    private final long[] positions = new long[IndexGroups.COUNT];
    private final long startPosition;
    private @Nullable SegmentReader reader;
    private @Nullable String spillFailure;

    /** @param rebuiltGroups the groups that are rebuilt from the log alone */
    LogReplay(
            EngineSettings settings,
            Manifest manifest,
            List<GroupStore> groups,
            Set<Integer> rebuiltGroups,
            SegmentCatalog segments) {
        this.settings = settings;
        this.partitions = settings.partitions();
        this.manifest = manifest;
        this.groups = groups;
        this.rebuiltGroups = rebuiltGroups;
        this.segments = segments;
        long min = Long.MAX_VALUE;
        for (GroupState state : manifest.groups()) {
            boolean fromStart = rebuiltGroups.contains(state.group());
            positions[state.group()] = fromStart ? LogPosition.START : state.position();
            min = Math.min(min, positions[state.group()]);
        }
        this.startPosition = min;
    }

    /** The first position that any group needs. */
    long startPosition() {
        return startPosition;
    }

    /** Why the deltas could not be written and now grow beyond their limit, or {@code null}. */
    @Nullable
    String spillFailure() {
        return spillFailure;
    }

    void visit(Frame frame) throws IOException {
        long hash = frame.key().hash();
        int groupNumber = IndexGroups.ofPartition(partitions.of(hash));
        if (frame.position() < positions[groupNumber]) {
            return;
        }
        GroupStore group = groups.get(groupNumber);
        group.observeSequence(frame.sequence());
        byte[] indexKey = IndexKey.of(partitions, frame.keySpace(), frame.key());
        if (!rebuiltGroups.contains(groupNumber)) {
            replay(group, indexKey, frame);
        } else if (!frame.type().isMoved() || isNewest(group, indexKey, frame)) {
            group.apply(indexKey, entry(frame));
        }
        if (spillFailure == null && group.index().deltaBytes() >= settings.deltaBytes()) {
            spill(group);
        }
    }

    /**
     * Whether a moved frame is at least as new as its key's frames so far. Its source was the newest frame when it was
     * copied, so only a frame between the source and the copy can be newer. That is rare, and only then is the log
     * read.
     */
    private boolean isNewest(GroupStore group, byte[] indexKey, Frame moved) throws IOException {
        IndexEntry current = GroupStore.entryOf(group.lookup(indexKey));
        return current == null
                || LogPosition.of(current.segment(), current.offset()) <= moved.originalPosition()
                || Frame.sequenceAt(segments.get(current.segment()).file, current.offset()) <= moved.sequence();
    }

    /** A node with a full disk must still start if its heap allows, so that data can be deleted. */
    private void spill(GroupStore group) throws IOException {
        int manifestRunCount = rebuiltGroups.contains(group.number)
                ? 0
                : manifest.groups().get(group.number).runs().size();
        RunBuild.Progress progress = group.index().spill(manifestRunCount);
        if (progress instanceof RunBuild.InputDamaged inputDamaged) {
            throw new IOException("an index run that was just written is unreadable ("
                    + inputDamaged.damage().reason() + "); check the disk, then start the node again");
        }
        if (progress instanceof RunBuild.DiskFailed failure) {
            spillFailure = String.valueOf(failure.cause().getMessage());
        }
    }

    private void replay(GroupStore group, byte[] indexKey, Frame frame) {
        if (frame.type().isMoved()) {
            group.move(indexKey, frame.originalPosition(), frame.position());
            return;
        }
        if (frame.keySpace() == KeySpace.LIVE && group.terms().covers(frame.key())) {
            Storage.ReadOutcome after = frame.header() == null
                    ? Storage.Absent.ABSENT
                    : new Storage.Found(new Storage.Entry(frame.recordHeader(), frame.recordBytes()));
            group.terms()
                    .prepare(frame.key(), readPrevious(group, indexKey, frame.key()), after, GUARD)
                    .run();
        }
        group.apply(indexKey, entry(frame));
    }

    /** Compaction keeps a frame until the manifest has passed the frame that replaces it. */
    private Storage.ReadOutcome readPrevious(GroupStore group, byte[] indexKey, Key key) {
        IndexLookup found = group.lookup(indexKey);
        if (!(found instanceof IndexLookup.Hit hit)) {
            return found instanceof IndexLookup.Damaged damaged
                    ? new Storage.Unreadable(damaged.damage().reason())
                    : Storage.Absent.ABSENT;
        }
        if (reader == null) {
            reader = new SegmentReader();
            for (SegmentCatalog.Segment segment : segments.all()) {
                reader.add(segment.number, segment.file);
            }
        }
        return reader.read(hit.entry(), KeySpace.LIVE, key, null);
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
