package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.NameIndexAudit;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.oracle.PaginationCheck;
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

/** Audits the nodes' name indexes during a run, and compares scans with the store once the cluster has settled. */
final class CollectionChecks {
    private static final Duration FILL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SCAN_TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_LIMIT = 40;

    /** Every node is audited at one poll in this many. */
    private static final int POLLS_PER_AUDIT = 8;

    private final Cluster cluster;
    private final Oracle oracle;
    private final Workload workload;
    private final NameIndexAudit audit;
    private final Randomness random;
    private final Map<String, ObservedNode> lastObserved = new HashMap<>();
    private int polls;

    /** A process whose store was open at the last poll. */
    private record ObservedNode(RunningNode node, boolean filling) {}

    CollectionChecks(Cluster cluster, Oracle oracle, Workload workload, boolean hasBitRot) {
        this.cluster = cluster;
        this.oracle = oracle;
        this.workload = workload;
        this.audit = new NameIndexAudit(oracle, hasBitRot, () -> workload.count(CoverageEvent.DEAD_RANGE_SKIPPED));
        this.random = cluster.simulation().fork("collection checks");
    }

    /** Audits the nodes that have restarted or finished their fill since the last poll, and sometimes all nodes. */
    void poll() {
        boolean auditsAll = ++polls % POLLS_PER_AUDIT == 0;
        for (RunningNode node : cluster.running()) {
            if (node.records(0) == null) {
                continue;
            }
            ObservedNode observed = new ObservedNode(node, isFilling(node));
            boolean changed = !observed.equals(lastObserved.put(node.machine(), observed));
            if (changed && observed.filling) {
                workload.count(CoverageEvent.NAME_INDEX_BUILDING);
            }
            if (changed || auditsAll) {
                audit.check(node, random.nextInt(2) == 0);
            }
        }
    }

    /** Audits every running node. */
    void auditAll() {
        cluster.running().forEach(node -> audit.check(node, random.nextInt(2) == 0));
    }

    void beforeFault(Step step) {
        boolean crashes = step.action() == Action.POWER_CUT || step.action() == Action.PROCESS_DEATH;
        if (crashes && cluster.machine(step.machine()).isRunning() && isFilling(cluster.node(step.machine()))) {
            workload.count(CoverageEvent.NAME_INDEX_BUILD_INTERRUPTED);
        }
    }

    private static boolean isFilling(RunningNode node) {
        return supportsCollections(node) && NameIndexAudit.isNameIndexIncomplete(node);
    }

    private static boolean supportsCollections(RunningNode node) {
        Ring ring = node.ring();
        return ring != null && ring.level().allows(FeatureLevel.COLLECTIONS);
    }

    /** Waits until every node that has reached the feature level has filled its index. */
    void awaitNameIndexBuilds(FaultInjector faults) {
        if (!cluster.runUntil(FILL_TIMEOUT, () -> fillingMachines().isEmpty())) {
            // An unreadable index is rebuilt at the next start.
            faults.restartDamaged();
        }
        if (!cluster.runUntil(FILL_TIMEOUT, () -> fillingMachines().isEmpty())) {
            oracle.reportProblem(
                    fillingMachines() + " did not fill the name index within " + FILL_TIMEOUT.multipliedBy(2));
        }
    }

    private List<String> fillingMachines() {
        return cluster.running().stream()
                .filter(CollectionChecks::isFilling)
                .map(RunningNode::machine)
                .toList();
    }

    /**
     * Lists each bucket, and scans each collection in both directions. The owners must agree, and no client may write.
     *
     * @param mustComplete whether every owner is running, so that no scan may fail
     * @return whether every scan ended without gaps
     */
    boolean compareWithStore(ConvergenceCheck convergence, boolean mustComplete) {
        boolean includeItems = cluster.running().stream().anyMatch(CollectionChecks::supportsCollections);
        Map<PagedQuery, PagedScan> scans = new LinkedHashMap<>();
        Map<Key, @Nullable KeyRecord> before = new HashMap<>();
        oracle.keys().forEach(key -> before.put(key, convergence.agreedRecord(key)));
        for (PagedQuery query : queries(includeItems)) {
            ListRequest.Detail detail = random.nextInt(4) == 0 ? ListRequest.Detail.VALUES : ListRequest.Detail.NAMES;
            scans.put(
                    query,
                    new PagedScan(
                            workload,
                            query,
                            new PagedScan.Behavior(detail, 0, MAX_LIMIT, 0, new ClientContexts()),
                            random));
        }
        scans.values().forEach(PagedScan::startStrict);
        cluster.runUntil(
                SCAN_TIMEOUT,
                () -> !oracle.hasNoProblems() || scans.values().stream().allMatch(PagedScan::isFinished));
        scans.forEach((query, scan) -> {
            if (scan.isComplete() && !scan.paginationCheck().omitsUnreadableKeys()) {
                oracle.keys().stream()
                        .filter(query::selects)
                        .forEach(key ->
                                compare(scan.paginationCheck(), key, before.get(key), convergence.agreedRecord(key)));
            } else if (mustComplete && oracle.hasNoProblems()) {
                scan.paginationCheck()
                        .reportProblem(
                                "has gaps or did not end in a settled cluster; last failure: " + scan.lastFailure());
            }
        });
        return scans.values().stream()
                .noneMatch(scan -> !scan.isComplete() || scan.paginationCheck().omitsUnreadableKeys());
    }

    private Set<PagedQuery> queries(boolean includeItems) {
        Set<PagedQuery> queries = new LinkedHashSet<>();
        KeySpace.BUCKETS.forEach(bucket -> queries.add(new PagedQuery.OfBucket(bucket, "", includeItems)));
        for (Key key : oracle.keys()) {
            if (includeItems && key.isItem()) {
                queries.add(new PagedQuery.OfCollection(Key.of(key.bucket(), key.name()), false));
                queries.add(new PagedQuery.OfCollection(Key.of(key.bucket(), key.name()), true));
            }
        }
        return queries;
    }

    /** A key that expires during the scan may be returned or not. */
    private static void compare(PaginationCheck check, Key key, @Nullable KeyRecord before, @Nullable KeyRecord after) {
        if (check.returnedKeys().contains(key)) {
            if (!isVisible(key, before, check.earliestMillis())) {
                check.reportProblem("returned " + key + ", but its owners agree on " + before);
            }
        } else if (isVisible(key, after, check.latestMillis())) {
            check.reportProblem("omitted " + key + ", but its owners agree on " + after);
        }
    }

    private static boolean isVisible(Key key, @Nullable KeyRecord record, long wallMillis) {
        boolean lww = Arrays.equals(key.bucket(), PagedQuery.bytes(Cluster.LWW_BUCKET));
        return record != null
                && !record.liveAt(wallMillis, lww ? SiblingsMode.LWW : SiblingsMode.KEEP)
                        .isNotFound();
    }
}
