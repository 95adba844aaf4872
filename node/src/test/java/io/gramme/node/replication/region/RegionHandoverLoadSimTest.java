package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.Node;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.StrongCommands;
import io.gramme.node.app.StrongRegionFixture;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.ring.Key;
import io.gramme.ring.plan.Edit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients in both regions add to counters while the home region changes back and forth, each time with a fault. No sum
 * may repeat or fall behind one that was returned before its request began. {@code -Dhandover.seeds=N} runs more seeds.
 */
@Tag("full")
class RegionHandoverLoadSimTest {
    private static final int NODE_COUNT = 6;
    private static final int KEY_COUNT = 4;

    private final long[] highestSums = new long[KEY_COUNT];
    private final long[] attempts = new long[KEY_COUNT];
    private final Set<String> sums = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private final BitSet down = new BitSet();
    private RegionFixture fixture;
    private Random random;
    private boolean isRestoring;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("handover.seeds", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void countersStayLinearizable(int seed) throws IOException {
        StrongRegionFixture strongFixture = new StrongRegionFixture(seed, "eu:3,us:3");
        fixture = strongFixture.regionFixture;
        random = new Random(seed * 7919L);
        // A restored disk needs anti-entropy to be trusted again.
        strongFixture.blockReplication(node -> seed % 2 == 0 && !isRestoring);

        List<Integer> victims =
                new ArrayList<>(IntStream.range(0, NODE_COUNT).boxed().toList());
        for (String home : List.of("us", "eu", "us")) {
            int victim = victims.remove(random.nextInt(victims.size()));
            SimFiles backup = fixture.nodes.backUp(victim);
            runLoad(2_000);
            fixture.commit(victim, new Edit.SetHome(strongFixture.regionId(home)));
            runLoad(random.nextInt(1_500));
            injectFault(victim, backup);
            for (int second = 0; !isSettled(strongFixture, home); second++) {
                assertThat(second).as("seconds until the handover ends").isLessThan(120);
                runLoad(1_000);
            }
            isRestoring = false;
            int sumsBefore = sums.size();
            runLoad(2_000);
            assertThat(sums.size()).isGreaterThan(sumsBefore);
        }

        assertThat(violations).isEmpty();
        assertThat(strongFixture.lossAlarms()).isEmpty();
    }

    private void injectFault(int victim, SimFiles backup) {
        int fault = random.nextInt(4);
        if (fault == 0) {
            fixture.cut("us");
        } else if (fault == 1) {
            fixture.cutOneWay(fixture.spec(victim).region, fixture.spec(NODE_COUNT - 1 - victim).region);
        } else {
            fixture.nodes.kill(victim);
            down.set(victim);
        }
        runLoad(random.nextInt(6_000));
        fixture.heal();
        if (fault == 3) {
            isRestoring = true;
            fixture.nodes.replaceDisk(victim, backup);
        }
        if (down.get(victim)) {
            fixture.http.startWithoutWaiting(victim);
            down.clear();
        }
    }

    private boolean isSettled(StrongRegionFixture strongFixture, String home) {
        return IntStream.range(0, NODE_COUNT).allMatch(fixture.nodes::isReady)
                && IntStream.of(fixture.nodesIn(home)).allMatch(strongFixture::isVoting)
                && IntStream.range(0, NODE_COUNT)
                        .mapToObj(node -> fixture.ring(node).regions())
                        .allMatch(regions -> regions.home().name().equals(home)
                                && !regions.homeChange().isPending());
    }

    private void runLoad(int millis) {
        for (int elapsed = 0; elapsed < millis; elapsed += 25) {
            int node = random.nextInt(NODE_COUNT);
            if (!down.get(node)) {
                add(fixture.node(node), random.nextInt(KEY_COUNT));
            }
            fixture.run(Duration.ofMillis(25));
        }
    }

    private void add(Node node, int counter) {
        long previousMax = highestSums[counter];
        attempts[counter]++;
        StrongRequest request = new StrongRequest(
                Key.of("b", "c" + counter).strong(),
                StrongCommands.add(1),
                StrongRequest.Attempt.NO_RETRY,
                "test",
                new RequestTimeline(),
                Deadline.after(2_000));
        node.control()
                .execute(() -> node.coordinator(0).execute(request, result -> {
                    if (result instanceof StrongResult.Applied applied) {
                        long sum = applied.sumOrToken();
                        if (sum <= previousMax || sum > attempts[counter] || !sums.add(counter + "=" + sum)) {
                            violations.add("counter " + counter + " returned " + sum + " after " + previousMax);
                        }
                        highestSums[counter] = Math.max(highestSums[counter], sum);
                    }
                }));
    }
}
