package io.gramme.node.replication.strong;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.StrongMessage.ListAtHome;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Has a node of the home region build each page of a list of strong keys or locks, because the copies in other regions
 * may lack acknowledged changes. A page costs one round trip between the regions. Confined to the shard's event loop.
 */
public final class HomeRegionLists {
    private static final int RETRY_MILLIS = 500;
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_FORWARDED = 8;

    private final Shard shard;
    private int inFlight;

    HomeRegionLists(Shard shard) {
        this.shard = shard;
    }

    /** Serves the lists of other regions. Call once, with the control loop's shard and coordinator. */
    public static void listen(Shard shard, Coordinator coordinator) {
        shard.ports.transport().handle(ListAtHome.class, (message, responder) -> {
            Ring ring = shard.ports.views().current().ring();
            // The rest of the time is reserved for the reply.
            long budgetMillis = (responder.deadlineNanos() - shard.nowNanos()) / 1_000_000 * 3 / 4;
            if (ring == null || !ring.hasAcceptors()) {
                responder.refuse(new Refusal.NotServed(Refusal.Reason.NOT_READY));
                return;
            }
            try {
                serve(coordinator, ListCodec.decodeRequest(message.body(), (int) Math.max(1, budgetMillis)), responder);
            } catch (MalformedRecordException e) {
                responder.refuse(new Refusal.NotServed(Refusal.Reason.MALFORMED));
            }
        });
    }

    /** A page of large values can exceed a message. It is then built again with fewer keys; one key always fits. */
    private static void serve(Coordinator coordinator, ListRequest request, Transport.Responder responder) {
        coordinator.list(request, result -> {
            byte[] body = ListCodec.encode(result);
            if (body.length > WireLimits.MAX_PORTABLE_BODY_BYTES && result instanceof ListResult.Page page) {
                serve(
                        coordinator,
                        request.forPage(request.from(), page.keys().size() / 2, request.budgetMillis()),
                        responder);
            } else {
                responder.reply(new ForwardReply(body));
            }
        });
    }

    static String unreachableMessage(Ring ring) {
        return "strong keys and locks are served by the home region "
                + ring.regions().home().name()
                + ", which this node cannot reach; plain keys are not affected; see gramme cluster regions";
    }

    static String handoverMessage(Ring ring) {
        return "the new home region " + ring.regions().home().name()
                + " is still taking over the strong keys and locks; retry, and see gramme cluster health";
    }

    /** Lists one page for a node outside the home region, or refuses to while the home region changes. */
    void forward(ListRequest request, Consumer<ListResult> onResult) {
        ClusterView view = shard.ports.views().current();
        Ring ring = Invariants.checkNotNull(view.ring(), "a ring is known");
        if (ring.regions().homeChange().isPending()) {
            onResult.accept(failure(ring, handoverMessage(ring), List.of()));
            return;
        }
        if (inFlight >= MAX_FORWARDED) {
            String detail = "too many lists of strong keys are waiting for the home region; retry";
            onResult.accept(RequestFailure.of(RequestFailure.Reason.OVERLOADED, Outcome.NONE, detail));
            return;
        }
        OwnerLiveness liveness = new OwnerLiveness(view, ring);
        List<Integer> nodes = new ArrayList<>();
        for (Member member : ring.members().inRegion(ring.regions().home().id())) {
            if (liveness.isUp(member.index())) {
                nodes.add(shard.ports.randomness().nextInt(nodes.size() + 1), member.index());
            }
        }
        nodes.sort(Comparator.comparing(node -> !view.peer(node).reachable()));
        Consumer<ListResult> onEnd = result -> {
            inFlight--;
            onResult.accept(result);
        };
        inFlight++;
        new Forward(ring, request, nodes.stream().limit(MAX_ATTEMPTS).iterator(), onEnd).tryNextNode();
    }

    private static RequestFailure failure(Ring ring, String detail, List<RequestFailure.FailedNode> failed) {
        return new RequestFailure(
                RequestFailure.Reason.NO_MAJORITY,
                0,
                0,
                failed,
                Outcome.NONE,
                detail,
                null,
                null,
                RETRY_MILLIS,
                ring.epoch());
    }

    /** One page, tried at one node after the other. */
    private final class Forward implements Shard.ReplyCallback {
        private final Ring ring;
        private final ListRequest request;
        private final Iterator<Integer> nodes;
        private final Consumer<ListResult> onResult;
        private final long deadlineNanos;
        private final List<RequestFailure.FailedNode> failed = new ArrayList<>();
        private int node;

        Forward(Ring ring, ListRequest request, Iterator<Integer> nodes, Consumer<ListResult> onResult) {
            this.ring = ring;
            this.request = request;
            this.nodes = nodes;
            this.onResult = onResult;
            this.deadlineNanos = shard.nowNanos() + request.budgetMillis() * 1_000_000L;
        }

        void tryNextNode() {
            long remainingMillis = (deadlineNanos - shard.nowNanos()) / 1_000_000;
            if (!nodes.hasNext() || remainingMillis <= 0) {
                onResult.accept(failure(ring, unreachableMessage(ring), failed));
                return;
            }
            node = nodes.next();
            long budgetMillis = nodes.hasNext() ? remainingMillis * 2 / 3 : remainingMillis;
            shard.send(ring, node, new ListAtHome(ListCodec.encode(request)), budgetMillis, this);
        }

        @Override
        public void onReply(Reply reply) {
            ListResult result;
            try {
                byte[] body = reply instanceof ForwardReply forwardReply ? forwardReply.body() : new byte[0];
                result = ListCodec.decodeResult(body, request.selection().bucket());
            } catch (MalformedRecordException e) {
                skipNode("sent an invalid page");
                return;
            }
            if (result instanceof RequestFailure failure && failure.reason() == RequestFailure.Reason.DRAINING) {
                skipNode("draining");
            } else {
                onResult.accept(result);
            }
        }

        @Override
        public void onFailure(PeerFailure failure) {
            skipNode(failure.reason());
        }

        private void skipNode(String reason) {
            failed.add(
                    new RequestFailure.FailedNode(shard.ports.views().current().name(node), reason));
            tryNextNode();
        }
    }
}
