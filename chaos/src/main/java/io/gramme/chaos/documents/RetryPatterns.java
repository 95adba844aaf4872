package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.Geography;
import io.gramme.chaos.documents.ChangeCall.Style;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.ring.Key;
import java.util.stream.IntStream;

/** Retries that independent random clients would hardly ever produce. Their guarantees need feature level 5. */
final class RetryPatterns {
    /** The only document whose receipts are evicted. */
    static final Key FLOODED = Key.of(DocumentClients.BUCKET, "flooded");

    private static final Key CROSSED = Key.of(DocumentClients.BUCKET, "crossed");
    private static final int FLOOD = PatchReceipts.MAX_RECEIPTS + 200;
    private static final int WAVE = 102;
    private static final int WAVE_MILLIS = 50;
    private static final int RETRIED = 8;

    private final DocumentClients clients;

    RetryPatterns(DocumentClients clients) {
        this.clients = clients;
    }

    /** Sends two patches of one field or element to two machines, and retries each near the other's machine. */
    void crossOver(Randomness random) {
        int[] machines = {clients.anyMachine(random), clients.anyMachine(random)};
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
            Style style = Style.twice(machines[i], delayMillis, inRegionOf(machines[1 - i], random), false);
            clients.write(patch, 0, style, random.fork("patch " + i));
        }
        clients.count(CoverageEvent.PATCHES_CROSSED);
    }

    private int inRegionOf(int machine, Randomness random) {
        Geography geography = clients.cluster().shape().geography();
        int[] near = IntStream.range(0, clients.cluster().shape().nodes())
                .filter(other -> geography.regionOf(other).equals(geography.regionOf(machine)))
                .toArray();
        return near.length == 0 ? machine : near[random.nextInt(near.length)];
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
