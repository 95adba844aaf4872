package io.gramme.chaos.reach;

import io.gramme.chaos.cluster.MessageTap;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadDigest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.cluster.transport.WatchMessage.QueuePlace;
import io.gramme.node.cluster.transport.WatchMessage.Wake;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/** Counts coverage events in the messages between nodes, and passes the messages on. */
final class CoverageTap implements MessageTap {
    private static final byte[] PLAIN_BUCKET = "kv".getBytes(StandardCharsets.UTF_8);

    private final CoverageCounts coverage;
    private final MessageTap next;
    private final BiPredicate<Key, KeyRecord> storedOnOwner;
    private final Map<Key, Set<Dot>> isolatedDots = new HashMap<>();
    private final Set<Dot> aliased = new HashSet<>();
    private final Set<StrongBallot> ballots = new HashSet<>();
    private ValueBytes lastRecordBytes = ValueBytes.EMPTY;

    /** @param storedOnOwner whether some running owner's context covers a record */
    CoverageTap(CoverageCounts coverage, MessageTap next, BiPredicate<Key, KeyRecord> storedOnOwner) {
        this.coverage = coverage;
        this.next = next;
        this.storedOnOwner = storedOnOwner;
    }

    @Override
    public void onMessage(String machine, Message message) {
        if (message instanceof ReplicaWrite write) {
            onWrite(write);
        } else if (message instanceof ReadRecord read && read.hintedFor().length > 0) {
            coverage.count(CoverageEvent.HINT_READ);
        } else if (message instanceof PurgeApply apply) {
            apply.items().stream()
                    .filter(item -> item.trim() && Arrays.equals(item.key().bucket(), PLAIN_BUCKET))
                    .forEach(_ -> coverage.count(CoverageEvent.VECTOR_TRIMMED));
        } else if (message instanceof ReadDigest) {
            coverage.count(CoverageEvent.DIGEST_SENT);
        } else if (message instanceof WriteAck ack && ack.status() == WriteStatus.DISK_FULL) {
            coverage.count(CoverageEvent.DISK_FULL_REFUSED);
        } else if (message instanceof Prepare prepare && isTakeover(prepare)) {
            coverage.count(CoverageEvent.STRONG_TAKEOVER);
        } else if (message instanceof Promise promise && isPurged(promise.record())) {
            coverage.count(CoverageEvent.STRONG_PURGED);
        } else if (message instanceof Wake) {
            coverage.count(CoverageEvent.WAKE_SENT);
        } else if (message instanceof QueuePlace) {
            coverage.count(CoverageEvent.LOCK_QUEUE_JOINED_REMOTELY);
        }
        next.onMessage(machine, message);
    }

    private boolean isTakeover(Prepare prepare) {
        return prepare.key() != null && prepare.ballot().round() > 1 && ballots.add(prepare.ballot());
    }

    private static boolean isPurged(byte[] record) {
        try {
            return record.length > 0 && RecordCodec.decode(record).siblings().isEmpty();
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("a promise holds a malformed record", e);
        }
    }

    @Override
    public void onDisconnected() {
        coverage.count(CoverageEvent.DISCONNECTED);
        next.onDisconnected();
    }

    @Override
    public void onHandshakeRejected() {
        coverage.count(CoverageEvent.HELLO_REFUSED);
        next.onHandshakeRejected();
    }

    @Override
    public Files wrapDisk(Files disk) {
        return new CoverageFiles(next.wrapDisk(disk), coverage);
    }

    @SuppressWarnings("ReferenceEquality") // the same array is the same record
    private void onWrite(ReplicaWrite write) {
        if (write.record() == lastRecordBytes) {
            return;
        }
        lastRecordBytes = write.record();
        if (lastRecordBytes.length() > WireLimits.MAX_FRAME_BYTES) {
            coverage.count(CoverageEvent.LARGE_RECORD_SENT);
        }
        try {
            KeyRecord record = RecordCodec.decode(lastRecordBytes);
            if (write.kind() == WriteKind.HINT_DELIVERY && !storedOnOwner.test(write.key(), record)) {
                coverage.count(CoverageEvent.SOLE_COPY_DELIVERED);
            }
            inspect(write.key(), record);
        } catch (MalformedRecordException e) {
            // RecordTap reports malformed records.
        }
    }

    private void inspect(Key key, KeyRecord record) {
        Set<Dot> isolated = isolatedDots.computeIfAbsent(key, _ -> new HashSet<>());
        if (isolated.removeIf(record.context().vector()::covers)) {
            coverage.count(CoverageEvent.ISOLATED_DOT_FOLDED);
        }
        isolated.addAll(record.context().isolated());
        for (Sibling sibling : record.siblings()) {
            if (!sibling.aliases().isEmpty() && aliased.add(sibling.dot())) {
                coverage.count(CoverageEvent.ATTEMPTS_MERGED);
            }
        }
    }
}
