package io.gramme.node.cluster.transport;

import io.gramme.node.base.traces.TraceContext;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** Propagates a trace between nodes. */
public sealed interface TraceMessage extends Message {
    /**
     * Wraps a request whose spans the receiver should record. The reply is that of the wrapped request.
     *
     * @param caller the sampled span that waits for the reply
     * @param request a {@link ReplicaWrite}, {@link ReplicaRead} or {@link Forward}
     */
    record Traced(TraceContext caller, Request request) implements TraceMessage, Request {
        public Traced {
            boolean traceable =
                    request instanceof ReplicaWrite || request instanceof ReplicaRead || request instanceof Forward;
            if (!traceable || !caller.sampled()) {
                throw new IllegalArgumentException("unsampled trace or untraceable request: "
                        + request.getClass().getSimpleName());
            }
        }

        @Override
        public int partition() {
            return request.partition();
        }

        @Override
        public @Nullable Key key() {
            return request.key();
        }
    }
}
