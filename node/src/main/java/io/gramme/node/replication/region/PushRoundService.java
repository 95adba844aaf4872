package io.gramme.node.replication.region;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.EpochGuard;
import io.gramme.node.cluster.transport.AntiEntropyMessage.AntiEntropyRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.CompareRoot;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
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
import io.gramme.node.cluster.transport.TransferMessage.OfferReply;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.repair.PartitionContents;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordOutline;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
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
final class PushRoundService {

    private final RegionPorts ports;
    private final ShardServices services;
    private final RoundLeases leases = new RoundLeases();
    private final EpochGuard guard;
    private final IncomingRecords incoming;
    private final PushConfirmations confirmations;
    private @Nullable OpenRecords store;

    /** Registers the handlers, which reject all requests until {@link #open} is called. */
    PushRoundService(RegionPorts ports, ShardServices services) {
        this.ports = ports;
        this.services = services;
        this.guard = new EpochGuard(ports.views(), Reason.MALFORMED, Reason.BUSY);
        this.incoming = new IncomingRecords(ports, services.coordinator().gateway());
        this.confirmations = new PushConfirmations(ports, services.antiEntropy());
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
        int sender = ring.members().byId(responder.from()).map(Member::index).orElse(ClusterView.NOT_JOINED);
        Predicate<Ring> ownership = currentRing -> sender != ClusterView.NOT_JOINED
                && currentRing.isOwnerAnywhere(partition, sender)
                && currentRing.isOwner(partition, ports.views().current().selfIndex());
        OpenRecords openStore = guard.admit(store, partition, request.epoch(), responder, ownership);
        if (openStore == null) {
            return;
        }
        if (!services.isChecked(partition)) {
            responder.refuse(new NotServed(Reason.NOT_READY));
        } else if (request instanceof RoundCompare compare && compare.request() instanceof CompareRoot root) {
            onRoot(openStore, root, sender, responder);
        } else if (!leases.renew(partition, sender, ports.nowMillis())) {
            responder.refuse(new NotServed(Reason.BUSY));
        } else if (request instanceof RoundCompare compare) {
            onCompare(openStore.contents(), compare.request(), responder);
        } else if (request instanceof RoundOffer offer) {
            onOffer(openStore, offer, responder);
        } else if (request instanceof RoundRecords batch) {
            // A fill adds data, so it stops at the disk watermark like a move.
            boolean isFilling = ring.region().state() == RegionState.FILLING;
            incoming.add(batch.records(), isFilling ? WriteKind.TRANSFER : WriteKind.ANTI_ENTROPY, responder);
        } else {
            confirm(openStore, partition, sender, responder);
        }
    }

    /** A key of another partition may belong to another shard. */
    private static boolean isWithinPartition(Ring ring, RoundRequest request) {
        List<KeyedRecord> items = request instanceof RoundOffer offer
                ? offer.outlines()
                : request instanceof RoundRecords batch ? batch.records() : List.of();
        return items.stream().allMatch(item -> ring.partition(item.key()) == request.partition());
    }

    private void onRoot(OpenRecords openStore, CompareRoot root, int sender, Responder responder) {
        int partition = root.partition();
        if (Arrays.equals(openStore.contents().root(partition).encode(), root.root())) {
            confirm(openStore, partition, sender, responder);
        } else if (leases.acquire(partition, sender, ports.nowMillis())) {
            responder.reply(
                    new TreeNodes(openStore.contents().branches(partition).encode()));
        } else {
            responder.refuse(new NotServed(Reason.BUSY));
        }
    }

    private static void onCompare(PartitionContents contents, AntiEntropyRequest request, Responder responder) {
        if (request instanceof LeavesRequest leaves && contents.hasLeaves(leaves.leaves())) {
            responder.reply(new TreeNodes(
                    contents.leaves(leaves.partition(), leaves.leaves()).encode()));
        } else if (request instanceof LeafKeysRequest keys && contents.hasLeaves(keys.leaves())) {
            contents.read(
                    () -> contents.keys(keys.partition(), keys.leaves(), keys.resume(), keys.afterHash()),
                    responder::reply,
                    interrupted -> responder.refuse(new NotServed(Reason.NOT_READY)));
        } else {
            responder.refuse(new NotServed(Reason.MALFORMED));
        }
    }

    private void onOffer(OpenRecords openStore, RoundOffer offer, Responder responder) {
        List<KeyedRecord> outlines = offer.outlines();
        List<Integer> needed = new ArrayList<>();
        Consumer<Integer> check = position -> {
            if (!hasNewerVersion(openStore.records(), outlines.get(position))) {
                needed.add(position);
            }
        };
        openStore
                .contents()
                .prefetcher()
                .forEach(
                        IntStream.range(0, outlines.size()).boxed().toList(),
                        position -> outlines.get(position).key(),
                        Part.RECORD,
                        check,
                        () -> responder.reply(new OfferReply(needed)));
    }

    private static boolean hasNewerVersion(RecordStore records, KeyedRecord outline) {
        try {
            return records.lookup(KeySpace.LIVE, outline.key()) instanceof RecordStore.Present present
                    && RecordOutline.decode(outline.record())
                            .isOlderThan(present.stored().record());
        } catch (MalformedRecordException e) {
            return false;
        }
    }

    private void confirm(OpenRecords openStore, int partition, int sender, Responder responder) {
        leases.release(partition, sender);
        openStore.records().storage().force(() -> confirmations.add(partition, responder));
    }
}
