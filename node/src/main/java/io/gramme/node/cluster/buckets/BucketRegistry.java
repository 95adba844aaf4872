package io.gramme.node.cluster.buckets;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.buckets.BucketEditor.AwaitingDiskSpace;
import io.gramme.node.cluster.buckets.BucketEditor.EditResult;
import io.gramme.node.cluster.buckets.BucketEditor.NeedsUpgrade;
import io.gramme.node.cluster.buckets.BucketEditor.Refused;
import io.gramme.node.cluster.buckets.BucketEditor.Saved;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.cluster.metadata.MetadataMap;
import io.gramme.node.cluster.metadata.MetadataReplicator;
import io.gramme.node.cluster.transport.BucketMessage.SettingsPush;
import io.gramme.node.cluster.transport.BucketMessage.SettingsReply;
import io.gramme.ring.FeatureLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the settings of all buckets: applies edits and publishes an immutable copy to every shard. A {@link
 * MetadataMap} stores and replicates them. Confined to the control loop.
 */
public final class BucketRegistry {
    /** The gossip announcement kind for bucket settings. Must never change. */
    private static final int ANNOUNCEMENT_KIND = 0;

    private static final BucketEditor.Edit RESET =
            new BucketEditor.Edit(BucketSetting.ALL, before -> BucketSettings.NONE, Map.of(), false);

    private final IntSupplier replicas;
    private final IntSupplier featureLevel;
    private final SerialExecutor control;
    private final List<ShardBuckets> shards = new ArrayList<>();
    private final MetadataMap<BucketName, BucketEntry> map;

    /**
     * @param replicas supplies the largest N of any region, the upper bound of r, w, pr and pw
     * @param featureLevel supplies the cluster's current feature level; called on the control loop
     * @param stored the cell's contents at startup
     */
    public BucketRegistry(
            MetadataMap.Ports ports, IntSupplier replicas, IntSupplier featureLevel, Optional<byte[]> stored) {
        this.replicas = replicas;
        this.featureLevel = featureLevel;
        this.control = ports.loops().get(0);
        for (SerialExecutor loop : ports.loops()) {
            shards.add(new ShardBuckets(this, loop));
        }
        map = new MetadataMap<>(ports, new BucketRules(ports.events(), ports.loops(), shards), stored);
        shards.forEach(shard -> shard.update(BucketRules.effective(map.entries())));
    }

    /** Returns a shard's read access, for use on its event loop. */
    public BucketViews views(int shard) {
        return shards.get(shard);
    }

    /** Returns a shard's editor, for use on its event loop. */
    public BucketEditor editor(int shard) {
        return shards.get(shard);
    }

    /** Visits the buckets that have settings, in the order of their names. */
    public void forEach(BiConsumer<byte[], BucketSettings> visitor) {
        BucketRules.effective(map.entries()).forEach((name, settings) -> visitor.accept(name.bytes(), settings));
    }

    /** The replicated metadata map of the bucket settings. */
    public MetadataMap<?, ?> map() {
        return map;
    }

    /** Describes how the map is replicated. A node does not coordinate while its settings may be stale. */
    public static MetadataReplicator.Kind<?> replicationKind(ClusterViewPublisher publisher) {
        return new MetadataReplicator.Kind<>(
                ANNOUNCEMENT_KIND,
                SettingsPush.class,
                SettingsPush::new,
                SettingsReply::new,
                stale -> publisher.setWriteBlock(WriteBlock.NO_BUCKET_SETTINGS, stale));
    }

    /** Sets the listener that runs on the control loop after each change. */
    public void onChange(Runnable listener) {
        shards.get(0).onUpdate(listener);
    }

    /** Whether no further bucket can get settings, so that those from other nodes are ignored too. */
    public boolean isFull() {
        return map.entries().size() >= BucketCodec.MAX_BUCKETS;
    }

