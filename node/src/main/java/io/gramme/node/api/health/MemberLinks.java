package io.gramme.node.api.health;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The members that serve as replicas, and the links between them that are cut. Members are node indices.
 *
 * @param conditions the conditions of each member that serves
 * @param cuts for each member, the members that do not respond to it; absent if all do
 */
record MemberLinks(Map<Integer, Set<Condition>> conditions, Map<Integer, Set<Integer>> cuts) {
    /**
     * Derives the links from gossip, which needs some seconds to notice a cut. A member gossips only that one of its
     * links is cut, so two such members count as cut off from each other.
     */
    static MemberLinks of(ClusterView view, Ring ring) {
        Map<Integer, Set<Condition>> conditions = new TreeMap<>();
        Map<Integer, Set<Integer>> cuts = new TreeMap<>();
        OwnerLiveness liveness = new OwnerLiveness(view, ring);
        for (Member member : ring.members().all()) {
            ClusterView.PeerView peer = view.peer(member.index());
            // A node that is cut off needs long to declare its peers dead, but knows at once that it lacks a majority.
            if (liveness.isUp(member.index())
                    && !view.unreachableMembers().contains(member.name())
                    && !peer.conditions().contains(Condition.SHARD_STUCK)) {
                conditions.put(member.index(), peer.conditions());
            }
        }
        Set<Integer> others = select(conditions.keySet(), node -> node != view.selfIndex());
        Set<Integer> reporting =
                select(others, node -> view.peer(node).conditions().contains(Condition.CUT_LINK));
        reporting.forEach(node -> cuts.put(node, select(reporting, other -> !other.equals(node))));
        cuts.put(view.selfIndex(), select(others, node -> view.peer(node).isCutOff()));
        cuts.values().removeIf(Set::isEmpty);
        return new MemberLinks(conditions, cuts);
    }

    private static Set<Integer> select(Set<Integer> nodes, Predicate<Integer> test) {
        return nodes.stream().filter(test).collect(Collectors.toCollection(TreeSet::new));
    }

    Set<Integer> cutsOf(int node) {
        return cuts.getOrDefault(node, Set.of());
    }

    /** The members that serve a member's requests if some have failed, with their conditions. */
    Map<Integer, Set<Condition>> reachableFrom(int node, Set<Integer> failed) {
        Map<Integer, Set<Condition>> reachable = new TreeMap<>(conditions);
        reachable
                .keySet()
                .removeIf(other -> failed.contains(other) || cutsOf(node).contains(other));
        return reachable;
    }
}
