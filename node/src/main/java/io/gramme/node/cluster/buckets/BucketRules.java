package io.gramme.node.cluster.buckets;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.metadata.MetadataMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Merges bucket settings and publishes them to the shards. Confined to the control loop. */
final class BucketRules implements MetadataMap.Rules<BucketName, BucketEntry> {
    private final ClusterEvents events;
    private final List<SerialExecutor> loops;
    private final List<ShardBuckets> shards;

    BucketRules(ClusterEvents events, List<SerialExecutor> loops, List<ShardBuckets> shards) {
        this.events = events;
        this.loops = loops;
        this.shards = shards;
    }

    @Override
    public String name() {
        return "bucket settings";
    }

    @Override
    public byte[] encode(SortedMap<BucketName, BucketEntry> entries) {
        return BucketCodec.encode(entries);
    }

    @Override
    public SortedMap<BucketName, BucketEntry> decode(byte[] bytes) {
        return BucketCodec.decode(bytes);
    }

    @Override
    public long newestStamp(BucketEntry entry) {
        return Math.max(entry.newestStamp(), entry.siblingsStamp());
    }

    @Override
    public SortedMap<BucketName, BucketEntry> merge(
            SortedMap<BucketName, BucketEntry> ours, SortedMap<BucketName, BucketEntry> theirs) {
        SortedMap<BucketName, BucketEntry> merged = new TreeMap<>(ours);
        theirs.forEach((name, entry) -> {
            BucketEntry mine = merged.get(name);
            if (mine != null || merged.size() < BucketCodec.MAX_BUCKETS) {
                BucketEntry both = mine == null ? entry : mine.merge(entry);
                reportLostEdit(name, mine, entry, both);
                merged.put(name, both);
            }
        });
        return merged;
    }

    private void reportLostEdit(BucketName name, @Nullable BucketEntry mine, BucketEntry theirs, BucketEntry both) {
        if (mine != null
                && mine.siblings() != null
                && theirs.siblings() != null
                && mine.siblings() != theirs.siblings()) {
            events.alarm("bucket " + name + ": siblings was set concurrently to " + lower(mine.siblings()) + " and to "
                    + lower(theirs.siblings()) + " on different nodes; " + lower(both.siblings())
                    + " was set first and is kept");
        }
        if (mine == null) {
            return;
        }
        for (BucketSetting setting : BucketSetting.ALL) {
            BucketEntry loser = setting.differs(mine.settings(), both.settings()) ? mine : theirs;
            if (loser.stamp(setting) > 0 && setting.differs(loser.settings(), both.settings())) {
                events.report("bucket " + name + ": " + describe(setting, loser) + " is superseded by the newer "
                        + describe(setting, both));
            }
        }
    }

    private static String describe(BucketSetting setting, BucketEntry entry) {
        return setting.text() + "="
                + Objects.toString(setting.valueIn(entry.settings()), "default").toLowerCase(Locale.ROOT);
    }

    static String lower(@Nullable Siblings siblings) {
        return String.valueOf(siblings).toLowerCase(Locale.ROOT);
    }

    @Override
    public void publish(SortedMap<BucketName, BucketEntry> entries) {
        SortedMap<BucketName, BucketSettings> now = effective(entries);
        for (int shard = 0; shard < shards.size(); shard++) {
            ShardBuckets views = shards.get(shard);
            loops.get(shard).execute(() -> views.take(now));
        }
    }

    static SortedMap<BucketName, BucketSettings> effective(SortedMap<BucketName, BucketEntry> entries) {
        SortedMap<BucketName, BucketSettings> effective = new TreeMap<>();
        entries.forEach((name, entry) -> {
            if (entry.isSet()) {
                effective.put(name, entry.effective());
            }
        });
        return effective;
    }
}
