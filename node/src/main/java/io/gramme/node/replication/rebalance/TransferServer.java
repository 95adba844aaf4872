package io.gramme.node.replication.rebalance;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.EpochGuard;
import io.gramme.node.cluster.transport.PurgeHorizonReply;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.TransferMessage;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.cluster.transport.TransferMessage.OfferReply;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.PageEntry;
import io.gramme.node.cluster.transport.TransferMessage.PageKind;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.replication.rebalance.PartitionOwnership.State;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.KeyPage;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.HeaderFound;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Epoch;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An owner's side of a move: serves its data to new owners, and requests the missing records that a former owner
 * offers. It responds only if its ring is at least as new as the requester's, so that the guarantees of that ring
 * version hold. Confined to the shard's event loop.
 *
 * <p>Pages of records also wait for this node's background budget. A new owner has no clients yet and would otherwise
 * copy at full disk speed, at the expense of the owners' clients.
 */
final class TransferServer {
    private static final byte[] EMPTY_PAYLOAD = {};
    private static final long SMALL_RECORD_BYTES = 512;

    private final ShardRebalancePorts ports;
    private final PartitionOwnerships ownerships;
    private final Supplier<@Nullable TransferStore> store;
    private final EpochGuard guard;

    /** @param store supplies the current store, or {@code null} if none is open */
    TransferServer(ShardRebalancePorts ports, PartitionOwnerships ownerships, Supplier<@Nullable TransferStore> store) {
        this.ports = ports;
        this.ownerships = ownerships;
        this.store = store;
        this.guard = new EpochGuard(ports.views(), Reason.NOT_READY, Reason.NOT_READY);
    }

    void listen() {
        ports.transport().handle(TreeSumsRequest.class, this::onTreeSumsRequest);
        ports.transport().handle(TransferPageRequest.class, this::onPageRequest);
        ports.transport().handle(Offer.class, this::onOffer);
    }

    /** Returns the store to serve a request from, or {@code null} if the request was rejected. */
    private @Nullable TransferStore admit(int partition, Epoch epoch, Responder responder) {
        TransferStore openStore = guard.admit(store.get(), partition, epoch, responder, ring -> true);
        if (openStore != null
                && (ownerships.of(partition).state() != State.OWNER
                        || !openStore.trust().allows(partition, ReplicaUse.SEND_RECORDS))) {
            responder.refuse(new NotServed(Reason.NOT_READY));
            return null;
        }
        return openStore;
    }

    private void onTreeSumsRequest(TreeSumsRequest request, Responder responder) {
        TransferStore openStore = admit(request.partition(), request.epoch(), responder);
        if (openStore == null) {
            return;
        }
        PartitionTree tree = openStore.trees().tree(request.partition());
        byte[] sums = EMPTY_PAYLOAD;
        if (request.isForPurgeHorizon()) {
            sums = PurgeHorizonReply.encode(
                    openStore.horizons().of(request.partition()),
                    openStore.canVote().test(request.partition()));
        } else if (tree != null && request.branch() < tree.fanOut()) {
            sums = (request.branch() == TreeSumsRequest.ALL_BRANCHES ? tree.branches() : tree.leaves(request.branch()))
                    .encode();
        }
        responder.reply(new TreeSums(ports.bootCounter(), ownerships.missedWriteCount(request.partition()), sums));
    }

    private void onPageRequest(TransferPageRequest request, Responder responder) {
        TransferStore openStore = admit(request.partition(), request.epoch(), responder);
        if (openStore == null) {
            return;
        }
        if (request.kind() != PageKind.RECORDS) {
            sendPage(request, responder, bytes -> {});
            return;
        }
        TransferPageRequest capped = new TransferPageRequest(
                request.partition(),
                request.epoch(),
                request.kind(),
                request.leaf(),
                request.after(),
                Math.min(
                        openStore.records().storage().scaled(request.maxBytes()),
                        isRemote(responder)
                                ? RemoteRefill.MAX_PAGE_BYTES
                                : ports.pacing().stepBytes()));
        long estimatedBytes = estimatePageBytes(openStore, capped);
        boolean queued = ports.pacing()
                .request(
                        estimatedBytes,
                        () -> sendPage(capped, responder, bytes -> {
                            if (bytes > estimatedBytes) {
                                ports.pacing().request(bytes - estimatedBytes, () -> {});
                            }
                        }));
        if (!queued) {
            responder.refuse(new NotServed(Reason.NOT_READY));
        }
    }

    private boolean isRemote(Responder responder) {
        Ring ring = Invariants.checkNotNull(ports.views().current().ring(), "admitted");
        return ring.members().byId(responder.from()).stream().anyMatch(member -> !ring.isLocal(member.index()));
    }

    /** Estimates the size of a page of records: a full page, unless the partition is smaller. */
    private static long estimatePageBytes(TransferStore openStore, TransferPageRequest request) {
        PartitionTree tree = openStore.trees().tree(request.partition());
        return tree == null
                ? request.maxBytes()
                : Math.min(request.maxBytes(), SMALL_RECORD_BYTES * (1 + tree.keyCount()));
    }

