package io.gramme.node.replication.purge;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.EpochGuard;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckReply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemStates;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeNotice;
import io.gramme.node.cluster.transport.PurgeMessage.PurgePrepare;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessReport;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessRequest;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends purge messages to ring members, including this node, and serves them if both sides agree on the partition's
 * owners. Confined to the shard's event loop.
 */
public final class PurgePeers {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final Transport transport;
    private final ClusterViews views;
    private final EpochGuard guard;
    private @Nullable PurgeReplica replica;
    private @Nullable Witness witness;

    /** Reports the state of this node's copy of a partition to a restored node. */
    @FunctionalInterface
    public interface Witness {
        /** @param region the id of the restored node's region */
        WitnessReport report(WitnessRequest request, int region, long horizon);
    }

    public PurgePeers(Transport transport, ClusterViews views) {
        this.transport = transport;
        this.views = views;
        this.guard = new EpochGuard(views, Refusal.Reason.MALFORMED, Refusal.Reason.NOT_READY);
    }

    /** Starts handling requests. Peers receive "not ready" until {@link #serve} is called. */
    public void listen() {
        listenForChecks();
        transport.handle(WitnessRequest.class, this::onWitnessRequest);
        transport.handle(PurgePrepare.class, (message, responder) -> {
            PurgeReplica readyReplica = admit(message.partition(), message.epoch(), true, responder);
            if (readyReplica != null) {
                responder.reply(new PurgeItemStates(readyReplica.evaluate(message.items())));
            }
        });
        transport.handle(PurgeApply.class, (message, responder) -> {
            PurgeReplica readyReplica = admit(message.partition(), message.epoch(), true, responder);
            if (readyReplica != null) {
                readyReplica.apply(message.items(), states -> responder.reply(new PurgeItemStates(states)));
            }
        });
        transport.handle(PurgeNotice.class, (message, responder) -> {
            PurgeReplica readyReplica = admit(message.partition(), message.epoch(), false, responder);
            if (readyReplica != null) {
                responder.reply(new PurgeItemStates(readyReplica.onNotice(message.keys())));
            }
        });
        transport.handle(LeftoversRequest.class, (message, responder) -> {
            PurgeReplica readyReplica = admit(message.partition(), message.epoch(), false, responder);
            if (readyReplica != null) {
                responder.reply(readyReplica.report(message.partition(), isOwner(message.partition())));
            }
        });
    }

    private void listenForChecks() {
        transport.handle(PurgeCheckRequest.class, (message, responder) -> {
            if (!views.current().isRestoreRuledOut()) {
                // Just after startup, this node cannot distinguish a purged record from one that its own disk has lost.
                responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
                return;
            }
            PurgeReplica readyReplica = admit(message.partition(), message.epoch(), false, responder);
            if (readyReplica != null) {
                responder.reply(new PurgeCheckReply(readyReplica.checkPurged(message.partition(), message.items())));
            }
        });
    }

    /** Sets the source of the reports for restored nodes. Call before use. */
    public void setWitness(Witness source) {
        witness = source;
    }

    private void onWitnessRequest(WitnessRequest request, Responder responder) {
        PurgeReplica readyReplica = admit(request.partition(), request.epoch(), false, responder);
        if (readyReplica == null) {
            return;
        }
        ClusterView view = views.current();
        Ring ring = view.ring();
        Member sender =
                ring == null ? null : ring.members().byId(responder.from()).orElse(null);
        if (witness == null || sender == null || !view.isRestoreRuledOut() || !isOwner(request.partition())) {
            responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
        } else {
            responder.reply(witness.report(request, sender.region(), readyReplica.horizon(request.partition())));
        }
    }

    /** Starts serving, once this node is a ring member and its store is open. */
    void serve(PurgeReplica readyReplica) {
        replica = readyReplica;
    }

    private boolean isOwner(int partition) {
        ClusterView view = views.current();
        Ring ring = view.ring();
        return ring != null && ring.isOwner(partition, view.selfIndex());
    }

    /** Returns the replica that serves a request, or {@code null} if the request was rejected. */
    private @Nullable PurgeReplica admit(int partition, Epoch epoch, boolean ownersOnly, Responder responder) {
        Predicate<Ring> ownership =
                ring -> !ownersOnly || (PurgeScope.hasStableOwners(ring, partition) && isOwner(partition));
        return guard.admit(replica, partition, epoch, responder, ownership);
    }

    /**
     * Sends a request to a ring member, or executes it locally.
     *
     * @param onReply called once, within this call for a local request; receives {@code null} if there was no response
     */
    public void send(Ring ring, int node, Request request, Consumer<@Nullable Reply> onReply) {
        Member member = ring.member(node);
        PurgeReplica local = replica;
        if (member == null || local == null) {
            onReply.accept(null);
        } else if (node == views.current().selfIndex()) {
            serveLocally(local, request, onReply);
        } else {
            transport.request(member.id(), request, TIMEOUT_MILLIS, outcome -> {
                if (outcome instanceof Failure.Refused refused
                        && refused.refusal() instanceof Refusal.StaleRing stale) {
                    views.requestRing(stale.epoch(), member.id());
                }
                onReply.accept(outcome instanceof Reply reply ? reply : null);
            });
        }
    }

    /** Executes a {@link LeftoversRequest} or a {@link PurgeCheckRequest} locally, if the store is open. */
    public @Nullable Reply queryLocally(Request request) {
        PurgeReplica local = replica;
        if (local != null && request instanceof LeftoversRequest leftovers) {
            return local.report(leftovers.partition(), isOwner(leftovers.partition()));
        }
        return local != null && request instanceof PurgeCheckRequest check
                ? new PurgeCheckReply(local.checkPurged(check.partition(), check.items()))
                : null;
    }

    private void serveLocally(PurgeReplica local, Request request, Consumer<@Nullable Reply> onReply) {
        if (request instanceof PurgePrepare prepare) {
            onReply.accept(new PurgeItemStates(local.evaluate(prepare.items())));
        } else if (request instanceof PurgeApply apply) {
            local.apply(apply.items(), states -> onReply.accept(new PurgeItemStates(states)));
        } else {
            onReply.accept(queryLocally(request));
        }
    }
}
