package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.ShardLog;
import io.gramme.node.store.storage.log.Ticket;
import io.gramme.ring.Partitions;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of compaction that runs on one shard's event loop. Replies run on the background executor. */
final class ShardCompactor {
    private final EngineContext context;
    private final ShardStorage storage;
    private final List<GroupStore> groups;
    private final List<GroupMaintenance> maintenance;

    ShardCompactor(
            EngineContext context, ShardStorage storage, List<GroupStore> groups, List<GroupMaintenance> maintenance) {
        this.context = context;
        this.storage = storage;
        this.groups = groups;
        this.maintenance = maintenance;
    }

    /** Notified when a chunk has been moved. The segment can be deleted once the manifest reaches {@code until}. */
    @FunctionalInterface
    interface MoveListener {
        void onMoved(long until);
    }

    private void onLoop(Runnable task) {
        context.onLoop(groups.get(0).number, task);
    }

    void reportNeeds(Consumer<SegmentChoice.ShardNeeds> reply) {
        onLoop(() -> {
            SegmentChoice.ShardNeeds needs = new SegmentChoice.ShardNeeds(
                    groups.stream().map(group -> group.live().copy()).toList(),
                    groups.stream()
                            .flatMap(group -> group.index().removals().stream())
                            .toList(),
                    storage.log().committedEnd());
            context.background().execute(() -> reply.accept(needs));
        });
    }

    /** Records that all segments before this one have been deleted. */
    void onOldestSegment(int segment) {
        onLoop(() -> maintenance.forEach(one -> one.onOldestSegment(segment)));
    }

    /** Asks each of the shard's groups to advance the manifest to this position. */
    void advanceTo(long position) {
        onLoop(() -> {
            ShardLog log = storage.log();
            log.onOthersEnd(position);
            maintenance.forEach(one -> one.advanceTo(Math.min(position, log.committedEnd())));
            if (log.committedEnd() < position) {
                context.background().execute(() -> again(position));
            }
        });
    }

    /** Retries later, because the shard has writes in flight that may commit before or after this position. */
    private void again(long position) {
        if (!context.isHalted()) {
            context.later(0, () -> advanceTo(position));
        }
    }

    void drop(int segment, Runnable reply) {
        onLoop(() -> {
            storage.reads().drop(segment);
            context.background().execute(reply);
        });
    }

    /** Copies those frames of the shard's groups that the index still points to. */
    void move(List<Frame> frames, boolean fromOldest, MoveListener reply) {
        onLoop(() -> new Chunk(frames, fromOldest, reply).run(0));
    }

    private final class Chunk implements Ticket {
        private final List<Frame> frames;
        private final boolean fromOldest;
        private final MoveListener reply;
        private int underWay;
        private boolean allSent;

        Chunk(List<Frame> frames, boolean fromOldest, MoveListener reply) {
            this.frames = frames;
            this.fromOldest = fromOldest;
            this.reply = reply;
        }

        void run(int from) {
            ShardLog log = storage.log();
            for (int i = from; i < frames.size(); i++) {
                Frame frame = frames.get(i);
                Partitions partitions = storage.partitions();
                GroupStore group = own(partitions.of(frame.key().hash()));
                if (group == null) {
                    continue;
                }
                byte[] indexKey = IndexKey.of(partitions, frame.space(), frame.key());
                // Wait for a newer write of this key: a copy appended after a removal would outlive that removal.
                boolean newerUnderWay =
                        group.pending(indexKey) != null && group.pointingTo(indexKey, frame.position()) != null;
                if (newerUnderWay || log.refusal(WriteKind.RELIEF, frame.frameBytes()) != null) {
                    int again = i;
                    context.background().execute(() -> retry(again));
                    return;
                }
                take(log, group, indexKey, frame);
            }
            allSent = true;
            replyIfDone();
        }

        /** Runs on the background executor. */
        private void retry(int from) {
            if (!context.isHalted()) {
                context.later(0, () -> onLoop(() -> run(from)));
            }
        }

        private @Nullable GroupStore own(int partition) {
            int number = Groups.ofPartition(partition);
            for (GroupStore group : groups) {
                if (group.number == number) {
                    return group;
                }
            }
            return null;
        }

        private void take(ShardLog log, GroupStore group, byte[] indexKey, Frame frame) {
            IndexEntry entry = group.pointingTo(indexKey, frame.position());
            if (entry == null) {
                return;
            }
            if (entry.removed() && fromOldest) {
                if (entry.length() > 0) {
                    group.letGo(indexKey, entry);
                }
                return;
            }
            underWay++;
            storage.metrics().compacted(0, frame.frameBytes());
            log.reserve(frame.frameBytes());
            Ticket moved = (position, durability) -> {
                group.move(indexKey, frame.position(), position);
                onCommitted(position, durability);
            };
            log.move(frame, new ShardLog.Grant(frame.frameBytes(), moved));
        }

        @Override
        public void onCommitted(long position, Durability durability) {
            underWay--;
            if (allSent && underWay == 0) {
                // Reply in a separate task, after the log has counted the whole batch as committed.
                onLoop(this::replyIfDone);
            }
        }

        private void replyIfDone() {
            if (allSent && underWay == 0) {
                long until = storage.log().committedEnd();
                context.background().execute(() -> reply.onMoved(until));
            }
        }
    }
}
