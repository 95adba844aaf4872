package io.gramme.node.replication.region;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.EpochGuard;
import io.gramme.node.cluster.transport.AntiEntropyMessage.AntiEntropyRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.CompareRoot;
import io.gramme.node.cluster.transport.AntiEntropyMessage.Keyed;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeafKeysRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeavesRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.TreeNodes;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.RoundMessage.RoundCompare;
import io.gramme.node.cluster.transport.RoundMessage.RoundEnd;
import io.gramme.node.cluster.transport.RoundMessage.RoundOffer;
import io.gramme.node.cluster.transport.RoundMessage.RoundRecords;
import io.gramme.node.cluster.transport.RoundMessage.RoundRequest;
import io.gramme.node.cluster.transport.TransferMessage.Wanted;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.repair.PartitionContents;
import io.gramme.node.replication.repair.PartitionContents.Interrupted;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordOutline;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.ring.Member;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's side of push rounds. It serves only the partition's owners in other regions, and only with a copy that
 * has been checked after any restore. Confined to the shard's event loop.
 */
final class RoundService {

    private final RegionPorts ports;
    private final ShardParts parts;
    private final RoundLeases leases = new RoundLeases();
    private final EpochGuard guard;
    private final IncomingRecords incoming;
    private final Confirmations confirmations;
    private @Nullable OpenRecords store;

    /** Registers the handlers, which reject all requests until {@link #open} is called. */
    RoundService(RegionPorts ports, ShardParts parts) {
        this.ports = ports;
        this.parts = parts;
        this.guard = new EpochGuard(ports.views(), Reason.MALFORMED, Reason.BUSY);
        this.incoming = new IncomingRecords(ports, parts.coordinator().gateway());
        this.confirmations = new Confirmations(ports, parts.exchanges());
        ports.transport().handle(RoundCompare.class, this::onRequest);
        ports.transport().handle(RoundOffer.class, this::onRequest);
        ports.transport().handle(RoundRecords.class, this::onRequest);
        ports.transport().handle(RoundEnd.class, this::onRequest);
    }

    /** Sets the store. Running rounds end, because a new identity means that the disk may have lost their records. */
    void open(OpenRecords opened) {
        store = opened;
        leases.clear();
    }

    void stop() {
        store = null;
        incoming.stop();
        confirmations.stop();
    }

    private void onRequest(RoundRequest request, Responder responder) {
        Ring ring = ports.views().current().ring();
        if (ring == null || store == null) {
            responder.refuse(new NotServed(Reason.NOT_READY));
            return;
        }
        if (!isWithinPartition(ring, request)) {
            responder.refuse(new NotServed(Reason.MALFORMED));
            return;
        }
        int partition = request.partition();
        int from = ring.members().byId(responder.from()).map(Member::index).orElse(ClusterView.NOT_JOINED);
        Predicate<Ring> ownership = known -> from != ClusterView.NOT_JOINED
                && known.isOwnerAnywhere(partition, from)
                && known.isOwner(partition, ports.views().current().selfIndex());
        OpenRecords open = guard.admit(store, partition, request.epoch(), responder, ownership);
        if (open == null) {
            return;
        }
        if (!parts.isChecked(partition)) {
            responder.refuse(new NotServed(Reason.NOT_READY));
        } else if (request instanceof RoundCompare compare && compare.request() instanceof CompareRoot root) {
            onRoot(open, root, from, responder);
        } else if (!leases.renew(partition, from, ports.nowMillis())) {
            responder.refuse(new NotServed(Reason.BUSY));
        } else if (request instanceof RoundCompare compare) {
            onCompare(open.contents(), compare.request(), responder);
        } else if (request instanceof RoundOffer offer) {
            onOffer(open, offer, responder);
        } else if (request instanceof RoundRecords batch) {
            // A fill adds data, so it stops at the disk watermark like a move.
            boolean fills = ring.region().state() == RegionState.FILLING;
            incoming.add(batch.records(), fills ? WriteKind.TRANSFER : WriteKind.ANTI_ENTROPY, responder);
        } else {
            confirm(open, partition, from, responder);
        }
    }

    /** A key of another partition may belong to another shard. */
    private static boolean isWithinPartition(Ring ring, RoundRequest request) {
        List<Keyed> items = request instanceof RoundOffer offer
                ? offer.outlines()
                : request instanceof RoundRecords batch ? batch.records() : List.of();
        return items.stream().allMatch(each -> ring.partition(each.key()) == request.partition());
    }

    private void onRoot(OpenRecords open, CompareRoot root, int from, Responder responder) {
        int partition = root.partition();
        if (Arrays.equals(open.contents().root(partition).encode(), root.root())) {
            confirm(open, partition, from, responder);
        } else if (leases.acquire(partition, from, ports.nowMillis())) {
            responder.reply(new TreeNodes(open.contents().branches(partition).encode()));
        } else {
            responder.refuse(new NotServed(Reason.BUSY));
        }
    }

    private static void onCompare(PartitionContents contents, AntiEntropyRequest request, Responder responder) {
        try {
            if (request instanceof LeavesRequest leaves && contents.hasLeaves(leaves.leaves())) {
                responder.reply(new TreeNodes(
                        contents.leaves(leaves.partition(), leaves.leaves()).encode()));
            } else if (request instanceof LeafKeysRequest keys && contents.hasLeaves(keys.leaves())) {
                responder.reply(contents.keys(keys.partition(), keys.leaves(), keys.resumes(), keys.after()));
            } else {
                responder.refuse(new NotServed(Reason.MALFORMED));
            }
        } catch (Interrupted damaged) {
            responder.refuse(new NotServed(Reason.NOT_READY));
        }
    }

    private void onOffer(OpenRecords open, RoundOffer offer, Responder responder) {
        List<Keyed> outlines = offer.outlines();
        List<Integer> wanted = new ArrayList<>();
        Consumer<Integer> check = position -> {
            if (!holdsNewer(open.records(), outlines.get(position))) {
                wanted.add(position);
            }
        };
        new Slices(ports.timers(), open.contents().prefetcher(), () -> store == null)
                .each(
                        IntStream.range(0, outlines.size()).boxed().toList(),
                        position -> outlines.get(position).key(),
                        check,
                        () -> responder.reply(new Wanted(wanted)));
    }

    private static boolean holdsNewer(RecordStore records, Keyed outline) {
        try {
            return records.lookup(Space.LIVE, outline.key()) instanceof RecordStore.Held held
                    && RecordOutline.decode(outline.record())
                            .isOlderThan(held.stored().record());
        } catch (MalformedRecordException malformed) {
            return false;
        }
    }

    private void confirm(OpenRecords open, int partition, int from, Responder responder) {
        leases.release(partition, from);
        open.records().storage().force(() -> confirmations.add(partition, responder));
    }
}
