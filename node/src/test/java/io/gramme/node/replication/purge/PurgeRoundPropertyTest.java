package io.gramme.node.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemState;
import io.gramme.node.replication.purge.PurgeEffect.Apply;
import io.gramme.node.replication.purge.PurgeEffect.Finish;
import io.gramme.node.replication.purge.PurgeEffect.Prepare;
import io.gramme.node.replication.purge.PurgeEffect.QueryLeftovers;
import io.gramme.node.replication.purge.PurgeRound.Participants;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares rounds with a direct statement of the purge conditions, under reordered, lost and duplicated replies. */
class PurgeRoundPropertyTest {
    private static final int ROUNDS = 20_000;

    /** Every node's replies, chosen before the round starts. */
    private static final class Scenario {
        final SeededRandomness random;
        final int[] owners;
        final int[] members;
        final List<PurgeItem> items;
        final PurgeItemState[][] prepared;
        final PurgeItemState[][] applied;
        final boolean[] clean;
        final boolean[] dropsPrepare;
        final boolean[] dropsQuery;
        final boolean[] dropsApply;

        Scenario(long seed) {
            random = new SeededRandomness(seed);
            members = IntStream.range(0, 1 + random.nextInt(5)).toArray();
            owners = IntStream.range(0, 1 + random.nextInt(Math.min(3, members.length)))
                    .toArray();
            items = IntStream.range(0, 1 + random.nextInt(4))
                    .mapToObj(i -> new PurgeItem(Key.of("b", "k" + i), i, random.nextInt(4) == 0))
                    .toList();
            double faultRate = random.nextInt(3) * 0.1;
            prepared = randomStates(faultRate, PurgeItemState.SAME);
            applied = randomStates(faultRate, PurgeItemState.PURGED);
            clean = randomFlags(1 - faultRate / 2);
            dropsPrepare = randomFlags(faultRate / 3);
            dropsQuery = randomFlags(faultRate / 3);
            dropsApply = randomFlags(faultRate / 3);
        }

        private boolean[] randomFlags(double probability) {
            boolean[] flags = new boolean[members.length];
            for (int i = 0; i < flags.length; i++) {
                flags[i] = random.nextDouble() < probability;
            }
            return flags;
        }

        private PurgeItemState[][] randomStates(double faultRate, PurgeItemState normal) {
            PurgeItemState[][] table = new PurgeItemState[members.length][items.size()];
            for (PurgeItemState[] row : table) {
                for (int i = 0; i < row.length; i++) {
                    row[i] = random.nextDouble() < faultRate ? PurgeItemState.values()[random.nextInt(4)] : normal;
                }
            }
            return table;
        }

        /** Evaluates the purge conditions for one item, without any messages. */
        boolean isPurged(int item) {
            boolean allClean = IntStream.of(members).allMatch(node -> clean[node] && !dropsQuery[node]);
            boolean agreed =
                    IntStream.of(owners).allMatch(node -> !dropsPrepare[node] && prepared[node][item].agrees());
            boolean allApplied = IntStream.of(owners).allMatch(node -> applied[node][item] == PurgeItemState.PURGED);
            return allClean && agreed && allApplied && allRepliedToApply();
        }

        /** Whether all owners reply to the purge request. The driving owner is sent only the remaining items. */
        private boolean allRepliedToApply() {
            boolean othersReplied = IntStream.of(owners).skip(1).noneMatch(node -> dropsApply[node]);
            return othersReplied && !dropsApply[0];
        }
    }

    /** Carries messages between a round and the scenario's nodes in a random order. */
    private static final class Run {
        final Scenario scenario;
        final PurgeRound round;
        final List<PurgeEffect> inFlight = new ArrayList<>();
        final boolean[][] applySent;
        int preparedOwners;
        int reportCount;

        @Nullable
        PurgeResult result;

        Run(Scenario scenario) {
            this.scenario = scenario;
            this.applySent = new boolean[scenario.members.length][scenario.items.size()];
            this.round = new PurgeRound(new Participants(0, scenario.owners, scenario.members), scenario.items);
        }

