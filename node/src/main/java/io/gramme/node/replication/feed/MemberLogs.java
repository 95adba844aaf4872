package io.gramme.node.replication.feed;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.transport.FeedMessage.Held;
import io.gramme.node.cluster.transport.FeedMessage.HeldRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.cluster.transport.FeedMessage.Place;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.range.OwnerComparison;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Space;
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

    MemberLogs(NodeFeeds.Parts node, int number, LogTrust localLog) {
        this.localLog = localLog;
        this.node = node;
        this.shard = node.shards().get(number).shard();
        this.loop = node.loops().get(number);
        shard.ports
                .transport()
                .handle(
                        HeldRequest.class,
                        (request, responder) -> holds(shard, request, held -> responder.reply(new Held(held))));
        if (number == 0) {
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
    private static void holds(Shard owner, HeldRequest request, Consumer<Boolean> onHeld) {
        owner.prefetcher().whenCached(request.key(), Prefetcher.Part.HEADER, 0, () -> {
            ShardStore store = owner.store();
            Storage.HeaderOutcome outcome =
                    store == null ? null : store.records().storage().header(Space.LIVE, request.key());
            onHeld.accept(
                    outcome instanceof Storage.HeaderFound found
                            ? found.header().versionHash() == request.versionHash()
                            : !(outcome instanceof Storage.Absent));
        });
    }

    /** How long this node keeps the entries of its purge ledger. */
    long keepMillis() {
        return node.notices().keepMillis();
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
                                    outcome instanceof Notices notices ? localLog.screen(notices) : null));
        }
    }

    /** Reports whether a member may still hold the noticed version; {@code true} if it does not respond. */
    void mayHold(NodeId member, Notice notice, Consumer<Boolean> onHeld) {
        int partition = node.partitions().of(notice.key());
        HeldRequest request = new HeldRequest(partition, notice.key(), notice.versionHash());
        if (isSelf(member)) {
            int owner = new Shards(node.shards().size()).of(partition);
            node.loops()
                    .get(owner)
                    .execute(() -> holds(
                            node.shards().get(owner).shard(),
                            request,
                            held -> loop.execute(() -> onHeld.accept(held))));
        } else {
            shard.ports
                    .transport()
                    .request(
                            member,
                            request,
                            BUDGET_MILLIS,
                            outcome -> onHeld.accept(!(outcome instanceof Held reply) || reply.held()));
        }
    }

    /** Compares a range on a partition's owners. The result is {@code null} while this node is starting. */
    void compare(
            int partition, NameRange range, Set<Integer> skipped, Consumer<OwnerComparison.@Nullable Result> onResult) {
        int number = new Shards(node.shards().size()).of(partition);
        Shard owner = node.shards().get(number).shard();
        node.loops().get(number).execute(() -> {
            if (owner.store() == null || owner.route(partition) == null) {
                loop.execute(() -> onResult.accept(null));
            } else {
                new OwnerComparison(owner, partition, range, result -> loop.execute(() -> onResult.accept(result)))
                        .start(skipped);
            }
        });
    }

    /** Returns the end of a member's log, or its {@linkplain #lastAnnounced last announced} one if it does not respond. */
    void end(NodeId member, NoticeRequest request, Consumer<Place> onPlace) {
        poll(member, request, reply -> {
            if (reply == null) {
                lastAnnounced(member, onPlace);
            } else {
                onPlace.accept(reply.next());
            }
        });
    }

    /** Returns the end of a member's log as it last announced it by gossip, or else the beginning. */
    void lastAnnounced(NodeId member, Consumer<Place> onPlace) {
        node.loops().get(0).execute(() -> {
            Place place = node.announced()
                    .apply(member)
                    .map(marks -> Place.at((int) marks.generation(), marks.logSequence()))
                    .orElse(Place.BEGINNING);
            loop.execute(() -> onPlace.accept(place));
        });
    }
}
