package io.gramme.node.cluster.buckets;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.NodeWarning;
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
    public long timestampOf(BucketEntry entry) {
        return Math.max(
                Math.max(entry.newestTimestamp(), entry.siblingsTimestamp()),
                entry.policy().newestTimestamp());
    }

    @Override
    public SortedMap<BucketName, BucketEntry> merge(
            SortedMap<BucketName, BucketEntry> localEntries, SortedMap<BucketName, BucketEntry> remoteEntries) {
        SortedMap<BucketName, BucketEntry> merged = new TreeMap<>(localEntries);
        remoteEntries.forEach((name, entry) -> {
            BucketEntry local = merged.get(name);
            if (local != null || merged.size() < BucketCodec.MAX_BUCKETS) {
                BucketEntry combined = local == null ? entry : local.merge(entry);
                reportLostEdit(name, local, entry, combined);
                merged.put(name, combined);
            }
        });
        return merged;
    }

    private void reportLostEdit(
            BucketName name, @Nullable BucketEntry local, BucketEntry remote, BucketEntry combined) {
        if (local != null
                && local.siblings() != null
                && remote.siblings() != null
                && local.siblings() != remote.siblings()) {
            events.raise(
                    NodeWarning.SETTINGS_CONFLICT,
                    "bucket " + name + ": siblings was set concurrently to "
                            + lowerCaseName(local.siblings())
                            + " and to "
                            + lowerCaseName(remote.siblings()) + " on different nodes; "
                            + lowerCaseName(combined.siblings())
                            + " was set first and is kept");
        }
        if (local == null) {
            return;
        }
        for (BucketSetting setting : BucketSetting.ALL) {
            BucketEntry loser = setting.differs(local.settings(), combined.settings()) ? local : remote;
            if (loser.timestamp(setting) > 0 && setting.differs(loser.settings(), combined.settings())) {
                events.report("bucket " + name + ": " + describe(setting, loser) + " is superseded by the newer "
                        + describe(setting, combined));
            }
        }
    }

    private static String describe(BucketSetting setting, BucketEntry entry) {
        return setting.text() + "="
                + Objects.toString(setting.valueIn(entry.settings()), "default").toLowerCase(Locale.ROOT);
    }

    static String lowerCaseName(@Nullable Siblings siblings) {
        return String.valueOf(siblings).toLowerCase(Locale.ROOT);
    }

    @Override
    public void publish(SortedMap<BucketName, BucketEntry> entries) {
        SortedMap<BucketName, BucketSettings> settings = effective(entries);
        for (int shard = 0; shard < shards.size(); shard++) {
            ShardBuckets views = shards.get(shard);
            loops.get(shard).execute(() -> views.update(settings));
        }
    }

    static SortedMap<BucketName, BucketSettings> effective(SortedMap<BucketName, BucketEntry> entries) {
        SortedMap<BucketName, BucketSettings> effective = new TreeMap<>();
        entries.forEach((name, entry) -> {
            if (entry.hasSettings()) {
                effective.put(name, entry.effective());
            }
        });
        return effective;
    }
}
