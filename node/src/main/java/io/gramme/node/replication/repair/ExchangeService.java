package io.gramme.node.replication.repair;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.cluster.membership.EpochGuard;
import io.gramme.node.cluster.transport.AntiEntropyMessage.AntiEntropyRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.CompareRoot;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeafKeysRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeavesRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordsRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.TreeNodes;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.repair.PartitionContents.Interrupted;
import io.gramme.node.store.tree.Sums;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The responding side of an exchange. It rejects peers that do not own the partition or use a different version of its
 * replica sets, and lets only one peer at a time repair a partition. It keeps no other state between requests. Confined
 * to the shard's event loop.
 */
final class ExchangeService {
    private final ExchangePorts ports;
    private final OwnRounds localRounds;
    private final ActivePeerExchanges rounds = new ActivePeerExchanges();
    private final EpochGuard guard;
    private IntPredicate mayCompare = partition -> true;
    private @Nullable PartitionContents contents;

    /** Coordinates the exchanges that peers start with those that this node starts. */
    interface OwnRounds {
        /** Called when a peer starts to compare a partition. */
        void onRoundOf(int partition, int peer);

        /** Whether this node is exchanging differences in the partition with a different peer. */
        boolean differsFromAnother(int partition, int peer);
    }

    private interface Answer {
        Reply reply(PartitionContents contents) throws Interrupted;
    }

    ExchangeService(ExchangePorts ports, OwnRounds localRounds) {
        this.ports = ports;
        this.guard = new EpochGuard(
                ports.views(),
                Refusal.Reason.MALFORMED,
                Refusal.Reason.NOT_READY,
                partition -> mayCompare.test(partition));
        this.localRounds = localRounds;
    }

    /** Registers the handlers, which reject all requests until {@link #open} is called. */
    void listen() {
        ports.transport().handle(CompareRoot.class, this::onCompare);
        ports.transport().handle(LeavesRequest.class, this::onLeaves);
        ports.transport().handle(LeafKeysRequest.class, this::onKeys);
        ports.transport().handle(RecordsRequest.class, this::onRecords);
    }

    void mayCompare(IntPredicate partitions) {
        mayCompare = partitions;
    }

    void open(PartitionContents now) {
        contents = now;
    }

    /** Whether a peer is exchanging differences in the partition, or did so very recently. */
    boolean isServing(int partition) {
        return rounds.isActive(partition, now());
    }

    private long now() {
        return ports.clock().monotonicNanos();
    }

    private void onCompare(CompareRoot request, Responder responder) {
        int partition = request.partition();
        PartitionContents held = admit(request, responder);
        Member from = memberOf(responder);
        if (held == null || from == null) {
            return;
        }
        Sums root = held.root(partition);
        if (Arrays.equals(root.encode(), request.root())) {
            localRounds.onRoundOf(partition, from.index());
            rounds.equal(partition, from.index());
            send(TreeNodes.ofEqualRoots(), responder);
        } else if (rounds.isOther(partition, from.index(), now())
                || localRounds.differsFromAnother(partition, from.index())) {
            responder.refuse(new NotServed(Refusal.Reason.BUSY));
        } else {
            localRounds.onRoundOf(partition, from.index());
            rounds.differs(partition, from.index(), now());
            send(new TreeNodes(held.branches(partition).encode()), responder);
        }
    }

    private void onLeaves(LeavesRequest request, Responder responder) {
        if (contents != null && !contents.hasLeaves(request.leaves())) {
            responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
            return;
        }
        respond(
                request,
                responder,
                held -> new TreeNodes(
                        held.leaves(request.partition(), request.leaves()).encode()));
    }

    private void onKeys(LeafKeysRequest request, Responder responder) {
        if (contents != null && !contents.hasLeaves(request.leaves())) {
            responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
            return;
        }
        respond(
                request,
                responder,
                held -> held.keys(request.partition(), request.leaves(), request.resumes(), request.after()));
    }

    private void onRecords(RecordsRequest request, Responder responder) {
        PartitionContents now = admit(request, responder);
        if (now != null) {
            now.prefetcher()
                    .whenAllCached(
                            () -> now.keysAhead(request.partition(), request.keyHashes()),
                            () -> respond(
                                    request,
                                    responder,
                                    held -> held.records(request.partition(), request.keyHashes())));
        }
    }

    private void respond(AntiEntropyRequest request, Responder responder, Answer respond) {
        PartitionContents held = admit(request, responder);
        Member from = memberOf(responder);
        if (held == null || from == null) {
            return;
        }
        rounds.onRequest(request.partition(), from.index(), now());
        try {
            send(respond.reply(held), responder);
        } catch (Interrupted damaged) {
            responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
        }
    }

    /** Returns the data to serve a request from, or {@code null} if the request was rejected. */
    private @Nullable PartitionContents admit(AntiEntropyRequest request, Responder responder) {
        int partition = request.partition();
        Member from = memberOf(responder);
        Predicate<Ring> ownership = ring -> from != null
                && ring.isOwnerOrTarget(partition, from.index())
                && ring.isOwnerOrTarget(partition, ports.views().current().selfIndex());
        return guard.admit(contents, partition, request.epoch(), responder, ownership);
    }

    /** Sends a reply. Records wait for the background budget; hashes and key lists are small and do not. */
    private void send(Reply reply, Responder responder) {
        long bytes = WireSize.of(reply);
        if (!(reply instanceof RecordList)) {
            ports.background().took(Task.REPAIR, bytes);
            ports.metrics().sent(bytes);
            responder.reply(reply);
            return;
        }
        boolean queued = ports.background().request(Task.REPAIR, bytes, () -> {
            ports.metrics().sent(bytes);
            responder.reply(reply);
        });
        if (!queued) {
            responder.refuse(new NotServed(Refusal.Reason.OVERLOADED));
        }
    }

    private @Nullable Member memberOf(Responder responder) {
        Ring ring = ports.views().current().ring();
        return ring == null ? null : ring.members().byId(responder.from()).orElse(null);
    }
}
