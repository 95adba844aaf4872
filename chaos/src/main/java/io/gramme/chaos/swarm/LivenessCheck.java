package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.node.replication.coordinator.RequestFailure;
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
    private static final int ATTEMPTS = 20;
    private static final int AT_ONCE = 16;
    private static final Duration PAUSE = Duration.ofSeconds(3);

    private final RunContext run;
    private final Cluster cluster;
    private final Workload workload;
    private int keys;

    /** @param mayBeLost whether the request needs versions that a fault may have destroyed */
    private record Probe(String description, Supplier<Call<?>> send, boolean mayBeLost) {}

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
                        .filter(Member::activeInRing)
                        .filter(member -> ring.regions().all().stream()
                                .anyMatch(region -> region.id() == member.region() && region.isServing()))
                        .isPresent();
    }

    void checkBuckets() {
        run.enter("using every bucket after healing");
        Map<String, List<Integer>> regions = new LinkedHashMap<>();
        servingMembers(cluster)
                .forEach(
                        machine -> regions.computeIfAbsent(cluster.node(machine).region(), unused -> new ArrayList<>())
                                .add(machine));
        List<Probe> probes = new ArrayList<>();
        for (String bucket : KeySpace.BUCKETS) {
            regions.values().forEach(machines -> addProbes(bucket, machines, probes));
        }
        require(probes);
    }

    private void addProbes(String bucket, List<Integer> machines, List<Probe> probes) {
        Ring ring = Objects.requireNonNull(cluster.newestRing());
        int partitions = ring.shape().partitions().count();
        for (int i = 0; i < Math.max(partitions, machines.size()); i++) {
            int machine = machines.get(i % machines.size());
            int partition = i % partitions;
            String where = " of bucket " + bucket + " in partition " + partition + " on "
                    + cluster.machine(machine).name();
            probes.add(
                    new Probe("a write" + where, () -> workload.put(machine, newKey(ring, bucket, partition)), false));
            probes.add(
                    new Probe("a read" + where, () -> cluster.read(machine, newKey(ring, bucket, partition)), false));
        }
    }

    private Key newKey(Ring ring, String bucket, int partition) {
        Key key;
        do {
            key = Key.of(bucket, "probe" + keys++);
        } while (ring.partition(key) != partition);
        return key;
    }

    private void require(List<Probe> probes) {
        Map<Probe, Call<?>> failed = send(probes);
        for (int attempt = 1; attempt < ATTEMPTS && !failed.isEmpty(); attempt++) {
            cluster.run(PAUSE);
            failed = send(List.copyOf(failed.keySet()));
        }
        failed.forEach((probe, call) ->
                run.oracle.problem(probe.description + " still fails in the healed cluster: " + call.result()));
    }

    /** Returns the probes that failed. */
    private Map<Probe, Call<?>> send(List<Probe> probes) {
        Map<Probe, Call<?>> calls = new LinkedHashMap<>();
        for (Probe probe : probes) {
            calls.put(probe, probe.send.get());
            if (calls.size() % AT_ONCE == 0 || calls.size() == probes.size()) {
                cluster.runUntil(PAUSE, () -> calls.values().stream().allMatch(Call::isOver));
            }
        }
        calls.entrySet()
                .removeIf(entry -> isServed(entry.getKey(), entry.getValue().result()));
        return calls;
    }

    private static boolean isServed(Probe probe, @Nullable Object result) {
        return result instanceof RequestFailure ? probe.mayBeLost : result != null;
    }
}
