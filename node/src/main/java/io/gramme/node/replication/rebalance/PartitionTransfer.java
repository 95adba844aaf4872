package io.gramme.node.replication.rebalance;

import io.gramme.node.base.background.Background;
import io.gramme.node.cluster.transport.TransferMessage.OwnerVerification;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.PageEntry;
import io.gramme.node.cluster.transport.TransferMessage.PageKind;
import io.gramme.node.cluster.transport.TransferMessage.SourceState;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.cluster.transport.TransferMessage.VerifiedCopy;
import io.gramme.node.replication.rebalance.PartitionOwnership.Cursor;
import io.gramme.node.replication.restore.Refill;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies one partition from its current owners. It waits until every live member uses the ring that set the target
 * replica set, streams from one owner using a durable cursor, and then compares Merkle trees with every live owner
 * until each comparison is clean. An owner that comes up later is compared too, and one that accepted missed writes is
 * compared again. If all owners were declared lost, there is nothing to copy. With several regions, a
 * {@link RemoteRefill} then supplies the writes that these owners may lack.
 *
 * <p>It never ends by itself; a switch or a change of the target replica set ends it. Confined to the shard's event
 * loop.
 */
final class PartitionTransfer {
    /** The delay after a failed step, and between checks for newly live owners once verification is complete. */
    private static final long PAUSE_MILLIS = 500;

    /** The delay before a record that could not be stored is fetched again. */
    private static final long BLOCKED_PAUSE_MILLIS = 10_000;
    /** A smaller record occupies the event loops about as long as one of this size. */
    private static final int SMALL_RECORD_BYTES = 512;

    private final Dependencies dependencies;
    private final ShardRebalancePorts ports;
    private final int partition;
    private final long targetEpoch;
    private final boolean streamsFirst;
    private final Map<Integer, OwnerVerification> proofs = new TreeMap<>();
    /** The owners whose last proof was taken while they voted for strong keys. */
    private final Set<Integer> votingOwners = new HashSet<>();

    private final Set<Integer> ledgersCopied = new HashSet<>();
    private final Refill refill;
    private boolean refilled;
    private State state = State.WAITING;
    private @Nullable TransferVerification verification;
    private long pauseUntilMillis;
    private long receivedBytes;
    private int pageBytes = Background.SMALL_STEP_BYTES;

    /** The current phase. */
    enum State {
        WAITING("waiting"),
        STREAMING("streaming"),
        DISK_FULL("disk-full"),
        CHECKING("checking"),
        CHECKED("checked"),
        OVER("over");

        private final String text;

        State(String text) {
            this.text = text;
        }

        /** The name in the API; must not change. */
        public String text() {
            return text;
        }
    }

    /**
     * The dependencies that all transfers of a shard share.
     *
     * @param onBytes receives the size of each incoming page
     */
    record Dependencies(
            ShardRebalancePorts ports,
            TransferStore store,
            PartitionOwnerships ownerships,
            LiveMembers members,
            LongConsumer onBytes) {}

    /**
     * @param targetEpoch the packed epoch of the replica sets
     * @param streamsFirst whether to stream the data first; a remaining owner already has most of it and only compares
     */
    PartitionTransfer(Dependencies dependencies, int partition, long targetEpoch, boolean streamsFirst) {
        this.dependencies = dependencies;
        this.ports = dependencies.ports();
        this.partition = partition;
        this.targetEpoch = targetEpoch;
        this.streamsFirst = streamsFirst;
        this.refill = new RemoteRefill(
                ports, dependencies.store(), partition, proofs::containsKey, () -> state == State.OVER);
    }

    int partition() {
        return partition;
    }

    long targetEpoch() {
        return targetEpoch;
    }

    State state() {
        return state;
    }

    long receivedBytes() {
        return receivedBytes;
    }

    /** The fraction that has been copied, 0..1. Keys arrive in hash order, so the cursor's hash measures it. */
    double copiedFraction(Partitions partitions) {
        double fraction = state == State.CHECKED ? 1 : 0;
        for (Cursor cursor : ownership().cursors().values()) {
            Key after = cursor.after();
            double position = after == null ? 0 : (double) partitions.leaf(after.hash()) / partitions.leaves();
            fraction = Math.max(fraction, cursor.complete() ? 1 : position);
        }
        return fraction;
    }

    boolean isBusy() {
        return state == State.STREAMING || state == State.CHECKING;
    }

    void abandon() {
        state = State.OVER;
        if (verification != null) {
            verification.abandon();
        }
    }

    private PartitionOwnership ownership() {
        return dependencies.ownerships().of(partition);
    }

