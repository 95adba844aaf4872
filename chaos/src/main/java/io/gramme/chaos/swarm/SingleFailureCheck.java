package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.api.health.SingleFailures;
import io.gramme.node.api.health.SingleFailures.Kind;
import io.gramme.node.app.NodeHealth;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.topology.ProposalResult;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.PlanRequest;
import io.gramme.ring.plan.Planner;
import io.gramme.ring.plan.PlanningResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Tests a node's claims about the next single failure, by causing one that it claims to be survivable. */
final class SingleFailureCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final int MAX_PROPOSALS = 3;

    private final RunContext run;
    private final Cluster cluster;
    private final LivenessCheck liveness;

    private record Claim(int observer, int victim, Member member, boolean keepsQuorums, boolean keepsVotes) {}

    SingleFailureCheck(RunContext run, LivenessCheck liveness) {
        this.run = run;
        this.cluster = run.cluster;
        this.liveness = liveness;
    }

    /** Whatever was restored, a healthy cluster regains all its votes. Takes no time unless one is missing. */
    void checkVotesReturn() {
        run.enterPhase("waiting for the votes of restored members");
        for (int machine : LivenessCheck.servingMembers(cluster)) {
            RunningNode node = cluster.node(machine);
            if (!cluster.runUntil(TIMEOUT, () -> !isHealthyButLacksVotes(node))) {
                report(
                        node,
                        "is healthy, but reports "
                                + NodeHealth.singleFailures(node.node()).risks());
                return;
            }
        }
    }

    private static boolean isHealthyButLacksVotes(RunningNode node) {
        Ring ring = node.ring();
        return ring != null
                && ring.voters().nodes().size() > 1
                && NodeHealth.singleFailures(node.node()).has(Kind.VOTERS)
                && NodeHealth.sample(node.node()).problems().isEmpty();
    }

    /** Kills one member whose failure some ready node of its region claims to survive, if there is one. */
    void killOne(Randomness random) {
        List<Claim> claims = claims();
        if (claims.isEmpty()) {
            return;
        }
        Claim claim = claims.get(random.nextInt(claims.size()));
        RunningNode observer = cluster.node(claim.observer);
        run.enterPhase("testing a claim about the failure of " + claim.member.name() + " after " + run.phase());
        Set<Integer> untrusted = untrustedMembers(observer);
        cluster.machine(claim.victim).kill(Crash.syncedOnly());
        cluster.runUntil(TIMEOUT, () -> livenessOf(claim.member, observer) == Liveness.DEAD);
        if (claim.keepsQuorums) {
            List<String> failures = liveness.probeDefaults(claim.observer);
            if (!failures.isEmpty() && !hasFoundBitRot(observer, untrusted)) {
                report(observer, "claimed to keep its quorums, but " + failures.get(0));
            }
        }
        if (claim.keepsVotes && !commitsReplacement(observer, claim.member) && !hasFoundBitRot(observer, untrusted)) {
            report(observer, "claimed to keep its voters, but cannot commit a replacement");
        }
        run.coverage.count(CoverageEvent.SINGLE_FAILURE_CHECKED);
    }

    /** Bit rot that a member finds only after the claim is a second failure. It costs that member its copies and its vote. */
    private boolean hasFoundBitRot(RunningNode observer, Set<Integer> untrustedBefore) {
        return run.plan.hasBitRot() && !untrustedBefore.containsAll(untrustedMembers(observer));
    }

    private static Set<Integer> untrustedMembers(RunningNode observer) {
        ClusterView view = observer.node().views(0).current();
        return Objects.requireNonNull(view.ring()).members().all().stream()
                .map(Member::index)
                .filter(member -> view.peer(member).conditions().contains(Condition.UNTRUSTED))
                .collect(Collectors.toSet());
    }

    private List<Claim> claims() {
        List<Claim> claims = new ArrayList<>();
        List<Integer> members = LivenessCheck.servingMembers(cluster);
        for (int observer : members) {
            RunningNode node = cluster.node(observer);
            Ring ring = node.ring();
            if (ring == null || !NodeHealth.unmetConditions(node.node()).isEmpty()) {
                continue;
            }
            SingleFailures failures = NodeHealth.singleFailures(node.node());
            List<String> unreachable = node.node().views(0).current().unreachableMembers();
            for (int victim : members) {
                ring.members()
                        .byId(cluster.node(victim).id())
                        .filter(member -> victim != observer && ring.isLocal(member.index()))
                        .filter(member -> livenessOf(member, node) == Liveness.ALIVE)
                        .filter(member -> !unreachable.contains(member.name()))
                        .map(member -> new Claim(
                                observer,
                                victim,
                                member,
                                !failures.has(Kind.QUORUM, member.name()),
                                !failures.has(Kind.VOTERS, member.name())))
                        .filter(claim -> claim.keepsQuorums || claim.keepsVotes)
                        .ifPresent(claims::add);
            }
        }
        return claims;
    }

    private static Liveness livenessOf(Member member, RunningNode observer) {
        return observer.node().views(0).current().peer(member.index()).liveness();
    }

    /** The successor never starts, which saves the transfers. */
    private boolean commitsReplacement(RunningNode node, Member dead) {
        JoiningNode successor = new JoiningNode(
                new NodeId(-1, dead.index()),
                "successor",
                dead.zone(),
                dead.weight(),
                dead.addresses(),
                node.effectiveRegion());
        PlanRequest request = new PlanRequest(List.of(new Edit.Replace(dead.index(), successor)), true);
        for (int attempt = 0; attempt < MAX_PROPOSALS; attempt++) {
            Ring ring = Objects.requireNonNull(node.ring());
            if (ring.members().byId(dead.id()).filter(Member::isActive).isEmpty()) {
                // An earlier attempt has taken effect, or a spare was faster.
                return true;
            }
            if (Planner.plan(ring, request) instanceof PlanningResult.Planned planned
                    && RingChanges.commit(ring, planned.plan(), Set.of(dead.index()))
                            instanceof ChangeResult.Changed changed) {
                List<ProposalResult> results = new ArrayList<>();
                node.node().control().execute(() -> node.node().ringRegister().propose(changed.next(), results::add));
                cluster.runUntil(TIMEOUT, () -> !results.isEmpty());
                if (results.stream().anyMatch(ProposalResult.Decided.class::isInstance)) {
                    return true;
                }
            }
            // The node may be running a proposal of its own.
            cluster.run(Duration.ofSeconds(3));
        }
        return false;
    }

    private void report(RunningNode node, String problem) {
        run.oracle.reportProblem("while " + run.phase() + ", " + node.machine() + " " + problem);
    }
}
