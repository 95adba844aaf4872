package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RetentionPeriods;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no refusal outlasts the faults: every session can read, and every bucket can be written and read with its
 * own settings, at every member and in every partition of every region.
 */
final class LivenessCheck {
    private static final int MAX_ATTEMPTS = 20;
    private static final int CONCURRENCY = 16;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);

    private final RunContext run;
    private final Cluster cluster;
    private final Workload workload;
    private int nextKeyNumber;

    private record Probe(String description, Supplier<Call<?>> send) {}

    LivenessCheck(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
        this.workload = run.workload;
    }

    static List<Integer> servingMembers(Cluster cluster) {
        return IntStream.range(0, cluster.machines().size())
                .filter(machine -> isServingMember(cluster, machine))
                .boxed()
                .toList();
    }

    /** Whether a machine runs an active member of a region that is open to clients. */
    static boolean isServingMember(Cluster cluster, int machine) {
        Ring ring = cluster.newestRing();
        return ring != null
                && cluster.machine(machine).isRunning()
                && ring.members()
                        .byId(cluster.node(machine).id())
                        .filter(Member::isActive)
                        .filter(member -> ring.regions().all().stream()
                                .anyMatch(region -> region.id() == member.region() && region.isServing()))
                        .isPresent();
    }

    /** Reads with every client's session, after a short purge ledger has forgotten its entries. */
    void checkSessions() {
        run.enterPhase("reading with every session after healing");
        RetentionPeriods retention = cluster.shape().retention();
        if (retention != null && retention.ledgerKeep().equals(SwarmPlan.SHORT_LEDGER_RETENTION)) {
            cluster.run(SwarmPlan.SHORT_LEDGER_RETENTION.multipliedBy(2));
        }
        List<Integer> machines = servingMembers(cluster);
        List<Probe> probes = new ArrayList<>();
        for (Key key : run.oracle.keys()) {
            for (CausalContext session : workload.sessions(key)) {
                int machine = machines.get(probes.size() % machines.size());
                probes.add(new Probe(
                        "a read of " + key + " after " + session + " on "
                                + cluster.machine(machine).name(),
                        () -> workload.read(machine, key, session)));
            }
        }
        requireSuccess(probes);
    }

    void checkBuckets() {
        run.enterPhase("using every bucket after healing");
        Map<String, List<Integer>> machinesByRegion = new LinkedHashMap<>();
        servingMembers(cluster)
                .forEach(machine -> machinesByRegion
                        .computeIfAbsent(cluster.node(machine).region(), _ -> new ArrayList<>())
                        .add(machine));
        List<Probe> probes = new ArrayList<>();
        for (String bucket : KeySpace.BUCKETS) {
            machinesByRegion.values().forEach(machines -> addProbes(bucket, machines, probes));
        }
        requireSuccess(probes);
    }

    /** Writes and reads every partition of a bucket without settings at one node, twice if need be. Returns the failures. */
    List<String> probeDefaults(int machine) {
        return failures(machine).entrySet().stream()
                .map(failed -> failed.getKey() + " fails: " + failed.getValue())
                .toList();
    }

    /** Like {@link #probeDefaults}, and returns the result of each failed probe by its description. */
    Map<String, String> failures(int machine) {
        List<Probe> probes = new ArrayList<>();
        addProbes("health", List.of(machine), probes);
        Map<String, String> failures = new LinkedHashMap<>();
        runProbes(List.copyOf(runProbes(probes).keySet()))
                .forEach((probe, call) -> failures.put(probe.description, String.valueOf(call.result())));
        return failures;
    }

    private void addProbes(String bucket, List<Integer> machines, List<Probe> probes) {
        Ring ring = Objects.requireNonNull(cluster.newestRing());
        int partitions = ring.shape().partitions().count();
        for (int i = 0; i < Math.max(partitions, machines.size()); i++) {
            int machine = machines.get(i % machines.size());
            int partition = i % partitions;
            String location = " of bucket " + bucket + " in partition " + partition + " on "
                    + cluster.machine(machine).name();
            probes.add(new Probe("a write" + location, () -> workload.put(machine, newKey(ring, bucket, partition))));
            probes.add(new Probe("a read" + location, () -> cluster.read(machine, newKey(ring, bucket, partition))));
        }
    }

    private Key newKey(Ring ring, String bucket, int partition) {
        Key key;
        do {
            key = Key.of(bucket, "probe" + nextKeyNumber++);
        } while (ring.partition(key) != partition);
        return key;
    }

    private void requireSuccess(List<Probe> probes) {
        Map<Probe, Call<?>> failed = runProbes(probes);
        for (int attempt = 1; attempt < MAX_ATTEMPTS && !failed.isEmpty(); attempt++) {
            cluster.run(RETRY_DELAY);
            failed = runProbes(List.copyOf(failed.keySet()));
        }
        failed.forEach((probe, call) ->
                run.oracle.reportProblem(probe.description + " still fails in the healed cluster: " + call.result()));
    }

    /** Returns the probes that failed. */
    private Map<Probe, Call<?>> runProbes(List<Probe> probes) {
        Map<Probe, Call<?>> calls = new LinkedHashMap<>();
        for (Probe probe : probes) {
            calls.put(probe, probe.send.get());
            if (calls.size() % CONCURRENCY == 0 || calls.size() == probes.size()) {
                cluster.runUntil(RETRY_DELAY, () -> calls.values().stream().allMatch(Call::isDone));
            }
        }
        calls.values().removeIf(call -> isServed(call.result()));
        return calls;
    }

    /** The oracle for reads checks whether a report of lost versions is true. */
    private static boolean isServed(@Nullable Object result) {
        return result instanceof RequestFailure failure ? failure.reportsLostVersions() : result != null;
    }
}
