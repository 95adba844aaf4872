package io.gramme.node.app;

import io.gramme.node.api.health.UnmetCondition;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.JoinNotices;
import io.gramme.node.cluster.membership.NodeProfile;
import io.gramme.node.cluster.membership.OtherClusterEvidence.Caller;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.membership.RefusingMembers;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.cluster.topology.BootstrapStatus;
import io.gramme.ring.Member;
import io.gramme.ring.ProvisionalNames;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Determines whether a node is ready for clients. Orchestrators also take "ready" as permission to stop the next node,
 * so a node is not ready while it cannot yet serve as the replica that its name stands for.
 */
final class Readiness {
    private static final Set<Condition> NON_VOTING_CONDITIONS = Set.of(Condition.RESTORED, Condition.STRONG_REJOINING);

    private Readiness() {}

    /** Lists the conditions that the node is waiting for; empty if it is ready. Control loop only. */
    static List<UnmetCondition> unmetConditions(Node node) {
        List<UnmetCondition> conditions = new ArrayList<>();
        ClusterView view = node.views(0).current();
        Ring ring = view.ring();
        if (ring == null) {
            BootstrapStatus status = node.ringService().bootstrapStatus();
            String code =
                    status.blocked() ? "bootstrap" : status.equals(BootstrapStatus.NOT_STARTED) ? "starting" : "ring";
            conditions.add(new UnmetCondition(code, "a ring: " + status.text()));
        } else {
            checkMembership(ring, view, node.membership().profile())
                    .or(() -> checkRefusals(new RefusingMembers(view, ring)))
                    .or(() -> checkStall(node))
                    .or(() -> checkStartup(node, view))
                    .or(() -> checkRejoin(ring, view, node.shards.rejoins().partitionsToRejoin()))
                    .ifPresent(conditions::add);
        }
        if (node.tokens(0).get().isStale()) {
            conditions.add(new UnmetCondition("tokens", "the access tokens from other nodes"));
        }
        if (conditions.isEmpty()) {
            List<String> peers = node.membership().reconnection().checkUnconnected();
            if (!peers.isEmpty()) {
                conditions.add(new UnmetCondition(
                        "peers",
                        "connections to and from " + String.join(", ", peers)
                                + "; if this lasts, check the nodes' host names and firewalls"));
            }
        }
        return conditions;
    }

    private static Optional<UnmetCondition> checkRefusals(RefusingMembers refusing) {
        return refusing.isSelfExcluded()
                ? unmet("refused", "an operator: it cannot connect to " + refusing.describe())
                : Optional.empty();
    }

    /**
     * A stalled node gives way only once a responsive peer has noticed. If all disks stall, the last node to do so
     * therefore stays ready, and serves reads.
     */
    private static Optional<UnmetCondition> checkStall(Node node) {
        return node.membership().isAccusedOfStall()
                ? unmet("shard-stuck", "its disk or an event loop, which has stalled")
                : Optional.empty();
    }

    private static Optional<UnmetCondition> checkStartup(Node node, ClusterView view) {
        if (!node.isReady()) {
            return unmet("store", "the store, or the end of draining");
        } else if (!view.isRestoreRuledOut() || !node.shards.rejoins().isUpToDate()) {
            // Until then its not-found responses do not count, and it does not vote on strong keys.
            return unmet("disk-check", "peers to confirm that this data directory is not an old copy");
        } else if (node.shards.drain().isDrained()) {
            return unmet("drained", "gramme node undrain");
        } else if (node.isBlocked(WriteBlock.NO_PEER_RESPONSE) || node.isBlocked(WriteBlock.NO_BUCKET_SETTINGS)) {
            // Until then it forwards writes, and right after bootstrap no node would accept them.
            return unmet("settings", "a first response from other nodes, with the bucket settings");
        }
        return Optional.empty();
    }

