package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.chaos.documents.ChangeCall.Behavior;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.ring.Key;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Retries that independent random clients would hardly ever produce. Their guarantees need feature level 5. */
final class RetryPatterns {
    /** The only document whose receipts are evicted. */
    static final Key FLOODED_KEY = Key.of(DocumentClients.BUCKET, "flooded");

    /** The only document whose patches are retried in opposite orders. */
    static final Key CROSSED_KEY = Key.of(DocumentClients.BUCKET, "crossed");

    private static final int FLOOD_PATCHES = PatchReceipts.MAX_RECEIPTS + 200;
    private static final int BATCH_SIZE = 102;
    private static final int BATCH_INTERVAL_MILLIS = 50;
    private static final int RETRIED_PATCHES = 8;

    private final DocumentClients clients;

    RetryPatterns(DocumentClients clients) {
        this.clients = clients;
    }

    /** Sends two patches of one field or element to two owners, and retries each at a neighbour of the other. */
    void sendCrossedRetries(Randomness random) {
        int first = chooseOwner(machine -> true, random);
        int[] machines = {first, chooseOwner(machine -> !shareRegion(machine, first), random)};
        int delayMillis = 1 + random.nextInt(30);
        boolean setsField = random.nextInt(2) == 0;
        String path = "/f" + clients.changeCount(CROSSED_KEY);
        for (int i = 0; i < machines.length; i++) {
            PatchBuilder patch = clients.newChange(CROSSED_KEY, null);
            if (setsField) {
                patch.set(path);
            } else {
                patch.add(path + "s", "common", Fact.Kind.COMMON_ELEMENT);
            }
            int other = machines[1 - i];
            int neighbour = chooseOwner(machine -> machine != other && shareRegion(machine, other), random);
            Behavior behavior = Behavior.retryOnce(machines[i], delayMillis, neighbour, false);
            clients.write(patch, 0, behavior, random.fork("patch " + i));
        }
        clients.count(CoverageEvent.PATCHES_CROSSED);
        // A later clear would hide a lost value.
        clients.after(200 + random.nextInt(400), () -> clients.read(CROSSED_KEY, random, view -> {}));
    }

    private boolean shareRegion(int one, int other) {
        RegionTopology topology = clients.cluster().shape().topology();
        return topology.regionOf(one).equals(topology.regionOf(other));
    }

    /** Returns a running owner that meets a condition, or else any machine. */
    private int chooseOwner(IntPredicate condition, Randomness random) {
        Cluster cluster = clients.cluster();
        int[] owners = IntStream.range(0, cluster.machines().size())
                .filter(condition)
                .filter(machine ->
                        clients.isUsable(machine) && ReplicaInspector.owns(cluster.node(machine), CROSSED_KEY))
                .toArray();
        return owners.length == 0 ? clients.anyMachine(random) : owners[random.nextInt(owners.length)];
    }

    /** Retries some increments while and after other patches evict their receipts. Call it once per run. */
    void floodReceipts(Randomness random) {
        int owner = clients.firstOwner(FLOODED_KEY);
        for (int i = 0; i < RETRIED_PATCHES; i++) {
            PatchBuilder patch = clients.newChange(FLOODED_KEY, null);
            patch.increment("", 1L << (2 * i));
            patch.change.mayLoseReceipt = true;
            Behavior behavior =
                    Behavior.retryOnce(owner, 400 + random.nextInt(1_000), clients.anyMachine(random), true);
            clients.write(patch, 0, behavior, random.fork("patch " + i));
        }
        for (int i = 0; i < FLOOD_PATCHES; i++) {
            RequestId id = new RequestId(random.nextLong(), i);
            clients.after((1L + i / BATCH_SIZE) * BATCH_INTERVAL_MILLIS, () -> incrementByZero(owner, id));
        }
    }

    private void incrementByZero(int machine, RequestId id) {
        if (clients.isStopped() || !clients.isUsable(machine)) {
            return;
        }
        PatchBuilder patch = clients.newChange(FLOODED_KEY, null);
        patch.increment("", 0);
        patch.change.facts.clear();
        WriteRequest request = new WriteRequest(
                FLOODED_KEY,
                patch.mutation(0, false),
                null,
                id,
                WriteRequest.Options.DEFAULT,
                patch.change.requestId(),
                Deadline.after(Cluster.BUDGET_MILLIS));
        clients.trackCall(
                clients.cluster().node(machine).write(request, clients.registerAttempt(patch.change, request, machine)),
                machine);
    }
}
