package io.gramme.node.replication.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.Choices;
import io.gramme.node.replication.coordinator.NaiveTally;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.write.WriteEffect.Respond;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendToFallback;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendToOwner;
import io.gramme.node.replication.coordinator.write.WriteEffect.StoreHint;
import io.gramme.ring.ReplicaSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the core with a model that recomputes everything from the history of events. */
@Tag("full")
class WriteCorePropertyTest {
    private static final int SEEDS = 20_000;

    private enum ReplyKind {
        ACKED,
        REFUSED,
        LOST
    }

    /** One write: its owners, its fallbacks and the reachable nodes. */
    private record Case(
            ConsistencyLevel level,
            List<Integer> replicaSet,
            int self,
            List<Integer> fallbacks,
            Set<Integer> reachable) {
        PreferenceList preferences() {
            int[] owners = replicaSet.stream().mapToInt(Integer::intValue).toArray();
            int[] fallbackNodes = fallbacks.stream().mapToInt(Integer::intValue).toArray();
            return new PreferenceList(
                    ReplicaSet.of(owners), ReplicaSet.EMPTY, self, fallbackNodes, reachable::contains);
        }

        boolean selfIsOwner() {
            return replicaSet.contains(self);
        }
    }

    /** The model: the events so far and the outcome that they require. */
    private static final class Model {
        private final Case scenario;
        private final Map<Integer, Set<Integer>> slotsByNode = new LinkedHashMap<>();
        private final Map<Integer, ReplyKind> replies = new LinkedHashMap<>();
        private final Set<Integer> localHints = new HashSet<>();

        Model(Case scenario) {
            this.scenario = scenario;
            if (scenario.selfIsOwner()) {
                slotsByNode.put(scenario.self, Set.of(scenario.self));
            } else {
                slotsByNode.put(scenario.self, scenario.level.sloppy() ? new TreeSet<>(scenario.replicaSet) : Set.of());
            }
        }

        /** @return the result among the effects, if any */
        @Nullable
        QuorumResult apply(List<WriteEffect> effects) {
            QuorumResult result = null;
            for (WriteEffect effect : effects) {
                assertThat(result).as("the response comes last").isNull();
                if (effect instanceof SendToOwner send) {
                    assertThat(scenario.replicaSet).contains(send.node());
                    assertThat(slotsByNode.put(send.node(), Set.of(send.node())))
                            .isNull();
                } else if (effect instanceof SendToFallback send) {
                    assertThat(scenario.level.sloppy()).isTrue();
                    assertThat(scenario.fallbacks).contains(send.node());
                    assertThat(scenario.reachable).contains(send.node());
                    Set<Integer> owners = new TreeSet<>();
                    for (int owner : send.hintedFor()) {
                        owners.add(owner);
                    }
                    assertThat(slotsByNode.put(send.node(), owners))
                            .as("sent once")
                            .isNull();
                } else if (effect instanceof StoreHint hint) {
                    for (int owner : hint.owners()) {
                        localHints.add(owner);
                    }
                } else if (effect instanceof Respond respond) {
                    result = respond.result();
                }
            }
            return result;
        }

        List<Integer> pending() {
            return slotsByNode.keySet().stream()
                    .filter(node -> !replies.containsKey(node))
                    .toList();
        }

        private NaiveTally tally(ReplyKind... counted) {
            NaiveTally tally = new NaiveTally();
            replies.forEach((node, reply) -> {
                if (List.of(counted).contains(reply)) {
                    tally.add(slotsByNode.get(node));
                }
            });
            return tally;
        }

        private long ownerCount(boolean includePending) {
            return slotsByNode.keySet().stream()
                    .filter(scenario.replicaSet::contains)
                    .filter(node ->
                            replies.get(node) == ReplyKind.ACKED || (includePending && !replies.containsKey(node)))
                    .count();
        }

        /** Whether owners have taken longer than usual to reply. */
        boolean ownersSlow;

        boolean isQuorumReached() {
            return tally(ReplyKind.ACKED).count() >= scenario.level.count()
                    && ownerCount(false) >= scenario.level.ownersNeeded();
        }

