package io.gramme.node.cluster.metadata;

import io.gramme.gossip.MemberState;
import io.gramme.gossip.MemberView;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.metadata.MetadataMap.ReplicationResult;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Pushes one edit of a replicated metadata map directly to every other node. It reports when all live nodes have the
 * edit, or after a timeout with the names of those that do not. It keeps retrying those nodes while they are alive,
 * until a later edit takes over. A dead node receives the map when it returns. Confined to the control loop.
 */
final class MetadataRollout {
    /** The longest that an edit waits for a live node that does not respond. */
    static final long TIMEOUT_MILLIS = 1_500;

    private static final long RETRY_MILLIS = 100;
    private static final long SLOW_RETRY_MILLIS = 1_000;

    private final Membership membership;
    private final Timers timers;
    private final Push push;
    private final Consumer<ReplicationResult> onReplicated;
    private final Map<NodeId, String> pending = new TreeMap<>();
    private final TreeSet<NodeId> awaited = new TreeSet<>();
    private final List<String> unsupported = new ArrayList<>();
    private boolean responded;
    private boolean superseded;

    /** The result of pushing the map to one node. */
    enum PushResult {
        /** The node has applied it. */
        APPLIED,
        /** The node did not respond or is not ready. */
        UNAVAILABLE,
        /** The node's release does not support this map. */
        UNSUPPORTED
    }

    /** Sends the whole map to a node. */
    interface Push {
        void sendTo(NodeId node, Consumer<PushResult> onResult);
    }

    MetadataRollout(Membership membership, Timers timers, Push push, Consumer<ReplicationResult> onReplicated) {
        this.membership = membership;
        this.timers = timers;
        this.push = push;
        this.onReplicated = onReplicated;
    }

    void start() {
        Ring ring = membership.ring();
        for (Member member : ring == null ? List.<Member>of() : ring.members().all()) {
            pending.put(member.id(), member.name());
        }
        for (MemberView member : membership.members()) {
            NodeId node = Membership.idOf(member);
            if (isLive(member)) {
                pending.putIfAbsent(node, member.meta().name());
                awaited.add(node);
            }
        }
        pending.remove(membership.self());
        awaited.remove(membership.self());
        timers.schedule(TIMEOUT_MILLIS, this::respond);
        List.copyOf(awaited).forEach(this::push);
        respondWhenDone();
    }

    /** Ends the retries, because a later edit includes this one. */
    void stopRetries() {
        superseded = true;
    }

    private static boolean isLive(MemberView member) {
        return member.state() == MemberState.ALIVE || member.state() == MemberState.SUSPECT;
    }

    private void push(NodeId node) {
        push.sendTo(node, result -> {
            if (result == PushResult.APPLIED) {
                pending.remove(node);
                awaited.remove(node);
            } else if (result == PushResult.UNSUPPORTED) {
                String name = pending.remove(node);
                unsupported.add(name == null ? node.toString() : name);
                awaited.remove(node);
            } else if (membership.member(node).filter(MetadataRollout::isLive).isEmpty()) {
                awaited.remove(node);
            } else {
                timers.schedule(responded ? SLOW_RETRY_MILLIS : RETRY_MILLIS, () -> retryPush(node));
            }
            respondWhenDone();
        });
    }

    private void retryPush(NodeId node) {
        if (!superseded || !responded) {
            push(node);
        }
    }

    private void respondWhenDone() {
        if (awaited.isEmpty()) {
            respond();
        }
    }

    private void respond() {
        if (!responded) {
            responded = true;
            onReplicated.accept(
                    new ReplicationResult(false, false, new ArrayList<>(pending.values()), unsupported, hasMajority()));
        }
    }

    private boolean hasMajority() {
        Ring ring = membership.ring();
        List<Member> members = ring == null ? List.of() : ring.members().all();
        long reached = members.stream()
                .filter(member -> !pending.containsKey(member.id()))
                .count();
        return 2 * reached > members.size();
    }
}
