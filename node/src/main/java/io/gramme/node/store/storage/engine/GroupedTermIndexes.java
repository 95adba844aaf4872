package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Pace;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.ShardTermIndexes;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TermIndex;
import io.gramme.node.store.storage.TermIndex.State;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One shard's {@link ShardTermIndexes}. It works on its groups one after the other. Confined to the shard's loop. */
final class GroupedTermIndexes implements ShardTermIndexes {
    /** The least cost of filling in a key. Reading and parsing need CPU time however small the record is. */
    private static final int MIN_KEY_BYTES = 4 << 10;
    /** The cost of passing an entry: about the bytes read and later flushed. */
    private static final int ENTRY_BYTES = 128;

    private static final long MIN_UNCOMMITTED_LIMIT_BYTES = 4 << 20;

    private final ShardStorage shard;
    private final List<GroupMaintenance> maintenance;
    private final EngineContext context;
    private final Map<Long, Pace> builds = new HashMap<>();
    private Set<IndexSpec> wanted = Set.of();
    private Predicate<byte[]> isPaused = bucket -> false;

    GroupedTermIndexes(ShardStorage shard, List<GroupMaintenance> maintenance, EngineContext context) {
        this.shard = shard;
        this.maintenance = maintenance;
        this.context = context;
        // Such a group does not update all its indexes, so it must be marked for a rebuild before its next flush.
        shard.ownedGroups().forEach(this::reportDamage);
    }

    private void reportDamage(GroupStore group) {
        IndexDamage damage = group.terms().damage();
        if (damage != null) {
            context.onIndexDamage(group.number, damage);
        }
    }

    @Override
    public void define(Set<IndexSpec> specs) {
        wanted = specs;
        builds.keySet().retainAll(specs.stream().map(IndexSpec::id).toList());
        if (!shard.isClosed()) {
            shard.ownedGroups().forEach(group -> group.defineIndexes(specs));
            maintenance.forEach(GroupMaintenance::startDueWork);
        }
    }

    @Override
    public void pauseBuildsIf(Predicate<byte[]> mustWait) {
        isPaused = mustWait;
    }

    @Override
    public Pace.@Nullable Estimate buildProgress(long indexId) {
        Pace pace = builds.get(indexId);
        return pace == null ? null : pace.estimate(nowMillis());
    }

    private long nowMillis() {
        return context.ports().meter().clock().monotonicMillis();
    }

    private void onPartitionFilled(long indexId) {
        double filled = 0;
        for (GroupStore group : shard.ownedGroups()) {
            TermIndex index = group.terms().get(indexId);
            filled += index != null && index.state() == State.FILLING
                    ? (double) Math.max(0, index.fillPartition() - group.number)
                            / shard.partitions().count()
                    : 1;
        }
        if (filled == shard.ownedGroups().size()) {
            builds.remove(indexId);
        } else {
            builds.computeIfAbsent(indexId, id -> new Pace())
                    .onProgress(nowMillis(), filled / shard.ownedGroups().size());
        }
    }

    @Override
    public boolean isReady(int partition, long indexId) {
        return readyIndex(partition, indexId) != null;
    }

    private @Nullable TermIndex readyIndex(int partition, long indexId) {
        TermIndex index =
                shard.isClosed() ? null : shard.group(partition).terms().get(indexId);
        return index != null && index.state() == State.READY ? index : null;
    }

    @Override
    public @Nullable NameCursor scan(int partition, long indexId, NameRange range, long nowMillis) {
        TermIndex index = readyIndex(partition, indexId);
        return index == null
                ? null
                : index.scan(range, nowMillis, damage -> shard.reportUnreadable(shard.group(partition), damage));
    }

    /**
     * Whether new data must wait for a flush or a commit. Entries are not logged, so the log's backpressure does not bound the heap
     * that they take.
     */
    boolean isBehindWithFlushes() {
        List<GroupStore> groups = shard.ownedGroups();
        long uncommittedBytes = 0;
        for (int i = 0; i < groups.size(); i++) {
            uncommittedBytes += groups.get(i).terms().uncommittedBytes();
            if (!groups.get(i).terms().all().isEmpty() && hasFullDeltas(groups.get(i), 3)) {
                return true;
            }
        }
        return uncommittedBytes
                > Math.max(MIN_UNCOMMITTED_LIMIT_BYTES, context.settings().deltaBytes() * groups.size() / 4);
    }

    /** See {@link GroupMaintenance#isBehindWithMarkers}. */
    boolean isBehindWithMarkers(GroupStore group, boolean isBackground) {
        return hasFullDeltas(group, 3) || maintenanceOf(group).isBehindWithMarkers(isBackground);
    }

    private GroupMaintenance maintenanceOf(GroupStore group) {
        return maintenance.get(shard.ownedGroups().indexOf(group));
    }

    private boolean hasFullDeltas(GroupStore group, int count) {
        return group.index().deltaBytes() / count >= context.settings().deltaBytes()
                && maintenanceOf(group).isFlushing();
    }