        private NaiveTally bestCaseTally(ReplyKind... counted) {
            NaiveTally bestCase = tally(counted);
            pending().forEach(node -> bestCase.add(slotsByNode.get(node)));
            if (scenario.level.sloppy()) {
                scenario.fallbacks.stream()
                        .filter(node -> node != scenario.self && scenario.reachable.contains(node))
                        .filter(node -> !slotsByNode.containsKey(node))
                        .forEach(node -> bestCase.add(new TreeSet<>(scenario.replicaSet)));
            }
            return bestCase;
        }

        boolean isImpossible() {
            return bestCaseTally(ReplyKind.ACKED).count() < scenario.level.count()
                    || ownerCount(true) < scenario.level.ownersNeeded();
        }

        /** Whether the quorum may have been reached by nodes whose replies were lost. */
        boolean mayBeReached() {
            long owners = slotsByNode.keySet().stream()
                    .filter(scenario.replicaSet::contains)
                    .filter(node -> replies.get(node) != ReplyKind.REFUSED)
                    .count();
            return bestCaseTally(ReplyKind.ACKED, ReplyKind.LOST).count() >= scenario.level.count()
                    && owners >= scenario.level.ownersNeeded();
        }

        /** Every owner that did not acknowledge the record must have a hint on some node. */
        void checkHints() {
            for (int owner : scenario.replicaSet) {
                boolean acknowledged = replies.get(owner) == ReplyKind.ACKED;
                boolean hinted = localHints.contains(owner)
                        || (!scenario.selfIsOwner() && !scenario.level.sloppy())
                        || slotsByNode.entrySet().stream()
                                .anyMatch(entry -> !scenario.replicaSet.contains(entry.getKey())
                                        && entry.getValue().contains(owner)
                                        && replies.get(entry.getKey()) == ReplyKind.ACKED);
                assertThat(acknowledged || hinted)
                        .as("owner %d: %s, sent %s", owner, replies, slotsByNode)
                        .isTrue();
            }
        }
    }

