package io.gramme.node.replication.rebalance;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.membership.OwnerLoss;
import io.gramme.node.cluster.transport.PurgeMessage.CopyState;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessReport;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessRequest;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.PageEntry;
import io.gramme.node.cluster.transport.TransferMessage.PageKind;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.replication.restore.Refill;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Fetches a partition from its owners in the other regions, if a write quorum of its local owners is down, restored or
 * damaged. A move cannot switch before, and a restored or damaged copy does not become trusted. Both conditions are
 * durable, so nothing is saved here. Confined to the shard's event loop.
 *
 * <p>It makes one pass over each source, because any of them may have missed a write. The pass reads pages of version
 * hashes, and pages of records from the first key that differs. A later write has its own relay or due mark. A source
 * need not be complete itself, so regions that have all lost a partition do not wait for each other.
 */
final class RemoteRefill implements Refill {
    /** Each page costs a wide-area round trip, so pages grow to this size while they arrive promptly. */
    static final int MAX_PAGE_BYTES = 8 * Background.SMALL_STEP_BYTES;

    private static final long FAST_REPLY_MILLIS = 1_000;

    private final ShardRebalancePorts ports;
    private final TransferStore store;
    private final int partition;
    private final IntPredicate isCompared;
    private final BooleanSupplier abandoned;

    /** The position in each source whose purge ledger has been copied. */
    private final Map<Integer, PartitionOwnership.Cursor> cursors = new HashMap<>();

    private int pageBytes = Background.SMALL_STEP_BYTES;
    private Consumer<Boolean> onEnd = complete -> {};

    /** @param isCompared whether the caller obtains the records of another local owner */
    RemoteRefill(
            ShardRebalancePorts ports,
            TransferStore store,
            int partition,
            IntPredicate isCompared,
            BooleanSupplier abandoned) {
        this.ports = ports;
        this.store = store;
        this.partition = partition;
        this.isCompared = isCompared;
        this.abandoned = abandoned;
    }

    /** Whether there are regions to refill from. A leaving region needs no data. */
    static boolean appliesTo(Ring ring) {
        return ring.regions().isMultiRegion() && ring.region().state() != RegionState.LEAVING;
    }

    @Override
    public void startOrResume(Consumer<Boolean> listener) {
        onEnd = listener;
        ReplicaSet owners = ring().current(partition);
        Set<Integer> trusted = new HashSet<>();
        ScatterGather.<Integer, Boolean>queryEach(
                Arrays.stream(owners.toArray()).boxed().toList(),
                (owner, done) -> queryTrust(owner, isTrusted -> done.accept(isTrusted && trusted.add(owner))),
                results -> {
                    if (appliesTo(ring()) && ownerLoss().formsWriteQuorum(owners, owner -> !trusted.contains(owner))) {
                        fetchNext(PageKind.DIGESTS);
                    } else {
                        onEnd.accept(true);
                    }
                });
    }

    private void queryTrust(int owner, Consumer<Boolean> onResult) {
        if (owner == ports.views().current().selfIndex()) {
            onResult.accept(store.trust().allows(partition, ReplicaUse.REPORT_ABSENCE));
        } else if (isCompared.test(owner)) {
            peer(owner)
                    .send(
                            new WitnessRequest(partition, ring().epoch(), false),
                            WitnessReport.class,
                            report -> onResult.accept(report != null && report.state() == CopyState.TRUSTED));
        } else {
            onResult.accept(false);
        }
    }

    /** Takes the next step with the first unfinished source, as of the current ring. */
    private void fetchNext(PageKind kind) {
        if (abandoned.getAsBoolean()) {
            return;
        }
        Region region = ring().region();
        OptionalInt source = ownerLoss()
                .refillSources(region, partition)
                .filter(owner -> !cursorOf(owner).complete())
                .findFirst();
        if (source.isPresent()) {
            fetch(peer(source.getAsInt()), kind);
        } else if (ownerLoss()
                .awaitedOwners(region, partition)
                .allMatch(
                        owner -> cursorOf(owner).complete() || store.trust().isMissingSinceRestore(partition, owner))) {
            store.records().storage().force(() -> onEnd.accept(true));
        } else {
            onEnd.accept(false);
        }
    }

