package io.gramme.node.cluster.buckets;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.buckets.BucketEditor.Edited;
import io.gramme.node.cluster.buckets.BucketEditor.OlderMembers;
import io.gramme.node.cluster.buckets.BucketEditor.Refused;
import io.gramme.node.cluster.buckets.BucketEditor.Saved;
import io.gramme.node.cluster.buckets.BucketEditor.Waiting;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.cluster.metadata.MetadataMap;
import io.gramme.node.cluster.metadata.MetadataReplicator;
import io.gramme.node.cluster.transport.BucketMessage.SettingsPush;
import io.gramme.node.cluster.transport.BucketMessage.SettingsReply;
import io.gramme.ring.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Holds the settings of all buckets: applies edits and publishes an immutable copy to every shard. A {@link MetadataMap}
 * stores and replicates them. Confined to the control loop.
 */
public final class BucketRegistry {
    /** The gossip announcement kind for bucket settings. Must never change. */
    private static final int ANNOUNCEMENT = 0;

    private final IntSupplier replicas;
    private final IntSupplier level;
    private final SerialExecutor control;
    private final List<ShardBuckets> shards = new ArrayList<>();
    private final MetadataMap<BucketName, BucketEntry> map;

    /**
     * @param replicas supplies the largest N of any region, the upper bound of r, w, pr and pw
     * @param level supplies the cluster's current feature level; called on the control loop
     * @param stored the cell's contents at startup
     */
    public BucketRegistry(MetadataMap.Ports ports, IntSupplier replicas, IntSupplier level, Optional<byte[]> stored) {
        this.replicas = replicas;
        this.level = level;
        this.control = ports.loops().get(0);
        for (SerialExecutor loop : ports.loops()) {
            shards.add(new ShardBuckets(this, loop));
        }
        map = new MetadataMap<>(ports, new BucketRules(ports.events(), ports.loops(), shards), stored);
        shards.forEach(shard -> shard.take(BucketRules.effective(map.entries())));
    }

    /** Returns a shard's read access, for use on its event loop. */
    public BucketViews views(int shard) {
        return shards.get(shard);
    }

    /** Returns a shard's editor, for use on its event loop. */
    public BucketEditor editor(int shard) {
        return shards.get(shard);
    }

    /** The replicated metadata map of the bucket settings. */
    public MetadataMap<?, ?> map() {
        return map;
    }

    /** Describes how the map is replicated. A node does not coordinate while its settings may be stale. */
    public static MetadataReplicator.Kind<?> kind(ClusterViewPublisher publisher) {
        return new MetadataReplicator.Kind<>(
                ANNOUNCEMENT,
                SettingsPush.class,
                SettingsPush::new,
                SettingsReply::new,
                behind -> publisher.setWriteBlock(WriteBlock.SETTINGS, behind));
    }

    void change(
            byte[] bucket, Set<BucketSetting> named, UnaryOperator<BucketSettings> change, Consumer<Edited> onEdited) {
        BucketName name = new BucketName(bucket);
        BucketEntry before = entry(name);
        BucketSettings requested = change.apply(before.effective());
        String validate = validate(name, before, requested);
        if (validate != null) {
            onEdited.accept(new Refused(validate));
            return;
        }
        boolean fixes = before.siblings() == null && requested.siblings() != null;
        if (fixes && requested.siblings() == Siblings.MERGE && level.getAsInt() < FeatureLevel.DOCUMENTS) {
            onEdited.accept(olderMembers("siblings: merge", FeatureLevel.DOCUMENTS));
            return;
        }
        if (requested.expiryEvents() != null && level.getAsInt() < FeatureLevel.CHANGE_FEEDS) {
            onEdited.accept(olderMembers("expiryEvents", FeatureLevel.CHANGE_FEEDS));
            return;
        }
        if ((requested.readRegions() != null || requested.writeRegions() != null)
                && level.getAsInt() < FeatureLevel.REGIONS) {
            onEdited.accept(olderMembers(
                    requested.readRegions() == null ? "writeRegions" : "readRegions", FeatureLevel.REGIONS));
            return;
        }
        Set<BucketSetting> assigned = BucketSetting.matching(
                setting -> named.contains(setting) || setting.differs(before.settings(), requested));
        Set<BucketSetting> stamped = level.getAsInt() < FeatureLevel.SETTING_STAMPS ? BucketSetting.ALL : assigned;
        BucketEntry after = before.assign(stamped, requested, map.stamp());
        SortedMap<BucketName, BucketEntry> edited = map.copy();
        edited.put(name, after);
        map.edit(edited, reach -> onEdited.accept(edited(name, before, after, assigned, reach)));
    }