    @Override
    public Step work(int maxBytes) {
        boolean finished = true;
        for (GroupStore group : shard.isClosed() ? List.<GroupStore>of() : shard.ownedGroups()) {
            for (IndexSpec spec : group.terms().damage() == null ? wanted : Set.<IndexSpec>of()) {
                if (group.terms().get(spec.id()) == null) {
                    // An earlier drop of the same index has ended.
                    group.defineIndexes(wanted);
                }
                TermIndex index = Objects.requireNonNull(group.terms().get(spec.id()));
                finished &= index.state() != State.FILLING && !index.isDropped();
                if (index.state() == State.FILLING && !hasFullDeltas(group, 2) && mayFill(group, index)) {
                    return new Step(workOn(group, index, maxBytes), false);
                }
            }
        }
        return new Step(0, finished);
    }

    private boolean mayFill(GroupStore group, TermIndex index) {
        return group.names().isComplete() && group.allWritesKnowTheIndexes() && obstacle(group, index) == null;
    }

    @Override
    public @Nullable String buildObstacle(IndexSpec spec) {
        for (GroupStore group : shard.isClosed() ? List.<GroupStore>of() : shard.ownedGroups()) {
            TermIndex index = group.terms().get(spec.id());
            if (index != null && index.state() == State.FILLING) {
                return obstacle(group, index);
            } else if (index != null
                    && index.isDropped()
                    && maintenanceOf(group).mergeWasRefused()) {
                return "its disk lacks the space to remove the earlier index with these fields; delete snapshots, or"
                        + " free other space";
            }
        }
        return null;
    }

    /** The fill must not take the space that clients' writes need. */
    private @Nullable String obstacle(GroupStore group, TermIndex index) {
        if (shard.log().diskSpace().isNearlyFull()) {
            return "its disk is nearly full; delete snapshots, free other space, or drop the index";
        }
        return !group.wasRebuilt && isPaused.test(index.spec().bucket())
                ? "the bucket has used twice its quota there; raise the quota, delete keys, or drop the index"
                : null;
    }

    private long workOn(GroupStore group, TermIndex index, int maxBytes) {
        // An abandoned attempt has added entries too, so the flush cannot depend on the result.
        try {
            long bytes = 0;
            while (bytes < maxBytes
                    && index.state() == State.FILLING
                    && group.terms().damage() == null) {
                bytes += fillPartition(group, index, maxBytes - bytes);
            }
            return bytes;
        } finally {
            reportDamage(group);
            maintenance.forEach(GroupMaintenance::flushIfDue);
        }
    }

    /** Reads a key and adds its entries in one task, so that no commit can come between them. Returns the cost. */
    private long fillPartition(GroupStore group, TermIndex index, long maxBytes) {
        int partition = Math.max(index.fillPartition(), group.number);
        NameRange range = index.unfilledNames();
        List<Key> keys = new ArrayList<>();
        NameCursor.Step step = NameCursor.Step.SKIPPED;
        byte[] scanned;
        try (NameCursor names = group.names().scanAll(partition, range, group.terms()::onDamage)) {
            for (long i = 0; i <= maxBytes / MIN_KEY_BYTES && step != NameCursor.Step.END; i++) {
                step = names.next();
                if (step == NameCursor.Step.DAMAGED) {
                    return 0;
                } else if (step == NameCursor.Step.NAME) {
                    keys.add(KeyNames.key(names.name()));
                }
            }
            scanned = names.position();
        }
        shard.prefetcher().readAhead(KeySpace.LIVE, Prefetcher.Part.HEADER, () -> keys);
        shard.prefetcher().readAhead(KeySpace.LIVE, Prefetcher.Part.RECORD, () -> firstKeysWithin(keys, maxBytes));
        long bytes = 0;
        for (Key key : keys) {
            if (bytes >= maxBytes) {
                return bytes;
            }
            Storage.ReadOutcome committed = shard.readCommitted(key);
            long entryBytes = (long) ENTRY_BYTES * group.terms().fill(index, key, committed, shard.guard());
            index.onFilledUpTo(range.after(KeyNames.of(key)));
            bytes += Math.max(
                    Math.max(MIN_KEY_BYTES, entryBytes),
                    committed instanceof Storage.Found found ? found.entry().payload().length : 0);
        }
        if (step != NameCursor.Step.END) {
            index.onFilledUpTo(scanned);
            return Math.max(bytes, maxBytes);
        }
        int next = partition + IndexGroups.COUNT;
        index.onPartitionFilled(next, next >= shard.partitions().count());
        onPartitionFilled(index.spec().id());
        if (index.state() == State.FILLED) {
            group.terms().requestFlush();
        }
        return bytes + ENTRY_BYTES;
    }

    /** The keys that a step can reach. It would otherwise read hundreds of large records to index one. */
    private List<Key> firstKeysWithin(List<Key> keys, long maxBytes) {
        int count = 0;
        for (long bytes = 0; count < keys.size() && bytes < maxBytes; count++) {
            Storage.HeaderOutcome header = shard.header(KeySpace.LIVE, keys.get(count));
            bytes += header instanceof Storage.HeaderFound found ? found.payloadBytes() : 0;
        }
        return keys.subList(0, count);
    }
}
