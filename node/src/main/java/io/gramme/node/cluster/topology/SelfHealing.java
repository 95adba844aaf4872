package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.Presence;
import io.gramme.node.cluster.membership.Presence.Observation;
import io.gramme.node.cluster.membership.Presence.Observed;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.RingChanges;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Repairs the ring of this node's region without an operator: it exchanges dead voters, spreads the voters over the
 * zones, and drives the {@link Replacer}. Every member observes, and the first live one proposes.  If two consider
 * themselves first, the ring's register decides. A restored member also regains its own vote here. Confined to the
 * control loop.
 */
public final class SelfHealing {
    private static final long CHECK_INTERVAL_MILLIS = 1_000;
    private static final long VOTER_RETRY_MILLIS = 10_000;

    private final Clock clock;
    private final Timers timers;
    private final RingProposer proposer;
    private final Replacer replacer;
    private final Presence presence = new Presence();
    private long nextVoterCheckMillis = Long.MIN_VALUE;
    private long nextVoteRenewalMillis = Long.MIN_VALUE;
    private boolean stopped;

    public SelfHealing(Clock clock, Timers timers, RingProposer proposer, Replacer.Ports replacerPorts) {
        this.clock = clock;
        this.timers = timers;
        this.proposer = proposer;
        this.replacer = new Replacer(replacerPorts, clock, this::observe, this::isProposer);
    }

    /** Starts the checks. Call once a ring is known. */
    public void start() {
        timers.schedule(CHECK_INTERVAL_MILLIS, this::check);
    }

    public void stop() {
        stopped = true;
    }

    /** Returns the result of the last check. Thread-safe. */
    public ReplacementStatus status() {
        return replacer.status();
    }

    private void check() {
        if (stopped) {
            return;
        }
        timers.schedule(CHECK_INTERVAL_MILLIS, this::check);
        Observation observation = observe();
        replacer.check(observation);
        regainVote(observation.ring());
        if (isProposer(observation) && clock.monotonicMillis() >= nextVoterCheckMillis) {
            nextVoterCheckMillis = clock.monotonicMillis() + VOTER_RETRY_MILLIS;
            improveVoters(observation);
        }
    }

    /**
     * A restored member abstains until the ring changes, so one more failure could end all ring changes. It has the
     * other voters decide an empty change while they still can. If they cannot, {@link RestoreTermProposer} applies.
     */
    private void regainVote(Ring ring) {
        if (proposer.mustAbstain(ring)
                && clock.monotonicMillis() >= nextVoteRenewalMillis
                && proposer.canDecideWithout(ring, Set.of())) {
            nextVoteRenewalMillis = clock.monotonicMillis() + VOTER_RETRY_MILLIS;
            proposer.propose(RingChanges::advanceEpoch, result -> {});
        }
    }

    private Observation observe() {
        Ring ring = Invariants.checkNotNull(proposer.ring(), "started without a ring");
        // The members ignore a removed node, so it would report all of them as down.
        return proposer.isRemoved(ring)
                ? new Observation(ring, List.of(), List.of(), List.of())
                : presence.observe(ring, proposer.membership().members(), clock.monotonicMillis())
                        .with(proposer.refusingMembers(ring));
    }

    /** The proposer must own partitions, because it estimates sizes from them. */
    private boolean isProposer(Observation observation) {
        Ring ring = observation.ring();
        int[] owned = ring.ownership().current().loads(ring.members().nextIndex());
        return !stopped
                && observation.members().stream()
                        .filter(each -> !each.isDown()
                                && each.member().isActive()
                                && owned[each.member().index()] > 0)
                        .limit(1)
                        .anyMatch(first ->
                                first.member().id().equals(proposer.membership().self()));
    }

    private void improveVoters(Observation observation) {
        Ring ring = observation.ring();
        Set<Integer> unreliable = proposer.unreliableMembers(ring);
        ChangeResult change = RingChanges.improveVoters(
                ring,
                indices(observation, each -> each.isDown() && each.forMillis() >= ReplacementRules.STEADY_MILLIS),
                indices(
                        observation,
                        each -> each.isSteady(ReplacementRules.STEADY_MILLIS)
                                && !unreliable.contains(each.member().index())));
        if (change instanceof ChangeResult.Changed && proposer.canDecideWithout(ring, Set.of())) {
            proposer.propose(current -> change, result -> {});
        }
    }

    private static Set<Integer> indices(Observation observation, Predicate<Observed> condition) {
        return observation.members().stream()
                .filter(condition)
                .map(each -> each.member().index())
                .collect(Collectors.toSet());
    }
}
