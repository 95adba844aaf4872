package io.gramme.node.cluster.indexes;

import io.gramme.gossip.Announcement;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.FairSlots;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.indexes.ShardIndexes.DiskFull;
import io.gramme.node.cluster.indexes.ShardIndexes.EditResult;
import io.gramme.node.cluster.indexes.ShardIndexes.NeedsUpgrade;
import io.gramme.node.cluster.indexes.ShardIndexes.NoSuchIndex;
import io.gramme.node.cluster.indexes.ShardIndexes.Refused;
import io.gramme.node.cluster.indexes.ShardIndexes.Saved;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.metadata.MetadataMap;
import io.gramme.node.cluster.metadata.MetadataReplicator;
import io.gramme.node.cluster.transport.FindMessage.IndexesPush;
import io.gramme.node.cluster.transport.FindMessage.IndexesReply;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the index definitions in a {@link MetadataMap}, and publishes them to the shards. It sends and stores nothing
 * until an edit at the feature level of indexes, so older members never see it. The limits apply to edits only: a merge
 * accepts every definition. Confined to the control loop.
 */
public final class IndexRegistry {
    static final int MAX_PER_BUCKET = 8;

    /** The indexes of a token with the largest number of buckets, and a reserve for the other tokens. */
    static final long MAX_INDEXES = FairSlots.withReserve(256);

    /** The gossip announcement kind. Must never change. */
    private static final int ANNOUNCEMENT_KIND = 3;

    private final List<SerialExecutor> loops;
    private final Membership membership;
    private final Predicate<byte[]> isProtected;
    private final List<ShardIndexes> shards;
    private final IndexRules rules = new IndexRules(this::publish);
    private final MetadataMap<IndexName, Definition> map;
    private final MetadataReplicator replicator;
    private boolean replicating;
    private Predicate<byte[]> isDropped = bucket -> false;
    private boolean stopped;

    /**
     * @param isProtected tests a bucket's name, on the control loop
     * @param stored the cell's contents at startup
     */
    public IndexRegistry(
            MetadataMap.Ports ports,
            MetadataReplicator.Ports replicatorPorts,
            Membership membership,
            Predicate<byte[]> isProtected,
            Optional<byte[]> stored) {
        this.loops = ports.loops();
        this.membership = membership;
        this.isProtected = isProtected;
        this.map = new MetadataMap<>(ports, rules, stored.or(() -> Optional.of(rules.encode(new TreeMap<>()))));
        this.shards = loops.stream().map(loop -> new ShardIndexes(this, loop)).toList();
        shards.forEach(shard -> shard.update(map.entries()));
        var kind = new MetadataReplicator.Kind<>(
                ANNOUNCEMENT_KIND, IndexesPush.class, IndexesPush::new, IndexesReply::new, stale -> {});
        this.replicator = new MetadataReplicator(map, kind, membership, replicatorPorts);
    }

    /**
     * Merges the cells of several nodes, for tools that read them offline.
     *
     * @throws IllegalArgumentException if a cell is malformed
     */
    public static SortedMap<IndexName, IndexSpec> definitionsIn(List<byte[]> cells) {
        IndexRules rules = new IndexRules(entries -> {});
        SortedMap<IndexName, IndexSpec> definitions = new TreeMap<>();
        cells.stream().map(rules::decode).reduce(new TreeMap<>(), rules::merge).forEach((name, entry) -> {
            IndexSpec spec = entry.spec();
            if (spec != null) {
                definitions.put(name, spec);
            }
        });
        return definitions;
    }

    /** Returns a shard's copy, for use on its event loop. */
    public ShardIndexes shard(int shard) {
        return shards.get(shard);
    }

    SerialExecutor control() {
        return loops.get(0);
    }

    /** Call once a ring is known. */
    public void start() {
        if (!map.entries().isEmpty() || !map.isInitialized()) {
            startReplicating();
        }
    }

    public void stop() {
        stopped = true;
        replicator.stop();
    }

    /** Handles a gossip announcement, ignoring those of other maps. */
    public void onAnnouncement(Announcement announcement, NodeId from) {
        if (announcement.kind() == ANNOUNCEMENT_KIND) {
            startReplicating();
            replicator.onAnnouncement(announcement, from);
        }
    }

    private void startReplicating() {
        if (!replicating && !stopped && membership.ring() != null) {
            replicating = true;
            replicator.start();
        }
    }

    private void publish(SortedMap<IndexName, Definition> entries) {
        for (int i = 0; i < shards.size(); i++) {
            ShardIndexes shard = shards.get(i);
            loops.get(i).execute(() -> shard.update(entries));
        }
        startReplicating();
        control().execute(() -> dropIndexesOf(isDropped));
    }

    /** Drops the indexes of the buckets that pass a test, now and whenever such a definition arrives. */
    public void dropIndexesOf(Predicate<byte[]> droppedBuckets) {
        isDropped = droppedBuckets;
        SortedMap<IndexName, Definition> markers = new TreeMap<>();
        map.entries().forEach((name, entry) -> {
            if (entry.spec() != null && isDropped.test(name.bucket())) {
                // All nodes create the same marker.
                markers.put(name, new Definition(entry.timestamp() + 1, null));
            }
        });
        if (!markers.isEmpty() && replicating && !stopped) {
            map.edit(rules.merge(map.entries(), markers), Deadline.NONE, replication -> {});
        }
    }

