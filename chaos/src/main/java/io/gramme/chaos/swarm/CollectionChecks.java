package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.NameAudit;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.WalkCheck;
import io.gramme.chaos.oracle.WalkQuery;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Audits the nodes' name indexes during a run, and compares walks with the store once the cluster has settled. */
final class CollectionChecks {
    private static final Duration FILL = Duration.ofSeconds(30);
    private static final Duration WALK = Duration.ofMinutes(2);
    private static final int MAX_LIMIT = 40;

    /** Every node is audited at one look in this many. */
    private static final int POLLS_PER_AUDIT = 8;

    private final Cluster cluster;
    private final Oracle oracle;
    private final Workload workload;
    private final NameAudit audit;
    private final Randomness random;
    private final Map<String, Seen> processes = new HashMap<>();
    private int polls;

    /** A process whose store was open at the last look. */
    private record Seen(RunningNode node, boolean filling) {}

    CollectionChecks(Cluster cluster, Oracle oracle, Workload workload, boolean rots) {
        this.cluster = cluster;
        this.oracle = oracle;
        this.workload = workload;
        this.audit = new NameAudit(oracle, rots, () -> workload.count(CoverageEvent.STRETCH_JUMPED));
        this.random = cluster.simulation().fork("collection checks");
    }

    /** Audits the nodes that have restarted or finished their fill since the last look, and sometimes all nodes. */
    void poll() {
        boolean all = ++polls % POLLS_PER_AUDIT == 0;
        for (RunningNode node : cluster.running()) {
            if (node.records(0) == null) {
                continue;
            }
            Seen now = new Seen(node, isFilling(node));
            boolean changed = !now.equals(processes.put(node.machine(), now));
            if (changed && now.filling) {
                workload.count(CoverageEvent.FILL_UNDER_WAY);
            }
            if (changed || all) {
                audit.check(node, random.nextInt(2) == 0);
            }
        }
    }

    /** Audits every running node. */
    void auditAll() {
        cluster.running().forEach(node -> audit.check(node, random.nextInt(2) == 0));
    }

    void beforeFault(Step step) {
        boolean dies = step.action() == Action.POWER_CUT || step.action() == Action.PROCESS_DEATH;
        if (dies && cluster.machine(step.machine()).isRunning() && isFilling(cluster.node(step.machine()))) {
            workload.count(CoverageEvent.FILL_INTERRUPTED);
        }
    }

    private static boolean isFilling(RunningNode node) {
        return hasLevel(node) && NameAudit.isUnfilled(node);
    }

    private static boolean hasLevel(RunningNode node) {
        Ring ring = node.ring();
        return ring != null && ring.level().allows(FeatureLevel.COLLECTIONS);
    }

    /** Waits until every node that has reached the feature level has filled its index. */
    void awaitFills(Faults faults) {
        if (!cluster.runUntil(FILL, () -> filling().isEmpty())) {
            // An unreadable index is rebuilt at the next start.
            faults.restartDamaged();
        }
        if (!cluster.runUntil(FILL, () -> filling().isEmpty())) {
            oracle.problem(filling() + " did not fill the name index within " + FILL.multipliedBy(2));
        }
    }

    private List<String> filling() {
        return cluster.running().stream()
                .filter(CollectionChecks::isFilling)
                .map(RunningNode::machine)
                .toList();
    }

    /**
     * Lists each bucket, and walks each collection in both directions. The owners must agree, and no client may write.
     *
     * @param mustComplete whether every owner is running, so that no walk may fail
     */
    void compareWithStore(Convergence convergence, boolean mustComplete) {
        boolean items = cluster.running().stream().anyMatch(CollectionChecks::hasLevel);
        Map<WalkQuery, Walk> walks = new LinkedHashMap<>();
        Map<Key, @Nullable KeyRecord> before = new HashMap<>();
        oracle.keys().forEach(key -> before.put(key, convergence.agreed(key)));
        for (WalkQuery query : queries(items)) {
            ListRequest.Detail detail = random.nextInt(4) == 0 ? ListRequest.Detail.VALUES : ListRequest.Detail.NAMES;
            walks.put(
                    query,
                    new Walk(workload, query, new Walk.Style(detail, 0, MAX_LIMIT, 0, new ClientMemory()), random));
        }
        walks.values().forEach(Walk::startCarefully);
        cluster.runUntil(
                WALK, () -> !oracle.isContent() || walks.values().stream().allMatch(Walk::isOver));
        walks.forEach((query, walk) -> {
            if (walk.isComplete() && !walk.check().hasGaps()) {
                oracle.keys().stream()
                        .filter(query::selects)
                        .forEach(key -> compare(walk.check(), key, before.get(key), convergence.agreed(key)));
            } else if (mustComplete && oracle.isContent()) {
                walk.check().problem("has gaps or did not end in a settled cluster; last failure: " + walk.failure());
            }
        });
    }

    private Set<WalkQuery> queries(boolean items) {
        Set<WalkQuery> queries = new LinkedHashSet<>();
        KeySpace.BUCKETS.forEach(bucket -> queries.add(new WalkQuery.OfBucket(bucket, "", items)));
        for (Key key : oracle.keys()) {
            if (items && key.isItem()) {
                queries.add(new WalkQuery.OfCollection(Key.of(key.bucket(), key.name()), false));
                queries.add(new WalkQuery.OfCollection(Key.of(key.bucket(), key.name()), true));
            }
        }
        return queries;
    }

    /** A key that expires during the walk may be returned or not. */
    private static void compare(WalkCheck check, Key key, @Nullable KeyRecord before, @Nullable KeyRecord after) {
        if (check.returned().contains(key)) {
            if (!isVisible(key, before, check.earliestMillis())) {
                check.problem("returned " + key + ", but its owners agree on " + before);
            }
        } else if (isVisible(key, after, check.latestMillis())) {
            check.problem("omitted " + key + ", but its owners agree on " + after);
        }
    }

    private static boolean isVisible(Key key, @Nullable KeyRecord record, long wallMillis) {
        boolean lww = Arrays.equals(key.bucket(), WalkQuery.bytes(Cluster.LWW_BUCKET));
        return record != null
                && !record.liveAt(wallMillis, lww ? SiblingsMode.LWW : SiblingsMode.KEEP)
                        .isNotFound();
    }
}
