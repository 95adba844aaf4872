package io.gramme.node.replication.repair;

import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.replication.repair.KeyDifferences.Push;
import io.gramme.node.replication.repair.PartitionContents.Candidate;
import io.gramme.node.replication.repair.PartitionContents.Interrupted;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.Prefetcher.Part;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Sends this node's records of the given keys to the peer as replica writes, one batch at a time. */
final class PushOperation {
    static final int MAX_BATCH = 64;
    static final int MAX_BATCH_BYTES = 256 * 1024;

    private static final int[] NO_HINTS = {};

    private final ExchangeOperation exchange;
    private final Deque<Push> remaining;
    private final Deque<Candidate> ready = new ArrayDeque<>();
    private int outstanding;
    private long changed;
    private long notPushed;

    PushOperation(ExchangeOperation exchange, List<Push> keys) {
        this.exchange = exchange;
        this.remaining = new ArrayDeque<>(keys);
    }

    void start() {
        exchange.contents.read(this::findNextKeys, found -> sendNextBatch(), exchange::onInterrupted);
    }

    private void sendNextBatch() {
        List<Candidate> batch = new ArrayList<>();
        long bytes = 0;
        while (batch.size() < exchange.contents.scaled(MAX_BATCH) && !ready.isEmpty()) {
            Candidate next = ready.element();
            if (!batch.isEmpty() && bytes + next.payloadBytes() > MAX_BATCH_BYTES) {
                break;
            }
            batch.add(ready.remove());
            bytes += next.payloadBytes();
        }
        if (batch.isEmpty()) {
            exchange.onPushed(changed, notPushed);
        } else {
            exchange.whenGranted(bytes, () -> send(batch));
        }
    }

    /** Looks up the next keys that the peer lacks. Returns {@code false} if none are left. */
    private boolean findNextKeys() throws Interrupted {
        while (ready.size() < exchange.contents.scaled(MAX_BATCH) && !remaining.isEmpty()) {
            Push push = remaining.element();
            for (Candidate candidate : exchange.contents.keysOf(exchange.parameters.partition(), push.keyHash())) {
                if (!push.peerHas(candidate.versionHash())) {
                    ready.add(candidate);
                }
            }
            remaining.remove();
        }
        return !ready.isEmpty();
    }

    private void send(List<Candidate> batch) {
        outstanding = 1;
        exchange.contents.prefetcher().forEach(batch, Candidate::key, Part.RECORD, this::send, this::countDown);
    }

    private void send(Candidate candidate) {
        if (exchange.isFinished()) {
            return;
        }
        byte[] encoded = exchange.contents.readEncoded(candidate.key());
        if (encoded == null) {
            notPushed += exchange.contents.isAbsent(candidate.key()) ? 0 : 1;
            return;
        }
        outstanding++;
        ReplicaWrite write = new ReplicaWrite(
                exchange.parameters.partition(),
                ReplicaSetVersion.exactly(exchange.parameters.epoch()),
                WriteKind.ANTI_ENTROPY,
                NO_HINTS,
                0,
                false,
                candidate.key(),
                ValueBytes.of(encoded));
        exchange.send(write, this::onAck);
    }

    private void onAck(PeerOutcome reply) {
        if (!(reply instanceof WriteAck ack)) {
            exchange.fail("unexpected response");
            return;
        }
        if (ack.status() == WriteStatus.STORED) {
            changed++;
        } else if (ack.status() == WriteStatus.DISK_FULL) {
            exchange.fail("the peer's disk is full");
            return;
        } else if (!ack.status().isStored()) {
            notPushed++;
        }
        countDown();
    }

    private void countDown() {
        if (--outstanding == 0 && !exchange.isFinished()) {
            start();
        }
    }
}
