package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.cluster.transport.TransferMessage.OfferReply;
import io.gramme.node.cluster.transport.TransferMessage.PageEntry;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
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
 * Offers a partition's retired records to one current owner and sends those that it lacks. These are writes that only
 * this node received while it was unaware of the switch. Confined to the shard's event loop.
 */
final class FormerOwnerPush {
    private static final int MAX_KEYS_PER_OFFER = 512;
    private static final byte[] EMPTY_PAYLOAD = {};

    private final RemoteOwner owner;
    private final ShardRebalancePorts ports;
    private final RecordStore records;
    private final Consumer<Boolean> onEnd;
    private @Nullable Key lastKey;

    private FormerOwnerPush(
            RemoteOwner owner, ShardRebalancePorts ports, RecordStore records, Consumer<Boolean> onEnd) {
        this.owner = owner;
        this.ports = ports;
        this.records = records;
        this.onEnd = onEnd;
    }

    /** @param onEnd called once on this event loop, with whether the owner has fsynced all records */
    static void start(RemoteOwner owner, ShardRebalancePorts ports, RecordStore records, Consumer<Boolean> onEnd) {
        new FormerOwnerPush(owner, ports, records, onEnd).offerNextBatch();
    }

    private void offerNextBatch() {
        records.storage().scanPage(KeySpace.RETIRED, owner.partition(), lastKey, MAX_KEYS_PER_OFFER, this::offer);
    }

    private void offer(KeyPage page) {
        List<PageEntry> items = page.items().stream()
                .map(item -> new PageEntry(item.key(), item.header().versionHash(), EMPTY_PAYLOAD))
                .toList();
        if (items.isEmpty()) {
            onEnd.accept(!page.failed());
            return;
        }
        owner.send(new Offer(owner.partition(), owner.epoch(), items), OfferReply.class, reply -> {
            if (reply == null) {
                onEnd.accept(false);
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
            byte[] record = read(key);
            if (record == null) {
                ports.loop().execute(() -> sendNext(keys));
            } else if (!ports.pacing().request(record.length, () -> send(key, record, keys))) {
                onEnd.accept(false);
            }
        });
    }

    private void send(Key key, byte[] record, Deque<Key> keys) {
        ReplicaWrite write = new ReplicaWrite(
                owner.partition(),
                ReplicaSetVersion.exactly(owner.epoch()),
                WriteKind.TRANSFER,
                new int[0],
                0,
                false,
                key,
                record);
        owner.send(write, WriteAck.class, ack -> {
            if (ack != null && ack.status().isStored()) {
                sendNext(keys);
            } else {
                onEnd.accept(false);
            }
        });
    }

    /** Returns the encoded record, or {@code null} if it is unreadable. */
    private byte @Nullable [] read(Key key) {
        Storage.ReadOutcome outcome = records.storage().read(KeySpace.RETIRED, key);
        try {
            return outcome instanceof Found found
                    ? RecordCodec.wireFormOf(found.entry().payload()).toByteArray()
                    : null;
        } catch (MalformedRecordException e) {
            return null;
        }
    }
}
