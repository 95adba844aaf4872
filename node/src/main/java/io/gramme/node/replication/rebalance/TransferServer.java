package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.EpochGuard;
import io.gramme.node.cluster.transport.PurgeHorizonReply;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.TransferMessage;
import io.gramme.node.cluster.transport.TransferMessage.Item;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.PageKind;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.cluster.transport.TransferMessage.Wanted;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.rebalance.PartitionRole.State;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.HeaderFound;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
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
    private static final byte[] NOTHING = {};
    private static final long SMALL_RECORD_BYTES = 512;

    private final ShardRebalancePorts ports;
    private final PartitionRoles roles;
    private final Supplier<@Nullable TransferStore> store;
    private final EpochGuard guard;

    /** @param store supplies the current store, or {@code null} if none is open */
    TransferServer(ShardRebalancePorts ports, PartitionRoles roles, Supplier<@Nullable TransferStore> store) {
        this.ports = ports;
        this.roles = roles;
        this.store = store;
        this.guard = new EpochGuard(ports.views(), Reason.NOT_READY, Reason.NOT_READY);
    }

    void listen() {
        ports.transport().handle(TreeSumsRequest.class, this::onSums);
        ports.transport().handle(TransferPageRequest.class, this::onPage);
        ports.transport().handle(Offer.class, this::onOffer);
    }

    /** Returns the store to serve a request from, or {@code null} if the request was rejected. */
    private @Nullable TransferStore admit(int partition, Epoch epoch, Responder responder) {
        TransferStore open = guard.admit(store.get(), partition, epoch, responder, ring -> true);
        if (open != null
                && (roles.of(partition).state() != State.OWNER
                        || !open.trust().allows(partition, ReplicaUse.SEND_RECORDS))) {
            responder.refuse(new NotServed(Reason.NOT_READY));
            return null;
        }
        return open;
    }

    private void onSums(TreeSumsRequest request, Responder responder) {
        TransferStore open = admit(request.partition(), request.epoch(), responder);
        if (open == null) {
            return;
        }
        PartitionTree tree = open.trees().tree(request.partition());
        byte[] sums = NOTHING;
        if (request.isForPurgeHorizon()) {
            sums = PurgeHorizonReply.encode(
                    open.horizons().of(request.partition()), open.votes().test(request.partition()));
        } else if (tree != null && request.branch() < tree.fanOut()) {
            sums = (request.branch() == TreeSumsRequest.BRANCHES ? tree.branches() : tree.leaves(request.branch()))
                    .encode();
        }
        responder.reply(new TreeSums(ports.boot(), roles.missed(request.partition()), sums));
    }

    private void onPage(TransferPageRequest request, Responder responder) {
        TransferStore open = admit(request.partition(), request.epoch(), responder);
        if (open == null) {
            return;
        }
        if (request.kind() != PageKind.RECORDS) {
            sendPage(open, request, responder);
            return;
        }
        TransferPageRequest step = new TransferPageRequest(
                request.partition(),
                request.epoch(),
                request.kind(),
                request.leaf(),
                request.after(),
                Math.min(
                        request.maxBytes(),
                        isRemote(responder)
                                ? RemoteRefill.MAX_PAGE_BYTES
                                : ports.pacing().stepBytes()));
        long estimate = bytesAhead(open, step);
        boolean queued = whenReady(estimate, step, () -> {
            // The ring may have changed meanwhile.
            TransferStore current = admit(request.partition(), request.epoch(), responder);
            if (current != null) {
                long unpaid = sendPage(current, step, responder) - estimate;
                if (unpaid > 0) {
                    ports.pacing().request(unpaid, () -> {});
                }
            }
        });
        if (!queued) {
            responder.refuse(new NotServed(Reason.NOT_READY));
        }
    }

    private boolean isRemote(Responder responder) {
        Ring ring = Invariants.present(ports.views().current().ring(), "admitted");
        return ring.members().byId(responder.from()).stream().anyMatch(member -> !ring.isLocal(member.index()));
    }

    /** Waits for the budget, and then for the records of the page to be in the page cache. */
    private boolean whenReady(long bytes, TransferPageRequest request, Runnable respond) {
        return ports.pacing().request(bytes, () -> {
            TransferStore open = store.get();
            if (open == null) {
                respond.run();
            } else {
                Storage storage = open.records().storage();
                storage.prefetcher().whenAllCached(() -> keysAhead(storage, request), respond);
            }
        });
    }

    private static List<Key> keysAhead(Storage storage, TransferPageRequest request) {
        List<Key> keys = new ArrayList<>();
        long bytes = 0;
        try (Cursor cursor = storage.scan(Space.LIVE, request.partition(), request.after())) {
            // The stored form is slightly larger than the one that is sent.
            while (keys.size() < TransferMessage.MAX_ITEMS && bytes < request.maxBytes() && cursor.next()) {
                keys.add(cursor.key());
                bytes += Math.max(0, cursor.payloadBytes() - RecordStore.MARKER_BYTES);
            }
        }
        return keys;
    }

    /** Estimates the size of a page of records: a full page, unless the partition is smaller. */
    private static long bytesAhead(TransferStore open, TransferPageRequest request) {
        PartitionTree tree = open.trees().tree(request.partition());
        return tree == null
                ? request.maxBytes()
                : Math.min(request.maxBytes(), SMALL_RECORD_BYTES * (1 + tree.count()));
    }

    /** Responds with a page and returns the size of its records. */
    private long sendPage(TransferStore open, TransferPageRequest request, Responder responder) {
        Partitions partitions = Invariants.present(ports.views().current().ring(), "admitted")
                .shape()
                .partitions();
        Page page = page(open.records().storage(), partitions, request);
        if (page == null) {
            responder.refuse(new NotServed(Reason.NOT_READY));
            return 0;
        }
        responder.reply(page);
        return page.items().stream().mapToLong(item -> item.record().length).sum();
    }

    /** Reads a page. Returns {@code null} if a disk error interrupts the scan. */
    private static @Nullable Page page(Storage storage, Partitions partitions, TransferPageRequest request) {
        Space space = request.kind() == PageKind.LEDGER ? Space.LEDGER : Space.LIVE;
        List<Item> items = new ArrayList<>();
        long bytes = 0;
        boolean oneLeaf = request.leaf() != TransferPageRequest.ALL_LEAVES;
        try (Cursor cursor = oneLeaf && request.after() == null
                ? storage.scanLeaf(request.partition(), request.leaf())
                : storage.scan(space, request.partition(), request.after())) {
            while (cursor.next()) {
                if (oneLeaf && partitions.leaf(cursor.key().hash()) != request.leaf()) {
                    return new Page(items, true);
                }
                if (items.size() >= TransferMessage.MAX_ITEMS || (!items.isEmpty() && bytes >= request.maxBytes())) {
                    return new Page(items, false);
                }
                Item item = item(cursor, request.kind());
                if (item != null) {
                    items.add(item);
                    bytes += item.record().length + cursor.key().nameField().length;
                }
            }
            return cursor.interruption() == null ? new Page(items, true) : null;
        }
    }

    /** Skips an unreadable record, so that it blocks no other owner; the Merkle tree comparison finds it again. */
    private static @Nullable Item item(Cursor cursor, PageKind kind) {
        long hash = cursor.header().versionHash();
        if (kind == PageKind.DIGESTS) {
            return new Item(cursor.key(), hash, NOTHING);
        }
        if (!(cursor.read() instanceof Storage.Found found)) {
            return null;
        }
        byte[] payload = found.entry().payload();
        try {
            byte[] bytes = kind == PageKind.LEDGER
                    ? payload
                    : RecordCodec.wireOf(payload).toByteArray();
            return new Item(cursor.key(), found.entry().header().versionHash(), bytes);
        } catch (MalformedRecordException malformed) {
            return null;
        }
    }

    /** Requests every offered record whose version hash differs from the local one. */
    private void onOffer(Offer offer, Responder responder) {
        TransferStore open = admit(offer.partition(), offer.epoch(), responder);
        if (open == null) {
            return;
        }
        List<Integer> wanted = new ArrayList<>();
        for (int i = 0; i < offer.items().size(); i++) {
            Item item = offer.items().get(i);
            boolean same = open.records().storage().header(Space.LIVE, item.key()) instanceof HeaderFound found
                    && found.header().versionHash() == item.versionHash();
            if (!same) {
                wanted.add(i);
            }
        }
        responder.reply(new Wanted(wanted));
    }
}