    private OlderMembers olderMembers(String setting, int neededLevel) {
        return new OlderMembers(setting + " needs feature level " + neededLevel + ", but the cluster is at level "
                + level.getAsInt() + "; upgrade all nodes, then run gramme cluster upgrade");
    }

    void reset(byte[] bucket, Consumer<Edited> onEdited) {
        BucketName name = new BucketName(bucket);
        if (map.entries().containsKey(name)) {
            change(bucket, BucketSetting.ALL, before -> BucketSettings.NONE, onEdited);
        } else {
            // An entry counts towards the limit for good, so it is stored only if an unreachable node may have
            // settings.
            map.edit(map.entries(), reach -> {
                if (reach.waiting() || reach.pending().isEmpty()) {
                    onEdited.accept(edited(name, BucketEntry.EMPTY, BucketEntry.EMPTY, BucketSetting.ALL, reach));
                } else {
                    change(bucket, BucketSetting.ALL, before -> BucketSettings.NONE, onEdited);
                }
            });
        }
    }

    /** Returns the timestamp of the last change of each of a bucket's settings. */
    public Map<BucketSetting, Long> stamps(byte[] bucket) {
        return entry(new BucketName(bucket)).stamps();
    }

    private BucketEntry entry(BucketName name) {
        return map.entries().getOrDefault(name, BucketEntry.EMPTY);
    }

    private @Nullable String validate(BucketName name, BucketEntry before, BucketSettings requested) {
        if (before.siblings() != null && requested.siblings() != null && requested.siblings() != before.siblings()) {
            return fixed(before.siblings());
        }
        if (!map.entries().containsKey(name) && map.entries().size() >= BucketCodec.MAX_BUCKETS) {
            return BucketCodec.MAX_BUCKETS + " buckets already have settings, which is the limit";
        }
        if (requested.hasObjective() && level.getAsInt() < FeatureLevel.OBJECTIVES) {
            return "availability and latency can be set once all nodes run this release and the cluster is at feature level "
                    + FeatureLevel.OBJECTIVES + "; run gramme cluster upgrade";
        }
        BucketSettings old = before.settings();
        String count = count("r", old.r(), requested.r(), 1);
        count = count == null ? count("w", old.w(), requested.w(), 1) : count;
        count = count == null ? count("pr", old.pr(), requested.pr(), 0) : count;
        return count == null ? count("pw", old.pw(), requested.pw(), 0) : count;
    }

    /** A value from before N was lowered may stay, so that it does not block changes of the other settings. */
    private @Nullable String count(String setting, @Nullable Integer old, @Nullable Integer value, int min) {
        int max = replicas.getAsInt();
        boolean fits = value == null || value.equals(old) || (value >= min && value <= max);
        return fits ? null : setting + " is " + value + ", allowed " + min + ".." + max;
    }

    private static String fixed(@Nullable Siblings siblings) {
        return "siblings is " + BucketRules.lower(siblings)
                + " and cannot be changed: merged versions cannot be separated again";
    }

    /** The result of a change after all live nodes have acknowledged it or the wait has timed out. */
    private Edited edited(
            BucketName name,
            BucketEntry before,
            BucketEntry after,
            Set<BucketSetting> assigned,
            MetadataMap.ReplicationResult reach) {
        if (reach.waiting()) {
            return new Waiting();
        }
        BucketEntry now = entry(name);
        if (after.siblings() != null && now.siblings() != after.siblings()) {
            return new Refused(fixed(now.siblings()));
        }
        return assigned.stream().noneMatch(setting -> setting.differs(now.settings(), after.settings()))
                ? new Saved(!before.isSet(), now.effective(), reach.pending())
                : new Refused("a concurrent change replaced this one;" + " check the settings and retry");
    }

    SerialExecutor control() {
        return control;
    }
}