    /** The purge ledger comes first, so that neither these records nor delayed ones can revive purged keys. */
    private void fetch(RemoteOwner source, PageKind kind) {
        int node = source.node();
        if (!cursors.containsKey(node)) {
            store.trust().copyLedger(partition, node, copied -> {
                if (copied) {
                    advance(node, PartitionOwnership.Cursor.START, 0, PageKind.DIGESTS);
                } else {
                    onEnd.accept(false);
                }
            });
            return;
        }
        long sentMillis = ports.clock().monotonicMillis();
        TransferPageRequest request = new TransferPageRequest(
                partition,
                source.epoch(),
                kind,
                TransferPageRequest.ALL_LEAVES,
                cursorOf(node).after(),
                pageBytes);
        source.sendWithLongTimeout(request, Page.class, page -> {
            boolean fast = ports.clock().monotonicMillis() - sentMillis < FAST_REPLY_MILLIS;
            pageBytes = fast ? Math.min(MAX_PAGE_BYTES, 2 * pageBytes) : Background.SMALL_STEP_BYTES;
            if (page == null || abandoned.getAsBoolean()) {
                onEnd.accept(false);
            } else if (kind == PageKind.DIGESTS) {
                onDigests(node, page);
            } else {
                onRecords(node, page);
            }
        });
    }

    private void onDigests(int source, Page page) {
        List<Boolean> stored = new ArrayList<>();
        store.records()
                .storage()
                .prefetcher()
                .forEach(
                        page.entries(),
                        PageEntry::key,
                        Part.HEADER,
                        item -> stored.add(isStored(item)),
                        () -> onCompared(source, page, stored.contains(false) ? stored.indexOf(false) : stored.size()));
    }

    /** @param storedCount the number of leading entries that this node has already */
    private void onCompared(int source, Page page, int storedCount) {
        long bytes = page.entries().stream()
                .mapToLong(item -> item.key().fieldBytes())
                .sum();
        advance(
                source,
                cursorAfter(source, page, storedCount),
                bytes,
                storedCount < page.entries().size() ? PageKind.RECORDS : PageKind.DIGESTS);
    }

    private boolean isStored(PageEntry item) {
        return store.records().storage().header(KeySpace.LIVE, item.key()) instanceof Storage.HeaderFound found
                && found.header().versionHash() == item.versionHash();
    }

    private void onRecords(int source, Page page) {
        int count = page.entries().size();
        long bytes =
                page.entries().stream().mapToLong(item -> item.record().length).sum();
        TransferBatch.ingest(store.records(), page.entries(), result -> {
            if (result.failed()) {
                onEnd.accept(false);
            } else {
                advance(
                        source,
                        cursorAfter(source, page, count),
                        bytes,
                        result.newRecords() > 1 ? PageKind.RECORDS : PageKind.DIGESTS);
            }
        });
    }

    /** Returns the position after the first {@code count} items of a page. */
    private PartitionOwnership.Cursor cursorAfter(int source, Page page, int count) {
        Key lastKey = count == 0
                ? cursorOf(source).after()
                : page.entries().get(count - 1).key();
        return new PartitionOwnership.Cursor(
                lastKey, page.last() && count == page.entries().size());
    }

    private void advance(int source, PartitionOwnership.Cursor cursor, long bytes, PageKind nextKind) {
        cursors.put(source, cursor);
        if (!ports.pacing().request(bytes, () -> fetchNext(nextKind))) {
            onEnd.accept(false);
        }
    }

    private PartitionOwnership.Cursor cursorOf(int source) {
        return cursors.getOrDefault(source, PartitionOwnership.Cursor.START);
    }

    private RemoteOwner peer(int node) {
        Member member = Invariants.checkNotNull(ring().member(node), "an owner is not a member");
        return new RemoteOwner(ports, partition, ring().epoch(), node, member.id());
    }

    private Ring ring() {
        return Invariants.checkNotNull(ports.views().current().ring(), "a refill needs a ring");
    }

    private OwnerLoss ownerLoss() {
        return new OwnerLoss(new OwnerLiveness(ports.views().current(), ring()), store.writeQuorum());
    }
}
