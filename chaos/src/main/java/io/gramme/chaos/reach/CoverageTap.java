package io.gramme.chaos.reach;

import io.gramme.chaos.cluster.MessageTap;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadDigest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/** Counts coverage events in the messages between nodes, and passes the messages on. */
final class CoverageTap implements MessageTap {
    private final CoverageCounts reached;
    private final MessageTap next;
    private final BiPredicate<Key, KeyRecord> heldByAnOwner;
    private final Map<Key, Set<Dot>> beyondGaps = new HashMap<>();
    private final Set<Dot> aliased = new HashSet<>();
    private final Set<StrongBallot> ballots = new HashSet<>();
    private byte[] last = {};

    /** @param heldByAnOwner whether some running owner's context covers a record */
    CoverageTap(CoverageCounts reached, MessageTap next, BiPredicate<Key, KeyRecord> heldByAnOwner) {
        this.reached = reached;
        this.next = next;
        this.heldByAnOwner = heldByAnOwner;
    }

    @Override
    public void onMessage(String machine, Message message) {
        if (message instanceof ReplicaWrite write) {
            onWrite(write);
        } else if (message instanceof ReadRecord read && read.hintedFor().length > 0) {
            reached.count(CoverageEvent.HINT_READ);
        } else if (message instanceof ReadDigest) {
            reached.count(CoverageEvent.DIGEST_SENT);
        } else if (message instanceof WriteAck ack && ack.status() == WriteStatus.DISK_FULL) {
            reached.count(CoverageEvent.DISK_FULL_REFUSED);
        } else if (message instanceof Prepare prepare && isTakeover(prepare)) {
            reached.count(CoverageEvent.STRONG_TAKEOVER);
        } else if (message instanceof Promise promise && isPurged(promise.record())) {
            reached.count(CoverageEvent.STRONG_PURGED);
        }
        next.onMessage(machine, message);
    }

    private boolean isTakeover(Prepare prepare) {
        return prepare.key() != null && prepare.ballot().round() > 1 && ballots.add(prepare.ballot());
    }

    private static boolean isPurged(byte[] record) {
        try {
            return record.length > 0 && RecordCodec.decode(record).siblings().isEmpty();
        } catch (MalformedRecordException malformed) {
            throw new IllegalStateException("a promise holds a malformed record", malformed);
        }
    }

    @Override
    public void onDisconnected() {
        reached.count(CoverageEvent.DISCONNECTED);
        next.onDisconnected();
    }

    @Override
    public void onRefused() {
        reached.count(CoverageEvent.HELLO_REFUSED);
        next.onRefused();
    }

    @Override
    public Files disk(Files disk) {
        return new CoverageFiles(next.disk(disk), reached);
    }

    @SuppressWarnings("ReferenceEquality") // the same array is the same record
    private void onWrite(ReplicaWrite write) {
        if (write.record() == last) {
            return;
        }
        last = write.record();
        if (last.length > WireLimits.MAX_FRAME_BYTES) {
            reached.count(CoverageEvent.LARGE_RECORD_SENT);
        }
        try {
            KeyRecord record = RecordCodec.decode(last);
            if (write.kind() == WriteKind.HINT_DELIVERY && !heldByAnOwner.test(write.key(), record)) {
                reached.count(CoverageEvent.SOLE_COPY_DELIVERED);
            }
            inspect(write.key(), record);
        } catch (MalformedRecordException malformed) {
            // RecordTap reports malformed records.
        }
    }

    private void inspect(Key key, KeyRecord record) {
        Set<Dot> beyond = beyondGaps.computeIfAbsent(key, unused -> new HashSet<>());
        if (beyond.removeIf(record.context().vector()::covers)) {
            reached.count(CoverageEvent.ISOLATED_DOT_FOLDED);
        }
        beyond.addAll(record.context().isolated());
        for (Sibling sibling : record.siblings()) {
            if (!sibling.aliases().isEmpty() && aliased.add(sibling.dot())) {
                reached.count(CoverageEvent.ALIAS_MADE);
            }
        }
    }
}
