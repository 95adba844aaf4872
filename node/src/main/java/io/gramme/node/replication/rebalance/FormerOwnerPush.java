package io.gramme.node.replication.rebalance;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.cluster.transport.TransferMessage.OfferReply;
import io.gramme.node.cluster.transport.TransferMessage.PageEntry;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.KeyPage;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Found;
import io.gramme.ring.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Offers a former owner's records of a partition to one current owner and sends those that it lacks. These are writes that only
 * this node received while it was unaware of the switch. Confined to the shard's event loop.
 */
final class FormerOwnerPush {
    private static final int MAX_KEYS_PER_OFFER = 512;
    private static final byte[] EMPTY_PAYLOAD = {};

    private final RemoteOwner owner;
    private final ShardRebalancePorts ports;
    private final RecordStore records;
    private final KeySpace space;
    private final Consumer<Result> onEnd;
    private @Nullable Key lastKey;
    private Result result = Result.COMPLETE;
    private boolean hasUnsyncedWrites;

    enum Result {
        /** The owner has fsynced all records. */
        COMPLETE,
        /** The owner has no space for some records. */
        REFUSED,
        FAILED
    }

    /** @param onEnd called once on this event loop */
    FormerOwnerPush(RemoteOwner owner, RecordStore records, KeySpace space, Consumer<Result> onEnd) {
        this.owner = owner;
        this.ports = owner.ports();
        this.records = records;
        this.space = space;
        this.onEnd = onEnd;
    }

    void offerNextBatch() {
        records.storage().scanPage(space, owner.partition(), lastKey, MAX_KEYS_PER_OFFER, this::offer);
    }

    private void offer(KeyPage page) {
        List<PageEntry> items = page.items().stream()
                .map(item -> new PageEntry(item.key(), item.header().versionHash(), EMPTY_PAYLOAD))
                .toList();
        if (items.isEmpty() && hasUnsyncedWrites && !page.failed()) {
            // The owner fsyncs before it responds to an offer.
            hasUnsyncedWrites = false;
            lastKey = null;
            offerNextBatch();
            return;
        } else if (items.isEmpty()) {
            onEnd.accept(page.failed() ? Result.FAILED : result);
            return;
        }
        owner.send(new Offer(owner.partition(), owner.epoch(), items), OfferReply.class, reply -> {
            if (reply == null) {
                onEnd.accept(Result.FAILED);
                return;
            }
            Deque<Key> keys = new ArrayDeque<>();
            reply.positions().stream()
                    .filter(position -> position >= 0 && position < items.size())
                    .forEach(position -> keys.add(items.get(position).key()));
            lastKey = items.get(items.size() - 1).key();
            sendNext(keys);
        });
    }

    private void sendNext(Deque<Key> keys) {
        Key key = keys.poll();
        if (key == null) {
            offerNextBatch();
            return;
        }
        records.storage().prefetcher().whenCached(key, Part.RECORD, 0, () -> {
            byte[] record = records.storage()
                    .guard()
                    .<byte @Nullable []>attempt(Work.TRANSFER, key, () -> read(key), EMPTY_PAYLOAD);
            if (record == null || record.length == 0) {
                result = record == null ? result : Result.FAILED;
                ports.loop().execute(() -> sendNext(keys));
            } else if (!ports.pacing().request(record.length, () -> send(key, record, keys))) {
                onEnd.accept(Result.FAILED);
            }
        });
    }

    private void send(Key key, byte[] record, Deque<Key> keys) {
        // Like a hint, the record has been acknowledged, so an owner accepts it above its watermark.
        ReplicaWrite write = new ReplicaWrite(
                owner.partition(),
                ReplicaSetVersion.exactly(owner.epoch()),
                WriteKind.HINT_DELIVERY,
                new int[0],
                0,
                false,
                key,
                ValueBytes.of(record));
        owner.sendWithLongTimeout(write, WriteAck.class, ack -> {
            if (ack != null && ack.status().isStored()) {
                hasUnsyncedWrites |= ack.status() == WriteStatus.STORED && !ack.durable();
                sendNext(keys);
            } else if (ack != null
                    && (ack.status() == WriteStatus.DISK_FULL || ack.status() == WriteStatus.TOO_LARGE)) {
                result = result == Result.COMPLETE ? Result.REFUSED : result;
                sendNext(keys);
            } else {
                onEnd.accept(Result.FAILED);
            }
        });
    }

    /** Returns the encoded record, or {@code null} if it is unreadable. */
    private byte @Nullable [] read(Key key) {
        Storage.ReadOutcome outcome = records.storage().read(space, key);
        try {
            return outcome instanceof Found found
                    ? RecordCodec.wireFormOf(found.entry().payload()).toByteArray()
                    : null;
        } catch (MalformedRecordException e) {
            return null;
        }
    }
}
