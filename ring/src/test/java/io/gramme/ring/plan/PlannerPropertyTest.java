package io.gramme.ring.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks every plan in random ring histories against the rules and against brute-force shares, and compares its moves
 * with the minimum that brute force or a textbook flow finds.
 */
@Tag("full")
class PlannerPropertyTest {
    private static final long SEED = Long.getLong("ring.seed", 20_000);
    /** Some 12 000 plans. */
    private static final int HISTORIES = Integer.getInteger("ring.histories", 2_500);

    private static final int STEPS = 6;

    private int plans;
    private long moves;
    private long minimumMoves;
    private int exactComparisons;

    @Test
    void everyPlanIsValidBalancedAndMinimal() {
        checkHistories(SEED, HISTORIES);
    }

    @Test
    @Tag("slow")
    void plansAreValidBalancedAndMinimalOverThreeTimesAsManyHistories() {
        checkHistories(SEED + HISTORIES, 3 * HISTORIES);
    }

    private void checkHistories(long firstSeed, int histories) {
        for (long seed = firstSeed; seed < firstSeed + histories; seed++) {
            try {
                checkHistory(seed);
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(
                        "seed " + seed
                                + "; repeat: ./mvnw test -pl ring -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest='PlannerPropertyTest#every*' -Dring.seed="
                                + seed + " -Dring.histories=1",
                        failure);
            }
        }
        System.out.printf(
                "planner: %d histories, %d plans, %d moves; %d plans held against the exact minimum, excess %d%n",
                histories, plans, moves, exactComparisons, moves - minimumMoves);
        assertThat(plans).isGreaterThan(histories);
        assertThat(exactComparisons * 12).isGreaterThan(plans);
    }

    private void checkHistory(long seed) {
        int partitions = seed % 4 == 0 ? 4 : seed % 4 == 1 ? 32 : 8;
        RingHistory history = new RingHistory(seed, partitions);
        for (int step = 0; step < STEPS; step++) {
            PlanRequest request = history.randomRequest();
            PlanningResult result = Planner.plan(history.ring, request);
            if (result instanceof PlanningResult.Planned planned) {
                check(planned.plan(), request, seed);
                history.commit(planned.plan());
            }
            history.advance();
            history.checkCurrentReplicaSets();
        }
    }

    private void check(Plan plan, PlanRequest request, long seed) {
        PlanChecks checks = new PlanChecks(plan);
        checks.assertValidReplicaSets();
        checks.assertOwnersKeepTheirSlots();
        plans++;
        boolean substituted =
                !request.edits().isEmpty() && request.edits().stream().allMatch(edit -> edit instanceof Edit.Replace);
        if (substituted) {
            return;
        }
        NaiveRules rules = new NaiveRules(checks.task);
        assertThat(FairShares.of(checks.task)).containsExactly(rules.shares(), within(1e-4));
        checks.assertLoadsMatch(rules.shares());
        int lowerBound = checks.lowerBoundOnMoves(rules.shares());
        assertThat(plan.moveCount()).isGreaterThanOrEqualTo(lowerBound);
        if (seed % 16 == 0 || seed % 16 == 1) {
            long fewest = checks.task.partitions() == 4
                    ? rules.minMoves(checks.currentReplicaSets())
                    : minMovesByFlow(checks.task, rules);
            assertThat((long) plan.moveCount()).isEqualTo(fewest);
            exactComparisons++;
            moves += plan.moveCount();
            minimumMoves += fewest;
        }
    }

    private static long minMovesByFlow(PlacementTask task, NaiveRules rules) {
        int[] minLoad = new int[task.nodeCount()];
        int[] maxLoad = new int[task.nodeCount()];
        Arrays.setAll(minLoad, rules::minLoad);
        Arrays.setAll(maxLoad, rules::maxLoad);
        return ReferenceMinCostFlow.minMoves(task, minLoad, maxLoad);
    }
}
