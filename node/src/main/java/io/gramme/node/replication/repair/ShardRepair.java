package io.gramme.node.replication.repair;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.replication.repair.AntiEntropy.PairStatus;
import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Assembles one shard's repair: anti-entropy, the scrub, and the repair of damaged records. Confined to the shard's
 * event loop.
 */
public final class ShardRepair implements Scrubber.Listener {
    private final ExchangePorts ports;
    private final Consumer<String> alarm;
    private final ShardTrust trust;
    private final AntiEntropy antiEntropy;
    private final Scrubber scrubber;
    private final DamagedRecords damagedRecords;
    private final DamageSweep sweep;
    private int[] partitions = {};

    /** The intervals of anti-entropy and the scrub. */
    public record Settings(AntiEntropy.Settings antiEntropy, Duration scrubInterval) {}

    /** A snapshot of a shard's repair status. */
    record Status(
            AntiEntropy.Totals totals,
            Scrubber.Progress scrub,
            int duePairs,
            List<PairStatus> pairs,
            List<Integer> untrusted,
            int damagedRecords) {}

    /**
     * Registers with the transport and starts responding to peers.
     *
     * @param trust decides which partitions may be compared, and is notified of completed exchanges
     * @param alarm alerts operators; callable from any thread
     */
    public ShardRepair(ExchangePorts ports, Settings settings, ShardTrust trust, Consumer<String> alarm) {
        this.ports = ports;
        this.alarm = alarm;
        this.trust = trust;
        this.antiEntropy = new AntiEntropy(ports, settings.antiEntropy);
        this.scrubber = new Scrubber(ports, settings.scrubInterval, this);
        this.damagedRecords = new DamagedRecords(ports, this::onRepaired);
        this.sweep = new DamageSweep(ports, damagedRecords);
        antiEntropy.addRoundListener(this::onRound);
        antiEntropy.setPartitionFilter(partition -> trust.allows(partition, ReplicaUse.SEND_RECORDS));
        trust.onDue(antiEntropy::markDue);
    }

    /**
     * Sets the records to repair.
     *
     * @param partitions this shard's partitions, ascending
     */
    public void open(RecordStore records, MerkleTrees trees, Partitions hashSpace, int[] partitions) {
        this.partitions = partitions.clone();
        antiEntropy.open(records, trees, hashSpace, partitions);
        damagedRecords.open(records);
        sweep.open(records.storage(), this.partitions);
        scrubber.open(records, trees, hashSpace, partitions);
    }

    /** Reschedules the exchanges if the ring has changed. */
    public void onView(ClusterView before, ClusterView after) {
        antiEntropy.onView(before, after);
        Ring oldRing = before.ring();
        Ring newRing = after.ring();
        if (oldRing == null || newRing == null || oldRing.epoch().equals(newRing.epoch())) {
            return;
        }
        // Without a majority to copy from, each new owner may have received different records.
        OwnerLiveness owners = new OwnerLiveness(before, oldRing);
        for (int partition : partitions) {
            if (!oldRing.current(partition).sameOwners(newRing.current(partition)) && !owners.hasMajority(partition)) {
                antiEntropy.markDue(partition);
            }
        }
    }

    /** Stops all repair before the store closes. */
    public void stop() {
        antiEntropy.stop();
        scrubber.stop();
        sweep.stop();
        damagedRecords.stop();
    }

    /** See {@link DamageSweep#add}. */
    void sweep(int segment, Runnable onSwept) {
        sweep.add(segment, onSwept);
    }

    /** Sets the listener for partitions in which a strong key's record was lost to damage. */
    public void onVoteLost(IntConsumer listener) {
        damagedRecords.setVoteLostListener(listener);
    }

    public AntiEntropy antiEntropy() {
        return antiEntropy;
    }

    /**
     * Returns the wall-clock time of a partition's last exchange, accurate to a second; 0 if there was none since
     * startup.
     */
    public long lastExchangeMillis(int partition) {
        return antiEntropy.pairStatuses().stream()
                .filter(pair -> pair.partition() == partition && pair.lastExchangeSecondsAgo() >= 0)
                .mapToLong(pair -> ports.clock().wallMillis() - pair.lastExchangeSecondsAgo() * 1_000)
                .max()
                .orElse(0);
    }

    Status status() {
        return new Status(
                antiEntropy.totals(),
                scrubber.progress(),
                antiEntropy.dueCount(),
                antiEntropy.pairStatuses(),
                trust.untrusted(),
                damagedRecords.pendingCount());
    }

    private void onRound(int partition, int peer, ExchangeResult result) {
        if (result.treeSuspect()) {
            scrubber.markSuspect(partition);
        }
        if (result.complete()) {
            trust.onExchangeComplete(partition, peer);
        }
    }

    @Override
    public void onDrift(int partition, int leaves) {
        alarm.accept("the Merkle tree of partition " + partition + " did not match the store in " + leaves
                + " leaves; it was recomputed, and the partition will be compared with its other owners."
                + " This is a bug:"
                + " please report it");
        antiEntropy.markDue(partition);
    }

    /**
     * Repairs a record that a read has found unreadable, unless a failure could not be remembered. A repair reads the
     * other owners' copies, so the owners would otherwise start each other's repairs of that record for ever. The sweep
     * and the scrub visit each record once, and still queue it.
     */
    public void onReadFailed(int partition, Key key, String reason) {
        if (damagedRecords.canRememberUnrepairable()) {
            onDamage(partition, key, reason);
        }
    }

    @Override
    public void onDamage(int partition, Key key, String reason) {
        if (damagedRecords.enqueue(partition, key)) {
            alarm.accept("a record of partition " + partition + " cannot be read (" + reason
                    + "); it will be restored from the other owners");
            antiEntropy.markDue(partition);
        }
    }

    @Override
    public void onIndexDamage(int partition, String reason) {
        alarm.accept("the index of partition " + partition + " cannot be read in " + reason
                + "; it will be rebuilt at the next start");
    }

    private void onRepaired(int partition, boolean lossless) {
        ports.metrics().recordRestored(lossless);
        if (!lossless) {
            alarm.accept("a damaged record of partition " + partition
                    + " has no intact copy on the remaining owners; the versions that they lack are lost");
        }
    }
}
