package io.gramme.node.replication.feed;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.transport.FeedMessage.FeedPosition;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.cluster.transport.FeedMessage.VersionCheckReply;
import io.gramme.node.cluster.transport.FeedMessage.VersionCheckRequest;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.range.OwnerComparison;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.NodeId;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One shard's access to the members' logs, including this node's own. Confined to the shard's event loop, on which the
 * callbacks run.
 */
final class MemberLogs {
    /** The time for a request to a member, in addition to the time that it may wait there. */
    private static final int BUDGET_MILLIS = 2_000;

    private final NodeFeeds.Parts node;
    private final Shard shard;
    private final LogTrust localLog;
    private final SerialExecutor loop;

    MemberLogs(NodeFeeds.Parts node, int shardIndex, LogTrust localLog) {
        this.localLog = localLog;
        this.node = node;
        this.shard = node.shards().get(shardIndex).shard();
        this.loop = node.loops().get(shardIndex);
        shard.ports
                .transport()
                .handle(
                        VersionCheckRequest.class,
                        (request, responder) ->
                                checkVersion(shard, request, stored -> responder.reply(new VersionCheckReply(stored))));
        if (shardIndex == 0) {
            shard.ports.transport().handle(NoticeRequest.class, this::onNoticeRequest);
        }
    }

    private void onNoticeRequest(NoticeRequest request, Transport.Responder responder) {
        localLog.serve(request, reply -> {
            if (reply == null) {
                responder.refuse(new Refusal.NotServed(Refusal.Reason.NOT_READY));
            } else {
                responder.reply(reply);
            }
        });
    }

    /** A record that cannot be looked up counts as held. */
    private static void checkVersion(Shard ownerShard, VersionCheckRequest request, Consumer<Boolean> onChecked) {
        ownerShard.prefetcher().whenCached(request.key(), Prefetcher.Part.HEADER, 0, () -> {
            ShardStore store = ownerShard.store();
            Storage.HeaderOutcome outcome =
                    store == null ? null : store.records().storage().header(KeySpace.LIVE, request.key());
            boolean held = outcome instanceof Storage.HeaderFound found
                    ? found.header().versionHash() == request.versionHash()
                    : !(outcome instanceof Storage.Absent);
            if (!held && store != null && request.key().isStrong()) {
                // The vote would count again if a crash undid the record that has replaced it.
                store.records().storage().force(() -> onChecked.accept(false));
            } else {
                onChecked.accept(held);
            }
        });
    }

    /** How long this node keeps the entries of its purge ledger. */
    long ledgerKeepMillis() {
        return node.notices().ledgerKeepMillis();
    }

    private boolean isSelf(NodeId member) {
        return member.equals(shard.ports.views().current().self());
    }

    /** @param onReply receives {@code null} if the member does not respond */
    void poll(NodeId member, NoticeRequest request, Consumer<@Nullable Notices> onReply) {
        if (isSelf(member)) {
            node.loops()
                    .get(0)
                    .execute(() -> localLog.serve(request, reply -> loop.execute(() -> onReply.accept(reply))));
        } else {
            shard.ports
                    .transport()
                    .request(
                            member,
                            request,
                            request.waitMillis() + BUDGET_MILLIS,
                            outcome -> onReply.accept(
                                    outcome instanceof Notices notices ? localLog.filterPeerReply(notices) : null));
        }
    }

    /** Reports whether a member may still hold the noticed version; {@code true} if it does not respond. */
    void mayHold(NodeId member, Notice notice, Consumer<Boolean> onChecked) {
        int partition = node.partitions().of(notice.key());
        VersionCheckRequest request = new VersionCheckRequest(partition, notice.key(), notice.versionHash());
        if (isSelf(member)) {
            int shardIndex = new Shards(node.shards().size()).of(partition);
            node.loops()
                    .get(shardIndex)
                    .execute(() -> checkVersion(
                            node.shards().get(shardIndex).shard(),
                            request,
                            stored -> loop.execute(() -> onChecked.accept(stored))));
        } else {
            shard.ports
                    .transport()
                    .request(
                            member,
                            request,
                            BUDGET_MILLIS,
                            outcome ->
                                    onChecked.accept(!(outcome instanceof VersionCheckReply reply) || reply.matches()));
        }
    }

    /** Compares a range on a partition's owners. The result is {@code null} while this node is starting. */
    void compare(
            int partition, NameRange range, Set<Integer> skipped, Consumer<OwnerComparison.@Nullable Result> onResult) {
        int shardIndex = new Shards(node.shards().size()).of(partition);
        Shard ownerShard = node.shards().get(shardIndex).shard();
        node.loops().get(shardIndex).execute(() -> {
            if (ownerShard.store() == null || ownerShard.route(partition) == null) {
                loop.execute(() -> onResult.accept(null));
            } else {
                new OwnerComparison(ownerShard, partition, range, result -> loop.execute(() -> onResult.accept(result)))
                        .start(skipped);
            }
        });
    }

    /**
     * Returns the end of a member's log, or its {@linkplain #lastAnnounced last announced} one if it does not respond.
     */
    void fetchEnd(NodeId member, NoticeRequest request, Consumer<FeedPosition> onPosition) {
        poll(member, request, reply -> {
            if (reply == null) {
                lastAnnounced(member, onPosition);
            } else {
                onPosition.accept(reply.next());
            }
        });
    }

    /** Returns the end of a member's log as it last announced it by gossip, or else the beginning. */
    void lastAnnounced(NodeId member, Consumer<FeedPosition> onPosition) {
        node.loops().get(0).execute(() -> {
            FeedPosition position = node.announcedMarks()
                    .apply(member)
                    .map(marks -> FeedPosition.at((int) marks.generation(), marks.logSequence()))
                    .orElse(FeedPosition.BEGINNING);
            loop.execute(() -> onPosition.accept(position));
        });
    }
}
