package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.Geography;
import io.gramme.chaos.documents.ChangeCall.Style;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.chaos.reach.CoverageEvent;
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
    static final Key FLOODED = Key.of(DocumentClients.BUCKET, "flooded");

    /** The only document whose patches are retried in opposite orders. */
    static final Key CROSSED = Key.of(DocumentClients.BUCKET, "crossed");

    private static final int FLOOD = PatchReceipts.MAX_RECEIPTS + 200;
    private static final int WAVE = 102;
    private static final int WAVE_MILLIS = 50;
    private static final int RETRIED = 8;

    private final DocumentClients clients;

    RetryPatterns(DocumentClients clients) {
        this.clients = clients;
    }

    /** Sends two patches of one field or element to two owners, and retries each at a neighbour of the other. */
    void crossOver(Randomness random) {
        int first = owner(machine -> true, random);
        int[] machines = {first, owner(machine -> !shareRegion(machine, first), random)};
        int delayMillis = 1 + random.nextInt(30);
        boolean field = random.nextInt(2) == 0;
        String path = "/f" + clients.changes(CROSSED);
        for (int i = 0; i < machines.length; i++) {
            PatchBuilder patch = clients.newChange(CROSSED, null);
            if (field) {
                patch.set(path);
            } else {
                patch.add(path + "s", "common", Fact.Kind.COMMON_ELEMENT);
            }
            int other = machines[1 - i];
            int neighbour = owner(machine -> machine != other && shareRegion(machine, other), random);
            Style style = Style.twice(machines[i], delayMillis, neighbour, false);
            clients.write(patch, 0, style, random.fork("patch " + i));
        }
        clients.count(CoverageEvent.PATCHES_CROSSED);
        // A later clear would excuse a lost value.
        clients.after(200 + random.nextInt(400), () -> clients.read(CROSSED, random, view -> {}));
    }

    private boolean shareRegion(int one, int other) {
        Geography geography = clients.cluster().shape().geography();
        return geography.regionOf(one).equals(geography.regionOf(other));
    }

    /** Returns a running owner that meets a condition, or else any machine. */
    private int owner(IntPredicate condition, Randomness random) {
        Cluster cluster = clients.cluster();
        int[] owners = IntStream.range(0, cluster.machines().size())
                .filter(condition)
                .filter(machine -> clients.isUsable(machine) && Replicas.owns(cluster.node(machine), CROSSED))
                .toArray();
        return owners.length == 0 ? clients.anyMachine(random) : owners[random.nextInt(owners.length)];
    }

    /** Retries some increments while and after other patches evict their receipts. Call it once per run. */
    void flood(Randomness random) {
        int owner = clients.firstOwner(FLOODED);
        for (int i = 0; i < RETRIED; i++) {
            PatchBuilder patch = clients.newChange(FLOODED, null);
            patch.increment("", 1L << (2 * i));
            patch.change.mayLoseItsReceipt = true;
            Style style = Style.twice(owner, 400 + random.nextInt(1_000), clients.anyMachine(random), true);
            clients.write(patch, 0, style, random.fork("patch " + i));
        }
        for (int i = 0; i < FLOOD; i++) {
            RequestId id = new RequestId(random.nextLong(), i);
            clients.after((1L + i / WAVE) * WAVE_MILLIS, () -> addZero(owner, id));
        }
    }

    private void addZero(int machine, RequestId id) {
        if (clients.isStopped() || !clients.isUsable(machine)) {
            return;
        }
        PatchBuilder patch = clients.newChange(FLOODED, null);
        patch.increment("", 0);
        patch.change.facts.clear();
        WriteRequest request = new WriteRequest(
                FLOODED,
                patch.mutation(0, false),
                null,
                id,
                WriteRequest.Options.DEFAULT,
                Cluster.BUDGET_MILLIS,
                patch.change.requestId());
        clients.watch(
                clients.cluster().node(machine).write(request, clients.observe(patch.change, request, machine)),
                machine);
    }
}
