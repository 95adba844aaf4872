package io.gramme.node.replication.coordinator;

import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec.MalformedMessage;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.ring.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Messages between the nodes of one virtual loop, through the real codec, with the faults that a test injects. */
public final class FakeNetwork {
    static final long LATENCY_NANOS = 500_000;

    private final SimLoop loop;
    private final KryoCodec codec = new KryoCodec();
    private final Map<NodeId, Endpoint> endpoints = new HashMap<>();
    private final Map<Link, Fault> faults = new HashMap<>();
    final List<String> log = new ArrayList<>();
    private Tap tap = (message, bytes) -> {};
    private boolean duplicating;

    /** Sees each message that is delivered, with its encoded bytes. */
    @FunctionalInterface
    public interface Tap {
        void onMessage(Message message, int bytes);
    }

    public void setTap(Tap newTap) {
        tap = newTap;
    }

    /** Whether each request arrives twice. The second reply is lost. */
    public void setDuplicating(boolean enabled) {
        duplicating = enabled;
    }

    private record Link(NodeId from, NodeId to) {}

    /** Sets the fault for requests from one node to another. */
    public enum Fault {
        NONE,
        UNREACHABLE,
        REQUEST_LOST,
        REPLY_LOST,
        BROKEN
    }

    public FakeNetwork(SimLoop loop) {
        this.loop = loop;
    }

    public Transport join(NodeId node) {
        Endpoint endpoint = new Endpoint(node);
        endpoints.put(node, endpoint);
        return endpoint;
    }

    public void setFault(NodeId from, NodeId to, Fault setFault) {
        faults.put(new Link(from, to), setFault);
    }

    private <M extends Message> M encodeAndDecode(M message, Class<M> type) {
        byte[] bytes = codec.encode(message);
        tap.onMessage(message, bytes.length);
        try {
            return type.cast(codec.decode(bytes, 0, bytes.length));
        } catch (MalformedMessage e) {
            throw new AssertionError(e);
        }
    }

    private final class Endpoint implements Transport {
        private final NodeId self;
        private final Map<Class<?>, RequestHandler<Request>> handlers = new HashMap<>();

        Endpoint(NodeId self) {
            this.self = self;
        }

        @Override
        public void onPeerAlive(NodeId peer) {
            // Nothing pauses here.
        }

        @Override
        public void request(NodeId peer, Request message, int timeoutMillis, OnOutcome onOutcome) {
            Fault fault = faults.getOrDefault(new Link(self, peer), Fault.NONE);
            log.add(self.low() + " -> " + peer.low() + " " + message.getClass().getSimpleName() + " " + fault);
            PendingRequest pending = new PendingRequest(onOutcome);
            long timeoutNanos = timeoutMillis * 1_000_000L;
            switch (fault) {
                case UNREACHABLE -> schedule(0, () -> pending.complete(Failure.Unreachable.UNREACHABLE));
                case REQUEST_LOST -> schedule(timeoutNanos, () -> pending.complete(Failure.TimedOut.TIMED_OUT));
                case BROKEN -> {
                    deliver(peer, message, timeoutNanos, new PendingRequest(ignored -> {}));
                    schedule(2 * LATENCY_NANOS, () -> pending.complete(Failure.ConnectionLost.LOST));
                }
                case REPLY_LOST -> {
                    deliver(peer, message, timeoutNanos, new PendingRequest(ignored -> {}));
                    schedule(timeoutNanos, () -> pending.complete(Failure.TimedOut.TIMED_OUT));
                }
                case NONE -> {
                    deliver(peer, message, timeoutNanos, pending);
                    if (duplicating) {
                        deliver(peer, message, timeoutNanos, new PendingRequest(ignored -> {}));
                    }
                    schedule(timeoutNanos, () -> pending.complete(Failure.TimedOut.TIMED_OUT));
                }
            }
        }

        private void deliver(NodeId peer, Request message, long timeoutNanos, PendingRequest pending) {
            long deadlineNanos = loop.nowNanos() + timeoutNanos;
            Request decoded = encodeAndDecode(message, Request.class);
            schedule(LATENCY_NANOS, () -> {
                Endpoint to = endpoints.get(peer);
                RequestHandler<Request> handler = to.handlers.get(message.getClass());
                if (handler == null) {
                    pending.complete(new Failure.Refused(new Refusal.NotServed(Refusal.Reason.UNSUPPORTED)));
                    return;
                }
                handler.onRequest(decoded, new FakeResponder(self, deadlineNanos, pending));
            });
        }

        private void schedule(long nanos, Runnable task) {
            loop.schedule(nanos, "network", task);
        }

        @Override
        public void requestAt(PeerAddress address, Request message, int timeoutMillis, OnOutcome onOutcome) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void send(NodeId peer, Request message) {
            log.add(self.low() + " -> " + peer.low() + " " + message.getClass().getSimpleName());
            deliver(peer, message, 0, new PendingRequest(ignored -> {}));
        }

        @Override
        @SuppressWarnings("unchecked")
        public <M extends Request> void handle(Class<M> type, RequestHandler<M> handler) {
            handlers.put(type, (RequestHandler<Request>) handler);
        }
    }

    private static final class PendingRequest {
        private final Transport.OnOutcome onOutcome;
        private boolean completed;

        PendingRequest(Transport.OnOutcome onOutcome) {
            this.onOutcome = onOutcome;
        }

        void complete(PeerOutcome outcome) {
            if (!completed) {
                completed = true;
                onOutcome.onOutcome(outcome);
            }
        }
    }

    private final class FakeResponder implements Transport.Responder {
        private final NodeId from;
        private final long arrivedNanos = loop.nowNanos();
        private final long deadlineNanos;
        private final PendingRequest pending;
        private boolean replied;

        FakeResponder(NodeId from, long deadlineNanos, PendingRequest pending) {
            this.from = from;
            this.deadlineNanos = deadlineNanos;
            this.pending = pending;
        }

        @Override
        public NodeId from() {
            return from;
        }

        @Override
        public long arrivalNanos() {
            return arrivedNanos;
        }

        @Override
        public long deadlineNanos() {
            return deadlineNanos;
        }

        @Override
        public void reply(Reply reply) {
            respond(encodeAndDecode(reply, Reply.class));
        }

        @Override
        public void refuse(Refusal refusal) {
            respond(new Failure.Refused(refusal));
        }

        private void respond(PeerOutcome outcome) {
            if (replied) {
                throw new AssertionError("answered twice: " + outcome);
            }
            replied = true;
            loop.schedule(LATENCY_NANOS, "network", () -> pending.complete(outcome));
        }
    }
}
