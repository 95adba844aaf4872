package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.transport.TransferMessage.Checked;
import io.gramme.node.cluster.transport.TransferMessage.Item;
import io.gramme.node.cluster.transport.TransferMessage.Owned;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.PageKind;
import io.gramme.node.cluster.transport.TransferMessage.Proof;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.replication.rebalance.PartitionRole.Cursor;
import io.gramme.node.replication.restore.Refill;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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

    private final Parts parts;
    private final ShardRebalancePorts ports;
    private final int partition;
    private final long attempt;
    private final boolean streams;
    private final Map<Integer, Proof> proofs = new TreeMap<>();
    /** The owners whose last proof was taken while they voted for strong keys. */
    private final Set<Integer> voting = new HashSet<>();

    private final Set<Integer> ledgersCopied = new HashSet<>();
    private final Refill refill;
    private boolean refilled;
    private State state = State.WAITING;
    private @Nullable TransferVerification check;
    private long pauseUntilMillis;
    private long receivedBytes;

    /** The current phase. */
    enum State {
        WAITING("waiting"),
        STREAMING("streaming"),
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
    record Parts(
            ShardRebalancePorts ports,
            TransferStore store,
            PartitionRoles roles,
            LiveMembers members,
            LongConsumer onBytes) {}

    /**
     * @param attempt the packed epoch of the replica sets
     * @param streams whether to stream the data first; a remaining owner already has most of it and only compares
     */
    PartitionTransfer(Parts parts, int partition, long attempt, boolean streams) {
        this.parts = parts;
        this.ports = parts.ports();
        this.partition = partition;
        this.attempt = attempt;
        this.streams = streams;
        this.refill = new RemoteRefill(ports, parts.store(), partition, proofs::containsKey, () -> state == State.OVER);
    }

    int partition() {
        return partition;
    }

    long attempt() {
        return attempt;
    }

    State state() {
        return state;
    }

    long receivedBytes() {
        return receivedBytes;
    }

    /** The fraction that has been copied, 0..1. Keys arrive in hash order, so the cursor's hash measures it. */
    double copied(Partitions partitions) {
        double copied = state == State.CHECKED ? 1 : 0;
        for (Cursor cursor : role().cursors().values()) {
            Key after = cursor.after();
            double position = after == null ? 0 : (double) partitions.leaf(after.hash()) / partitions.leaves();
            copied = Math.max(copied, cursor.complete() ? 1 : position);
        }
        return copied;
    }

    boolean isBusy() {
        return state == State.STREAMING || state == State.CHECKING;
    }

    void abandon() {
        state = State.OVER;
        if (check != null) {
            check.abandon();
        }
    }

    private PartitionRole role() {
        return parts.roles().of(partition);
    }

    /** Starts the next step if none is in progress. Called periodically. */
    void advance() {
        boolean paused = ports.clock().monotonicMillis() < pauseUntilMillis;
        if (state == State.OVER || isBusy() || paused) {
            return;
        }
        List<RemoteOwner> sources = parts.members().ownersOf(partition);
        proofs.keySet().retainAll(sources.stream().map(RemoteOwner::node).toList());
        boolean copies = streams && !parts.members().owners().ring().hasOnlyLostOwners(partition);
        if ((copies && sources.isEmpty()) || parts.members().barrier() < attempt) {
            state = State.WAITING;
            return;
        }
        if (copies && !isStreamed()) {
            stream(sourceToStream(sources));
            return;
        }
        RemoteOwner next = sources.stream()
                .filter(source -> !proofs.containsKey(source.node()) || restoresTrust(source))
                .findFirst()
                .orElse(null);
        if (next == null && !hasAllChosen()) {
            proofs.keySet().retainAll(voting);
            pause(State.WAITING);
        } else if (next == null) {
            conclude();
        } else if (!isRingKnownToWitnesses()) {
            pause(State.WAITING);
        } else if (copies && !ledgersCopied.contains(next.node())) {
            copyLedger(next);
        } else {
            compare(next);
        }
    }

    private void conclude() {
        if (refilled || !RemoteRefill.appliesTo(parts.members().owners().ring())) {
            pause(State.CHECKED);
            return;
        }
        state = State.CHECKING;
        refill.attempt(complete -> {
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
        return streams
                && parts.members().owners().ring().hasAcceptors()
                && parts.store().trust().needsRound(partition, source.node());
    }

    /** Whether the proofs cover every chosen record of a strong key: those of voting owners intersect every majority. */
    private boolean hasAllChosen() {
        Ring ring = parts.members().owners().ring();
        long own = !streams && parts.store().votes().test(partition) ? 1 : 0;
        return !ring.hasAcceptors()
                || own + proofs.keySet().stream().filter(voting::contains).count()
                        >= ring.survivingWitnesses(partition);
    }

    /**
     * Whether a proof would outlast a restore of its owner. A restore also sets the owner's ring back, so another owner
     * must have the new ring already, or the restored one could vote under the old one again.
     */
    private boolean isRingKnownToWitnesses() {
        Ring ring = parts.members().owners().ring();
        return !ring.hasAcceptors()
                || parts.members().ownersPastBarrier(partition) >= ring.survivingWitnesses(partition);
    }

    private boolean isStreamed() {
        return role().cursors().values().stream().anyMatch(Cursor::complete);
    }

    /** Prefers an owner with a partial copy to resume; otherwise spreads the partitions over the owners. */
    private RemoteOwner sourceToStream(List<RemoteOwner> sources) {
        return sources.stream()
                .filter(source -> role().cursor(source.node()).after() != null)
                .findFirst()
                .orElse(sources.get(partition % sources.size()));
    }

    private void pause(State next) {
        state = next;
        pauseUntilMillis = ports.clock().monotonicMillis() + PAUSE_MILLIS;
    }

    private void stream(RemoteOwner source) {
        state = State.STREAMING;
        page(source, PageKind.LEDGER, null);
    }

    private void page(RemoteOwner source, PageKind kind, @Nullable Key after) {
        TransferPageRequest request = new TransferPageRequest(
                partition,
                source.epoch(),
                kind,
                TransferPageRequest.ALL_LEAVES,
                after,
                ports.pacing().stepBytes());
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
        for (Item item : page.items()) {
            if (!parts.store().ledger().take(item.key(), item.versionHash(), item.record())) {
                pause(State.WAITING);
                return;
            }
        }
        if (page.last() || page.items().isEmpty()) {
            page(source, PageKind.RECORDS, role().cursor(source.node()).after());
        } else {
            page(source, PageKind.LEDGER, lastOf(page));
        }
    }

    private static Key lastOf(Page page) {
        return page.items().get(page.items().size() - 1).key();
    }

    private void onRecords(RemoteOwner source, Page page, @Nullable Key before) {
        long bytes =
                page.items().stream().mapToLong(item -> item.record().length).sum();
        receivedBytes += bytes;
        parts.onBytes().accept(bytes);
        TransferBatch.take(parts.store().records(), page.items(), result -> {
            if (state != State.STREAMING) {
                return;
            }
            if (result.failed()) {
                pause(State.WAITING);
                return;
            }
            Key after = page.items().isEmpty() ? before : lastOf(page);
            boolean last = page.last() || after == null;
            parts.roles().copied(partition, source.node(), new Cursor(after, last), result.durable());
            if (!last) {
                afterBudgetGrant(bytes, () -> page(source, PageKind.RECORDS, after));
            } else if (bytes > 0) {
                afterBudgetGrant(bytes, this::onStreamed);
            } else {
                onStreamed();
            }
        });
    }

    private void onStreamed() {
        state = State.WAITING;
        ports.loop().execute(this::advance);
    }

    /** The streaming owner may have lacked ledger entries, and Merkle trees do not cover them. */
    private void copyLedger(RemoteOwner source) {
        state = State.CHECKING;
        parts.store().trust().copyLedger(partition, source.node(), copied -> {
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
        check = TransferVerification.start(source, ports, parts.store(), result -> {
            check = null;
            if (result instanceof TransferVerification.Clean clean) {
                proofs.put(source.node(), clean.proof());
                if (restoresTrust && restoresTrust(source)) {
                    parts.store().trust().onRound(partition, source.node());
                }
                if (clean.votes()) {
                    voting.add(source.node());
                } else {
                    voting.remove(source.node());
                }
                state = State.WAITING;
                ports.loop().execute(this::advance);
            } else if (result instanceof TransferVerification.Repaired) {
                state = State.WAITING;
                ports.loop().execute(this::advance);
            } else {
                pause(State.WAITING);
            }
        });
    }

    /** Handles an owner's report. A restart or a missed write since the verification invalidates its proof. */
    void onOwned(int source, Owned owned) {
        Proof proof = proofs.get(source);
        boolean isVoid = proof != null
                && owned.attempt() == attempt
                && (proof.boot() != owned.boot() || proof.marks() != owned.marks());
        if (isVoid) {
            proofs.remove(source);
            if (state == State.CHECKED) {
                state = State.WAITING;
                pauseUntilMillis = 0;
            }
        }
    }

    /** Returns the verification report, or {@code null} until all comparisons are clean and this node can vote. */
    @Nullable
    Checked report() {
        boolean ready = state == State.CHECKED
                && (!parts.members().owners().ring().hasAcceptors()
                        || parts.store().votes().test(partition));
        return ready ? new Checked(partition, attempt, new ArrayList<>(proofs.values())) : null;
    }
}
