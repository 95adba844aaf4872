package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport.RequestHandler;
import io.gramme.node.cluster.transport.Transport.Responder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Passes a shard's incoming requests to their handlers, and counts them in the memory budget while they wait, such as for the disk or a newer ring.
 * Confined to the shard's event loop.
 */
final class RequestDispatcher {
    /** A request that is this late has lost its handler to an exception. */
    private static final long OVERTIME_NANOS = 1_000_000_000;

    private final MemoryBudget budget;
    private final Map<IncomingRequest, MemoryHold> holds = new LinkedHashMap<>();
    private final Map<Class<?>, RequestHandler<?>> handlers = new HashMap<>();
    private boolean draining;

    RequestDispatcher(MemoryBudget budget) {
        this.budget = budget;
    }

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
        } else if (!tryHold(incoming)) {
            incoming.refuse(new NotServed(Reason.OVERLOADED));
        } else {
            call(handler, request, incoming);
        }
    }

    /** The cast is safe because handlers are keyed by their request class. */
    @SuppressWarnings("unchecked")
    private static <M extends Request> void call(RequestHandler<M> handler, Request request, Responder responder) {
        handler.onRequest((M) request, responder);
    }

    private boolean tryHold(IncomingRequest request) {
        // The limits on requests in flight bound the tiny ones, which include all control messages.
        if (request.bytes() <= MemoryBudget.TINY_BYTES) {
            return true;
        }
        MemoryHold hold = budget.hold(MemoryPool.PEER_INPUT);
        if (!hold.tryAdd(request.bytes())) {
            budget.countRefusal(AdmissionMetrics.ShedReason.MEMORY);
            return false;
        }
        holds.put(request, hold);
        return true;
    }

    void release(IncomingRequest request) {
        MemoryHold hold = request.bytes() <= MemoryBudget.TINY_BYTES ? null : holds.remove(request);
        if (hold != null) {
            hold.release();
        }
    }

    void releaseOverdue(long nowNanos) {
        holds.keySet().stream()
                .filter(request -> nowNanos - request.deadlineNanos() > OVERTIME_NANOS)
                .toList()
                .forEach(this::release);
    }
}
