package io.gramme.node.replication.purge;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.EpochGuard;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckReply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckResult;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemState;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemStates;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeNotice;
import io.gramme.node.cluster.transport.PurgeMessage.PurgePrepare;
import io.gramme.node.cluster.transport.PurgeMessage.PurgedKey;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessReport;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessRequest;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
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
        transport.handle(
                PurgePrepare.class,
                (message, responder) ->
                        serve(message, admit(message.partition(), message.epoch(), true, responder), responder));
        transport.handle(
                PurgeApply.class,
                (message, responder) ->
                        serve(message, admit(message.partition(), message.epoch(), true, responder), responder));
        transport.handle(
                PurgeNotice.class,
                (message, responder) ->
                        serve(message, admit(message.partition(), message.epoch(), false, responder), responder));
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
            serve(message, admit(message.partition(), message.epoch(), false, responder), responder);
        });
    }

    private void serve(Request request, @Nullable PurgeReplica admitted, Responder responder) {
        if (admitted != null) {
            execute(admitted, request, reply -> {
                if (reply == null) {
                    responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
                } else {
                    responder.reply(reply);
                }
            });
        }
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
     * @param onReply called once, possibly within this call; receives {@code null} if there was no response
     */
    public void send(Ring ring, int node, Request request, Consumer<@Nullable Reply> onReply) {
        Member member = ring.member(node);
        PurgeReplica local = replica;
        if (member == null || local == null) {
            onReply.accept(null);
        } else if (node == views.current().selfIndex()) {
            execute(local, request, onReply);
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
    public void queryLocally(Request request, Consumer<@Nullable Reply> onReply) {
        if (replica == null) {
            onReply.accept(null);
        } else {
            execute(replica, request, onReply);
        }
    }

    private void execute(PurgeReplica local, Request request, Consumer<@Nullable Reply> onReply) {
        if (request instanceof PurgePrepare prepare) {
            new Items<PurgeItem, PurgeItemState>(
                            local, prepare.partition(), PurgeItem::key, PurgeItemStates::new, PurgeItemState.NOT_NOW)
                    .serve(prepare.items(), (item, done) -> done.accept(local.evaluate(item)), onReply);
        } else if (request instanceof PurgeApply apply) {
            new Items<PurgeItem, PurgeItemState>(
                            local, apply.partition(), PurgeItem::key, PurgeItemStates::new, PurgeItemState.NOT_NOW)
                    .serve(apply.items(), local::apply, onReply);
        } else if (request instanceof PurgeNotice notice) {
            new Items<PurgedKey, PurgeItemState>(
                            local, notice.partition(), PurgedKey::key, PurgeItemStates::new, PurgeItemState.NOT_NOW)
                    .serve(notice.keys(), (key, done) -> done.accept(local.onNotice(key)), onReply);
        } else if (request instanceof PurgeCheckRequest check) {
            new Items<PurgeCheckItem, PurgeCheckResult>(
                            local,
                            check.partition(),
                            PurgeCheckItem::key,
                            PurgeCheckReply::new,
                            PurgeCheckResult.NOT_NOW)
                    .serve(
                            check.items(),
                            (item, done) -> done.accept(local.checkPurged(check.partition(), item)),
                            onReply);
        } else if (request instanceof LeftoversRequest leftovers) {
            onReply.accept(local.report(leftovers.partition(), isOwner(leftovers.partition())));
        } else {
            onReply.accept(null);
        }
    }

    private long ownersChangedAt(int partition) {
        Ring ring = views.current().ring();
        return ring == null ? 0 : ring.changedAt(partition);
    }

    /**
     * Serves the items of one request, each once its key is cached. The request was admitted for one set of owners, so
     * it stops without a reply if they change meanwhile.
     */
    private final class Items<T, R> {
        private final PurgeReplica local;
        private final int partition;
        private final Function<T, Key> keyOf;
        private final Function<List<R>, Reply> toReply;
        private final R ifFailed;
        private final long admittedAt;
        private final Map<Integer, R> results = new TreeMap<>();
        private int started;
        private boolean allStarted;

        Items(PurgeReplica local, int partition, Function<T, Key> keyOf, Function<List<R>, Reply> toReply, R ifFailed) {
            this.ifFailed = ifFailed;
            this.local = local;
            this.partition = partition;
            this.keyOf = keyOf;
            this.toReply = toReply;
            this.admittedAt = ownersChangedAt(partition);
        }

        void serve(List<T> items, BiConsumer<T, Consumer<R>> action, Consumer<@Nullable Reply> onReply) {
            Runnable replyIfDone = () -> {
                if (allStarted && results.size() == started) {
                    onReply.accept(started == items.size() ? toReply.apply(List.copyOf(results.values())) : null);
                }
            };
            Consumer<T> start = item -> {
                if (ownersChangedAt(partition) == admittedAt) {
                    int position = started++;
                    Consumer<R> onResult = result -> {
                        if (results.putIfAbsent(position, result) == null) {
                            replyIfDone.run();
                        }
                    };
                    if (!local.guard().tryRun(Work.PURGE, keyOf.apply(item), () -> action.accept(item, onResult))) {
                        onResult.accept(ifFailed);
                    }
                }
            };
            local.prefetcher().forEach(items, keyOf, Part.RECORD, start, () -> {
                allStarted = true;
                replyIfDone.run();
            });
        }
    }
}
