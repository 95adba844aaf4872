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
import io.gramme.node.store.tree.MerkleSums;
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
    private final LocalExchanges localExchanges;
    private final ActivePeerExchanges peerExchanges = new ActivePeerExchanges();
    private final EpochGuard guard;
    private IntPredicate mayCompare = partition -> false;
    private @Nullable PartitionContents contents;

    /** Coordinates the exchanges that peers start with those that this node starts. */
    interface LocalExchanges {
        /** Called when a peer starts to compare a partition. */
        void onPeerExchange(int partition, int peer);

        /** Whether this node is exchanging differences in the partition with a different peer. */
        boolean differsFromAnother(int partition, int peer);
    }

    private interface ReplyBuilder {
        Reply reply(PartitionContents contents) throws Interrupted;
    }

    ExchangeService(ExchangePorts ports, LocalExchanges localExchanges) {
        this.ports = ports;
        this.guard = new EpochGuard(
                ports.views(),
                Refusal.Reason.MALFORMED,
                Refusal.Reason.NOT_READY,
                partition -> mayCompare.test(partition));
        this.localExchanges = localExchanges;
    }

    /** Registers the handlers, which reject all requests until {@link #open} is called. */
    void listen() {
        ports.transport().handle(CompareRoot.class, this::onCompare);
        ports.transport().handle(LeavesRequest.class, this::onLeaves);
        ports.transport().handle(LeafKeysRequest.class, this::onKeys);
        ports.transport().handle(RecordsRequest.class, this::onRecords);
    }

    void setPartitionFilter(IntPredicate partitions) {
        mayCompare = partitions;
    }

    void open(PartitionContents newContents) {
        contents = newContents;
    }

    /** Whether a peer is exchanging differences in the partition, or did so very recently. */
    boolean isServing(int partition) {
        return peerExchanges.isActive(partition, nowNanos());
    }

    private long nowNanos() {
        return ports.clock().monotonicNanos();
    }

    private void onCompare(CompareRoot request, Responder responder) {
        int partition = request.partition();
        PartitionContents admitted = admit(request, responder);
        Member sender = memberOf(responder);
        if (admitted == null || sender == null) {
            return;
        }
        MerkleSums root = admitted.root(partition);
        if (Arrays.equals(root.encode(), request.root())) {
            localExchanges.onPeerExchange(partition, sender.index());
            peerExchanges.onTreesEqual(partition, sender.index());
            send(TreeNodes.ofEqualRoots(), responder);
        } else if (peerExchanges.isActiveWithOtherPeer(partition, sender.index(), nowNanos())
                || localExchanges.differsFromAnother(partition, sender.index())) {
            responder.refuse(new NotServed(Refusal.Reason.BUSY));
        } else {
            localExchanges.onPeerExchange(partition, sender.index());
            peerExchanges.onTreesDiffer(partition, sender.index(), nowNanos());
            send(new TreeNodes(admitted.branches(partition).encode()), responder);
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
                admitted -> new TreeNodes(
                        admitted.leaves(request.partition(), request.leaves()).encode()));
    }

    private void onKeys(LeafKeysRequest request, Responder responder) {
        if (contents != null && !contents.hasLeaves(request.leaves())) {
            responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
            return;
        }
        respond(
                request,
                responder,
                admitted ->
                        admitted.keys(request.partition(), request.leaves(), request.resume(), request.afterHash()));
    }

    private void onRecords(RecordsRequest request, Responder responder) {
        respond(request, responder, admitted -> admitted.records(request.partition(), request.keyHashes()));
    }

    private void respond(AntiEntropyRequest request, Responder responder, ReplyBuilder respond) {
        PartitionContents admitted = admit(request, responder);
        Member sender = memberOf(responder);
        if (admitted == null || sender == null) {
            return;
        }
        peerExchanges.onRequest(request.partition(), sender.index(), nowNanos());
        admitted.read(
                () -> respond.reply(admitted),
                reply -> {
                    // The ring may have changed during a wait for the disk.
                    if (admit(request, responder) != null) {
                        send(reply, responder);
                    }
                },
                interrupted -> responder.refuse(new NotServed(Refusal.Reason.NOT_READY)));
    }

    /** Returns the data to serve a request from, or {@code null} if the request was rejected. */
    private @Nullable PartitionContents admit(AntiEntropyRequest request, Responder responder) {
        int partition = request.partition();
        Member sender = memberOf(responder);
        Predicate<Ring> ownership = ring -> sender != null
                && ring.isOwnerOrTarget(partition, sender.index())
                && ring.isOwnerOrTarget(partition, ports.views().current().selfIndex());
        return guard.admit(contents, partition, request.epoch(), responder, ownership);
    }

    /** Sends a reply. Records wait for the background budget; hashes and key lists are small and do not. */
    private void send(Reply reply, Responder responder) {
        long bytes = WireSize.of(reply);
        if (!(reply instanceof RecordList)) {
            ports.background().charge(Task.REPAIR, bytes);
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
