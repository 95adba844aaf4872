package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.RefusalReason;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.node.store.storage.log.CommitCallback;
import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.ShardLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of compaction that runs on one shard's event loop. Replies run on the background executor. */
final class ShardCompactor {
    private final EngineContext context;
    private final ShardStorage storage;
    private final List<GroupStore> groups;
    private final List<GroupMaintenance> maintenance;
    /** At most one task per chunk in flight and per requested flush. */
    private List<Runnable> afterCommit = new ArrayList<>();

    ShardCompactor(
            EngineContext context, ShardStorage storage, List<GroupStore> groups, List<GroupMaintenance> maintenance) {
        this.context = context;
        this.storage = storage;
        this.groups = groups;
        this.maintenance = maintenance;
    }

    /**
     * Notified when a chunk has been moved. The segment can be deleted once the manifest reaches {@code
     * requiredPosition}.
     */
    @FunctionalInterface
    interface MoveListener {
        /** @param complete {@code false} if a damaged index page hides whether some frame is live */
        void onMoved(long requiredPosition, boolean complete);
    }

    /** Resumes the work that waited for the shard's writes. Called on the loop after each commit. */
    void onCommit() {
        if (!afterCommit.isEmpty()) {
            List<Runnable> due = afterCommit;
            afterCommit = new ArrayList<>();
            due.forEach(this::runOnLoop);
        }
    }

    private void runOnLoop(Runnable task) {
        context.runOnLoop(groups.get(0).number, task);
    }

    void reportUsage(Consumer<SegmentSelector.ShardUsage> reply) {
        runOnLoop(() -> {
            SegmentSelector.ShardUsage usage = new SegmentSelector.ShardUsage(
                    groups.stream().map(group -> group.liveBytes().copy()).toList(),
                    groups.stream()
                            .flatMap(group -> group.index().removals().stream())
                            .toList(),
                    storage.log().committedEnd(),
                    groups.stream().mapToLong(group -> group.index().runBytes()).sum());
            context.background().execute(() -> reply.accept(usage));
        });
    }

    /** Records that all segments before this one have been deleted. */
    void onOldestSegmentChanged(int segment) {
        runOnLoop(() -> maintenance.forEach(group -> group.onOldestSegmentChanged(segment)));
    }

    /** Asks each of the shard's groups to advance the manifest to this position. */
    void advanceTo(long position) {
        runOnLoop(() -> {
            ShardLog log = storage.log();
            log.onOtherShardEnd(position);
            maintenance.forEach(group -> group.advanceTo(Math.min(position, log.committedEnd())));
            if (log.committedEnd() < position) {
                // The shard has writes in flight that may commit before or after this position.
                afterCommit.add(() -> advanceTo(position));
            }
        });
    }

    void dropSegment(int segment, Runnable reply) {
        runOnLoop(() -> {
            storage.segmentReader().drop(segment);
            context.background().execute(reply);
        });
    }

    void replaceSegment(int segment, Files.ReadFile file, Runnable reply) {
        runOnLoop(() -> {
            storage.segmentReader().add(segment, file);
            context.background().execute(reply);
        });
    }

    /** Copies those frames of the shard's groups that the index still points to. */
    void move(List<Frame> frames, boolean fromOldest, MoveListener reply) {
        runOnLoop(() -> new Chunk(fromOldest, reply).run(frames));
    }

    private final class Chunk implements CommitCallback {
        private final boolean fromOldest;
        private final MoveListener reply;
        private int inFlight;
        private boolean allSent;
        private boolean complete = true;

        Chunk(boolean fromOldest, MoveListener reply) {
            this.fromOldest = fromOldest;
            this.reply = reply;
        }

        void run(List<Frame> frames) {
            ShardLog log = storage.log();
            List<Frame> deferred = new ArrayList<>(0);
            List<Frame> owned =
                    frames.stream().filter(frame -> groupOf(frame) != null).toList();
            Consumer<Frame> move = frame -> {
                try {
                    if (!tryMove(log, frame)) {
                        deferred.add(frame);
                    }
                } catch (RuntimeException e) {
                    throw new Invariants.BrokenInvariant("compaction failed in the middle of a frame", e);
                }
            };
            storage.prefetcher().forEach(owned, Frame::key, Part.HEADER, move, () -> onAttempted(log, deferred));
        }

        private void onAttempted(ShardLog log, List<Frame> deferred) {
            if (log.refusalReason(WriteKind.COMPACTION, 0) == RefusalReason.STOPPED) {
                return;
            }
            if (deferred.isEmpty()) {
                allSent = true;
                replyIfDone();
            } else if (log.hasUncommitted()) {
                afterCommit.add(() -> run(deferred));
            } else {
                context.runAfterDelay(() -> runOnLoop(() -> run(deferred)));
            }
        }

        /** Returns {@code false} if the frame is live but cannot be copied now. */
        private boolean tryMove(ShardLog log, Frame frame) {
            GroupStore group = groupOf(frame);
            if (group == null || log.refusalReason(WriteKind.COMPACTION, 0) == RefusalReason.STOPPED) {
                return true;
            }
            byte[] indexKey = IndexKey.of(storage.partitions(), frame.keySpace(), frame.key());
            IndexLookup found = group.lookup(indexKey);
            if (found instanceof IndexLookup.Damaged damaged) {
                // The frame may be live, and the rebuild of the index needs it.
                context.onIndexDamage(group.number, damaged.damage());
                complete = false;
            }
            IndexEntry entry = GroupStore.entryOf(found);
            if (entry == null || !GroupStore.pointsTo(entry, frame.position())) {
                return true;
            }
            if (group.tryDiscardGarbage(indexKey, frame, log.committedEnd())) {
                return true;
            }
            // Wait for a newer write of this key: a copy appended after a removal would outlive that removal.
            boolean newerInFlight = group.pending(indexKey) != null;
            if (newerInFlight || log.refusalReason(WriteKind.COMPACTION, 0) != null) {
                return false;
            }
            moveOrRelease(log, group, indexKey, entry, frame);
            return true;
        }

        /** Returns {@code null} for a frame of another shard. */
        private @Nullable GroupStore groupOf(Frame frame) {
            int number =
                    IndexGroups.ofPartition(storage.partitions().of(frame.key().hash()));
            for (GroupStore group : groups) {
                if (group.number == number) {
                    return group;
                }
            }
            return null;
        }

        private void moveOrRelease(ShardLog log, GroupStore group, byte[] indexKey, IndexEntry entry, Frame frame) {
            if (entry.removed() && fromOldest) {
                if (entry.length() > 0) {
                    group.releaseRemoval(indexKey, entry);
                }
                return;
            }
            inFlight++;
            storage.metrics().compacted(0, frame.frameBytes());
            log.reserve(frame.frameBytes());
            group.startMove(indexKey);
            CommitCallback onMoved = (position, durability) -> {
                group.move(indexKey, frame.position(), position);
                onCommitted(position, durability);
            };
            log.appendMoved(frame, new ShardLog.AppendReservation(frame.frameBytes(), onMoved));
        }

        @Override
        public void onCommitted(long position, Durability durability) {
            inFlight--;
            if (allSent && inFlight == 0) {
                // Reply in a separate task, after the log has counted the whole batch as committed.
                runOnLoop(this::replyIfDone);
            }
        }

        private void replyIfDone() {
            if (allSent && inFlight == 0) {
                long requiredPosition = storage.log().committedEnd();
                boolean isComplete = complete;
                context.background().execute(() -> reply.onMoved(requiredPosition, isComplete));
            }
        }
    }
}
