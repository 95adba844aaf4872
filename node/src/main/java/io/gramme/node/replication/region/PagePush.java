package io.gramme.node.replication.region;

import io.gramme.node.cluster.transport.AntiEntropyMessage.Keyed;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.node.cluster.transport.RoundMessage.RoundOffer;
import io.gramme.node.cluster.transport.RoundMessage.RoundRecords;
import io.gramme.node.cluster.transport.TransferMessage.Wanted;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.replication.region.PushRound.Ending;
import io.gramme.node.replication.repair.KeyDifferences.Push;
import io.gramme.node.replication.repair.PartitionContents;
import io.gramme.node.replication.repair.PartitionContents.Candidate;
import io.gramme.node.replication.repair.PartitionContents.Interrupted;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.RecordOutline;
import io.gramme.ring.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of one page of differing keys to the gateway. Where the gateway has another version, it may be the
 * newer one, so an outline is offered first unless the record is hardly larger. Records are read only when they may be
 * sent, so that none waits in memory while its key is purged. Confined to the shard's event loop.
 */
final class PagePush {
    /** Records up to this size are sent without an offer. */
    private static final int SMALL_BYTES = 128;

    private static final int KEY_FRAME_BYTES = 5;

    private final PushRound round;
    private final PartitionContents contents;
    private final Slices slices;
    private final Deque<Push> differing;
    private final Runnable onEnd;
    private final Deque<Candidate> contested = new ArrayDeque<>();
    private final Deque<Candidate> wanted = new ArrayDeque<>();

    /** @param onEnd not called if the round ends first */
    PagePush(PushRound round, List<Push> keys, Runnable onEnd) {
        this.round = round;
        this.contents = round.parts.contents();
        this.slices = new Slices(round.parts.ports().timers(), contents.prefetcher(), round::isOver);
        this.differing = new ArrayDeque<>(keys);
        this.onEnd = onEnd;
    }

    static int keyBytes(Key key) {
        return key.nameField().length + key.bucketField().length + KEY_FRAME_BYTES;
    }

    void start() {
        if (round.isOver()) {
            return;
        }
        try {
            for (int i = 0; i < Slices.KEYS && !differing.isEmpty(); i++) {
                classify(differing.remove());
            }
        } catch (Interrupted damaged) {
            round.end(Ending.FAILED);
            return;
        }
        if (differing.isEmpty()) {
            next();
        } else {
            round.parts.ports().timers().schedule(0, this::start);
        }
    }

    private void classify(Push push) throws Interrupted {
        for (Candidate each : contents.keysOf(round.terms.partition(), push.keyHash())) {
            if (!push.peerHas(each.versionHash())) {
                boolean offers = push.peerVersions().length > 0
                        && each.payloadBytes() > SMALL_BYTES
                        && !each.key().isStrong();
                (offers ? contested : wanted).add(each);
            }
        }
    }

    private void next() {
        if (!contested.isEmpty()) {
            offer(take(contested, BatchSize.LARGEST_BYTES));
        } else if (!wanted.isEmpty()) {
            List<Candidate> batch = take(wanted, round.parts.batchSize().bytes());
            round.whenGranted(batch.stream().mapToLong(PagePush::bytesOf).sum(), () -> send(batch));
        } else {
            onEnd.run();
        }
    }

    private static long bytesOf(Candidate candidate) {
        return (long) keyBytes(candidate.key()) + candidate.payloadBytes();
    }

    /** Removes a batch of at least one record. */
    private static List<Candidate> take(Deque<Candidate> from, int maxBytes) {
        List<Candidate> batch = new ArrayList<>();
        long bytes = 0;
        while (!from.isEmpty()
                && batch.size() < RoundMessage.MAX_RECORDS
                && (batch.isEmpty() || bytes + bytesOf(from.element()) <= maxBytes)) {
            bytes += bytesOf(from.element());
            batch.add(from.remove());
        }
        return batch;
    }

    private void offer(List<Candidate> batch) {
        List<Candidate> offered = new ArrayList<>();
        List<Keyed> outlines = new ArrayList<>();
        Consumer<Candidate> outline = each -> {
            byte[] bytes = outlineOf(each.key());
            if (bytes == null || bytes.length > each.payloadBytes()) {
                wanted.add(each);
            } else {
                offered.add(each);
                outlines.add(new Keyed(each.key(), bytes));
            }
        };
        slices.each(batch, Candidate::key, outline, () -> {
            if (offered.isEmpty()) {
                next();
                return;
            }
            round.send(new RoundOffer(round.terms.partition(), round.terms.epoch(), outlines), Wanted.class, reply -> {
                reply.positions().stream()
                        .filter(position -> position >= 0 && position < offered.size())
                        .forEach(position -> wanted.add(offered.get(position)));
                next();
            });
        });
    }

    private byte @Nullable [] outlineOf(Key key) {
        byte[] wire = contents.wire(key);
        try {
            return wire == null
                    ? null
                    : RecordOutline.of(RecordCodec.decode(wire)).encode();
        } catch (MalformedRecordException malformed) {
            return null;
        }
    }

    private void send(List<Candidate> batch) {
        Batch records = new Batch();
        slices.each(batch, Candidate::key, records::add, () -> {
            if (records.all.isEmpty()) {
                next();
                return;
            }
            RoundRecords request = new RoundRecords(round.terms.partition(), round.terms.epoch(), records.all);
            round.send(request, RoundAck.class, ack -> {
                if (ack.refused() > 0) {
                    round.skipped();
                }
                next();
            });
        });
    }

    /** The records of one request. They may have grown since the batch was chosen. */
    private final class Batch {
        private final List<Keyed> all = new ArrayList<>();
        private long bytes;

        void add(Candidate each) {
            byte[] wire = contents.wire(each.key());
            if (wire == null || wire.length > WireLimits.MAX_BODY_BYTES) {
                if (!contents.isAbsent(each.key())) {
                    round.skipped();
                }
            } else if (!all.isEmpty() && bytes + keyBytes(each.key()) + wire.length > WireLimits.MAX_BODY_BYTES) {
                wanted.add(each);
            } else {
                all.add(new Keyed(each.key(), wire));
                bytes += keyBytes(each.key()) + wire.length;
            }
        }
    }
}
