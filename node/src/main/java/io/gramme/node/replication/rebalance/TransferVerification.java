package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.transport.PurgeHorizonReply;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.TransferMessage.OwnerVerification;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.PageEntry;
import io.gramme.node.cluster.transport.TransferMessage.PageKind;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.HeaderFound;
import io.gramme.node.store.tree.MerkleSums;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adopts one owner's purge horizon of a partition, and verifies this node's copy against its Merkle tree: first the
 * branches, then the leaves of differing branches, then the keys of differing leaves. Differing keys are checked again
 * after a short delay, because writes in flight reach the two nodes at different times. Keys that still differ are
 * fetched and merged. Confined to the shard's event loop.
 *
 * <p>A clean result proves that this node has everything that the owner had at the start, because each leaf, or each of
 * its keys, was equal. The owner's count of missed writes is read before the first hash sum, so any write that the
 * comparison could miss raises the count above the one in the proof. A key that is newer on this node is fetched and
 * found to be covered already.
 */
final class TransferVerification {
    private static final long RECHECK_DELAY_MILLIS = 100;
    private static final int PAGE_BYTES = 256 * 1024;
    /** The limit on differing keys. Beyond it, the comparison only repairs and must be repeated. */
    private static final int MAX_DIFFERING_KEYS = 4096;

    private final RemoteOwner peer;
    private final ShardRebalancePorts ports;
    private final TransferStore store;
    private final Predicate<Key> filter;
    private final Consumer<Result> onEnd;
    private final Deque<Integer> branches = new ArrayDeque<>();
    private final Deque<Integer> leaves = new ArrayDeque<>();
    private final Deque<PageEntry> differingKeys = new ArrayDeque<>();
    private @Nullable OwnerVerification proof;
    private int newVersions;
    private boolean ownerCanVote;
    private long horizonBootCounter;
    private boolean truncated;
    private boolean skipped;
    private boolean finished;

    /** The result of a verification. */
    sealed interface Result {}

    /**
     * Nothing is missing on this node.
     *
     * @param ownerCanVote whether the owner voted for strong keys at the start, and so had all that it ever voted for
     */
    record Clean(OwnerVerification proof, boolean ownerCanVote) implements Result {}

    /**
     * Missing records were fetched; another comparison must confirm that nothing else is missing.
     *
     * @param complete whether this node has everything that the owner had at the start
     */
    record Repaired(boolean complete, boolean ownerCanVote) implements Result {}

    /** The owner did not respond to a request, or a record could not be stored. */
    record Failed(String reason) implements Result {}

    /** A key cannot be stored until a client resolves it or a defect is fixed. All other keys were fetched. */
    record Blocked() implements Result {}

    private TransferVerification(
            RemoteOwner peer,
            ShardRebalancePorts ports,
            TransferStore store,
            Predicate<Key> filter,
            Consumer<Result> onEnd) {
        this.peer = peer;
        this.ports = ports;
        this.store = store;
        this.filter = filter;
        this.onEnd = onEnd;
    }

    /** Starts a verification. {@code onEnd} runs once on this event loop, unless {@link #abandon} is called first. */
    static TransferVerification start(
            RemoteOwner peer, ShardRebalancePorts ports, TransferStore store, Consumer<Result> onEnd) {
        return start(peer, ports, store, key -> true, onEnd);
    }

    /** Starts a verification whose result concerns only the keys that match the filter. */
    static TransferVerification start(
            RemoteOwner peer,
            ShardRebalancePorts ports,
            TransferStore store,
            Predicate<Key> filter,
            Consumer<Result> onEnd) {
        TransferVerification verification = new TransferVerification(peer, ports, store, filter, onEnd);
        verification.requestHorizon();
        return verification;
    }

    boolean isFinished() {
        return finished;
    }

    void abandon() {
        finished = true;
    }

    private <R extends Reply> Consumer<@Nullable R> onReplyIfActive(Consumer<R> onReply) {
        return reply -> {
            if (finished) {
                return;
            }
            if (reply == null) {
                end(new Failed("no response"));
            } else {
                onReply.accept(reply);
            }
        };
    }

    private void end(Result result) {
        finished = true;
        onEnd.accept(result);
    }

    /**
     * Runs after the ledger was copied, so that an entry that the owner has dropped meanwhile is behind the horizon.
     */
    private void requestHorizon() {
        TreeSumsRequest request = TreeSumsRequest.ofPurgeHorizon(peer.partition(), peer.epoch());
        peer.send(request, TreeSums.class, this.<TreeSums>onReplyIfActive(reply -> {
            PurgeHorizonReply horizonReply = PurgeHorizonReply.decode(reply);
            ownerCanVote = horizonReply.isVoting();
            horizonBootCounter = reply.bootCounter();
            store.horizons()
                    .adopt(peer.partition(), horizonReply.horizon(), () -> requestSums(TreeSumsRequest.ALL_BRANCHES));
        }));
    }

    private void requestSums(int branch) {
        TreeSumsRequest request = new TreeSumsRequest(peer.partition(), peer.epoch(), branch);
        peer.send(request, TreeSums.class, this.<TreeSums>onReplyIfActive(sums -> {
            if (branch == TreeSumsRequest.ALL_BRANCHES) {
                onBranches(sums);
            } else {
                onLeaves(branch, sums);
            }
        }));
    }

