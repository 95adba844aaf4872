package io.gramme.node.replication.purge;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.PurgeHorizonReply;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.PageEntry;
import io.gramme.node.cluster.transport.TransferMessage.PageKind;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the purge ledger entries that this node lacks from another owner. Confined to the shard's event loop.
 *
 * <p>While a member is down, an entry may be the only trace of a delete, and Merkle trees do not cover the ledger.
 * Wherever a node must compare its records with every owner, it must therefore also copy every owner's ledger: after a
 * restore or damage, and as a new owner.
 */
public final class LedgerCopier {
    private static final int PAGE_BYTES = Background.SMALL_STEP_BYTES;
    /** Each page from another region costs a wide-area round trip. */
    private static final int REMOTE_PAGE_BYTES = 8 * PAGE_BYTES;
    /** The disk and network cost of one entry. */
    private static final long ENTRY_COST_BYTES = 128;

    private final ShardPurge.Ports ports;
    private final PurgePeers peers;
    private final PurgeLedger ledger;
    private final RecordStore records;
    private final BooleanSupplier stopped;

    private record Job(int partition, int owner, Consumer<Boolean> onEnd) {}

    LedgerCopier(
            ShardPurge.Ports ports,
            PurgePeers peers,
            PurgeLedger ledger,
            RecordStore records,
            BooleanSupplier stopped) {
        this.ports = ports;
        this.peers = peers;
        this.ledger = ledger;
        this.records = records;
        this.stopped = stopped;
    }

    /**
     * Copies one partition's entries and purge horizon, and removes the local versions that the entries cover.
     *
     * @param onEnd called once unless the node stops, possibly within this call, with whether all entries are fsynced
     *     here; if not, the copy must be restarted
     */
    public void start(int partition, int owner, Consumer<Boolean> onEnd) {
        request(new Job(partition, owner, onEnd), null);
    }

    /**
     * Adopts another owner's purge horizon, which stands for the entries that it has dropped from its ledger.
     *
     * @param onDurable called once unless the node stops
     */
    public void adoptHorizon(int partition, long hlc, Runnable onDurable) {
        ports.horizon().raise(partition, hlc, () -> unlessStopped(onDurable));
    }

    private void request(Job job, @Nullable Key after) {
        Ring ring = ports.views().current().ring();
        if (ring == null) {
            job.onEnd.accept(false);
            return;
        }
        int bytes = ring.isLocal(job.owner) ? PAGE_BYTES : REMOTE_PAGE_BYTES;
        TransferPageRequest request = new TransferPageRequest(
                job.partition, ring.epoch(), PageKind.LEDGER, TransferPageRequest.ALL_LEAVES, after, bytes);
        peers.send(
                ring,
                job.owner,
                request,
                reply -> unlessStopped(() -> {
                    if (!(reply instanceof Page page)) {
                        job.onEnd.accept(false);
                    } else if (after == null && page.entries().isEmpty()) {
                        copyHorizon(job);
                    } else {
                        awaitBudget(job, page);
                    }
                }));
    }

    private void awaitBudget(Job job, Page page) {
        long bytes = page.entries().size() * ENTRY_COST_BYTES;
        if (!ports.background().request(Task.REPAIR, bytes, () -> unlessStopped(() -> store(job, page)))) {
            job.onEnd.accept(false);
        }
    }

    private void store(Job job, Page page) {
        boolean[] adopted = {true};
        Consumer<PageEntry> adopt = item -> adopted[0] =
                adopted[0] && ledger.adoptIfMissing(records, item.key(), item.versionHash(), item.record());
        List<PageEntry> items = page.entries();
        ledger.prefetcher().forEach(items, PageEntry::key, Part.RECORD, adopt, () -> {
            if (!adopted[0]) {
                job.onEnd.accept(false);
            } else if (page.last() || items.isEmpty()) {
                records.storage().force(() -> unlessStopped(() -> copyHorizon(job)));
            } else {
                request(job, items.get(items.size() - 1).key());
            }
        });
    }

    /** The horizon comes last, so that it covers the entries that the owner has dropped during the copy. */
    private void copyHorizon(Job job) {
        Ring ring = Invariants.checkNotNull(ports.views().current().ring(), "a ring is never forgotten");
        TreeSumsRequest request = TreeSumsRequest.ofPurgeHorizon(job.partition, ring.epoch());
        peers.send(
                ring,
                job.owner,
                request,
                reply -> unlessStopped(() -> {
                    if (reply instanceof TreeSums sums) {
                        long horizon = PurgeHorizonReply.decode(sums).horizon();
                        adoptHorizon(job.partition, horizon, () -> job.onEnd.accept(true));
                    } else {
                        job.onEnd.accept(false);
                    }
                }));
    }

    private void unlessStopped(Runnable step) {
        if (!stopped.getAsBoolean()) {
            step.run();
        }
    }
}
