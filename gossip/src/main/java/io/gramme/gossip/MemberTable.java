package io.gramme.gossip;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The other members, in order of discovery. Members beyond {@link Bounds#MAX_MEMBERS} are ignored. */
final class MemberTable {
    /** Up to this size, members are sampled without replacement; larger tables use rejection sampling. */
    private static final int MAX_SMALL_TABLE_SIZE = 32;

    private final Map<NodeId, Member> byNode = new LinkedHashMap<>();
    private final List<Member> list = new ArrayList<>();
    private final ProbeOrder probeOrder;
    private final RandomSource random;

    private Set<NodeId> ringMembers = Set.of();
    private Set<NodeId> banned = Set.of();
    private int presentCount;

    MemberTable(RandomSource random) {
        this.random = random;
        this.probeOrder = new ProbeOrder(random);
    }

    @Nullable
    Member get(NodeId node) {
        return byNode.get(node);
    }

    boolean isFull() {
        return list.size() >= Bounds.MAX_MEMBERS;
    }

    void add(Member member) {
        byNode.put(member.node(), member);
        list.add(member);
        probeOrder.add(member.node());
        presentCount += member.isPresent() ? 1 : 0;
    }

    void remove(Member member) {
        byNode.remove(member.node());
        list.remove(member);
        probeOrder.remove(member.node());
        presentCount -= member.isPresent() ? 1 : 0;
    }

    void changeState(Member member, MemberState state, long now) {
        presentCount += (state.isPresent() ? 1 : 0) - (member.isPresent() ? 1 : 0);
        if (member.state != state) {
            member.stateSinceMillis = now;
        }
        if (!state.isPresent()) {
            member.pingHistory.reset();
        }
        member.state = state;
    }

    Collection<Member> all() {
        return list;
    }

    /** The number of present members, including this process: the n of the formulas. */
    int presentCount() {
        return presentCount + 1;
    }

    boolean isAlone() {
        return presentCount == 0;
    }

    @Nullable
    Member nextToProbe() {
        NodeId node = probeOrder.next(candidate -> {
            Member member = byNode.get(candidate);
            return member != null && member.isPresent();
        });
        return node == null ? null : byNode.get(node);
    }

    void probeNext(Member member) {
        probeOrder.scheduleExtraProbe(member.node());
    }

    /** Picks up to {@code count} distinct matching members at random. In a large table, it may miss rare matches. */
    List<Member> pickRandom(int count, Predicate<Member> filter) {
        List<Member> picked = new ArrayList<>(count);
        if (list.size() <= MAX_SMALL_TABLE_SIZE) {
            List<Member> remaining = new ArrayList<>(list);
            while (!remaining.isEmpty() && picked.size() < count) {
                Member chosen = remaining.remove(random.nextInt(remaining.size()));
                if (filter.test(chosen)) {
                    picked.add(chosen);
                }
            }
            return picked;
        }
        for (int attempts = 3 * list.size(); attempts > 0 && picked.size() < count; attempts--) {
            Member chosen = list.get(random.nextInt(list.size()));
            if (!picked.contains(chosen) && filter.test(chosen)) {
                picked.add(chosen);
            }
        }
        return picked;
    }

    boolean isRingMember(NodeId node) {
        return ringMembers.contains(node);
    }

    void setRingMembers(Collection<NodeId> members) {
        ringMembers = new HashSet<>(members);
    }

    boolean isBanned(NodeId node) {
        return banned.contains(node);
    }

    void setBanned(Collection<NodeId> nodes) {
        banned = new HashSet<>(nodes);
    }
}
