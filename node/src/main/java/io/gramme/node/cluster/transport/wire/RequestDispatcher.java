package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport.RequestHandler;
import io.gramme.node.cluster.transport.Transport.Responder;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Passes a shard's incoming requests to their handlers, and frees their memory at the reply. Confined to the shard's
 * event loop.
 */
final class RequestDispatcher {
    /** A request that is this late has lost its handler to an exception. */
    private static final long OVERTIME_NANOS = 1_000_000_000;

    private final Set<IncomingRequest> holders = new LinkedHashSet<>();
    private final Map<Class<?>, RequestHandler<?>> handlers = new HashMap<>();
    private boolean draining;

    <M extends Request> void register(Class<M> type, RequestHandler<M> handler) {
        Invariants.check(handlers.put(type, handler) == null, "second handler of %s", type);
    }

    void drain() {
        draining = true;
    }

    void serve(Request request, IncomingRequest incoming) {
        RequestHandler<?> handler = handlers.get(request.getClass());
        if (draining) {
            incoming.refuse(new NotServed(Reason.DRAINING));
        } else if (handler == null) {
            incoming.refuse(new NotServed(Reason.UNSUPPORTED));
        } else {
            if (incoming.memory() != null) {
                holders.add(incoming);
            }
            call(handler, request, incoming);
        }
    }

    /** The cast is safe because handlers are keyed by their request class. */
    @SuppressWarnings("unchecked")
    private static <M extends Request> void call(RequestHandler<M> handler, Request request, Responder responder) {
        handler.onRequest((M) request, responder);
    }

    void release(IncomingRequest request) {
        MemoryHold memory = request.memory();
        if (memory != null) {
            holders.remove(request);
            memory.release();
        }
    }

    void releaseOverdue(long nowNanos) {
        holders.stream()
                .filter(request -> nowNanos - request.deadlineNanos() > OVERTIME_NANOS)
                .toList()
                .forEach(this::release);
    }
}
