package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberState;
import io.gramme.gossip.MemberView;
import io.gramme.gossip.ProcessId;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.JoiningNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long this process has seen each member of its region and each spare up or down. Only uninterrupted
 * observation counts, so a pause of this process begins every count again. A pure state machine on the monotonic clock,
 * confined to the control loop.
 */
public final class Presence {
    /** A longer gap between two observations indicates a pause. */
    private static final long MAX_GAP_MILLIS = 5_000;

    private Map<NodeId, Period> periods = Map.of();
    private long observedMillis;

    /**
     * A member of this node's region.
     *
     * @param forMillis how long it has been up, or down; a suspect counts as up
     * @param level the highest feature level that it supports; 0 if unknown
     */
    public record Observed(Member member, Liveness liveness, long forMillis, Set<Condition> conditions, int level) {
        public boolean isDown() {
            return !liveness.isAliveOrSuspect();
        }

        /** Whether the member has been up for this long, and is not suspected now. */
        public boolean isSteady(long millis) {
            return liveness == Liveness.ALIVE && forMillis >= millis;
        }
    }

    /** A live node that has not joined the ring, and offers to replace a member that is down for its delay. */
    public record Spare(JoiningNode node, long delayMillis, long upMillis, Set<Condition> conditions) {}

    /**
     * The members by ascending index, and the spares by ascending id.
     *
     * @param deadSpares the names of the spares that have crashed or are cut off, and that no live node has taken
     * @param refusing the members that look down, but run and refuse connections
     */
    public record Observation(
            Ring ring, List<Observed> members, List<Spare> spares, List<String> deadSpares, List<Member> refusing) {
        public Observation(Ring ring, List<Observed> members, List<Spare> spares, List<String> deadSpares) {
            this(ring, members, spares, deadSpares, List.of());
        }

        public Observation with(RefusingMembers refusals) {
            return new Observation(ring, members, spares, deadSpares, refusals.all());
        }
    }

    /** A count continues while this is unchanged. A node that was up between two observations has a new incarnation. */
    private record Phase(boolean up, @Nullable ProcessId process, long incarnation) {}

    private record Period(Phase phase, boolean active, long sinceMillis) {}

    /** @param nodes the state of gossip, including this node */
    public Observation observe(Ring ring, List<MemberView> nodes, long nowMillis) {
        Map<NodeId, Period> before = nowMillis - observedMillis > MAX_GAP_MILLIS ? Map.of() : periods;
        observedMillis = nowMillis;
        periods = new HashMap<>();
        Map<NodeId, MemberView> views = new HashMap<>();
        List<Spare> spares = new ArrayList<>();
        Set<String> deadSpares = new TreeSet<>();
        for (MemberView view : nodes) {
            NodeId id = Membership.idOf(view);
            views.put(id, view);
            long delayMillis = AnnouncedFeatures.of(view.meta()).replaceAfterSeconds() * 1_000L;
            boolean isSpare = delayMillis > 0
                    && ring.members().byId(id).isEmpty()
                    && !ring.members().hasDeparted(id);
            if (isSpare && view.state() == MemberState.DEAD) {
                deadSpares.add(view.meta().name());
            } else if (isSpare && view.state().isPresent()) {
                long upMillis = count(before, id, phaseOf(view), false);
                spares.add(new Spare(
                        JoinCandidates.joiningNode(view),
                        delayMillis,
                        view.state() == MemberState.ALIVE ? upMillis : 0,
                        Condition.of(view.meta())));
            }
        }
        deadSpares.removeIf(name -> nodes.stream()
                .anyMatch(view ->
                        view.state() != MemberState.DEAD && view.meta().name().equals(name)));
        List<Observed> members = new ArrayList<>();
        for (Member member : ring.localMembers()) {
            MemberView view = views.get(member.id());
            long forMillis = count(before, member.id(), phaseOf(view), member.isActive());
            members.add(
                    view == null
                            ? new Observed(member, Liveness.UNKNOWN, forMillis, Set.of(), 0)
                            : new Observed(
                                    member,
                                    Liveness.of(view.state()),
                                    forMillis,
                                    Condition.of(view.meta()),
                                    SupportedLevels.levelOf(view)));
        }
        return new Observation(ring, members, spares, List.copyOf(deadSpares));
    }

    private static Phase phaseOf(@Nullable MemberView view) {
        if (view == null) {
            return new Phase(false, null, 0);
        }
        boolean up = view.state().isPresent();
        return new Phase(up, view.process(), up ? 0 : view.incarnation());
    }

    /** A cancelled plan makes a member active again. That also ends the count, so that no spare follows at once. */
    private long count(Map<NodeId, Period> before, NodeId node, Phase phase, boolean active) {
        Period previous = before.get(node);
        long sinceMillis = observedMillis;
        if (previous != null && previous.phase.equals(phase) && (previous.active || !active)) {
            sinceMillis = previous.sinceMillis;
        }
        periods.put(node, new Period(phase, active, sinceMillis));
        return observedMillis - sinceMillis;
    }
}