    /** Starts the next step if none is in progress. Called periodically. */
    void advance() {
        boolean paused = ports.clock().monotonicMillis() < pauseUntilMillis;
        if (state == State.OVER || isBusy() || paused) {
            return;
        }
        List<RemoteOwner> sources = dependencies.members().liveOwnersOf(partition);
        proofs.keySet().retainAll(sources.stream().map(RemoteOwner::node).toList());
        boolean mustCopy =
                streamsFirst && !dependencies.members().ownerLiveness().ring().hasOnlyLostOwners(partition);
        if ((mustCopy && sources.isEmpty()) || dependencies.members().oldestLiveEpoch() < targetEpoch) {
            state = State.WAITING;
            return;
        }
        if (mustCopy && !isStreamed()) {
            stream(sourceToStream(sources));
            return;
        }
        RemoteOwner next = sources.stream()
                .filter(source -> !proofs.containsKey(source.node()) || restoresTrust(source))
                .findFirst()
                .orElse(null);
        if (next == null && !coversChosenRecords()) {
            proofs.keySet().retainAll(votingOwners);
            pause(State.WAITING);
        } else if (next == null) {
            refillOrFinish();
        } else if (!isRingKnownToWitnesses()) {
            pause(State.WAITING);
        } else if (mustCopy && !ledgersCopied.contains(next.node())) {
            copyLedger(next);
        } else {
            compare(next);
        }
    }

    private void refillOrFinish() {
        if (refilled
                || !RemoteRefill.appliesTo(
                        dependencies.members().ownerLiveness().ring())) {
            pause(State.CHECKED);
            return;
        }
        state = State.CHECKING;
        refill.startOrResume(complete -> {
            refilled = complete;
            if (state == State.CHECKING && complete) {
                onStreamed();
            } else if (state == State.CHECKING) {
                pause(State.WAITING);
            }
        });
    }

    /**
     * Whether a comparison must replace the exchange that a restored disk needs to be trusted again. A new owner takes
     * part in exchanges only after the switch, but with strong keys it must vote before it.
     */
    private boolean restoresTrust(RemoteOwner source) {
        return streamsFirst
                && dependencies.members().ownerLiveness().ring().hasAcceptors()
                && dependencies.store().trust().needsExchange(partition, source.node());
    }

    /**
     * Whether the proofs cover every chosen record of a strong key: those of voting owners intersect every majority.
     */
    private boolean coversChosenRecords() {
        Ring ring = dependencies.members().ownerLiveness().ring();
        long localVote = !streamsFirst && dependencies.store().canVote().test(partition) ? 1 : 0;
        return !ring.hasAcceptors()
                || localVote
                                + proofs.keySet().stream()
                                        .filter(votingOwners::contains)
                                        .count()
                        >= ring.survivorsToIntersectMajority(partition);
    }

    /**
     * Whether a proof would outlast a restore of its owner. A restore also sets the owner's ring back, so another owner
     * must have the new ring already, or the restored one could vote under the old one again.
     */
    private boolean isRingKnownToWitnesses() {
        Ring ring = dependencies.members().ownerLiveness().ring();
        return !ring.hasAcceptors()
                || dependencies.members().ownersPastBarrier(partition) >= ring.survivorsToIntersectMajority(partition);
    }

    private boolean isStreamed() {
        return ownership().cursors().values().stream().anyMatch(Cursor::complete);
    }

    /** Prefers an owner with a partial copy to resume; otherwise spreads the partitions over the owners. */
    private RemoteOwner sourceToStream(List<RemoteOwner> sources) {
        return sources.stream()
                .filter(source -> ownership().cursor(source.node()).after() != null)
                .findFirst()
                .orElse(sources.get(partition % sources.size()));
    }

    private void pause(State nextState) {
        state = nextState;
        pauseUntilMillis = ports.clock().monotonicMillis() + PAUSE_MILLIS;
    }

    private void stream(RemoteOwner source) {
        if (dependencies.store().records().storage().isDiskFull()) {
            pause(State.DISK_FULL);
            return;
        }
        state = State.STREAMING;
        fetchPage(source, PageKind.LEDGER, null);
    }

    private void fetchPage(RemoteOwner source, PageKind kind, @Nullable Key after) {
        TransferPageRequest request = new TransferPageRequest(
                partition,
                source.epoch(),
                kind,
                TransferPageRequest.ALL_LEAVES,
                after,
                kind == PageKind.RECORDS ? pageBytes : ports.pacing().stepBytes());
        source.sendWithLongTimeout(request, Page.class, page -> {
            if (state != State.STREAMING) {
                return;
            }
            if (page == null) {
                pause(State.WAITING);
            } else if (kind == PageKind.LEDGER) {
                onLedger(source, page);
            } else {
                onRecords(source, page, after);
            }
        });
    }

    /** Continues once the background budget has granted the bytes of the page that has just been stored. */
    private void afterBudgetGrant(long bytes, Runnable next) {
        boolean queued = ports.pacing().request(bytes, () -> {
            if (state == State.STREAMING) {
                next.run();
            }
        });
        if (!queued) {
            pause(State.WAITING);
        }
    }