    void edit(byte[] bucket, BucketEditor.Edit edit, Deadline deadline, Consumer<EditResult> onEdited) {
        BucketName name = new BucketName(bucket);
        if (!edit.policy().isEmpty() && featureLevel.getAsInt() < FeatureLevel.TENANTS) {
            onEdited.accept(needsUpgrade(Collections.min(edit.policy().keySet()).text(), FeatureLevel.TENANTS));
        } else if (!BucketPolicy.drops(edit.policy())) {
            change(name, edit, deadline, result -> {
                if (result instanceof BucketEditor.NeedsConsent) {
                    // The keys may come from a client that has just chosen the same setting at another node.
                    map.exchange(_ -> change(name, edit, deadline, onEdited));
                } else {
                    onEdited.accept(result);
                }
            });
        } else {
            // Another node may have reopened or protected the bucket.
            map.exchange(exchange -> {
                String problem = checkDrop(entry(name).policy().effective(), exchange);
                if (problem != null) {
                    onEdited.accept(new Refused(problem));
                } else if (exchange.diskFull()) {
                    onEdited.accept(new AwaitingDiskSpace());
                } else {
                    change(name, edit, deadline, onEdited);
                }
            });
        }
    }

    private static @Nullable String checkDrop(BucketPolicy policy, MetadataMap.ReplicationResult exchange) {
        if (policy.isDropped()) {
            return null;
        } else if (policy.isProtected()) {
            return "the bucket is protected; set protected=false before you drop it";
        } else if (policy.state() != BucketPolicy.State.CLOSED) {
            return "only a closed bucket can be dropped; set state=closed, and see that nothing needs it";
        }
        return exchange.majorityMerged() || exchange.diskFull()
                ? null
                : "a drop needs a majority of the nodes, but " + String.join(", ", exchange.pending())
                        + " did not respond";
    }

    private void change(BucketName name, BucketEditor.Edit edit, Deadline deadline, Consumer<EditResult> onEdited) {
        BucketEntry before = entry(name);
        if (before.policy().effective().isDropped() && !BucketPolicy.drops(edit.policy())) {
            onEdited.accept(new BucketEditor.Dropped());
            return;
        }
        BucketSettings requested = edit.change().apply(before.effective());
        String problem = validate(name, before, requested);
        if (problem != null) {
            onEdited.accept(new Refused(problem));
            return;
        }
        boolean setsSiblings = before.siblings() == null && requested.siblings() != null;
        if (setsSiblings
                && requested.siblings() == Siblings.MERGE
                && featureLevel.getAsInt() < FeatureLevel.DOCUMENTS) {
            onEdited.accept(needsUpgrade("siblings: merge", FeatureLevel.DOCUMENTS));
            return;
        }
        if (requested.expiryEvents() != null && featureLevel.getAsInt() < FeatureLevel.CHANGE_FEEDS) {
            onEdited.accept(needsUpgrade("expiryEvents", FeatureLevel.CHANGE_FEEDS));
            return;
        }
        if ((requested.readRegions() != null || requested.writeRegions() != null)
                && featureLevel.getAsInt() < FeatureLevel.REGIONS) {
            onEdited.accept(needsUpgrade(
                    requested.readRegions() == null ? "writeRegions" : "readRegions", FeatureLevel.REGIONS));
            return;
        }
        Set<BucketSetting> assigned = BucketSetting.matching(
                setting -> edit.explicit().contains(setting) || setting.differs(before.settings(), requested));
        Set<BucketSetting> timestamped =
                featureLevel.getAsInt() < FeatureLevel.SETTING_TIMESTAMPS ? BucketSetting.ALL : assigned;
        long timestamp = map.nextTimestamp();
        BucketEntry after = before.assign(timestamped, requested, timestamp)
                .with(before.policy().assign(edit.policy(), timestamp));
        EditResult refusal = setsSiblings ? checkSiblingLoss(before, after, edit) : null;
        if (refusal != null) {
            onEdited.accept(refusal);
            return;
        }
        SortedMap<BucketName, BucketEntry> edited = map.copy();
        edited.put(name, after);
        map.edit(
                edited,
                deadline,
                replication -> onEdited.accept(editResult(name, before, after, assigned, replication)));
    }

    /** Returns the refusal of an edit that sets {@code siblings} for the first time, or {@code null}. */
    private static @Nullable EditResult checkSiblingLoss(
            BucketEntry before, BucketEntry after, BucketEditor.Edit edit) {
        if (after.siblings() == Siblings.KEEP) {
            return null;
        }
        // One edit may choose the setting and protect the bucket, or lift the protection and choose it.
        if (before.policy().effective().isProtected()
                && after.policy().effective().isProtected()) {
            return new BucketEditor.Protected(
                    "siblings=" + BucketRules.lowerCaseName(after.siblings()) + ", which hides siblings for good");
        }
        return edit.mayDiscardSiblings() ? null : new BucketEditor.NeedsConsent();
    }

