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
 * Tracks connectivity problems with individual peers and the loss of a majority in each region, and reports changes as
 * cluster events. These problems begin and end with the passage of time, so this class must be polled. Confined to the
 * control loop.
 */
final class ConnectivityMonitor {
    private final Function<NodeId, Optional<MemberView>> members;
    private final BooleanSupplier isIsolated;
    private final ClusterEvents events;
    private Map<NodeId, Set<PeerProblem>> problemsByPeer = new HashMap<>();
    private Map<Scope, MajorityMonitor> majorities = new LinkedHashMap<>();

    private record Scope(String region, boolean local) {}

    /**
     * @param members supplies a node's gossip state
     * @param isIsolated whether no packets arrive from any member
     */
    ConnectivityMonitor(
            Function<NodeId, Optional<MemberView>> members, BooleanSupplier isIsolated, ClusterEvents events) {
        this.members = members;
        this.isIsolated = isIsolated;
        this.events = events;
    }

    /**
     * Checks all members.
     *
     * @param detector the source of flapping and connection problems
     * @return whether anything has changed
     */
    boolean check(ClusterView view, PeerProblemDetector detector, long nowMillis) {
        Ring ring = view.ring();
        if (ring == null) {
            // The first view with a ring arrives in a separate task, which may run late after a process pause.
            return false;
        }
        boolean changed = checkMajorities(view, ring, nowMillis);
        Map<NodeId, Set<PeerProblem>> latest = new HashMap<>();
        for (Member member : ring.members().all()) {
            boolean isPeer = !member.id().equals(view.self());
            Set<PeerProblem> problems = EnumSet.noneOf(PeerProblem.class);
            if (isPeer && view.peer(member.index()).liveness().isAliveOrSuspect()) {
                problems.addAll(detector.problemsOf(member.id(), nowMillis));
                members.apply(member.id()).ifPresent(state -> problems.addAll(PeerProblem.of(state.link())));
            }
            // The members ignore a removed node's packets, which is no fault of the network.
            if (!ring.members().hasDeparted(view.self())) {
                report(member.name(), view.selfName(), problemsOf(member.id()), problems);
            }
            latest.put(member.id(), problems);
        }
        changed |= !latest.equals(problemsByPeer);
        problemsByPeer = latest;
        return changed;
    }

    /** A message if this node cannot reach a majority of its own region; otherwise empty. */
    String lostMajorityMessage() {
        return majorities.entrySet().stream()
                .filter(entry -> entry.getKey().local)
                .map(entry -> entry.getValue().lossMessage())
                .findFirst()
                .orElse("");
    }

    /** A message for each other region of which this node cannot reach a majority, by the region's name. */
    SortedMap<String, String> unreachableRegions() {
        SortedMap<String, String> unreachable = new TreeMap<>();
        majorities.forEach((scope, majority) -> {
            if (!scope.local && !majority.lossMessage().isEmpty()) {
                unreachable.put(scope.region, majority.lossMessage());
            }
        });
        return Collections.unmodifiableSortedMap(unreachable);
    }

    /** The names of the unreachable members of the regions without a majority. */
    List<String> unreachableMembers() {
        return majorities.values().stream()
                .flatMap(majority -> majority.unreachableMembers().stream())
                .toList();
    }

    /** Returns the current problems with a peer. */
    Set<PeerProblem> problemsOf(NodeId peer) {
        return problemsByPeer.getOrDefault(peer, Set.of());
    }

    private void report(String name, String self, Set<PeerProblem> before, Set<PeerProblem> problems) {
        for (PeerProblem problem : PeerProblem.values()) {
            String text = name + ' ' + problem.description(self);
            if (problems.contains(problem) && !before.contains(problem)) {
                events.reportAlarm(text);
            } else if (before.contains(problem) && !problems.contains(problem)) {
                events.report("resolved: " + text);
            }
        }
    }

    /** Treats a member that has just missed a ping as suspect, even before the failure detector does. */
    private Liveness observedLiveness(Member member, ClusterView view) {
        Liveness verdict = view.peer(member.index()).liveness();
        boolean missedPing =
                members.apply(member.id()).map(MemberView::unresponsive).orElse(false);
        return verdict == Liveness.ALIVE && missedPing ? Liveness.SUSPECT : verdict;
    }

    private boolean checkMajorities(ClusterView view, Ring ring, long nowMillis) {
        Map<Scope, MajorityMonitor> current = new LinkedHashMap<>();
        boolean changed = false;
        for (Region region : ring.regions().all()) {
            Scope scope = new Scope(
                    ring.regions().isMultiRegion() ? region.name() : "",
                    region.id() == ring.region().id());
            MajorityMonitor existing = majorities.remove(scope);
            MajorityMonitor majority = existing == null ? new MajorityMonitor(scope.region, scope.local) : existing;
            current.put(scope, majority);
            changed |= checkMajority(majority, view, peerLiveness(view, ring, region), nowMillis);
        }
        for (MajorityMonitor obsolete : majorities.values()) {
            changed |= !obsolete.lossMessage().isEmpty();
        }
        majorities = current;
        return changed;
    }

    private SortedMap<String, Liveness> peerLiveness(ClusterView view, Ring ring, Region region) {
        SortedMap<String, Liveness> peers = new TreeMap<>();
        for (Member member : ring.members().all()) {
            // Otherwise a dead member and its replacement would count as two.
            boolean isGone = member.state() == MemberState.LOST
                    || (!member.isActive()
                            && view.peer(member.index()).liveness().isDeadOrLeft());
            boolean isCounted = member.region() == region.id() && !isGone;
            if (isCounted && member.index() != view.selfIndex()) {
                peers.put(member.name(), observedLiveness(member, view));
            }
        }
        return peers;
    }

    private boolean checkMajority(
            MajorityMonitor majority, ClusterView view, SortedMap<String, Liveness> peers, long nowMillis) {
        String before = majority.lossMessage();
        String message = majority.check(view.selfName(), peers, isIsolated.getAsBoolean(), nowMillis);
        if (before.isEmpty() && !message.isEmpty()) {
            events.reportAlarm(message);
        } else if (!before.isEmpty() && message.isEmpty()) {
            events.report("resolved: " + before);
        }
        return !before.equals(message);
    }
}
