package io.gramme.node.replication.find;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.FindMessage.Bounds;
import io.gramme.node.cluster.transport.FindMessage.ScanTerms;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Ring;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Requests pages of one range of an index from the owners in one ring version. Confined to the shard's event loop.
 *
 * @param limit the entries that are wanted from all partitions together
 */
record TermRequests(
        Shard shard, TermScanner scanner, Ring ring, IndexSpec index, NameRange range, int limit, long deadlineNanos) {
    /**
     * Returns a new coverage, which prefers this node and then the least busy ones.
     *
     * @param salt breaks ties. A find keeps it, so that its rounds reach the owners that have learned to jump over dead
     *     entries
     */
    Coverage coverage(@Nullable Integer r, int salt) {
        ClusterView view = shard.ports.views().current();
        return new Coverage(ring, quorum(r), node -> {
            if (node == view.selfIndex() || !shard.isUsable(node)) {
                return node == view.selfIndex() ? -1 : Coverage.UNUSABLE;
            }
            long load = view.peer(node).reachable() ? shard.requestsInFlight(node) : Integer.MAX_VALUE - 1;
            return load << Integer.SIZE | Integer.toUnsignedLong((node + 1) * (salt | 1));
        });
    }

    /** Returns the owners that must respond for each partition. */
    IntUnaryOperator quorum(@Nullable Integer r) {
        BucketSettings bucket = shard.ports.buckets().settings(index.bucket());
        return partition -> Quorums.scanQuorum(r, bucket, shard.settings, ring, partition);
    }

    /** Exactly one of the callbacks runs, possibly within this call, unless this node's own disk never responds. */
    void send(int node, BitSet partitions, Consumer<TermPage> onPage, Consumer<PeerFailure> onFailure) {
        int count = ring.shape().partitions().count();
        ScanTerms scan = new ScanTerms(
                shard.ports.randomness().nextInt(count),
                partitions,
                ReplicaSetVersion.of(ring, TermScanner.lastChanged(ring, partitions)),
                index.id(),
                new Bounds(range.from(), range.to(), range.reverse()),
                Math.min(limit, 2 * limit * partitions.cardinality() / count + 4),
                shard.ports.clock().wallMillis());
        if (node == shard.ports.views().current().selfIndex()) {
            scanner.scan(scan, onPage);
            return;
        }
        long budgetMillis =
                Math.min((deadlineNanos - shard.nowNanos()) / 1_000_000, shard.settings.replicaTimeoutMillis());
        shard.send(ring, node, scan, budgetMillis, new Shard.ReplyCallback() {
            @Override
            public void onReply(Reply reply) {
                TermPage page = decode(reply);
                if (page == null) {
                    onFailure(new PeerFailure(PeerFailure.Kind.NOT_EXECUTED, "sent an invalid page"));
                } else {
                    onPage.accept(page);
                }
            }

            @Override
            public void onFailure(PeerFailure failure) {
                onFailure.accept(failure);
            }
        });
    }

    private @Nullable TermPage decode(Reply reply) {
        try {
            return reply instanceof ScanReply page ? TermPage.decode(page.body(), index, range) : null;
        } catch (MalformedRecordException e) {
            return null;
        }
    }
}