    /**
     * Defines an index, or drops it if {@code requested} is {@code null}. The peers' copies are merged first, so that the
     * checks see their definitions, and the timestamp exceeds theirs even after a clock was ahead.
     *
     * @param tokenBuckets see {@link ShardIndexes#create}
     */
    void edit(
            IndexName name,
            @Nullable IndexSpec requested,
            List<byte[]> tokenBuckets,
            Deadline deadline,
            Consumer<EditResult> onEdited) {
        Ring ring = membership.ring();
        FeatureLevel level = ring == null ? FeatureLevel.FIRST : ring.level();
        if (!level.allows(FeatureLevel.INDEXES)) {
            onEdited.accept(needsUpgrade("indexes", FeatureLevel.INDEXES, level));
            return;
        } else if (requested != null && requested.ignoresCase() && !level.allows(FeatureLevel.INDEX_EXTRACTORS)) {
            onEdited.accept(needsUpgrade("indexes that ignore letter case", FeatureLevel.INDEX_EXTRACTORS, level));
            return;
        }
        map.exchange(exchange -> {
            IndexSpec spec = requested == null ? null : withUsableExtractor(name, requested, level);
            EditResult refusal =
                    exchange.diskFull() ? new DiskFull() : refusal(name, spec, tokenBuckets, exchange.pending());
            if (refusal == null) {
                save(name, spec, deadline, onEdited);
            } else {
                onEdited.accept(refusal);
            }
        });
    }

    /** Whether this node's copy defines the index. */
    public boolean isDefined(byte[] bucket, String name) {
        return specOf(new IndexName(bucket, name)) != null;
    }

    private static NeedsUpgrade needsUpgrade(String feature, int needed, FeatureLevel level) {
        return new NeedsUpgrade(feature + " need feature level " + needed + ", but the cluster is at level "
                + level.number() + "; upgrade all nodes, then run gramme cluster upgrade");
    }

    /**
     * An existing index keeps its extractor, because applications repeat the creation at every start, and finds would
     * fail during a rebuild. A new one gets an extractor that all members know.
     */
    private IndexSpec withUsableExtractor(IndexName name, IndexSpec requested, FeatureLevel level) {
        IndexSpec current = specOf(name);
        boolean objectsOnly = current == null ? !level.allows(FeatureLevel.INDEX_EXTRACTORS) : !current.entersArrays();
        return objectsOnly && !requested.ignoresCase()
                ? new IndexSpec(requested.bucket(), requested.fields(), IndexSpec.Extractor.OBJECTS_ONLY)
                : requested;
    }

    private @Nullable EditResult refusal(
            IndexName name, @Nullable IndexSpec spec, List<byte[]> tokenBuckets, List<String> pending) {
        IndexSpec current = specOf(name);
        if (spec == null && current == null) {
            return new NoSuchIndex();
        } else if (spec == null) {
            return isProtected.test(name.bucket()) ? new ShardIndexes.Protected() : null;
        } else if (current != null) {
            String letterCase = current.ignoresCase() ? ", and ignores letter case" : ", and respects letter case";
            return current.equals(spec)
                    ? null
                    : new Refused(name + " already exists with the fields " + String.join(" ", current.fields())
                            + (current.ignoresCase() == spec.ignoresCase() ? "" : letterCase)
                            + (current.entersArrays() && !spec.entersArrays() ? ", and enters arrays" : "")
                            + "; drop it first, or choose another name");
        }
        boolean isNewName = !map.entries().containsKey(name);
        List<IndexName> defined = map.entries().keySet().stream()
                .filter(key -> specOf(key) != null)
                .toList();
        long tokenIndexes = countIn(tokenBuckets, defined);
        if (countIn(List.of(name.bucket()), defined) >= MAX_PER_BUCKET) {
            return new Refused("a bucket can have at most " + MAX_PER_BUCKET + " indexes; drop one first");
        } else if (defined.size() >= MAX_INDEXES) {
            return new Refused("a cluster can have at most " + MAX_INDEXES + " indexes; drop one first");
        } else if (!FairSlots.allowsCaller(tokenIndexes, MAX_INDEXES - defined.size())) {
            return new Refused("the token's buckets have " + tokenIndexes + " indexes, which is their share of the"
                    + " cluster's " + MAX_INDEXES + "; drop one first, or have the cluster's administrator create it");
        } else if (isNewName && map.entries().size() >= IndexRules.MAX_ENTRIES && !pending.isEmpty()) {
            // The new name displaces a drop marker, without which an absent node would bring its index back.
            return new Refused(IndexRules.MAX_ENTRIES + " index names have been used, so a new one needs all nodes; "
                    + String.join(", ", pending) + " did not respond. Retry later, or reuse a dropped index's name");
        }
        return null;
    }

    private static long countIn(List<byte[]> buckets, List<IndexName> indexes) {
        return indexes.stream()
                .filter(index -> buckets.stream().anyMatch(bucket -> Arrays.equals(bucket, index.bucket())))
                .count();
    }

    /** A repeated creation gets a new timestamp too, so that it supersedes an earlier drop beyond a network partition. */
    private void save(IndexName name, @Nullable IndexSpec spec, Deadline deadline, Consumer<EditResult> onEdited) {
        boolean changed = !Objects.equals(specOf(name), spec);
        var edit = new TreeMap<>(Map.of(name, new Definition(map.nextTimestamp(), spec)));
        map.edit(rules.merge(map.entries(), edit), deadline, replication -> {
            if (replication.late()) {
                onEdited.accept(new ShardIndexes.Late());
            } else if (replication.diskFull()) {
                onEdited.accept(new DiskFull());
            } else if (Objects.equals(specOf(name), spec)) {
                onEdited.accept(new Saved(spec, changed, replication.pending()));
            } else {
                onEdited.accept(new Refused("a concurrent change of " + name + " replaced this one; check and retry"));
            }
        });
    }

    private @Nullable IndexSpec specOf(IndexName name) {
        Definition entry = map.entries().get(name);
        return entry == null ? null : entry.spec();
    }
}
