package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.MessageTap;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.replication.coordinator.write.ForwardCodec;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.DocumentEntry.Reset;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Observes the messages about documents. It counts coverage events, checks that senders release their receipts, and
 * starts patches that overlap purge rounds.
 */
public final class DocumentTap implements MessageTap {
    /** A run's limit, so that every fold and purge eventually succeeds. */
    private static final int MAX_RACES = 10;

    private final DocumentClients clients;
    private final DocumentWorkload workload;
    private final Randomness random;
    private final MessageTap next;
    private final StrayCopies strayCopies;

    /** The record that each machine last sent for each key. */
    private final Map<String, KeyRecord> lastSent = new HashMap<>();

    private final Set<Object> counted = new HashSet<>();
    private ValueBytes lastRecordBytes = ValueBytes.EMPTY;
    private int remainingRaces = MAX_RACES;

    /** @param next receives the messages that are not about documents */
    public DocumentTap(Cluster cluster, DocumentClients clients, DocumentWorkload workload, MessageTap next) {
        this.clients = clients;
        this.workload = workload;
        this.random = cluster.simulation().fork("document races");
        this.next = next;
        this.strayCopies = new StrayCopies(new ReplicaInspector(cluster), clients);
    }

    @Override
    public void onMessage(String machine, Message message) {
        try {
            if (message instanceof ReplicaWrite write && DocumentClients.isDocument(write.key())) {
                onWrite(machine, write);
                return;
            } else if (message instanceof Forward forward) {
                DocumentChange change = clients.changeOf(
                        ForwardCodec.decode(forward.body(), new RequestTimeline(), startByMillis -> Deadline.NONE));
                if (change != null) {
                    change.forwards++;
                }
            } else if (message instanceof PurgeApply apply) {
                apply.items().forEach(this::onPurgeItem);
            }
        } catch (MalformedRecordException e) {
            clients.reportProblem(machine + " sent a message that cannot be decoded: " + e.getMessage());
        }
        next.onMessage(machine, message);
    }

    private void onPurgeItem(PurgeItem item) {
        Key key = item.key();
        if (!DocumentClients.isDocument(key)) {
            return;
        }
        clients.clockSkew().sample();
        strayCopies.inspect(key);
        if (item.trim()) {
            clients.history(key).onFold(clients.nowNanos());
        }
        if (!clients.isStopped() && remainingRaces > 0 && random.nextInt(3) == 0) {
            remainingRaces--;
            clients.count(CoverageEvent.PATCH_RACED_PURGE_OR_FOLD);
            Randomness raceRandom = random.fork("race " + remainingRaces);
            clients.after(0, () -> workload.racePurgeOrFold(key, raceRandom));
        }
    }

    @SuppressWarnings("ReferenceEquality") // the same array is the same record
    private void onWrite(String machine, ReplicaWrite write) throws MalformedRecordException {
        if (write.record() == lastRecordBytes) {
            return;
        }
        lastRecordBytes = write.record();
        KeyRecord record = RecordCodec.decode(lastRecordBytes);
        clients.clockSkew().sample();
        strayCopies.recordCopies(write.key(), record);
        strayCopies.inspect(write.key());
        Map<Long, Sibling> bySender = new HashMap<>();
        for (Sibling sibling : record.siblings()) {
            PatchTag tag = tagOf(sibling);
            if (sibling.entry() instanceof Reset) {
                countOnce(CoverageEvent.SHARE_RESET, sibling.dot());
            } else if (sibling.entry() instanceof Share share && share.revision() > 0) {
                countOnce(
                        share.revision() == Share.CLOSED ? CoverageEvent.SHARE_CLOSED : CoverageEvent.SHARES_COMBINED,
                        sibling.dot());
            } else if (tag != null) {
                compareReceipts(write.key(), bySender.put(tag.sender(), sibling), sibling);
            }
        }
        KeyRecord before = lastSent.put(machine + " " + write.key(), record);
        if (before != null && record.context().covers(before.context())) {
            countDroppedReceipts(before, record, bySender);
        }
    }

    /** Compares two receipts of one sender or request id. */
    private void compareReceipts(Key key, @Nullable Sibling earlier, Sibling later) {
        if (earlier == null) {
            return;
        }
        if (Objects.equals(tagOf(earlier), tagOf(later))) {
            countOnce(CoverageEvent.PATCH_ON_TWO_COORDINATORS, earlier.dot());
        } else if (earlier.dot().actor() == later.dot().actor()) {
            clients.reportProblem(
                    key + " holds the receipt " + earlier.dot() + ", which " + later.dot() + " must release");
        }
    }

    private void countDroppedReceipts(KeyRecord before, KeyRecord after, Map<Long, Sibling> bySender) {
        for (Sibling sibling : before.siblings()) {
            PatchTag tag = tagOf(sibling);
            Sibling successor = tag == null ? null : bySender.get(tag.sender());
            if (tag != null
                    && successor == null
                    && HybridClock.millis(after.hlc()) - HybridClock.millis(sibling.hlc())
                            >= PatchReceipts.RETENTION_MILLIS) {
                countOnce(CoverageEvent.RECEIPT_AGED, sibling.dot());
            } else if (successor != null && !Objects.equals(tag, tagOf(successor))) {
                countOnce(CoverageEvent.RECEIPT_RELEASED, sibling.dot());
            }
        }
    }

    private static @Nullable PatchTag tagOf(Sibling sibling) {
        return sibling.entry() instanceof PatchReceipt receipt ? receipt.tag() : null;
    }

    private void countOnce(CoverageEvent event, Dot dot) {
        if (counted.add(List.of(event, dot))) {
            clients.count(event);
        }
    }
}
