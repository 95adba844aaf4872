package io.gramme.node.replication.purge;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Replaces unreadable purge ledger entries by copying the ledgers of the partition's other owners, in all regions.
 * Confined to the shard's event loop.
 *
 * <p>If all of them respond and none supplies the entry, it is dropped as if it had expired. Those owners then still
 * have the tombstone, or no member holds an older copy, unless every copy of the entry is damaged.
 */
final class LedgerRepair {
    private static final long BATCH_DELAY_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 30_000;

    private final ShardPurge.Ports ports;
    private final PurgeLedger ledger;
    private final Supplier<LedgerCopier> ledgerCopier;
    private final BooleanSupplier stopped;
    /** By partition, at most one page of keys. Any others are reported again by their next lookup. */
    private final Map<Integer, Set<Key>> damaged = new HashMap<>();

    LedgerRepair(
            ShardPurge.Ports ports, PurgeLedger ledger, Supplier<LedgerCopier> ledgerCopier, BooleanSupplier stopped) {
        this.ports = ports;
        this.ledger = ledger;
        this.ledgerCopier = ledgerCopier;
        this.stopped = stopped;
    }

    void onUnreadable(Key key, int partition) {
        boolean isFirst = !damaged.containsKey(partition);
        Set<Key> keys = damaged.computeIfAbsent(partition, _ -> new LinkedHashSet<>());
        if (isFirst) {
            ports.timers().schedule(BATCH_DELAY_MILLIS, () -> repair(partition, keys));
        }
        if (keys.size() < PurgeLedger.MAX_EXPIRED_PER_STEP) {
            keys.add(key);
        }
    }

    private void repair(int partition, Set<Key> keys) {
        Consumer<Key> forgetIfReadable = key -> {
            if (stopped.getAsBoolean() || !ledger.read(key).unreadable()) {
                keys.remove(key);
            }
        };
        ledger.prefetcher()
                .forEach(
                        List.copyOf(keys),
                        key -> key,
                        Part.RECORD,
                        forgetIfReadable,
                        () -> copyLedgers(partition, keys));
    }

    private void copyLedgers(int partition, Set<Key> keys) {
        Ring ring = ports.views().current().ring();
        if (keys.isEmpty() || ring == null) {
            damaged.remove(partition);
            return;
        }
        int self = ports.views().current().selfIndex();
        List<Key> requested = List.copyOf(keys);
        ScatterGather.<Integer, Boolean>queryEach(
                Arrays.stream(ring.ownersInAllRegions(partition))
                        .filter(owner -> owner != self && !ring.isLost(owner))
                        .boxed()
                        .toList(),
                (owner, onEnd) -> ledgerCopier.get().start(partition, owner, onEnd),
                copied -> {
                    if (!copied.contains(false)) {
                        ledger.prefetcher()
                                .forEach(
                                        requested,
                                        key -> key,
                                        Part.RECORD,
                                        key -> dropIfUnreadable(partition, key),
                                        () -> {});
                    }
                    ports.timers().schedule(RETRY_MILLIS, () -> repair(partition, keys));
                });
    }

    /** An entry behind a damaged index page stays, because the next start recovers it from the log. */
    private void dropIfUnreadable(int partition, Key key) {
        if (ledger.read(key).unreadable() && ledger.header(key) instanceof Storage.HeaderFound found) {
            Header header = found.header();
            List<PurgeLedger.Expired> entry = List.of(new PurgeLedger.Expired(key, header.hlc()));
            ledgerCopier
                    .get()
                    .adoptHorizon(
                            partition,
                            header.hlc(),
                            () -> ledger.removeExpired(entry, header.expiryMillis(), () -> {}));
        }
    }
}
