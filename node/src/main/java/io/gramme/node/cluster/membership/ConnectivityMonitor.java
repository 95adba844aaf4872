package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberView;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.NodeId;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Tracks connectivity problems with individual peers and the loss of a majority in each region, and reports changes as cluster events.
 * These problems begin and end with the passage of time, so this class must be polled. Confined to the control loop.
 */
final class ConnectivityMonitor {
    private final Function<NodeId, Optional<MemberView>> members;
    private final BooleanSupplier silence;
    private final ClusterEvents events;
    private Map<NodeId, Set<PeerProblem>> known = new HashMap<>();
    private Map<Scope, MajorityMonitor> majorities = new LinkedHashMap<>();

    private record Scope(String region, boolean local) {}

    /**
     * @param members supplies a node's gossip state
     * @param silence whether no packets arrive from any member
     */
    ConnectivityMonitor(Function<NodeId, Optional<MemberView>> members, BooleanSupplier silence, ClusterEvents events) {
        this.members = members;
        this.silence = silence;
        this.events = events;
    }

    /**
     * Checks all members.
     *
     * @param watch the source of flapping and connection problems
     * @return whether anything has changed
     */
    boolean check(ClusterView view, PeerProblemDetector watch, long nowMillis) {
        Ring ring = view.ring();
        if (ring == null) {
            // The first view with a ring arrives in a separate task, which may run late after a process pause.
            return false;
        }
        boolean changed = checkMajorities(view, ring, nowMillis);
        Map<NodeId, Set<PeerProblem>> found = new HashMap<>();
        for (Member member : ring.members().all()) {
            boolean another = !member.id().equals(view.self());
            Set<PeerProblem> now = EnumSet.noneOf(PeerProblem.class);
            if (another && view.peer(member.index()).liveness().isPresent()) {
                now.addAll(watch.of(member.id(), nowMillis));
                members.apply(member.id()).ifPresent(one -> now.addAll(PeerProblem.of(one.link())));
            }
            report(member.name(), view.selfName(), of(member.id()), now);
            found.put(member.id(), now);
        }
        changed |= !found.equals(known);
        known = found;
        return changed;
    }

    /** A message if this node cannot reach a majority of its own region; otherwise empty. */
    String lostMajority() {
        return majorities.entrySet().stream()
                .filter(entry -> entry.getKey().local)
                .map(entry -> entry.getValue().lost())
                .findFirst()
                .orElse("");
    }

    /** A message for each other region of which this node cannot reach a majority, by the region's name. */
    SortedMap<String, String> unreachableRegions() {
        SortedMap<String, String> unreachable = new TreeMap<>();
        majorities.forEach((scope, majority) -> {
            if (!scope.local && !majority.lost().isEmpty()) {
                unreachable.put(scope.region, majority.lost());
            }
        });
        return Collections.unmodifiableSortedMap(unreachable);
    }

    /** The names of the unreachable members of the regions without a majority. */
    List<String> silentMembers() {
        return majorities.values().stream()
                .flatMap(majority -> majority.silentMembers().stream())
                .toList();
    }

    /** Returns the current problems with a peer. */
    Set<PeerProblem> of(NodeId peer) {
        return known.getOrDefault(peer, Set.of());
    }

    private void report(String name, String self, Set<PeerProblem> before, Set<PeerProblem> now) {
        for (PeerProblem problem : PeerProblem.values()) {
            String text = name + ' ' + problem.meaning(self);
            if (now.contains(problem) && !before.contains(problem)) {
                events.alarm(text);
            } else if (before.contains(problem) && !now.contains(problem)) {
                events.report("resolved: " + text);
            }
        }
    }

    /** Treats a member that has just missed a ping as suspect, even before the failure detector does. */
    private Liveness observedLiveness(Member member, ClusterView view) {
        Liveness verdict = view.peer(member.index()).liveness();
        boolean silent = members.apply(member.id()).map(MemberView::silent).orElse(false);
        return verdict == Liveness.ALIVE && silent ? Liveness.SUSPECT : verdict;
    }

    private boolean checkMajorities(ClusterView view, Ring ring, long nowMillis) {
        Map<Scope, MajorityMonitor> current = new LinkedHashMap<>();
        boolean changed = false;
        for (Region region : ring.regions().all()) {
            Scope scope = new Scope(
                    ring.regions().isSeveral() ? region.name() : "",
                    region.id() == ring.region().id());
            MajorityMonitor kept = majorities.remove(scope);
            MajorityMonitor majority = kept == null ? new MajorityMonitor(scope.region, scope.local) : kept;
            current.put(scope, majority);
            changed |= checkMajority(majority, view, others(view, ring, region), nowMillis);
        }
        for (MajorityMonitor obsolete : majorities.values()) {
            changed |= !obsolete.lost().isEmpty();
        }
        majorities = current;
        return changed;
    }

    private SortedMap<String, Liveness> others(ClusterView view, Ring ring, Region region) {
        SortedMap<String, Liveness> others = new TreeMap<>();
        for (Member member : ring.members().all()) {
            boolean counts = member.region() == region.id() && member.state() != MemberState.LOST;
            if (counts && member.index() != view.selfIndex()) {
                others.put(member.name(), observedLiveness(member, view));
            }
        }
        return others;
    }

    private boolean checkMajority(
            MajorityMonitor majority, ClusterView view, SortedMap<String, Liveness> others, long nowMillis) {
        String before = majority.lost();
        String lost = majority.check(view.selfName(), others, silence.getAsBoolean(), nowMillis);
        if (before.isEmpty() && !lost.isEmpty()) {
            events.alarm(lost);
        } else if (!before.isEmpty() && lost.isEmpty()) {
            events.report("resolved: " + before);
        }
        return !before.equals(lost);
    }
}
