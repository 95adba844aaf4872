package io.gramme.chaos.cluster;

import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Key;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The transport by which a client's requests reach a node. */
public interface ClientTransport {
    /**
     * Sends a read to a running machine.
     *
     * @param onResult receives the result, if any, and the node's wall clock at that moment
     */
    Call<ReadResult> read(int machine, ReadRequest request, ObjLongConsumer<ReadResult> onResult);

    /** Sends a write to a running machine. */
    Call<WriteResult> write(int machine, WriteRequest request, Consumer<WriteResult> onResult);

    /** Returns a context as it is after a round trip through the client. */
    default @Nullable CausalContext roundTrip(Key key, @Nullable CausalContext context) {
        return context;
    }

    /** Returns the request id that nodes see when the client generates the given one. */
    default RequestId idempotencyId(RequestId generated) {
        return generated;
    }

    /** Returns the request id that nodes see for a sender's patch. */
    default RequestId sequenceId(String sender, long number) {
        return Mutation.Patch.sequenceId(sender, number);
    }

    /** Returns a transport that calls the coordinator directly. */
    static ClientTransport direct(Cluster cluster) {
        return new ClientTransport() {
            @Override
            public Call<ReadResult> read(int machine, ReadRequest request, ObjLongConsumer<ReadResult> onReadResult) {
                RunningNode node = cluster.node(machine);
                return node.read(request, result -> onReadResult.accept(result, node.wallMillis()));
            }

            @Override
            public Call<WriteResult> write(int machine, WriteRequest request, Consumer<WriteResult> onWriteResult) {
                return cluster.node(machine).write(request, onWriteResult);
            }
        };
    }
}