    /**
     * Stopping another node during a rejoin would cost strong keys their majority. If other members are down or rejoin
     * too, the rejoin may need an operator, and plain keys must not wait for that.
     */
    private static Optional<UnmetCondition> checkRejoin(Ring ring, ClusterView view, long partitions) {
        if (partitions == 0) {
            return Optional.empty();
        }
        OwnerLiveness liveness = new OwnerLiveness(view, ring);
        List<Integer> others = ring.localMembers().stream()
                .map(Member::index)
                .filter(node -> node != view.selfIndex())
                .toList();
        boolean othersVote = others.stream()
                .allMatch(node -> liveness.isUp(node)
                        && Collections.disjoint(view.peer(node).conditions(), NON_VOTING_CONDITIONS));
        boolean needsOperator = view.peer(view.selfIndex()).conditions().contains(Condition.STRONG_NEEDS_RECOVERY);
        return !others.isEmpty() && othersVote && !needsOperator
                ? unmet(
                        "strong-rejoin",
                        "its vote on the strong keys of " + partitions
                                + " partitions, which it compares with their other owners")
                : Optional.empty();
    }

    private static Optional<UnmetCondition> checkMembership(Ring ring, ClusterView view, NodeProfile profile) {
        if (view.otherClusterEvidence().isRemoved(ring, view.self())) {
            return unmet("removed", "an operator: this node was removed from the ring; " + JoinNotices.REMOVAL_ADVICE);
        }
        Caller caller = view.otherClusterEvidence().conflictingCaller();
        // A stray node must not take an established cluster out of service, so only a lone, newer node gives way.
        if (caller != null && ring.members().all().size() == 1 && caller.epoch().isAfter(ring.epoch())) {
            return unmet(
                    "other-cluster",
                    "an operator: a node of an older cluster, at " + caller.address() + ", expects a member at this"
                            + " address, so this node has probably lost its data and bootstrapped a second cluster;"
                            + " gramme cluster status shows the remedy");
        }
        int self = view.selfIndex();
        for (Member other : ring.members().all()) {
            if (other.index() == self || !isPredecessor(other, profile)) {
                continue;
            }
            if (self == ClusterView.NOT_JOINED && other.isActive()) {
                return unmet("replacement", replacementText(ring, view, other, profile));
            }
            long missing = countPartitions(
                    ring,
                    p -> ring.isOwner(p, other.index())
                            && (self == ClusterView.NOT_JOINED
                                    || (ring.target(p).contains(self) && !ring.isOwner(p, self))));
            if (missing > 0 && !other.isActive()) {
                return unmet(
                        "refill",
                        "the transfer of " + missing + " partitions that " + other.name()
                                + " owned; gramme cluster status shows the progress");
            }
        }
        return Optional.empty();
    }

    /** Whether a member has this node's name or address. A replaced member keeps the name with a suffix. */
    private static boolean isPredecessor(Member member, NodeProfile profile) {
        return member.name().equals(profile.name())
                || member.name().equals(ProvisionalNames.provisionalName(profile.name(), member.id()))
                || member.addresses().peer().equals(profile.addresses().peer());
    }

    private static String replacementText(Ring ring, ClusterView view, Member member, NodeProfile profile) {
        boolean nameTaken = ring.members().byName(profile.name()).isPresent();
        String displayName = nameTaken ? ProvisionalNames.provisionalName(profile.name(), view.self()) : profile.name();
        return "a plan that replaces " + member.name() + ": this node has the "
                + (member.name().equals(profile.name()) ? "name" : "address")
                + " of that member but not its data; run gramme plan replace " + member.name() + " " + displayName
                + ", then gramme plan commit, or restart the node with its original data directory";
    }

    private static long countPartitions(Ring ring, IntPredicate filter) {
        return IntStream.range(0, ring.shape().partitions().count())
                .filter(filter)
                .count();
    }

    private static Optional<UnmetCondition> unmet(String code, String text) {
        return Optional.of(new UnmetCondition(code, text));
    }
}
