package io.gramme.node.replication.strong;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.ring.Key;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Decides which records of strong keys may be purged, and has the others rewritten in the background so that a later
 * purge succeeds. Confined to the shard's event loop.
 */
final class StrongTombstones {
    /** The next purge finds any overflow again. */
    private static final int MAX_WAITING = 4_096;

    private static final int MAX_RUNNING = 8;
    private static final int TIMEOUT_MILLIS = 5_000;

    private final Shard shard;
    private final StrongHandler handler;
    private final Map<Key, StrongCommand> waiting = new LinkedHashMap<>();
    private int running;
    private boolean stopped;

    StrongTombstones(Shard shard, StrongHandler handler) {
        this.shard = shard;
        this.handler = handler;
    }

    /**
     * Whether a record is a tombstone that this node has voted for under the present replica sets. If that holds on
     * every owner, the tombstone is chosen. Equal copies would not prove that, and an expired value is ended by a
     * write.
     */
    boolean mayPurge(Key key, StoredRecord stored) {
        Route route = shard.route(key);
        if (route == null || !route.ring().target(route.partition()).isEmpty()) {
            return false;
        }
        boolean deleted = stored.record().hasOnlyTombstones();
        if (!route.ring().hasAcceptors()) {
            // This node has only a copy. The purge also needs the owners in the home region, which prove the rest.
            return deleted;
        }
        long replicaSetsId = StrongAcceptor.replicaSetsId(route.ring(), route.partition());
        if (deleted
                && stored.isVote()
                && StrongState.of(stored.record()).ballot().replicaSetsId() == replicaSetsId) {
            return true;
        }
        if (waiting.size() < shard.scaled(MAX_WAITING)) {
            waiting.put(key, deleted ? StrongCommand.SETTLE : StrongCommand.GET);
        }
        if (running < shard.scaled(MAX_RUNNING)) {
            running++;
            shard.ports.timers().schedule(0, this::rewriteNext);
        }
        return false;
    }

    void stop() {
        stopped = true;
    }

    private void rewriteNext() {
        if (stopped || waiting.isEmpty()) {
            running--;
            return;
        }
        Key key = waiting.keySet().iterator().next();
        StrongCommand command = Invariants.checkNotNull(waiting.remove(key), "the key is waiting");
        StrongRequest request = new StrongRequest(
                key,
                command,
                StrongRequest.Attempt.NO_RETRY,
                "purge",
                new RequestTimeline(),
                Deadline.after(TIMEOUT_MILLIS).started(shard.nowNanos()));
        shard.prefetcher()
                .whenCached(
                        key,
                        Part.RECORD,
                        0,
                        () -> handler.start(
                                request,
                                Invariants.checkNotNull(shard.route(key), "a ring is known"),
                                result -> shard.ports.timers().schedule(0, this::rewriteNext)));
    }
}
