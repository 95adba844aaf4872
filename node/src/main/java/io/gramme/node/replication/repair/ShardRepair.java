package io.gramme.node.replication.repair;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.replication.repair.AntiEntropy.PairView;
import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Trees;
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
    private final AntiEntropy exchanges;
    private final Scrubber audit;
    private final DamagedRecords damaged;
    private int[] owned = {};

    /** The intervals of anti-entropy and the scrub. */
    public record Settings(AntiEntropy.Settings exchanges, Duration auditInterval) {}

    /** A snapshot of a shard's repair status. */
    record View(
            AntiEntropy.Totals totals,
            Scrubber.Progress audit,
            int due,
            List<PairView> pairs,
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
        this.exchanges = new AntiEntropy(ports, settings.exchanges);
        this.audit = new Scrubber(ports, settings.auditInterval, this);
        this.damaged = new DamagedRecords(ports, this::onRescued);
        exchanges.onRound(this::onRound);
        exchanges.mayCompare(partition -> trust.allows(partition, ReplicaUse.SEND_RECORDS));
        trust.onDue(exchanges::markDue);
    }

    /**
     * Sets the records to repair.
     *
     * @param owned this shard's partitions, ascending
     */
    public void open(RecordStore records, Trees trees, Partitions division, int[] owned) {
        this.owned = owned.clone();
        exchanges.open(records, trees, division, owned);
        damaged.open(records);
        audit.open(records, trees, division, owned);
    }

    /** Reschedules the exchanges if the ring has changed. */
    public void onView(ClusterView before, ClusterView after) {
        exchanges.onView(before, after);
        Ring old = before.ring();
        Ring now = after.ring();
        if (old == null || now == null || old.epoch().equals(now.epoch())) {
            return;
        }
        // Without a majority to copy from, each new owner may have received different records.
        OwnerLiveness owners = new OwnerLiveness(before, old);
        for (int partition : owned) {
            if (!old.current(partition).sameOwners(now.current(partition)) && !owners.hasMajority(partition)) {
                exchanges.markDue(partition);
            }
        }
    }

    /** Stops all repair before the store closes. */
    public void stop() {
        exchanges.stop();
        audit.stop();
        damaged.stop();
    }

    /** Sets the listener for partitions in which a strong key's record was lost to damage. */
    public void onVoteLost(IntConsumer listener) {
        damaged.onVoteLost(listener);
    }

    public AntiEntropy exchanges() {
        return exchanges;
    }

    /**
     * Returns the wall-clock time of a partition's last exchange, accurate to a second; 0 if there was none since
     * startup.
     */
    public long lastRoundMillis(int partition) {
        return exchanges.view().stream()
                .filter(pair -> pair.partition() == partition && pair.secondsAgo() >= 0)
                .mapToLong(pair -> ports.clock().wallMillis() - pair.secondsAgo() * 1_000)
                .max()
                .orElse(0);
    }

    View view() {
        return new View(
                exchanges.totals(),
                audit.progress(),
                exchanges.due(),
                exchanges.view(),
                trust.untrusted(),
                damaged.waiting());
    }

    private void onRound(int partition, int peer, ExchangeResult result) {
        if (result.treeSuspect()) {
            audit.suspect(partition);
        }
        if (result.complete()) {
            trust.onRound(partition, peer);
        }
    }

    @Override
    public void onDrift(int partition, int leaves) {
        alarm.accept("the Merkle tree of partition " + partition + " did not match the store in " + leaves
                + " leaves; it was recomputed, and the partition will be compared with its other owners."
                + " This is a bug:"
                + " please report it");
        exchanges.markDue(partition);
    }

    @Override
    public void onDamage(int partition, Key key, String reason) {
        if (damaged.enqueue(partition, key)) {
            alarm.accept("a record of partition " + partition + " cannot be read (" + reason
                    + "); it will be restored from the other owners");
            exchanges.markDue(partition);
        }
    }

    @Override
    public void onIndexDamage(int partition, String reason) {
        alarm.accept("the index of partition " + partition + " cannot be read in " + reason
                + "; it will be rebuilt at the next start");
    }

    private void onRescued(int partition, boolean lossless) {
        ports.metrics().rescued(lossless);
        if (!lossless) {
            alarm.accept("a damaged record of partition " + partition
                    + " was replaced with the other owners' copy; versions that only this node had are lost");
        }
    }
}
