package io.gramme.node.replication.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.Choices;
import io.gramme.node.replication.coordinator.NaiveTally;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.write.WriteEffect.Answer;
import io.gramme.node.replication.coordinator.write.WriteEffect.KeepHint;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendToFallback;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendToOwner;
import io.gramme.ring.ReplicaSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the core with a model that recomputes everything from the history of events. */
class WriteCorePropertyTest {
    private static final int SEEDS = 20_000;

    private enum Word {
        ACKED,
        REFUSED,
        LOST
    }

    /** One write: its owners, its fallbacks and the reachable nodes. */
    private record Case(
            ConsistencyLevel level, List<Integer> row, int self, List<Integer> fallbacks, Set<Integer> usable) {
        PreferenceList preferences() {
            int[] owners = row.stream().mapToInt(Integer::intValue).toArray();
            int[] others = fallbacks.stream().mapToInt(Integer::intValue).toArray();
            return new PreferenceList(ReplicaSet.of(owners), ReplicaSet.EMPTY, self, others, usable::contains);
        }

        boolean selfIsOwner() {
            return row.contains(self);
        }
    }

    /** The model: the events so far and the outcome that they require. */
    private static final class Twin {
        private final Case scenario;
        private final Map<Integer, Set<Integer>> sentFor = new LinkedHashMap<>();
        private final Map<Integer, Word> replies = new LinkedHashMap<>();
        private final Set<Integer> localHints = new HashSet<>();

        Twin(Case scenario) {
            this.scenario = scenario;
            if (scenario.selfIsOwner()) {
                sentFor.put(scenario.self, Set.of(scenario.self));
            } else {
                sentFor.put(scenario.self, new TreeSet<>(scenario.row));
            }
        }

        /** @return the result among the effects, if any */
        @Nullable
        QuorumResult apply(List<WriteEffect> effects) {
            QuorumResult result = null;
            for (WriteEffect effect : effects) {
                assertThat(result).as("an answer comes last").isNull();
                if (effect instanceof SendToOwner send) {
                    assertThat(scenario.row).contains(send.node());
                    assertThat(sentFor.put(send.node(), Set.of(send.node()))).isNull();
                } else if (effect instanceof SendToFallback send) {
                    assertThat(scenario.level.sloppy()).isTrue();
                    assertThat(scenario.fallbacks).contains(send.node());
                    assertThat(scenario.usable).contains(send.node());
                    Set<Integer> owners = new TreeSet<>();
                    for (int owner : send.hintedFor()) {
                        owners.add(owner);
                    }
                    assertThat(sentFor.put(send.node(), owners))
                            .as("asked once")
                            .isNull();
                } else if (effect instanceof KeepHint hint) {
                    for (int owner : hint.owners()) {
                        localHints.add(owner);
                    }
                } else if (effect instanceof Answer answer) {
                    result = answer.result();
                }
            }
            return result;
        }

        List<Integer> pending() {
            return sentFor.keySet().stream()
                    .filter(node -> !replies.containsKey(node))
                    .toList();
        }

        private NaiveTally tally(Word... counted) {
            NaiveTally tally = new NaiveTally();
            replies.forEach((node, reply) -> {
                if (List.of(counted).contains(reply)) {
                    tally.add(sentFor.get(node));
                }
            });
            return tally;
        }

        private long owners(boolean pendingToo) {
            return sentFor.keySet().stream()
                    .filter(scenario.row::contains)
                    .filter(node -> replies.get(node) == Word.ACKED || (pendingToo && !replies.containsKey(node)))
                    .count();
        }

        /** Whether owners have taken longer than usual to reply. */
        boolean slow;

        boolean isReached() {
            return tally(Word.ACKED).count() >= scenario.level.count() && owners(false) >= scenario.level.owners();
        }

        private NaiveTally best(Word... counted) {
            NaiveTally best = tally(counted);
            pending().forEach(node -> best.add(sentFor.get(node)));
            if (scenario.level.sloppy()) {
                scenario.fallbacks.stream()
                        .filter(node -> node != scenario.self && scenario.usable.contains(node))
                        .filter(node -> !sentFor.containsKey(node))
                        .forEach(node -> best.add(new TreeSet<>(scenario.row)));
            }
            return best;
        }

        boolean isImpossible() {
            return best(Word.ACKED).count() < scenario.level.count() || owners(true) < scenario.level.owners();
        }

        /** Whether the quorum may have been reached by nodes whose replies were lost. */
        boolean mayBeReached() {
            long owners = sentFor.keySet().stream()
                    .filter(scenario.row::contains)
                    .filter(node -> replies.get(node) != Word.REFUSED)
                    .count();
            return best(Word.ACKED, Word.LOST).count() >= scenario.level.count() && owners >= scenario.level.owners();
        }

        /** Every owner that did not acknowledge the record must have a hint on some node. */
        void checkHints() {
            for (int owner : scenario.row) {
                boolean has = replies.get(owner) == Word.ACKED;
                boolean kept = localHints.contains(owner)
                        || sentFor.entrySet().stream()
                                .anyMatch(entry -> !scenario.row.contains(entry.getKey())
                                        && entry.getValue().contains(owner)
                                        && replies.get(entry.getKey()) == Word.ACKED);
                assertThat(has || kept)
                        .as("owner %d: %s, sent %s", owner, replies, sentFor)
                        .isTrue();
            }
        }
    }