    private void onBranches(TreeSums reply) {
        proof = new OwnerVerification(peer.node(), reply.bootCounter(), reply.missedWrites());
        ownerCanVote &= reply.bootCounter() == horizonBootCounter;
        PartitionTree local = store.trees().tree(peer.partition());
        MerkleSums remote = MerkleSums.decode(reply.sums());
        if (remote.size() > 0) {
            int[] differingPositions =
                    local == null ? allPositions(remote.size()) : differences(remote, local.branches());
            for (int branch : differingPositions) {
                branches.add(branch);
            }
        }
        nextBranch();
    }

    private static int[] differences(MerkleSums remote, MerkleSums local) {
        return remote.size() == local.size() ? remote.differences(local) : allPositions(remote.size());
    }

    private static int[] allPositions(int count) {
        int[] positions = new int[count];
        for (int i = 0; i < count; i++) {
            positions[i] = i;
        }
        return positions;
    }

    private void nextBranch() {
        Integer branch = branches.poll();
        if (branch == null) {
            nextLeaf();
        } else {
            requestSums(branch);
        }
    }

    private void onLeaves(int branch, TreeSums reply) {
        PartitionTree local = store.trees().tree(peer.partition());
        MerkleSums remote = MerkleSums.decode(reply.sums());
        int[] differingPositions =
                local == null ? allPositions(remote.size()) : differences(remote, local.leaves(branch));
        for (int position : differingPositions) {
            if (remote.counts()[position] != 0) {
                leaves.add(branch * remote.size() + position);
            }
        }
        nextBranch();
    }

    private void nextLeaf() {
        Integer leaf = leaves.poll();
        if (leaf == null) {
            recheckAfterDelay();
        } else {
            requestKeys(leaf, null);
        }
    }

    private void requestKeys(int leaf, @Nullable Key after) {
        TransferPageRequest request =
                new TransferPageRequest(peer.partition(), peer.epoch(), PageKind.DIGESTS, leaf, after, PAGE_BYTES);
        peer.send(
                request,
                Page.class,
                this.<Page>onReplyIfActive(page -> prefetcher()
                        .forEach(
                                page.entries(),
                                PageEntry::key,
                                Part.HEADER,
                                this::compare,
                                () -> onCompared(leaf, page))));
    }

    private Prefetcher prefetcher() {
        return store.records().storage().prefetcher();
    }

    private void compare(PageEntry item) {
        if (filter.test(item.key()) && !isStored(item)) {
            addDiffering(item);
        }
    }

    private void onCompared(int leaf, Page page) {
        if (finished) {
            return;
        }
        if (page.last() || page.entries().isEmpty()) {
            nextLeaf();
        } else {
            requestKeys(leaf, page.entries().get(page.entries().size() - 1).key());
        }
    }

    private void addDiffering(PageEntry item) {
        if (differingKeys.size() < store.records().storage().scaled(MAX_DIFFERING_KEYS)) {
            differingKeys.add(item);
        } else {
            truncated = true;
        }
    }

    private boolean isStored(PageEntry item) {
        Storage storage = store.records().storage();
        return store.records().isDropped(item.key())
                || (storage.header(KeySpace.LIVE, item.key()) instanceof HeaderFound found
                        && found.header().versionHash() == item.versionHash());
    }

    private void recheckAfterDelay() {
        if (differingKeys.isEmpty()) {
            finish();
        } else {
            ports.timers().schedule(RECHECK_DELAY_MILLIS, this::fetchNext);
        }
    }

    private void fetchNext() {
        if (finished) {
            return;
        }
        PageEntry item = differingKeys.poll();
        if (item == null) {
            finish();
            return;
        }
        prefetcher().whenCached(item.key(), Part.HEADER, 0, () -> {
            if (finished || isStored(item)) {
                ports.loop().execute(this::fetchNext);
            } else {
                fetch(item.key());
            }
        });
    }

    private void fetch(Key key) {
        ReplicaRead read =
                new ReplicaRead(peer.partition(), ReplicaSetVersion.exactly(peer.epoch()), ReadMode.FULL, key);
        peer.sendWithLongTimeout(read, ReadRecord.class, this.<ReadRecord>onReplyIfActive(reply -> merge(key, reply)));
    }

    private void merge(Key key, ReadRecord reply) {
        TransferBatch.ingestWithoutHash(store.records(), key, reply.record(), result -> {
            if (finished) {
                return;
            }
            if (result.failed()) {
                end(new Failed("a record could not be merged"));
                return;
            }
            skipped |= result.skipped();
            // Later changes of a strong key reach a majority of the target replica set without this node.
            newVersions += key.isStrong() ? 0 : result.newRecords();
            ports.loop().execute(this::fetchNext);
        });
    }

    private void finish() {
        if (skipped) {
            end(new Blocked());
            return;
        }
        OwnerVerification currentProof = proof;
        Result result = newVersions > 0 || truncated || currentProof == null
                ? new Repaired(!truncated, ownerCanVote)
                : new Clean(currentProof, ownerCanVote);
        Ring ring = ports.views().current().ring();
        if (ring == null || !ring.hasStrongKeys()) {
            end(result);
            return;
        }
        // The records that were found here may not be durable yet.
        store.records().storage().force(() -> {
            if (!finished) {
                end(result);
            }
        });
    }
}