    @Test
    void completesWhenTheModelDoesAndLeavesNoOwnerWithoutAHint() {
        int completed = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Choices choices = Choices.seeded(seed);
            completed += run("seed " + seed, randomCase(choices), choices) ? 1 : 0;
        }
        assertThat(completed).isGreaterThan(10_000);
    }

    /**
     * Three owners and zero or two fallbacks: every reply of each, in every order, with the deadline at every point.
     */
    @Test
    void matchesTheModelForAllRepliesOfThreeOwnersInEveryOrder() {
        int runs = 0;
        for (int w = 1; w <= 3; w++) {
            for (List<Integer> fallbacks : List.of(List.<Integer>of(), List.of(10), List.of(10, 11))) {
                Set<Integer> reachable = new TreeSet<>(fallbacks);
                reachable.addAll(List.of(0, 1, 2));
                Case scenario = new Case(new ConsistencyLevel(w, 0, true), List.of(0, 1, 2), 0, fallbacks, reachable);
                Choices.All choices = new Choices.All();
                do {
                    run("W=" + w + " run " + runs++, scenario, choices);
                } while (choices.advance());
            }
        }
        assertThat(runs).isGreaterThan(10_000);
    }

    private static boolean run(String name, Case scenario, Choices choices) {
        WriteCore core = new WriteCore(scenario.level, scenario.preferences());
        QuorumResult refusal = core.checkReachable();
        if (refusal != null) {
            assertThat(refusal.outcome()).isEqualTo(Outcome.NONE);
            return false;
        }
        Model model = new Model(scenario);
        QuorumResult result = model.apply(core.start());
        assertThat(result).as("%s: nothing is acknowledged yet", name).isNull();
        boolean deadlinePassed = false;
        while (!model.pending().isEmpty()) {
            List<Integer> pending = model.pending();
            if (!deadlinePassed && choices.rarely()) {
                deadlinePassed = true;
                result = checkDeadline(model.apply(core.onDeadline()), result);
            }
            if (scenario.replicaSet.size() != 3 && choices.rarely()) {
                model.ownersSlow = true;
                QuorumResult slowResult = model.apply(core.onOwnersSlow());
                if (result != null) {
                    assertThat(slowResult).isNull();
                } else {
                    result = slowResult;
                    check(name, model, result);
                }
                pending = model.pending();
                if (pending.isEmpty()) {
                    break;
                }
            }
            int node = pending.get(choices.next(pending.size()));
            ReplyKind reply = node == scenario.self ? ReplyKind.ACKED : ReplyKind.values()[choices.next(3)];
            model.replies.put(node, reply);
            List<WriteEffect> effects = reply == ReplyKind.ACKED
                    ? core.onAck(node, true)
                    : core.onFailed(node, "x", reply == ReplyKind.LOST);
            QuorumResult newResult = model.apply(effects);
            if (result != null) {
                assertThat(newResult).as("%s: responded twice", name).isNull();
            } else {
                result = newResult;
                check(name, model, result);
            }
        }
        assertThat(core.hasAllResponses()).isTrue();
        assertThat(result).as("%s: all replicas responded", name).isNotNull();
        model.checkHints();
        return true;
    }

    /** A node that has not replied by the deadline may have stored the record, so the outcome is unknown. */
    private static QuorumResult checkDeadline(@Nullable QuorumResult newResult, @Nullable QuorumResult earlierResult) {
        if (earlierResult != null) {
            assertThat(newResult).isNull();
            return earlierResult;
        }
        assertThat(newResult).isNotNull();
        assertThat(newResult.failure()).isEqualTo(Reason.QUORUM_TIMEOUT);
        assertThat(newResult.outcome()).isEqualTo(Outcome.UNKNOWN);
        return newResult;
    }

    private static void check(String name, Model model, @Nullable QuorumResult result) {
        String state = name + ": " + model.scenario + " " + model.slotsByNode + " " + model.replies;
        if (model.isQuorumReached()) {
            assertThat(result).as(state).isNotNull();
            assertThat(result.failure()).as(state).isNull();
        } else if (model.isImpossible() && (model.ownersSlow || model.pending().isEmpty())) {
            assertThat(result).as(state).isNotNull();
            boolean pwFailed = result.failure() == Reason.PRIMARIES_UNAVAILABLE;
            long counted = pwFailed
                    ? model.ownerCount(false)
                    : model.tally(ReplyKind.ACKED).count();
            assertThat(result.received()).as(state).isEqualTo((int) counted);
            assertThat(result.failure()).as(state).isIn(Reason.QUORUM_FAILED, Reason.PRIMARIES_UNAVAILABLE);
            Outcome outcome = model.mayBeReached() ? Outcome.UNKNOWN : Outcome.PARTIAL;
            assertThat(result.outcome()).as(state).isEqualTo(outcome);
        } else {
            assertThat(result).as(state).isNull();
        }
    }

    private static Case randomCase(Choices choices) {
        int replicas = 1 + choices.next(4);
        List<Integer> replicaSet = new ArrayList<>();
        for (int i = 0; i < replicas; i++) {
            replicaSet.add(i);
        }
        List<Integer> fallbacks = new ArrayList<>();
        for (int i = choices.next(4); i > 0; i--) {
            fallbacks.add(10 + i);
        }
        boolean sloppy = choices.next(5) > 0;
        boolean asFallback = !fallbacks.isEmpty() && choices.next(4) == 0;
        int self = asFallback ? fallbacks.get(choices.next(fallbacks.size())) : choices.next(replicas);
        Set<Integer> reachable = new TreeSet<>();
        for (int node : replicaSet) {
            if (node == self || choices.next(4) > 0) {
                reachable.add(node);
            }
        }
        for (int node : fallbacks) {
            if (node == self || choices.next(4) > 0) {
                reachable.add(node);
            }
        }
        ConsistencyLevel level = new ConsistencyLevel(1 + choices.next(replicas), choices.next(4) == 0 ? 1 : 0, sloppy);
        return new Case(level, replicaSet, self, fallbacks, reachable);
    }
}
