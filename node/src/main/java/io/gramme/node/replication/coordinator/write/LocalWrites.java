package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import java.util.function.Consumer;

/** Starts the writes that this node coordinates. Confined to the shard's event loop. */
public final class LocalWrites {
    final Shard shard;
    private final PatchQueues patches;

    public LocalWrites(Shard shard) {
        this.shard = shard;
        this.patches = new PatchQueues(shard);
    }

    public void start(ShardStore store, Route route, WriteRequest request, Consumer<WriteResult> onResult) {
        ClientWrite write = ClientWrite.of(shard, store, request, onResult);
        if (request.changesDocument(write.bucket())) {
            patches.submit(write, route);
        } else {
            new WriteOperation(write, route, () -> patches.submit(write, route)).start();
        }
    }

    /** Whether the write changes a document, so that only an owner may coordinate it. */
    public boolean changesDocument(WriteRequest request) {
        return request.changesDocument(
                shard.ports.buckets().settings(request.key().bucket()));
    }
}