    private NeedsUpgrade needsUpgrade(String setting, int neededLevel) {
        return new NeedsUpgrade(setting + " needs feature level " + neededLevel + ", but the cluster is at level "
                + featureLevel.getAsInt() + "; upgrade all nodes, then run gramme cluster upgrade");
    }

    void reset(byte[] bucket, Deadline deadline, Consumer<EditResult> onEdited) {
        BucketName name = new BucketName(bucket);
        if (map.entries().containsKey(name)) {
            change(name, RESET, deadline, onEdited);
        } else {
            // An entry counts towards the limit for good, so it is stored only if an unreachable node may have
            // settings.
            map.exchange(replication -> {
                if (replication.diskFull() || replication.pending().isEmpty()) {
                    onEdited.accept(
                            editResult(name, BucketEntry.EMPTY, BucketEntry.EMPTY, BucketSetting.ALL, replication));
                } else {
                    change(name, RESET, deadline, onEdited);
                }
            });
        }
    }

    /** Returns the timestamp of the last change of each of a bucket's settings. */
    public Map<BucketSetting, Long> timestamps(byte[] bucket) {
        return entry(new BucketName(bucket)).timestamps();
    }

    private BucketEntry entry(BucketName name) {
        return map.entries().getOrDefault(name, BucketEntry.EMPTY);
    }

    private @Nullable String validate(BucketName name, BucketEntry before, BucketSettings requested) {
        if (before.siblings() != null && requested.siblings() != null && requested.siblings() != before.siblings()) {
            return immutableSiblingsMessage(before.siblings());
        }
        if (!map.entries().containsKey(name) && isFull()) {
            return BucketCodec.MAX_BUCKETS + " buckets already have settings, which is the limit";
        }
        if (requested.hasObjective() && featureLevel.getAsInt() < FeatureLevel.OBJECTIVES) {
            return "availability and latency can be set once all nodes run this release and the cluster is at feature level "
                    + FeatureLevel.OBJECTIVES + "; run gramme cluster upgrade";
        }
        BucketSettings old = before.settings();
        String problem = checkQuorum("r", old.r(), requested.r(), 1);
        problem = problem == null ? checkQuorum("w", old.w(), requested.w(), 1) : problem;
        problem = problem == null ? checkQuorum("pr", old.pr(), requested.pr(), 0) : problem;
        return problem == null ? checkQuorum("pw", old.pw(), requested.pw(), 0) : problem;
    }

    /** A value from before N was lowered may stay, so that it does not block changes of the other settings. */
    private @Nullable String checkQuorum(String setting, @Nullable Integer old, @Nullable Integer value, int min) {
        int max = replicas.getAsInt();
        boolean valid = value == null || value.equals(old) || (value >= min && value <= max);
        return valid ? null : setting + " is " + value + ", allowed " + min + ".." + max;
    }

    private static String immutableSiblingsMessage(@Nullable Siblings siblings) {
        return "siblings is " + BucketRules.lowerCaseName(siblings)
                + " and cannot be changed: merged versions cannot be separated again";
    }

    /** The result of a change after all live nodes have acknowledged it or the wait has timed out. */
    private EditResult editResult(
            BucketName name,
            BucketEntry before,
            BucketEntry after,
            Set<BucketSetting> assigned,
            MetadataMap.ReplicationResult replication) {
        if (replication.late()) {
            return new BucketEditor.Late();
        } else if (replication.diskFull()) {
            return new AwaitingDiskSpace();
        }
        BucketEntry current = entry(name);
        if (after.siblings() != null && current.siblings() != after.siblings()) {
            return new Refused(immutableSiblingsMessage(current.siblings()));
        }
        boolean hasPolicy = after.policy().changes().entrySet().stream()
                .filter(change ->
                        !change.getValue().equals(before.policy().changes().get(change.getKey())))
                .allMatch(change -> change.getKey().valueIn(current.policy().effective())
                        == change.getValue().value());
        return hasPolicy
                        && assigned.stream().noneMatch(setting -> setting.differs(current.settings(), after.settings()))
                ? new Saved(!before.hasSettings(), current.effective(), replication.pending())
                : new Refused("a concurrent change replaced this one;" + " check the settings and retry");
    }

    SerialExecutor control() {
        return control;
    }
}
