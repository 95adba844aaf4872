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
    private static final long LATER_MILLIS = 1_000;

    private final Membership membership;
    private final Timers timers;
    private final Push push;
    private final Consumer<ReplicationResult> onReach;
    private final Map<NodeId, String> pending = new TreeMap<>();
    private final TreeSet<NodeId> awaited = new TreeSet<>();
    private final List<String> older = new ArrayList<>();
    private boolean responded;
    private boolean over;

    /** The result of pushing the map to one node. */
    enum PushResult {
        /** The node has applied it. */
        HELD,
        /** The node did not respond or is not ready. */
        NOT_YET,
        /** The node's release does not support this map. */
        UNKNOWN_THERE
    }

    /** Sends the whole map to a node. */
    interface Push {
        void to(NodeId node, Consumer<PushResult> onResult);
    }

    MetadataRollout(Membership membership, Timers timers, Push push, Consumer<ReplicationResult> onReach) {
        this.membership = membership;
        this.timers = timers;
        this.push = push;
        this.onReach = onReach;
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
    void end() {
        over = true;
    }

    private static boolean isLive(MemberView member) {
        return member.state() == MemberState.ALIVE || member.state() == MemberState.SUSPECT;
    }

    private void push(NodeId node) {
        push.to(node, result -> {
            if (result == PushResult.HELD) {
                pending.remove(node);
                awaited.remove(node);
            } else if (result == PushResult.UNKNOWN_THERE) {
                String name = pending.remove(node);
                older.add(name == null ? node.toString() : name);
                awaited.remove(node);
            } else if (membership.member(node).filter(MetadataRollout::isLive).isEmpty()) {
                awaited.remove(node);
            } else {
                timers.schedule(responded ? LATER_MILLIS : RETRY_MILLIS, () -> retryPush(node));
            }
            respondWhenDone();
        });
    }

    private void retryPush(NodeId node) {
        if (!over || !responded) {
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
            onReach.accept(new ReplicationResult(false, new ArrayList<>(pending.values()), older, hasMajority()));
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
