package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.ReplicaMessage.Preparation;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.document.DocumentEditor;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs one commit at a time for each document. Patches that arrive meanwhile wait, and then share the next commit's
 * record, fsync and messages. Admission control bounds the queues. Confined to the shard's event loop.
 */
final class PatchQueues {
    private static final int MAX_PER_COMMIT = Preparation.MAX_REQUESTS;

    private final Shard shard;
    private final FullReads fullReads;
    /** The waiting patches of each key that has a commit in flight. */
    private final Map<Key, KeyQueue> queues = new HashMap<>();

    PatchQueues(Shard shard, FullReads fullReads) {
        this.shard = shard;
        this.fullReads = fullReads;
        shard.ports.guard().onFailure((work, key) -> {
            // The commit in flight may never end. The waiting patches fail with all other requests of the key.
            if (key != null && (work == Work.REQUEST || work == Work.TASK)) {
                queues.remove(key);
            }
        });
    }

    void submit(ClientWrite write, Route route, ConsistencyLevel level) {
        Content content = write.request().mutation().content();
        if (!content.metadata().isEmpty()) {
            refuse(write, "a document cannot have metadata; put it into a field", route);
            return;
        }
        try {
            PendingPatch pending = new PendingPatch(write, patchOf(write.request()), level);
            if (pending.patch.renews() && !pending.hasTtl()) {
                refuse(write, "renew needs a TTL; give the parameter ttl, or set it on the bucket", route);
            } else {
                enqueue(pending, route);
            }
        } catch (InvalidPatchException e) {
            refuse(write, String.valueOf(e.getMessage()), route);
        }
    }

    private static void refuse(ClientWrite write, String detail, Route route) {
        write.onResult().accept(Failures.refused(Reason.INVALID_PATCH, detail, 0, route));
    }

    private static Patch patchOf(WriteRequest request) throws InvalidPatchException {
        if (request.mutation() instanceof Mutation.Patch patch) {
            return patch.parsed();
        }
        Content content = request.mutation().content();
        return content.tombstone()
                ? Patch.DELETE
                : Patch.parseReplacement(content.value(), request.options().scaleLimit(DocumentEditor.MAX_FIELDS));
    }

    private void enqueue(PendingPatch patch, Route route) {
        Key key = patch.write.key();
        KeyQueue queue = queues.get(key);
        if (queue == null) {
            queue = new KeyQueue(key);
            queues.put(key, queue);
            queue.commit(List.of(patch), route);
        } else {
            queue.waiting.add(patch);
            shard.timer.add(patch);
        }
    }

    private final class KeyQueue {
        private final Key key;
        private List<PendingPatch> waiting = new ArrayList<>(0);

        KeyQueue(Key key) {
            this.key = key;
        }

        void commit(List<PendingPatch> patches, Route route) {
            new PatchCommit(patches, route, fullReads, this::onCommitEnded).advance();
        }

        private void onCommitEnded() {
            if (waiting.isEmpty()) {
                queues.remove(key, this);
            } else {
                shard.ports.timers().schedule(0, () -> shard.contain(key, this::commitNext));
            }
        }

        private void commitNext() {
            List<PendingPatch> batch = new ArrayList<>();
            List<PendingPatch> remaining = new ArrayList<>();
            for (PendingPatch patch : waiting) {
                if (!patch.hasResponded()) {
                    boolean joinsBatch = batch.isEmpty()
                            || (batch.size() < shard.scaled(MAX_PER_COMMIT) && patch.canShareCommit(batch.get(0)));
                    (joinsBatch ? batch : remaining).add(patch);
                }
            }
            waiting = remaining;
            if (batch.isEmpty() || !equals(queues.get(key))) {
                queues.remove(key, this);
            } else {
                commit(batch, Invariants.checkNotNull(shard.route(key), "a ring is known"));
            }
        }
    }
}
