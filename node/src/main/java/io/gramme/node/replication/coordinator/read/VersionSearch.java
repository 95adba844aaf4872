package io.gramme.node.replication.coordinator.read;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckReply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckResult;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadAbsent;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides whether the versions that a session requires can still arrive. Purges and trims forget dots, so without this
 * search an old context would fail as stale for ever. Confined to the shard's event loop.
 *
 * <ol>
 *   <li>Every ring member confirms that it holds no data of the partition that the owners may lack, such as hints.
 *   <li>Only then are the owners of all regions read, because a hint is dropped after its delivery. Their merged record
 *       has every version that still exists.
 *   <li>That record satisfies the session if it is at least as new as the context. So does the absence of a record, if
 *       the context is behind an owner's purge horizon. Otherwise the versions were lost.
 * </ol>
 */
public final class VersionSearch {
    private final Shard shard;
    private final Route route;
    private final Ring ring;
    private final Key key;
    private final CausalContext required;
    private final long deadlineNanos;
    private final Consumer<Result> onResult;

    /** The result of a search. */
    public sealed interface Result {}

    /** A read that covers {@code current} satisfies the session. */
    public record Superseded(CausalContext current) implements Result {}

    /** No member has the versions, and no purge or later write accounts for that. */
    public record Lost() implements Result {}

    /** A member is unavailable, or may still deliver the versions. */
    public record Undecided() implements Result {}

    public VersionSearch(
            Shard shard, Route route, Key key, CausalContext required, long deadlineNanos, Consumer<Result> onResult) {
        this.shard = shard;
        this.route = route;
        this.ring = route.ring();
        this.key = key;
        this.required = required;
        this.deadlineNanos = deadlineNanos;
        this.onResult = onResult;
    }

    public void start() {
        List<Integer> members = ring.members().all().stream().map(Member::index).toList();
        if (ring.isMovingAnywhere(route.partition())
                || !members.stream().allMatch(new OwnerLiveness(route.view(), ring)::isUp)) {
            onResult.accept(new Undecided());
            return;
        }
        sendAll(members, new LeftoversRequest(route.partition(), ring.epoch()), replies -> {
            if (replies.stream().allMatch(reply -> reply instanceof LeftoversReport report && report.isClean())) {
                readOwners();
            } else {
                onResult.accept(new Undecided());
            }
        });
    }

    private List<Integer> owners() {
        return Arrays.stream(ring.ownersInAllRegions(route.partition())).boxed().toList();
    }

    private void readOwners() {
        ReplicaRead read =
                new ReplicaRead(route.partition(), ReplicaSetVersion.exactly(ring.epoch()), ReadMode.FULL, key);
        ScatterGather.<Integer, Optional<CausalContext>>queryEach(
                owners(),
                (owner, onDone) -> {
                    if (owner == route.preferences().self()) {
                        onDone.accept(localContext());
                    } else {
                        send(owner, read, reply -> onDone.accept(reply.flatMap(VersionSearch::contextOf)));
                    }
                },
                contexts -> {
                    if (contexts.contains(Optional.<CausalContext>empty())) {
                        onResult.accept(new Undecided());
                    } else {
                        onOwnersRead(contexts.stream()
                                .map(Optional::orElseThrow)
                                .reduce(CausalContext.EMPTY, CausalContext::union));
                    }
                });
    }

    private Optional<CausalContext> localContext() {
        ShardStore store = shard.store();
        LocalCopy.ReadResponse vote = store == null
                ? null
                : shard.ownedCopy(store, route.partition(), key).readResponse();
        if (vote instanceof LocalCopy.Present present) {
            return Optional.of(present.record().context());
        }
        return vote instanceof LocalCopy.Absent ? Optional.of(CausalContext.EMPTY) : Optional.empty();
    }

    /** Returns nothing unless the reply is an owner's record or not-found. */
    private static Optional<CausalContext> contextOf(Reply reply) {
        if (reply instanceof ReadRecord found && !found.fromHint()) {
            try {
                return Optional.of(RecordCodec.decode(found.record()).context());
            } catch (MalformedRecordException e) {
                return Optional.empty();
            }
        }
        return reply instanceof ReadAbsent absent && !absent.fromHint()
                ? Optional.of(CausalContext.EMPTY)
                : Optional.empty();
    }

    private void onOwnersRead(CausalContext current) {
        if (current.covers(required) || current.hlc() >= required.hlc()) {
            onResult.accept(new Superseded(current));
        } else if (current.isEmpty()) {
            checkHorizons();
        } else {
            onResult.accept(new Lost());
        }
    }

    private void checkHorizons() {
        PurgeCheckItem item = new PurgeCheckItem(key, 0, required.hlc(), new byte[0]);
        sendAll(owners(), new PurgeCheckRequest(route.partition(), ring.epoch(), List.of(item)), replies -> {
            if (replies.contains(new PurgeCheckReply(List.of(PurgeCheckResult.BEHIND_HORIZON)))) {
                onResult.accept(new Superseded(CausalContext.EMPTY));
            } else if (replies.stream().allMatch(new PurgeCheckReply(List.of(PurgeCheckResult.NEW))::equals)) {
                onResult.accept(new Lost());
            } else {
                onResult.accept(new Undecided());
            }
        });
    }

    /** Continues only if all nodes reply. */
    private void sendAll(List<Integer> nodes, Request request, Consumer<List<Reply>> onReplies) {
        ScatterGather.<Integer, Optional<Reply>>queryEach(
                nodes, (node, onDone) -> send(node, request, onDone), replies -> {
                    if (replies.stream().allMatch(Optional::isPresent)) {
                        onReplies.accept(
                                replies.stream().map(Optional::orElseThrow).toList());
                    } else {
                        onResult.accept(new Undecided());
                    }
                });
    }

    private void send(int node, Request request, Consumer<Optional<Reply>> onReply) {
        long remainingMillis = (deadlineNanos - shard.nowNanos()) / 1_000_000;
        if (remainingMillis <= 0) {
            onReply.accept(Optional.empty());
        } else if (node == route.view().selfIndex()) {
            shard.purgeQueries().execute(request, reply -> onReply.accept(Optional.ofNullable(reply)));
        } else {
            shard.send(
                    ring,
                    node,
                    request,
                    Math.min(remainingMillis, shard.settings.replicaTimeoutMillis()),
                    new Shard.ReplyCallback() {
                        @Override
                        public void onReply(Reply reply) {
                            onReply.accept(Optional.of(reply));
                        }

                        @Override
                        public void onFailure(PeerFailure failure) {
                            onReply.accept(Optional.empty());
                        }
                    });
        }
    }
}
