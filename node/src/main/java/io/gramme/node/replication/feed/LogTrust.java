package io.gramme.node.replication.feed;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.ring.Ring;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node's log may advance a feed's complete time. A restored or damaged log lacks changes that this
 * node once stored, so the absence of notices proves nothing. Confined to the control loop, except for {@link
 * #filterPeerReply}.
 */
final class LogTrust {
    /** How long the shards' states are reused, so that busy feeds do not query them for every poll. */
    private static final long CACHE_NANOS = 100_000_000;

    private final NodeFeeds.Parts node;
    private @Nullable BitSet untrusted;
    private long queriedNanos;
    private volatile boolean restoreUndecided = true;

    LogTrust(NodeFeeds.Parts node) {
        this.node = node;
    }

    /** Serves a request. The reply has no end if the log is incomplete for one of the selected partitions. */
    void serve(NoticeRequest request, Consumer<@Nullable Notices> onReply) {
        withUntrusted(partitions -> {
            int firstUntrusted = partitions.nextSetBit(request.firstPartition());
            restoreUndecided = node.restoreUndecided().getAsBoolean();
            boolean trusted = (firstUntrusted < 0 || firstUntrusted >= request.endPartition()) && !restoreUndecided;
            node.notices()
                    .serve(
                            request,
                            reply -> onReply.accept(
                                    reply == null || (trusted && hasAllStrongKeys(request))
                                            ? reply
                                            : reply.withoutEnd()));
        });
    }

    /**
     * The cluster's feed must not pass an acknowledged change of a strong key. A former home region lacks the newer
     * ones, although the serving node may not know that yet, and a new one lacks the older ones until it has taken over.
     */
    private boolean hasAllStrongKeys(NoticeRequest request) {
        Ring ring = node.shards().get(0).shard().ports.views().current().ring();
        return request.bucket().length > 0
                || (ring != null
                        && ring.isHome()
                        && !ring.regions().homeChange().isPending());
    }

    /**
     * Removes the end from a peer's reply while that peer may have begun a new term that this node has yet to learn.
     */
    Notices filterPeerReply(Notices reply) {
        if (!restoreUndecided) {
            return reply;
        }
        node.loops()
                .get(0)
                .execute(() -> restoreUndecided = node.restoreUndecided().getAsBoolean());
        return reply.withoutEnd();
    }

    private void withUntrusted(Consumer<BitSet> callback) {
        long nowNanos = node.shards().get(0).shard().nowNanos();
        if (untrusted != null && nowNanos - queriedNanos < CACHE_NANOS) {
            callback.accept(untrusted);
            return;
        }
        ScatterGather.<BitSet>queryLoops(node.loops(), node.loops().get(0), this::untrustedOn, byShard -> {
            BitSet union = new BitSet();
            byShard.forEach(union::or);
            untrusted = union;
            queriedNanos = nowNanos;
            callback.accept(union);
        });
    }

    /** Runs on the shard's event loop. */
    private BitSet untrustedOn(int shardIndex) {
        Shard shard = node.shards().get(shardIndex).shard();
        Shards shardMapping = new Shards(node.shards().size());
        ClusterView view = shard.ports.views().current();
        Ring ring = view.ring();
        BitSet partitions = new BitSet();
        for (int p = 0; p < node.partitions().count(); p++) {
            if (shardMapping.of(p) == shardIndex) {
                partitions.set(
                        p,
                        ring == null
                                || shard.store() == null
                                || (ring.isOwner(p, view.selfIndex())
                                        && !shard.trust().allows(p, ReplicaUse.REPORT_ABSENCE)));
            }
        }
        return partitions;
    }
}
