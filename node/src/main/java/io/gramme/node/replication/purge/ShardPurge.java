package io.gramme.node.replication.purge;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Assembles one shard's purge service and purge ledger. It responds to peers from the start, and purges once the store
 * is open. Confined to the shard's event loop.
 */
public final class ShardPurge {
    private final Ports ports;
    private final Settings settings;
    private final PurgePeers peers;
    private @Nullable PurgeLedger ledger;
    private @Nullable PurgeService service;
    private @Nullable LedgerCopier ledgerCopier;
    private boolean stopped;

    /** The dependencies. All are confined to the shard's event loop. */
    public record Ports(
            Clock clock,
            Timers timers,
            Transport transport,
            ClusterViews views,
            Background background,
            PurgeHorizon horizon,
            PurgeMetrics metrics) {}

    /** @param ledgerRetentionMillis the minimum retention of a ledger entry */
    public record Settings(PurgeSettings rounds, Partitions partitions, long ledgerRetentionMillis) {}

    /**
     * A store with its records.
     *
     * @param reclaim makes the store reclaim the space of removed records now; callable from any thread
     * @param mayPurgeStrong whether this node agrees to purge a record of a strong key
     */
    public record Store(
            RecordStore records, MerkleTrees trees, Runnable reclaim, BiPredicate<Key, StoredRecord> mayPurgeStrong) {}

    public ShardPurge(Ports ports, Settings settings) {
        this.ports = ports;
        this.settings = settings;
        this.peers = new PurgePeers(ports.transport(), ports.views());
        peers.listen();
    }

    /** Returns the channel for querying other owners about purged records. */
    public PurgePeers peers() {
        return peers;
    }

    /** Returns the ledger of the shard's store, the same instance on every call. */
    public PurgeLedger ledger(Storage storage) {
        PurgeLedger currentLedger = ledger;
        if (currentLedger == null) {
            currentLedger =
                    new PurgeLedger(storage, settings.partitions(), ports.clock(), settings.ledgerRetentionMillis());
            ledger = currentLedger;
        }
        return currentLedger;
    }

    /**
     * Adopts a ledger entry from another owner during a transfer. Returns {@code false} if that is not possible now.
     */
    public boolean adopt(RecordStore records, Key key, long versionHash, byte[] payload) {
        return ledger != null && ledger.adopt(records, key, versionHash, payload);
    }

    /** Returns the operation that completes this shard's ledger from the ledgers of other owners. */
    public LedgerCopier ledgerCopier(RecordStore records) {
        return new LedgerCopier(ports, peers, ledger(records.storage()), records, () -> stopped);
    }

    /**
     * Sets or replaces the shard's records. The first call starts purging.
     *
     * @param hasUnpushedData whether this node has data of a partition that its owners may lack
     * @param partitions this shard's partitions, ascending
     */
    public void open(Store store, IntPredicate hasUnpushedData, int[] partitions) {
        ledgerCopier = ledgerCopier(store.records());
        if (service != null) {
            service.switchIdentity(store.records());
            return;
        }
        PurgeService.Ports servicePorts = new PurgeService.Ports(
                ports.clock(),
                ports.timers(),
                peers,
                ports.views(),
                partition -> rootOf(store.trees().tree(partition)),
                hasUnpushedData,
                ports.background(),
                ports.horizon(),
                store.reclaim(),
                ports.metrics());
        PurgeLedger purgeLedger = ledger(store.records().storage());
        LedgerRepair repair = new LedgerRepair(
                ports, purgeLedger, () -> Invariants.checkNotNull(ledgerCopier, "the store is open"), () -> stopped);
        purgeLedger.setUnreadableListener(repair::onUnreadable);
        service = new PurgeService(servicePorts, settings.rounds(), purgeLedger, store.records(), partitions);
        service.setStrongPurgeRule(store.mayPurgeStrong());
        service.start();
    }

    /** See {@link PurgeService#purgeEarly}. The store must be open. */
    public void purgeEarly(int partition, List<Key> keys, Predicate<KeyRecord> isDue, Runnable onEnd) {
        Invariants.checkNotNull(service, "the store is open").purgeEarly(partition, keys, isDue, onEnd);
    }

    private static long rootOf(@Nullable PartitionTree tree) {
        return tree == null ? 0 : tree.root().sums()[0];
    }

    /** Stops purging before the store closes. */
    public void stop() {
        stopped = true;
        if (service != null) {
            service.stop();
        }
    }
}
