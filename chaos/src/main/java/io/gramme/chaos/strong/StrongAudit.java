package io.gramme.chaos.strong;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.oracle.Replicas;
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
    /** Longer than the most patient client. */
    private static final Duration CALLS = Duration.ofMinutes(2);

    private static final Duration SERVE = Duration.ofMinutes(2);
    private static final Duration PURGE = Duration.ofMinutes(2);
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
        if (!cluster.runUntil(CALLS, clients::isIdle)) {
            clients.problem("calls on strong keys are still in flight after " + CALLS);
        }
    }

    /** Checks that tombstones and values with a TTL leave all owners without any further request. */
    public void awaitPurges() {
        if (!cluster.simulation().loop().runUntil(PURGE, STEP, () -> unpurged().isEmpty())) {
            clients.problem("strong keys were not purged within " + PURGE + ": " + unpurged());
        }
    }

    private List<String> unpurged() {
        Replicas replicas = new Replicas(cluster);
        List<String> found = new ArrayList<>();
        for (Key key : clients.keys()) {
            Map<String, Replicas.Copy> copies = replicas.of(key);
            if (copies.values().stream().anyMatch(StrongAudit::mustBePurged)) {
                found.add(key + ": " + copies);
            }
        }
        return found;
    }

    private static boolean mustBePurged(Replicas.Copy copy) {
        KeyRecord record = copy.record();
        return record != null
                && record.siblings().stream()
                        .allMatch(one ->
                                one.content().tombstone() || one.content().expiryMillis() > 0);
    }

    /**
     * Checks that every key can be read and changed, and that abandoned locks become free.
     * The responses join the history, so they reveal lost changes and
     * versions that did not grow. A key whose history was cut is deleted first, and then begins a new one.
     */
    public void checkServed() {
        awaitCalls();
        List<Key> cut = clients.keys().stream().filter(clients::isCut).toList();
        if (serve(cut, () -> Request.DELETE) && serve(cut, () -> Request.SETTLE)) {
            cut.forEach(clients::resume);
            if (serve(clients.keys(), () -> Request.GET)) {
                serve(clients.keys(), () -> Request.put("last" + ++values, 1, 0));
                checkListed();
            }
        }
    }

    private void checkListed() {
        List<Boolean> complete = new ArrayList<>();
        long end = cluster.simulation().loop().nowNanos() + SERVE.toNanos();
        while (!clients.keys().isEmpty() && !complete.contains(true)) {
            if (cluster.simulation().loop().nowNanos() >= end) {
                clients.problem("no list of strong keys was complete within " + SERVE);
                return;
            }
            clients.lists().list(clients.keys().get(0).bucket(), random, complete::add);
            cluster.run(STEP);
        }
    }

    /** Repeats a request on each key until it succeeds and finds no lease. Returns {@code false} on timeout. */
    private boolean serve(List<Key> keys, Supplier<Request> request) {
        List<Key> left = new ArrayList<>(keys);
        long end = cluster.simulation().loop().nowNanos() + SERVE.toNanos();
        while (!left.isEmpty() && cluster.simulation().loop().nowNanos() < end) {
            for (Key key : List.copyOf(left)) {
                clients.call(key, request.get(), RetriedCall.Style.CAREFUL, random, result -> {
                    if (result != null && !isHeldLock(result)) {
                        left.remove(key);
                    }
                });
            }
            awaitCalls();
            if (!left.isEmpty()) {
                cluster.run(STEP);
            }
        }
        if (!left.isEmpty()) {
            clients.problem(request.get().command().kind() + " of " + left + " failed or found a held lock for " + SERVE
                    + "; last failure: " + clients.lastFailure());
        }
        return left.isEmpty();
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
    public boolean cutWithoutMajority(Ring ring, Set<Integer> damaged) {
        boolean any = false;
        for (int partition = 0; partition < ring.shape().partitions().count(); partition++) {
            if (lacksMajority(ring.current(partition), damaged) || lacksMajority(ring.target(partition), damaged)) {
                any = true;
                for (int number = 0; number < StrongWorkload.MAX_KEYS; number++) {
                    if (ring.partition(StrongWorkload.key(number)) == partition) {
                        clients.cut(StrongWorkload.key(number));
                    }
                }
            }
        }
        clients.count(any ? CoverageEvent.STRONG_HISTORY_CUT : CoverageEvent.STRONG_MAJORITIES_SURVIVED);
        return any;
    }

    private static boolean lacksMajority(ReplicaSet owners, Set<Integer> damaged) {
        long intact = Arrays.stream(owners.toArray())
                .filter(owner -> !damaged.contains(owner))
                .count();
        return !owners.isEmpty() && 2 * intact <= owners.size();
    }
}
