package io.gramme.chaos.strong;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Checks the strong keys of a healed cluster, and cuts their histories where a majority of the disks was lost. */
public final class StrongAudit {
    /** Longer than any client retries. */
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration SERVE_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PURGE_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STEP = Duration.ofMillis(500);

    private final Cluster cluster;
    private final StrongClients clients;
    private final Randomness random;
    private int values;

    public StrongAudit(Cluster cluster, StrongClients clients) {
        this.cluster = cluster;
        this.clients = clients;
        this.random = cluster.simulation().fork("strong audit");
    }

    /** Waits until the calls in flight have ended. */
    public void awaitCalls() {
        if (!cluster.runUntil(CALL_TIMEOUT, clients::isIdle)) {
            clients.reportProblem("calls on strong keys are still in flight after " + CALL_TIMEOUT);
        }
    }

    /** Checks that tombstones and values with a TTL leave all owners without any further request. */
    public void awaitPurges() {
        if (!cluster.simulation()
                .loop()
                .runUntil(PURGE_TIMEOUT, STEP, () -> unpurgedKeys().isEmpty())) {
            clients.reportProblem("strong keys were not purged within " + PURGE_TIMEOUT + ": " + unpurgedKeys());
        }
    }

    private List<String> unpurgedKeys() {
        ReplicaInspector replicas = new ReplicaInspector(cluster);
        List<String> found = new ArrayList<>();
        for (Key key : clients.keys()) {
            Map<String, ReplicaInspector.Copy> copies = replicas.copiesOf(key);
            if (copies.values().stream().anyMatch(StrongAudit::mustBePurged)) {
                found.add(key + ": " + copies);
            }
        }
        return found;
    }

    private static boolean mustBePurged(ReplicaInspector.Copy copy) {
        KeyRecord record = copy.record();
        return record != null
                && record.siblings().stream()
                        .allMatch(sibling -> sibling.content().tombstone()
                                || sibling.content().expiryMillis() > 0);
    }

    /**
     * Checks that every key can be read and changed, and that abandoned locks become free.
     * The responses join the history, so they reveal lost changes and
     * versions that did not grow. A key whose history was cut is deleted first, and then begins a new one.
     */
    public void checkServed() {
        awaitCalls();
        List<Key> cutKeys =
                clients.keys().stream().filter(clients::isHistoryCut).toList();
        if (retryUntilServed(cutKeys, () -> ModeledRequest.DELETE)
                && retryUntilServed(cutKeys, () -> ModeledRequest.SETTLE)) {
            cutKeys.forEach(clients::restartHistory);
            if (retryUntilServed(clients.keys(), () -> ModeledRequest.GET)) {
                retryUntilServed(clients.keys(), () -> ModeledRequest.put("last" + ++values, 1, 0));
                checkListed();
            }
        }
    }

    private void checkListed() {
        List<Boolean> complete = new ArrayList<>();
        long deadlineNanos = cluster.simulation().loop().nowNanos() + SERVE_TIMEOUT.toNanos();
        while (!clients.keys().isEmpty() && !complete.contains(true)) {
            if (cluster.simulation().loop().nowNanos() >= deadlineNanos) {
                clients.reportProblem("no list of strong keys was complete within " + SERVE_TIMEOUT);
                return;
            }
            clients.listCheck().list(clients.keys().get(0).bucket(), random, complete::add);
            cluster.run(STEP);
        }
    }

    /** Repeats a request on each key until it succeeds and finds no lease. Returns {@code false} on timeout. */
    private boolean retryUntilServed(List<Key> keys, Supplier<ModeledRequest> request) {
        List<Key> remaining = new ArrayList<>(keys);
        long deadlineNanos = cluster.simulation().loop().nowNanos() + SERVE_TIMEOUT.toNanos();
        while (!remaining.isEmpty() && cluster.simulation().loop().nowNanos() < deadlineNanos) {
            for (Key key : List.copyOf(remaining)) {
                clients.call(key, request.get(), RetriedCall.Behavior.RELIABLE, random, result -> {
                    if (result != null && !isHeldLock(result)) {
                        remaining.remove(key);
                    }
                });
            }
            awaitCalls();
            if (!remaining.isEmpty()) {
                cluster.run(STEP);
            }
        }
        if (!remaining.isEmpty()) {
            clients.reportProblem(request.get().command().kind() + " of " + remaining
                    + " failed or found a held lock for " + SERVE_TIMEOUT + "; last failure: " + clients.lastFailure());
        }
        return remaining.isEmpty();
    }

    private static boolean isHeldLock(StrongResult result) {
        return result instanceof StrongResult.Read read
                && read.value() != null
                && Leases.isLease(read.value().content());
    }

    /**
     * Cuts the histories of the keys whose current or target replica set has no majority of intact disks.
     *
     * @param damaged the indices of the members whose disks are lost or were restored
     * @return whether any partition has lost its majority
     */
    public boolean cutHistoriesWithoutMajority(Ring ring, Set<Integer> damaged) {
        boolean anyCut = false;
        for (int partition = 0; partition < ring.shape().partitions().count(); partition++) {
            if (lacksMajority(ring.current(partition), damaged) || lacksMajority(ring.target(partition), damaged)) {
                anyCut = true;
                for (int number = 0; number < StrongWorkload.MAX_KEYS; number++) {
                    if (ring.partition(StrongWorkload.key(number)) == partition) {
                        clients.cutHistory(StrongWorkload.key(number));
                    }
                }
            }
        }
        clients.count(anyCut ? CoverageEvent.STRONG_HISTORY_CUT : CoverageEvent.STRONG_MAJORITIES_SURVIVED);
        return anyCut;
    }

    private static boolean lacksMajority(ReplicaSet owners, Set<Integer> damaged) {
        long intact = Arrays.stream(owners.toArray())
                .filter(owner -> !damaged.contains(owner))
                .count();
        return !owners.isEmpty() && 2 * intact <= owners.size();
    }
}
