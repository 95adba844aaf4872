package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.Region;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks a complete clear against the owners' stores. A value that all owners of a region held at the start must be
 * gone from W of them, in the required number of regions. If fallbacks acknowledged its delete, fewer owners suffice.
 *
 * <p>It does not check a clear during which the ring changed, values with a TTL, or owners that have restarted.
 */
public final class ClearCheck {
    private final Cluster cluster;
    private final Oracle oracle;
    private final PagedQuery query;
    private final WriteRequest.Options options;
    private final @Nullable Ring ring;
    private final Map<Version, Map<String, List<RunningNode>>> holders = new LinkedHashMap<>();
    private final Map<KeyInRegion, Integer> acknowledgedOwners = new HashMap<>();
    private final Set<String> coordinatorRegions = new HashSet<>();
    private boolean ringChanged;

    private record Version(Key key, Dot dot) {}

    private record KeyInRegion(Key key, String region) {}

    /** Call it before the first step, and again if the clear starts over. */
    public ClearCheck(Cluster cluster, ReadCheck reads, PagedQuery query, WriteRequest.Options options) {
        this.cluster = cluster;
        this.oracle = reads.oracle();
        this.query = query;
        this.options = options;
        this.ring = cluster.newestRing();
        for (Key key : oracle.keys()) {
            if (ring != null && query.selects(key)) {
                for (Region region : regions()) {
                    recordHolders(ring, region, key);
                }
            }
        }
    }

    private List<Region> regions() {
        return ring == null
                ? List.of()
                : ring.regions().all().stream().filter(Region::isServing).toList();
    }

    private void recordHolders(Ring startRing, Region region, Key key) {
        ReplicaSet replicas = region.current(startRing.partition(key));
        List<RunningNode> owners = cluster.running().stream()
                .filter(node -> startRing
                        .members()
                        .byId(node.id())
                        .filter(member -> replicas.contains(member.index()))
                        .isPresent())
                .toList();
        if (owners.isEmpty() || owners.size() != replicas.size()) {
            return;
        }
        for (Dot dot : values(owners.get(0), key)) {
            if (owners.stream().allMatch(owner -> values(owner, key).contains(dot) && isCommitted(owner, key))) {
                holders.computeIfAbsent(new Version(key, dot), version -> new TreeMap<>())
                        .put(region.name(), owners);
            }
        }
    }

    /** A new key gets its name at its commit. Until then, its write is unacknowledged and concurrent with the clear. */
    private static boolean isCommitted(RunningNode node, Key key) {
        RecordStore records = AckCheck.recordsOf(node, key);
        return records != null && records.storage().checkDurability(KeySpace.LIVE, key, durability -> {}) != null;
    }

    private static List<Dot> values(RunningNode node, Key key) {
        KeyRecord record = ReplicaInspector.liveRecord(node, key);
        boolean lww = Arrays.equals(key.bucket(), PagedQuery.bytes(Cluster.LWW_BUCKET));
        return record == null
                ? List.of()
                : record.liveAt(node.wallMillis(), lww ? SiblingsMode.LWW : SiblingsMode.KEEP).siblings().stream()
                        .filter(sibling -> sibling.content().expiryMillis() == 0)
                        .map(Sibling::dot)
                        .toList();
    }

    /** Records an acknowledged delete. Another region acknowledges it with at least one owner. */
    public void onDeleted(RunningNode coordinator, Key key, AchievedQuorum achieved) {
        for (Region region : regions()) {
            int owners = region.name().equals(coordinator.effectiveRegion()) ? achieved.owners() : 1;
            acknowledgedOwners.merge(new KeyInRegion(key, region.name()), owners, Math::min);
        }
    }

    public void onPage(RunningNode coordinator, ListResult.Page page) {
        coordinatorRegions.add(coordinator.effectiveRegion());
        ringChanged |= ring == null || !ring.epoch().equals(page.epoch());
    }

    /** Call it when the last step responds. Returns whether there was anything to check. */
    public boolean onComplete() {
        Ring newest = cluster.newestRing();
        if (ringChanged || ring == null || newest == null || !newest.epoch().equals(ring.epoch())) {
            return false;
        }
        holders.forEach((version, byRegion) -> {
            List<String> uncleared = byRegion.entrySet().stream()
                    .filter(owners -> !isCleared(version, owners.getKey(), owners.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
            if (uncleared.containsAll(coordinatorRegions) || regions().size() - uncleared.size() < regionsNeeded()) {
                oracle.reportProblem("the clear of " + query + " in " + new TreeSet<>(coordinatorRegions) + " with w="
                        + options.w()
                        + " and regions=" + options.regions() + " is complete, but too many owners in " + uncleared
                        + " still hold " + version);
            }
        });
        return !holders.isEmpty();
    }

    /** A request without its own W or regions is held to the weakest values, because the bucket's may change. */
    private boolean isCleared(Version version, String region, List<RunningNode> owners) {
        int w = Math.min(Objects.requireNonNullElse(options.w(), 1), owners.size());
        long cleared = owners.stream()
                .filter(owner -> !cluster.running().contains(owner)
                        || !values(owner, version.key).contains(version.dot))
                .count();
        return cleared >= Math.min(w, acknowledgedOwners.getOrDefault(new KeyInRegion(version.key, region), w));
    }

    private int regionsNeeded() {
        return switch (Objects.requireNonNullElse(options.regions(), RegionQuorum.LOCAL)) {
            case LOCAL -> 1;
            case MAJORITY -> regions().size() / 2 + 1;
            case EACH -> regions().size();
        };
    }
}
