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

/** The other members, in order of discovery. Members beyond {@link Bounds#MEMBERS} are ignored. */
final class MemberTable {
    /** Up to this size, members are sampled without replacement; larger tables use rejection sampling. */
    private static final int SMALL = 32;

    private final Map<NodeId, Member> byNode = new LinkedHashMap<>();
    private final List<Member> list = new ArrayList<>();
    private final ProbeOrder probeOrder;
    private final RandomSource random;

    private Set<NodeId> ringMembers = Set.of();
    private Set<NodeId> banned = Set.of();
    private int present;

    MemberTable(RandomSource random) {
        this.random = random;
        this.probeOrder = new ProbeOrder(random);
    }

    @Nullable
    Member get(NodeId node) {
        return byNode.get(node);
    }

    boolean isFull() {
        return list.size() >= Bounds.MEMBERS;
    }

    void add(Member member) {
        byNode.put(member.node(), member);
        list.add(member);
        probeOrder.add(member.node());
        present += member.isPresent() ? 1 : 0;
    }

    void remove(Member member) {
        byNode.remove(member.node());
        list.remove(member);
        probeOrder.remove(member.node());
        present -= member.isPresent() ? 1 : 0;
    }

    void changeState(Member member, MemberState state, long now) {
        present += (state.isPresent() ? 1 : 0) - (member.isPresent() ? 1 : 0);
        if (member.state != state) {
            member.sinceMillis = now;
        }
        if (!state.isPresent()) {
            member.pingHistory.forget();
        }
        member.state = state;
    }

    Collection<Member> all() {
        return list;
    }

    /** The number of present members, including this process: the n of the formulas. */
    int size() {
        return present + 1;
    }

    boolean isAlone() {
        return present == 0;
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
        probeOrder.promote(member.node());
    }

    /** Picks up to {@code count} distinct matching members at random. In a large table, it may miss rare matches. */
    List<Member> pick(int count, Predicate<Member> qualifies) {
        List<Member> picked = new ArrayList<>(count);
        if (list.size() <= SMALL) {
            List<Member> left = new ArrayList<>(list);
            while (!left.isEmpty() && picked.size() < count) {
                Member drawn = left.remove(random.nextInt(left.size()));
                if (qualifies.test(drawn)) {
                    picked.add(drawn);
                }
            }
            return picked;
        }
        for (int draws = 3 * list.size(); draws > 0 && picked.size() < count; draws--) {
            Member drawn = list.get(random.nextInt(list.size()));
            if (!picked.contains(drawn) && qualifies.test(drawn)) {
                picked.add(drawn);
            }
        }
        return picked;
    }

    boolean isRingMember(NodeId node) {
        return ringMembers.contains(node);
    }

    void ringMembers(Collection<NodeId> members) {
        ringMembers = new HashSet<>(members);
    }

    boolean isBanned(NodeId node) {
        return banned.contains(node);
    }

    void banned(Collection<NodeId> nodes) {
        banned = new HashSet<>(nodes);
    }
}
