package io.gramme.node.replication.purge;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemState;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemStates;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeNotice;
import io.gramme.node.cluster.transport.PurgeMessage.PurgedKey;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.kryo.MessageRegistry;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends purge ledger entries to the other owners, which remove any copies of the purged versions. Confined to the
 * shard's event loop.
 *
 * <p>An owner that has lost an entry, or that has not yet completed a {@link LedgerCopier}, may accept an old copy
 * from a member that missed the purge. Any owner that still has the entry undoes this. It sends the entry when the
 * copy reaches it, and again before it drops the entry.
 */
final class PurgeNotices {
    private static final long BATCH_DELAY_MILLIS = 200;

    private final PurgeService.Ports ports;
    private final PurgeLedger ledger;
    private final BooleanSupplier stopped;
    /** By partition, the keys to send soon; fewer than one page of the ledger each. */
    private final Map<Integer, Set<Key>> pending = new TreeMap<>();

    PurgeNotices(PurgeService.Ports ports, PurgeLedger ledger, BooleanSupplier stopped) {
        this.ports = ports;
        this.ledger = ledger;
        this.stopped = stopped;
    }

    /** Whether the cluster's feature level allows notices. */
    static boolean areAvailable(Ring ring) {
        return MessageRegistry.maySend(PurgeNotice.class, ring.level());
    }

    /** Handles a copy that the ledger has rejected. If the notice is lost, the next exchange brings the copy again. */
    void onPurgedCopy(Key key) {
        Ring ring = ports.views().current().ring();
        if (ring == null) {
            return;
        }
        int partition = ring.partition(key);
        Set<Key> keys = pending.computeIfAbsent(partition, _ -> new LinkedHashSet<>());
        if (keys.isEmpty()) {
            ports.timers().schedule(BATCH_DELAY_MILLIS, () -> flush(partition));
        }
        keys.add(key);
        if (keys.size() == PurgeLedger.MAX_EXPIRED_PER_STEP) {
            flush(partition);
        }
    }

    private void flush(int partition) {
        Set<Key> keys = pending.remove(partition);
        Ring ring = ports.views().current().ring();
        if (keys != null && ring != null && !stopped.getAsBoolean()) {
            send(ring, partition, keys, unconfirmed -> {});
        }
    }

    /**
     * Sends the entries of these keys to all other current and new owners in all regions, if the feature level allows
     * it.
     *
     * @param onEnd receives the keys of which an owner held, or may hold, a purged version; possibly within this call
     */
    void send(Ring ring, int partition, Collection<Key> keys, Consumer<Set<Key>> onEnd) {
        List<PurgedKey> entries = new ArrayList<>();
        ledger.prefetcher()
                .forEach(
                        areAvailable(ring) ? List.copyOf(keys) : List.of(),
                        key -> key,
                        Part.RECORD,
                        key -> Optional.ofNullable(ledger.export(key)).ifPresent(entries::add),
                        () -> sendEntries(ring, partition, entries, onEnd));
    }

    private void sendEntries(Ring ring, int partition, List<PurgedKey> entries, Consumer<Set<Key>> onEnd) {
        if (entries.isEmpty()) {
            onEnd.accept(Set.of());
            return;
        }
        PurgeNotice notice = new PurgeNotice(partition, ring.epoch(), entries);
        ScatterGather.<Integer, List<PurgeItemState>>queryEach(
                PurgeScope.otherOwners(ring, partition, ports.views().current().selfIndex()),
                (owner, onStates) -> ports.peers().send(ring, owner, notice, reply -> onStates.accept(statesOf(reply))),
                replies -> onEnd.accept(unconfirmedKeys(entries, replies)));
    }

    private static List<PurgeItemState> statesOf(@Nullable Reply reply) {
        return reply instanceof PurgeItemStates states ? states.states() : List.of();
    }

    private static Set<Key> unconfirmedKeys(List<PurgedKey> entries, List<List<PurgeItemState>> replies) {
        Set<Key> keys = new HashSet<>();
        for (List<PurgeItemState> reply : replies) {
            for (int i = 0; i < entries.size(); i++) {
                if (reply.size() != entries.size() || reply.get(i) != PurgeItemState.PURGED) {
                    keys.add(entries.get(i).key());
                }
            }
        }
        return keys;
    }
}