    @Test
    void completesWhenTheModelDoesAndLeavesNoOwnerWithoutAHint() {
        int completed = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Choices choices = Choices.seeded(seed);
            completed += run("seed " + seed, draw(choices), choices) ? 1 : 0;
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
                Set<Integer> usable = new TreeSet<>(fallbacks);
                usable.addAll(List.of(0, 1, 2));
                Case scenario = new Case(new ConsistencyLevel(w, 0, true), List.of(0, 1, 2), 0, fallbacks, usable);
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
        QuorumResult refusal = core.refusal();
        if (refusal != null) {
            assertThat(refusal.outcome()).isEqualTo(Outcome.NONE);
            return false;
        }
        Twin model = new Twin(scenario);
        QuorumResult result = model.apply(core.start());
        assertThat(result).as("%s: nothing is acknowledged yet", name).isNull();
        boolean late = false;
        while (!model.pending().isEmpty()) {
            List<Integer> pending = model.pending();
            if (!late && choices.rarely()) {
                late = true;
                result = checkDeadline(model.apply(core.onDeadline()), result);
            }
            if (scenario.row.size() != 3 && choices.rarely()) {
                model.slow = true;
                QuorumResult slow = model.apply(core.onSlow());
                if (result != null) {
                    assertThat(slow).isNull();
                } else {
                    result = slow;
                    check(name, model, result);
                }
                pending = model.pending();
                if (pending.isEmpty()) {
                    break;
                }
            }
            int node = pending.get(choices.next(pending.size()));
            Word reply = node == scenario.self ? Word.ACKED : Word.values()[choices.next(3)];
            model.replies.put(node, reply);
            List<WriteEffect> effects =
                    reply == Word.ACKED ? core.onAck(node, true) : core.onFailed(node, "x", reply == Word.LOST);
            QuorumResult now = model.apply(effects);
            if (result != null) {
                assertThat(now).as("%s: answered twice", name).isNull();
            } else {
                result = now;
                check(name, model, result);
            }
        }
        assertThat(core.isSettled()).isTrue();
        assertThat(result).as("%s: all replicas responded", name).isNotNull();
        model.checkHints();
        return true;
    }

    /** A node that has not replied by the deadline may have stored the record, so the outcome is unknown. */
    private static QuorumResult checkDeadline(@Nullable QuorumResult now, @Nullable QuorumResult before) {
        if (before != null) {
            assertThat(now).isNull();
            return before;
        }
        assertThat(now).isNotNull();
        assertThat(now.failure()).isEqualTo(Reason.QUORUM_TIMEOUT);
        assertThat(now.outcome()).isEqualTo(Outcome.UNKNOWN);
        return now;
    }

    private static void check(String name, Twin model, @Nullable QuorumResult result) {
        String state = name + ": " + model.scenario + " " + model.sentFor + " " + model.replies;
        if (model.isReached()) {
            assertThat(result).as(state).isNotNull();
            assertThat(result.failure()).as(state).isNull();
        } else if (model.isImpossible() && (model.slow || model.pending().isEmpty())) {
            assertThat(result).as(state).isNotNull();
            boolean ofOwners = result.failure() == Reason.PRIMARIES_UNAVAILABLE;
            long counted =
                    ofOwners ? model.owners(false) : model.tally(Word.ACKED).count();
            assertThat(result.received()).as(state).isEqualTo((int) counted);
            assertThat(result.failure()).as(state).isIn(Reason.QUORUM_FAILED, Reason.PRIMARIES_UNAVAILABLE);
            Outcome outcome = model.mayBeReached() ? Outcome.UNKNOWN : Outcome.PARTIAL;
            assertThat(result.outcome()).as(state).isEqualTo(outcome);
        } else {
            assertThat(result).as(state).isNull();
        }
    }

    private static Case draw(Choices random) {
        int replicas = 1 + random.next(4);
        List<Integer> row = new ArrayList<>();
        for (int i = 0; i < replicas; i++) {
            row.add(i);
        }
        List<Integer> fallbacks = new ArrayList<>();
        for (int i = random.next(4); i > 0; i--) {
            fallbacks.add(10 + i);
        }
        boolean sloppy = random.next(5) > 0;
        boolean asFallback = sloppy && !fallbacks.isEmpty() && random.next(4) == 0;
        int self = asFallback ? fallbacks.get(random.next(fallbacks.size())) : random.next(replicas);
        Set<Integer> usable = new TreeSet<>();
        for (int node : row) {
            if (node == self || random.next(4) > 0) {
                usable.add(node);
            }
        }
        for (int node : fallbacks) {
            if (node == self || random.next(4) > 0) {
                usable.add(node);
            }
        }
        ConsistencyLevel level = new ConsistencyLevel(1 + random.next(replicas), random.next(4) == 0 ? 1 : 0, sloppy);
        return new Case(level, row, self, fallbacks, usable);
    }
}