    /** The purge ledger is copied first, so that the records cannot resurrect purged keys. */
    private void onLedger(RemoteOwner source, Page page) {
        TransferStore store = dependencies.store();
        boolean[] imported = {true};
        Consumer<PageEntry> importEntry = item ->
                imported[0] = imported[0] && store.ledger().importEntry(item.key(), item.versionHash(), item.record());
        store.records()
                .storage()
                .prefetcher()
                .forEach(
                        page.entries(),
                        PageEntry::key,
                        Part.RECORD,
                        importEntry,
                        () -> onLedgerImported(source, page, imported[0]));
    }

    private void onLedgerImported(RemoteOwner source, Page page, boolean complete) {
        if (state != State.STREAMING) {
            return;
        }
        if (!complete) {
            pause(State.WAITING);
            return;
        }
        if (page.last() || page.entries().isEmpty()) {
            fetchPage(
                    source, PageKind.RECORDS, ownership().cursor(source.node()).after());
        } else {
            fetchPage(source, PageKind.LEDGER, lastKeyOf(page));
        }
    }

    private static Key lastKeyOf(Page page) {
        return page.entries().get(page.entries().size() - 1).key();
    }

    private void onRecords(RemoteOwner source, Page page, @Nullable Key previousKey) {
        long bytes =
                page.entries().stream().mapToLong(item -> item.record().length).sum();
        pageBytes = pageBytesAfter(page);
        TransferBatch.ingest(dependencies.store().records(), page.entries(), result -> {
            if (state != State.STREAMING) {
                return;
            }
            if (result.failed()) {
                pause(State.WAITING);
                return;
            }
            // The verification fetches any skipped record again, and cannot end without it.
            receivedBytes += bytes;
            dependencies.onBytes().accept(bytes);
            Key after = page.entries().isEmpty() ? previousKey : lastKeyOf(page);
            boolean last = page.last() || after == null;
            dependencies
                    .ownerships()
                    .recordProgress(partition, source.node(), new Cursor(after, last), result.durable());
            if (!last) {
                afterBudgetGrant(bytes, () -> fetchPage(source, PageKind.RECORDS, after));
            } else if (bytes > 0) {
                afterBudgetGrant(bytes, this::onStreamed);
            } else {
                onStreamed();
            }
        });
    }

    /** One step of the budget, or less if the records are small. */
    private int pageBytesAfter(Page page) {
        double meanBytes = page.entries().stream()
                .mapToInt(item -> item.record().length + item.key().nameField().length)
                .average()
                .orElse(SMALL_RECORD_BYTES);
        return (int) (ports.pacing().stepBytes() * Math.min(1, meanBytes / SMALL_RECORD_BYTES));
    }

    private void onStreamed() {
        state = State.WAITING;
        ports.loop().execute(this::advance);
    }

    /** The streaming owner may have lacked ledger entries, and Merkle trees do not cover them. */
    private void copyLedger(RemoteOwner source) {
        state = State.CHECKING;
        dependencies.store().trust().copyLedger(partition, source.node(), copied -> {
            if (state != State.CHECKING) {
                return;
            }
            if (copied) {
                ledgersCopied.add(source.node());
                compare(source);
            } else {
                pause(State.WAITING);
            }
        });
    }

    private void compare(RemoteOwner source) {
        state = State.CHECKING;
        boolean restoresTrust = restoresTrust(source);
        verification = TransferVerification.start(source, ports, dependencies.store(), result -> {
            verification = null;
            if (result instanceof TransferVerification.Clean clean) {
                proofs.put(source.node(), clean.proof());
                if (restoresTrust && restoresTrust(source)) {
                    dependencies.store().trust().onExchangeComplete(partition, source.node());
                }
                if (clean.ownerCanVote()) {
                    votingOwners.add(source.node());
                } else {
                    votingOwners.remove(source.node());
                }
                state = State.WAITING;
                ports.loop().execute(this::advance);
            } else if (result instanceof TransferVerification.Repaired) {
                state = State.WAITING;
                ports.loop().execute(this::advance);
            } else {
                pause(State.WAITING);
                pauseUntilMillis += result instanceof TransferVerification.Blocked ? BLOCKED_PAUSE_MILLIS : 0;
            }
        });
    }

    /** Handles an owner's report. A restart or a missed write since the verification invalidates its proof. */
    void onSourceState(int source, SourceState reported) {
        OwnerVerification proof = proofs.get(source);
        boolean isStale = proof != null
                && reported.targetEpoch() == targetEpoch
                && (proof.bootCounter() != reported.bootCounter() || proof.missedWrites() != reported.missedWrites());
        if (isStale) {
            proofs.remove(source);
            if (state == State.CHECKED) {
                state = State.WAITING;
                pauseUntilMillis = 0;
            }
        }
    }

    /** Returns the verification report, or {@code null} until all comparisons are clean and this node can vote. */
    @Nullable
    VerifiedCopy report() {
        boolean ready = state == State.CHECKED
                && (!dependencies.members().ownerLiveness().ring().hasAcceptors()
                        || dependencies.store().canVote().test(partition));
        return ready ? new VerifiedCopy(partition, targetEpoch, new ArrayList<>(proofs.values())) : null;
    }
}
