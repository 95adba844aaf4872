package io.gramme.node.replication.region;

import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.write.Gateway;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Stores the batches of push rounds in this region, in the order of their arrival. Only a window of records is in
 * flight, so that they neither crowd out the clients' writes nor overflow the connections to the other owners.
 * Confined to the shard's event loop.
 */
final class IncomingRecords {
    private static final int WINDOW_RECORDS = 128;
    private static final int WINDOW_BYTES = 256 << 10;
    private static final int RECORDS_PER_TASK = 64;
    private static final int STORE_TIMEOUT_MILLIS = 5_000;
    static final long MAX_QUEUED_BYTES = 32 << 20;

    private final RegionPorts ports;
    private final Gateway gateway;
    private final Deque<Batch> queue = new ArrayDeque<>();
    private long queuedBytes;
    private int inFlightRecords;
    private long inFlightBytes;
    private boolean scheduled;
    private boolean stopped;

    private static final class Batch {
        private final Deque<KeyedRecord> remaining;
        private final WriteKind kind;
        private final Responder responder;
        private int outstanding;
        private int refused;

        Batch(List<KeyedRecord> records, WriteKind kind, Responder responder) {
            this.remaining = new ArrayDeque<>(records);
            this.kind = kind;
            this.responder = responder;
            this.outstanding = records.size();
        }

        void onStored(boolean stored) {
            refused += stored ? 0 : 1;
            if (--outstanding == 0) {
                responder.reply(new RoundAck(refused));
            }
        }
    }

    IncomingRecords(RegionPorts ports, Gateway gateway) {
        this.ports = ports;
        this.gateway = gateway;
    }

    void add(List<KeyedRecord> records, WriteKind kind, Responder responder) {
        if (queuedBytes >= MAX_QUEUED_BYTES) {
            responder.refuse(new NotServed(Refusal.Reason.BUSY));
            return;
        }
        queuedBytes += records.stream().mapToLong(IncomingRecords::bytesOf).sum();
        queue.add(new Batch(records, kind, responder));
        scheduleWork();
    }

    void stop() {
        stopped = true;
    }

    private static long bytesOf(KeyedRecord record) {
        return (long) PagePush.keyBytes(record.key()) + record.record().length;
    }

    private boolean hasWork() {
        return !stopped && !queue.isEmpty() && inFlightRecords < WINDOW_RECORDS && inFlightBytes < WINDOW_BYTES;
    }

    private void scheduleWork() {
        if (!scheduled && hasWork()) {
            scheduled = true;
            ports.timers().schedule(0, () -> {
                for (int i = 0; i < RECORDS_PER_TASK && hasWork(); i++) {
                    storeNext();
                }
                scheduled = false;
                scheduleWork();
            });
        }
    }

    private void storeNext() {
        Batch batch = queue.element();
        KeyedRecord record = batch.remaining.remove();
        long bytes = bytesOf(record);
        queuedBytes -= bytes;
        if (batch.remaining.isEmpty()) {
            queue.remove();
        }
        if (ports.clock().monotonicNanos() - batch.responder.deadlineNanos() >= 0) {
            // The sender has given up, and the key may have been purged since the record was read.
            batch.onStored(false);
            return;
        }
        inFlightRecords++;
        inFlightBytes += bytes;
        gateway.store(new Gateway.Incoming(record.key(), record.record(), batch.kind), STORE_TIMEOUT_MILLIS, result -> {
            inFlightRecords--;
            inFlightBytes -= bytes;
            batch.onStored(result == Gateway.Result.STORED);
            scheduleWork();
        });
    }
}
