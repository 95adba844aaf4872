package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The greatest record wins, in whatever order and however often changes are received. */
@Tag("full")
class MemberStatesPropertyTest {
    private record Rank(long bootCounter, long incarnation, MemberState state) {}

    @Test
    void theGreatestRecordWinsInEveryDeliveryOrder() {
        Comparator<Rank> order = Comparator.comparingLong(Rank::bootCounter)
                .thenComparingLong(Rank::incarnation)
                .thenComparing(Rank::state);
        for (int seed = 0; seed < 10_000; seed++) {
            Random random = new Random(seed);
            List<Delta> deltas = new ArrayList<>();
            for (int count = 1 + random.nextInt(6); count > 0; count--) {
                deltas.add(delta(1 + random.nextInt(2), random.nextInt(3), MemberState.values()[random.nextInt(4)]));
            }
            // Introduce each process first, because other changes apply only to a known process.
            deltas.add(delta(1, 0, MemberState.ALIVE));
            Rank greatest = deltas.stream()
                    .filter(delta -> delta.process().bootCounter() == 1
                            || deltas.stream()
                                    .anyMatch(other ->
                                            other.process().bootCounter() == 2 && other.state() == MemberState.ALIVE))
                    .map(delta -> new Rank(delta.process().bootCounter(), delta.incarnation(), delta.state()))
                    .max(order)
                    .orElseThrow();
            SingleNodeFixture fixture = new SingleNodeFixture();
            for (int round = 0; round < 3; round++) {
                Collections.shuffle(deltas, random);
                fixture.receiveDeltas(9, deltas.toArray(new Delta[0]));
            }
            MemberView view =
                    fixture.gossip.member(SingleNodeFixture.process(1).node()).orElseThrow();
            assertThat(new Rank(view.process().bootCounter(), view.incarnation(), view.state()))
                    .as("seed %d", seed)
                    .isEqualTo(greatest);
        }
    }

    private static Delta delta(long bootCounter, long incarnation, MemberState state) {
        ProcessId process = new ProcessId(SingleNodeFixture.process(1).node(), bootCounter, 70 + bootCounter);
        return state == MemberState.ALIVE
                ? Delta.alive(
                        process, incarnation, new Delta.Profile(SingleNodeFixture.meta(1), SingleNodeFixture.marks()))
                : Delta.accusation(
                        process,
                        incarnation,
                        state,
                        state == MemberState.LEFT
                                ? process.node()
                                : SingleNodeFixture.process(3).node());
    }
}
