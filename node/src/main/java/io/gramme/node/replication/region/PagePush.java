package io.gramme.node.replication.region;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.node.cluster.transport.RoundMessage.RoundOffer;
import io.gramme.node.cluster.transport.RoundMessage.RoundRecords;
import io.gramme.node.cluster.transport.TransferMessage.OfferReply;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.replication.region.PushRound.EndReason;
import io.gramme.node.replication.repair.KeyDifferences.Push;
import io.gramme.node.replication.repair.PartitionContents;
import io.gramme.node.replication.repair.PartitionContents.Candidate;
import io.gramme.node.replication.repair.PartitionContents.Interrupted;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.RecordOutline;
import io.gramme.node.store.storage.Prefetcher.Part;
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
    private static final int SMALL_RECORD_BYTES = 128;

    private static final int KEY_FRAME_BYTES = 5;
    private static final int HASHES_PER_TASK = 64;

    private final PushRound round;
    private final PartitionContents contents;

    private final Deque<Push> differing;
    private final Runnable onEnd;
    private final Deque<Candidate> toOffer = new ArrayDeque<>();
    private final Deque<Candidate> toSend = new ArrayDeque<>();

    /** @param onEnd not called if the round ends first */
    PagePush(PushRound round, List<Push> keys, Runnable onEnd) {
        this.round = round;
        this.contents = round.dependencies.contents();

        this.differing = new ArrayDeque<>(keys);
        this.onEnd = onEnd;
    }

    static int keyBytes(Key key) {
        return key.nameField().length + key.bucketField().length + KEY_FRAME_BYTES;
    }

    void start() {
        if (round.isFinished()) {
            return;
        }
        contents.read(
                this::classifyNext,
                allClassified -> {
                    if (allClassified && !round.isFinished()) {
                        processNextBatch();
                    } else {
                        round.dependencies.ports().timers().schedule(0, this::start);
                    }
                },
                interrupted -> round.end(EndReason.FAILED));
    }

    private boolean classifyNext() throws Interrupted {
        for (int i = 0; i < contents.scaled(HASHES_PER_TASK) && !differing.isEmpty(); i++) {
            classify(differing.element());
            differing.remove();
        }
        return differing.isEmpty();
    }

    /** Applies an action to each candidate once its record is cached, unless the round ends first. */
    private void forEachCached(List<Candidate> batch, Consumer<Candidate> action, Runnable onDone) {
        Consumer<Candidate> unlessFinished = candidate -> {
            if (!round.isFinished()) {
                action.accept(candidate);
            }
        };
        contents.prefetcher().forEach(batch, Candidate::key, Part.RECORD, unlessFinished, () -> {
            if (!round.isFinished()) {
                onDone.run();
            }
        });
    }

    private void classify(Push push) throws Interrupted {
        for (Candidate candidate : contents.keysOf(round.parameters.partition(), push.keyHash())) {
            if (!push.peerHas(candidate.versionHash())) {
                boolean needsOffer = push.peerVersions().length > 0
                        && candidate.payloadBytes() > SMALL_RECORD_BYTES
                        && !candidate.key().isStrong();
                (needsOffer ? toOffer : toSend).add(candidate);
            }
        }
    }

    private void processNextBatch() {
        if (!toOffer.isEmpty()) {
            offer(takeBatch(toOffer, BatchSize.MAX_BYTES));
        } else if (!toSend.isEmpty()) {
            List<Candidate> batch =
                    takeBatch(toSend, round.dependencies.batchSize().bytes());
            round.whenGranted(batch.stream().mapToLong(PagePush::bytesOf).sum(), () -> send(batch));
        } else {
            onEnd.run();
        }
    }

    private static long bytesOf(Candidate candidate) {
        return (long) keyBytes(candidate.key()) + candidate.payloadBytes();
    }

    /** Removes a batch of at least one record. */
    private List<Candidate> takeBatch(Deque<Candidate> queue, int maxBytes) {
        List<Candidate> batch = new ArrayList<>();
        long bytes = 0;
        while (!queue.isEmpty()
                && batch.size() < RoundMessage.MAX_RECORDS
                && (batch.isEmpty() || bytes + bytesOf(queue.element()) <= contents.batchBytes(maxBytes))) {
            bytes += bytesOf(queue.element());
            batch.add(queue.remove());
        }
        return batch;
    }

    private void offer(List<Candidate> batch) {
        List<Candidate> offered = new ArrayList<>();
        List<KeyedRecord> outlines = new ArrayList<>();
        Consumer<Candidate> addOutline = candidate -> {
            byte[] bytes =
                    contents.guard().attemptOrNull(Work.REPAIR, candidate.key(), () -> outlineOf(candidate.key()));
            if (bytes == null || bytes.length > candidate.payloadBytes()) {
                toSend.add(candidate);
            } else {
                offered.add(candidate);
                outlines.add(new KeyedRecord(candidate.key(), bytes));
            }
        };
        forEachCached(batch, addOutline, () -> {
            if (offered.isEmpty()) {
                processNextBatch();
                return;
            }
            round.send(
                    new RoundOffer(round.parameters.partition(), round.parameters.epoch(), outlines),
                    OfferReply.class,
                    reply -> {
                        reply.positions().stream()
                                .filter(position -> position >= 0 && position < offered.size())
                                .forEach(position -> toSend.add(offered.get(position)));
                        processNextBatch();
                    });
        });
    }

    private byte @Nullable [] outlineOf(Key key) {
        byte[] encoded = contents.readEncoded(key);
        try {
            return encoded == null
                    ? null
                    : RecordOutline.of(RecordCodec.decode(encoded)).encode();
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    private void send(List<Candidate> batch) {
        Batch outgoing = new Batch();
        forEachCached(batch, outgoing::add, () -> {
            if (outgoing.records.isEmpty()) {
                processNextBatch();
                return;
            }
            RoundRecords request =
                    new RoundRecords(round.parameters.partition(), round.parameters.epoch(), outgoing.records);
            round.send(request, RoundAck.class, ack -> {
                if (ack.refusedCount() > 0) {
                    round.markIncomplete();
                }
                processNextBatch();
            });
        });
    }

    /** The records of one request. They may have grown since the batch was chosen. */
    private final class Batch {
        private final List<KeyedRecord> records = new ArrayList<>();
        private long bytes;

        void add(Candidate candidate) {
            byte[] encoded = contents.readEncoded(candidate.key());
            if (encoded == null) {
                if (!contents.isAbsent(candidate.key())) {
                    round.markIncomplete();
                }
            } else if (!records.isEmpty()
                    && bytes + keyBytes(candidate.key()) + encoded.length
                            > contents.batchBytes(WireLimits.MAX_BODY_BYTES)) {
                toSend.add(candidate);
            } else {
                records.add(new KeyedRecord(candidate.key(), encoded));
                bytes += keyBytes(candidate.key()) + encoded.length;
            }
        }
    }
}