    /** Responds with a page, and then passes on the size of its records. */
    private void sendPage(TransferPageRequest request, Responder responder, LongConsumer onSent) {
        TransferStore openStore = admit(request.partition(), request.epoch(), responder);
        if (openStore == null) {
            return;
        }
        Partitions partitions = Invariants.checkNotNull(ports.views().current().ring(), "admitted")
                .shape()
                .partitions();
        Storage storage = openStore.records().storage();
        storage.prefetcher().read(() -> readPage(storage, partitions, request), page -> {
            // The ring may have changed during a wait for the disk.
            if (admit(request.partition(), request.epoch(), responder) == null) {
                return;
            }
            if (page == null) {
                responder.refuse(new NotServed(Reason.NOT_READY));
            } else {
                responder.reply(page);
                onSent.accept(page.entries().stream()
                        .mapToLong(item -> item.record().length)
                        .sum());
            }
        });
    }

    /** Reads a page. Returns {@code null} if a disk error interrupts the scan. */
    private static @Nullable Page readPage(Storage storage, Partitions partitions, TransferPageRequest request) {
        KeySpace space = request.kind() == PageKind.LEDGER ? KeySpace.LEDGER : KeySpace.LIVE;
        if (request.kind() != PageKind.DIGESTS) {
            storage.prefetcher()
                    .readAhead(
                            space,
                            Part.RECORD,
                            () -> KeyPage.read(
                                            storage.scan(space, request.partition(), request.after()),
                                            TransferMessage.MAX_ENTRIES,
                                            request.maxBytes())
                                    .keys());
        }
        List<PageEntry> items = new ArrayList<>();
        long bytes = 0;
        boolean oneLeaf = request.leaf() != TransferPageRequest.ALL_LEAVES;
        try (Cursor cursor = oneLeaf && request.after() == null
                ? storage.scanLeaf(request.partition(), request.leaf())
                : storage.scan(space, request.partition(), request.after())) {
            while (cursor.next()) {
                if (oneLeaf && partitions.leaf(cursor.key().hash()) != request.leaf()) {
                    return new Page(items, true);
                }
                long nextBytes = request.kind() == PageKind.DIGESTS ? 0 : cursor.payloadBytes();
                boolean isFull = bytes >= request.maxBytes()
                        || bytes + nextBytes > storage.batchBytes(WireLimits.MAX_BODY_BYTES);
                if (items.size() >= TransferMessage.MAX_ENTRIES || (!items.isEmpty() && isFull)) {
                    return new Page(items, false);
                }
                PageEntry item = request.kind() == PageKind.RECORDS
                        ? storage.guard()
                                .attemptOrNull(Work.TRANSFER, cursor.key(), () -> readItem(cursor, request.kind()))
                        : readItem(cursor, request.kind());
                if (item != null) {
                    items.add(item);
                    bytes += item.record().length + cursor.key().nameField().length;
                }
            }
            return cursor.readFailure() == null ? new Page(items, true) : null;
        }
    }

    /** Skips an unreadable record, so that it blocks no other owner; the Merkle tree comparison finds it again. */
    private static @Nullable PageEntry readItem(Cursor cursor, PageKind kind) {
        long hash = cursor.header().versionHash();
        if (kind == PageKind.DIGESTS) {
            return new PageEntry(cursor.key(), hash, EMPTY_PAYLOAD);
        }
        if (!(cursor.read() instanceof Storage.Found found)) {
            return null;
        }
        byte[] payload = found.entry().payload();
        try {
            byte[] bytes = kind == PageKind.LEDGER
                    ? payload
                    : RecordCodec.wireFormOf(payload).toByteArray();
            return new PageEntry(cursor.key(), found.entry().header().versionHash(), bytes);
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    /** Requests every offered record whose version hash differs from the local one. */
    private void onOffer(Offer offer, Responder responder) {
        TransferStore openStore = admit(offer.partition(), offer.epoch(), responder);
        if (openStore == null) {
            return;
        }
        Storage storage = openStore.records().storage();
        List<PageEntry> items = offer.entries();
        List<Integer> missing = new ArrayList<>();
        Consumer<Integer> check = position -> {
            PageEntry item = items.get(position);
            boolean same = storage.header(KeySpace.LIVE, item.key()) instanceof HeaderFound found
                    && found.header().versionHash() == item.versionHash();
            if (!same) {
                missing.add(position);
            }
        };
        List<Integer> positions = IntStream.range(0, items.size()).boxed().toList();
        storage.prefetcher().forEach(positions, position -> items.get(position).key(), Part.HEADER, check, () -> {
            if (admit(offer.partition(), offer.epoch(), responder) != null) {
                // The former owner may now delete its copy, so the records that were found here must be durable.
                storage.force(() -> responder.reply(new OfferReply(missing)));
            }
        });
    }
}
