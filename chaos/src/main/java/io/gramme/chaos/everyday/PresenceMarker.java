package io.gramme.chaos.everyday;

import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.ring.Key;

/**
 * Puts a key without a context whenever its previous value has expired or been deleted. The key never has two live
 * values, so the limit on siblings refuses no put.
 */
final class PresenceMarker {
    private static final int TTL_MILLIS = 20;

    /** More than the default limit on siblings. */
    private static final int MANY_PUTS = 104;

    /** More than a tiny limit. */
    private static final int FEW_PUTS = 6;

    private final Client client;
    private final Key key;
    private final boolean expires;
    private final long startNanos;

    PresenceMarker(Client client) {
        this.client = client;
        this.key = client.newKey(BucketKind.KEEP);
        this.expires = client.random.nextInt(2) == 0;
        this.startNanos = client.nowNanos();
    }

    void start() {
        put(client.random.nextInt(20) == 0 ? MANY_PUTS : FEW_PUTS);
    }

    private void put(int remaining) {
        if (remaining == 0) {
            return;
        }
        RetriedWrite put = client.put(key, "present" + remaining, expires ? client.wallMillis() + TTL_MILLIS : 0);
        put.send(client.machineOtherThan(client.victim), () -> {
            Written written = put.written();
            // Fallbacks on the other side of a cut miss the deletes, so their readers do see the earlier values.
            boolean mayHaveSiblings = !expires && client.faults().wasSplitSince(startNanos);
            if (put.wasRefusedAs(Reason.TOO_MANY_SIBLINGS) && !mayHaveSiblings) {
                client.reportProblem(key, "has no live value, but refuses a put as too-many-siblings");
            } else if (written != null && expires) {
                client.after(TTL_MILLIS + 2L, () -> put(remaining - 1));
            } else if (written != null) {
                RetriedWrite delete = client.delete(key, written.context()).onAllOwners();
                delete.send(client.anyMachine(), () -> put(delete.isAcknowledged() ? remaining - 1 : 0));
            }
        });
    }
}