        PurgeResult runToEnd() {
            onEffects(round.start());
            while (!inFlight.isEmpty()) {
                PurgeEffect effect = inFlight.remove(scenario.random.nextInt(inFlight.size()));
                onEffects(respond(effect));
                if (scenario.random.nextInt(10) == 0) {
                    onEffects(respond(effect));
                }
            }
            return java.util.Objects.requireNonNull(result);
        }

        private void onEffects(List<PurgeEffect> effects) {
            for (PurgeEffect effect : effects) {
                if (effect instanceof Finish finish) {
                    assertThat(result).isNull();
                    result = finish.result();
                } else {
                    inFlight.add(effect);
                }
                if (effect instanceof QueryLeftovers) {
                    assertThat(preparedOwners)
                            .as("queried leftovers before all owners agreed")
                            .isGreaterThanOrEqualTo(scenario.owners.length);
                } else if (effect instanceof Apply apply) {
                    onApply(apply);
                }
            }
        }

        private void onApply(Apply apply) {
            assertThat(reportCount).isGreaterThanOrEqualTo(scenario.members.length);
            for (PurgeItem item : apply.items()) {
                int itemIndex = scenario.items.indexOf(item);
                applySent[apply.node()][itemIndex] = true;
                for (int owner : scenario.owners) {
                    assertThat(scenario.prepared[owner][itemIndex].agrees()).isTrue();
                    boolean inOrder = owner == 0 || apply.node() != 0 || applySent[owner][itemIndex];
                    assertThat(inOrder).as("this node purges last").isTrue();
                }
            }
        }

        private List<PurgeEffect> respond(PurgeEffect effect) {
            if (effect instanceof Prepare prepare) {
                if (scenario.dropsPrepare[prepare.node()]) {
                    return round.onNoReply(prepare.node());
                }
                preparedOwners++;
                return round.onItemStates(prepare.node(), statesOf(scenario.prepared[prepare.node()], prepare.items()));
            } else if (effect instanceof QueryLeftovers query) {
                if (scenario.dropsQuery[query.node()]) {
                    return round.onNoReply(query.node());
                }
                reportCount++;
                return round.onReport(query.node(), new LeftoversReport(!scenario.clean[query.node()], false));
            }
            Apply apply = (Apply) effect;
            return scenario.dropsApply[apply.node()]
                    ? round.onNoReply(apply.node())
                    : round.onItemStates(apply.node(), statesOf(scenario.applied[apply.node()], apply.items()));
        }

        private List<PurgeItemState> statesOf(PurgeItemState[] states, List<PurgeItem> items) {
            return items.stream()
                    .map(item -> states[scenario.items.indexOf(item)])
                    .toList();
        }
    }

    @Test
    void purgesExactlyTheItemsThatMeetTheConditions() {
        int purges = 0;
        for (long seed = 0; seed < ROUNDS; seed++) {
            Scenario scenario = new Scenario(seed);
            PurgeResult result = new Run(scenario).runToEnd();
            int trimmed = 0;
            int purged = 0;
            for (int item = 0; item < scenario.items.size(); item++) {
                boolean trim = scenario.items.get(item).trim();
                trimmed += scenario.isPurged(item) && trim ? 1 : 0;
                purged += scenario.isPurged(item) && !trim ? 1 : 0;
            }
            int remaining = scenario.items.size() - trimmed - purged;
            assertThat(result.purged()).as("seed %d: purged", seed).isEqualTo(purged);
            assertThat(result.trimmed()).as("seed %d: trimmed", seed).isEqualTo(trimmed);
            assertThat(result.remaining()).as("seed %d: left", seed).isEqualTo(remaining);
            assertThat(result.firstObstacle() == null)
                    .as("seed %d: a reason if anything is left", seed)
                    .isEqualTo(remaining == 0);
            purges += purged;
        }
        assertThat(purges).as("enough scenarios end in a purge").isGreaterThan(ROUNDS / 2);
    }
}
