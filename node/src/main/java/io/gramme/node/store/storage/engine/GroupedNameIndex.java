package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.ShardNameIndex;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One shard's {@link ShardNameIndex}. It fills its groups one after the other. Confined to the shard's event loop. */
final class GroupedNameIndex implements ShardNameIndex {
    private final ShardStorage shard;
    private final List<GroupMaintenance> maintenance;
    private final EngineContext context;

    GroupedNameIndex(ShardStorage shard, List<GroupMaintenance> maintenance, EngineContext context) {
        this.shard = shard;
        this.maintenance = maintenance;
        this.context = context;
        // Such a group does not update its names, so it must be marked for a rebuild before its next flush.
        shard.ownedGroups().forEach(this::reportDamage);
    }

    private void reportDamage(GroupStore group) {
        IndexDamage damage = group.names().damage();
        if (damage != null) {
            context.onIndexDamage(group.number, damage);
        }
    }

    @Override
    public boolean hasIndexedPlainKeys(int partition) {
        return !shard.isClosed() && shard.group(partition).names().isComplete();
    }

    @Override
    public @Nullable NameCursor scan(int partition, NameRange range, long nowMillis) {
        if (shard.isClosed()) {
            return null;
        }
        GroupStore group = shard.group(partition);
        return group.names().scan(partition, range, nowMillis, damage -> shard.reportUnreadable(group, damage));
    }

    @Override
    public @Nullable NameCursor scanAll(int partition, NameRange range) {
        if (shard.isClosed()) {
            return null;
        }
        GroupStore group = shard.group(partition);
        return group.names().scanAll(partition, range, damage -> shard.reportUnreadable(group, damage));
    }

    @Override
    public BackfillStep backfill(int maxEntries) {
        int examined = 0;
        // An abandoned call has added names too, so the flush cannot depend on the result.
        try {
            // Lists work without names, so the fill must not take the space that clients' writes need.
            boolean hasSpace = !shard.log().diskSpace().isNearlyFull();
            for (GroupStore group : shard.ownedGroups()) {
                if (hasSpace && needsFill(group) && examined < maxEntries && !isBehindWithFlushes(group)) {
                    examined += group.names().backfill(maxEntries - examined);
                    reportDamage(group);
                }
            }
        } finally {
            if (!shard.isClosed()) {
                maintenance.forEach(GroupMaintenance::flushIfDue);
            }
        }
        return new BackfillStep(examined, shard.ownedGroups().stream().noneMatch(this::needsFill));
    }

    private boolean needsFill(GroupStore group) {
        return !shard.isClosed() && !group.names().isComplete() && group.names().damage() == null;
    }

    /** Names are not logged, so the log's backpressure does not bound the heap that they take. */
    private boolean isBehindWithFlushes(GroupStore group) {
        return group.index().isFlushing()
                && group.index().deltaBytes() / 2 >= context.settings().deltaBytes();
    }
}
