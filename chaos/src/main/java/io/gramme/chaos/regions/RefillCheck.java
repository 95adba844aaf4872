package io.gramme.chaos.regions;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.region.RegionStatus;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a region which has lost nodes does not hide what it lacks. If a majority of its owners held a key's last
 * change, and an owner in another region still does, then no quorum read or list returns an older state, and no node
 * reports that the regions have caught up while none of the region's nodes has the change. Each key is written once and
 * deleted at most once.
 */
public final class RefillCheck {
    /** A wait that began this long ago began after the loss, because the checks start once the loss is detected. */
    private static final long MAX_LAG_MILLIS = 20_000;

    private static final int READS_PER_CHECK = 8;
    private static final int PAGE_SIZE = 1_000;

    private final Cluster cluster;
    private final List<ExpectedChange> expected = new ArrayList<>();
    private final Set<String> problems = new LinkedHashSet<>();

    private record ExpectedChange(String region, Key key, boolean deleted) {
        boolean isIn(@Nullable KeyRecord record) {
            return record != null && record.hasOnlyTombstones() == deleted;
        }

        boolean isStoredOnOwner(RunningNode node) {
            return ReplicaInspector.owns(node, key) && isIn(ReplicaInspector.liveRecord(node, key));
        }

        @Override
        public String toString() {
            return "the " + (deleted ? "delete" : "write") + " of " + key + ", which " + region
                    + " held before its loss and another region still holds";
        }
    }

    public RefillCheck(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Records the changes that each region holds on a majority of its owners.
     *
     * @param deleted for each key, whether its last change is a delete
     */
    public void beforeLoss(Ring ring, Map<Key, Boolean> deleted) {
        for (Region region : ring.regions().all()) {
            deleted.forEach((key, isDeleted) -> {
                ExpectedChange change = new ExpectedChange(region.name(), key, isDeleted);
                long copies = owners(ring, key)
                        .filter(node -> node.region().equals(region.name()) && change.isStoredOnOwner(node))
                        .count();
                if (copies > region.current(ring.partition(key)).size() / 2) {
                    expected.add(change);
                }
            });
        }
    }

    private Stream<RunningNode> owners(Ring ring, Key key) {
        return cluster.running().stream()
                .filter(node -> ring.members().byId(node.id()).stream()
                        .anyMatch(member -> ring.isOwnerAnywhere(ring.partition(key), member.index())));
    }

    /** Forgets the changes that no owner in another region holds any more. */
    public void onLoss(Ring ring) {
        expected.removeIf(change -> owners(ring, change.key)
                .noneMatch(node -> !node.region().equals(change.region) && change.isStoredOnOwner(node)));
    }

    /** Checks a member's reports, and reads the keys through it that an owner in its region lacks. */
    public void check(RunningNode node) {
        Ring ring = Objects.requireNonNull(node.ring());
        List<RunningNode> local = cluster.runningIn(node.region());
        List<ExpectedChange> lacking = expected.stream()
                .filter(change -> change.region.equals(node.region()))
                .filter(change -> owners(ring, change.key)
                                .filter(local::contains)
                                .filter(change::isStoredOnOwner)
                                .count()
                        <= ring.ownersOf(change.key).size() / 2)
                .toList();
        if (lacking.isEmpty()) {
            return;
        }
        lacking.stream().limit(READS_PER_CHECK).forEach(change -> checkRead(node, change));
        checkList(node, lacking);
        if (isCaughtUp(node.node().regionStatus(), ring)) {
            // A tombstone may have been purged.
            lacking.stream()
                    .filter(change -> !change.deleted)
                    .filter(change -> local.stream()
                            .allMatch(each ->
                                    ReplicaInspector.allCopies(each, change.key).isEmpty()))
                    .forEach(
                            change -> problems.add(node.machine() + " reports no lag, but its region lacks " + change));
        }
    }

    /** Applies the rule of {@code gramme cluster wait --for caught-up}. */
    private static boolean isCaughtUp(RegionStatus status, Ring ring) {
        return ring.regions().all().stream()
                .allMatch(from -> ring.seenFromRegion(from.id()).regions().remoteRegions().stream()
                        .map(to -> status.lag(from.id(), to.id()))
                        .allMatch(lag -> lag != null
                                && !lag.partial()
                                && lag.partitionsDue() == 0
                                && lag.millis() + lag.reportedMillisAgo() < MAX_LAG_MILLIS));
    }

    private void checkRead(RunningNode node, ExpectedChange change) {
        int majority = Objects.requireNonNull(node.ring()).ownersOf(change.key).size() / 2 + 1;
        ReadRequest request = new ReadRequest(
                change.key, majority, majority, Deadline.after(Cluster.BUDGET_MILLIS), false, null, "read");
        node.read(request, result -> {
            if (change.deleted ? result instanceof ReadResult.Found : result instanceof ReadResult.NotFound) {
                problems.add("a read on " + node.machine() + " misses " + change + ": "
                        + ResponderTracker.achievedQuorum(result));
            }
        });
    }

    private void checkList(RunningNode node, List<ExpectedChange> changes) {
        ListRequest request = new ListRequest(
                new Selection.OfBucket(changes.get(0).key.bucket(), new byte[0], false),
                ListPosition.START,
                PAGE_SIZE,
                ListRequest.Detail.NAMES,
                null,
                Cluster.BUDGET_MILLIS,
                "list",
                new RequestTimeline());
        node.list(request, result -> {
            if (result instanceof ListResult.Page page && page.next() == null && page.omissions() == 0) {
                List<Key> listed =
                        page.keys().stream().map(ListResult.ListedKey::key).toList();
                changes.stream()
                        .filter(change -> listed.contains(change.key) == change.deleted)
                        .forEach(change -> problems.add("a complete list on " + node.machine() + " misses " + change));
            }
        });
    }

    /** Describes the violations so far. */
    public List<String> problems() {
        return List.copyOf(problems);
    }
}
