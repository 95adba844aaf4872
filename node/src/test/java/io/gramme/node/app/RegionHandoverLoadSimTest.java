package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.requests.Phases;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients in both regions add to counters while the home region changes back and forth, each time with a fault. No sum
 * may repeat or fall behind one that was returned before its request began. {@code -Dhandover.seeds=N} runs more seeds.
 */
class RegionHandoverLoadSimTest {
    private static final int NODES = 6;
    private static final int KEYS = 4;

    private final long[] highest = new long[KEYS];
    private final long[] attempts = new long[KEYS];
    private final Set<String> sums = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private final BitSet down = new BitSet();
    private RegionScene scene;
    private Random random;
    private boolean isRestoring;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("handover.seeds", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void countersStayLinearizable(int seed) throws IOException {
        StrongRegions strong = new StrongRegions(seed, "eu:3,us:3");
        scene = strong.scene;
        random = new Random(seed * 7919L);
        // A restored disk needs anti-entropy to be trusted again.
        strong.blockCopies(node -> seed % 2 == 0 && !isRestoring);

        List<Integer> victims =
                new ArrayList<>(IntStream.range(0, NODES).boxed().toList());
        for (String home : List.of("us", "eu", "us")) {
            int victim = victims.remove(random.nextInt(victims.size()));
            SimFiles backup = scene.nodes.backUp(victim);
            load(2_000);
            scene.commit(victim, new Edit.Home(strong.regionId(home)));
            load(random.nextInt(1_500));
            inject(victim, backup);
            for (int second = 0; !isSettled(strong, home); second++) {
                assertThat(second).as("seconds until the handover ends").isLessThan(120);
                load(1_000);
            }
            isRestoring = false;
            int before = sums.size();
            load(2_000);
            assertThat(sums.size()).isGreaterThan(before);
        }

        assertThat(violations).isEmpty();
        assertThat(strong.lossAlarms()).isEmpty();
    }

    private void inject(int victim, SimFiles backup) {
        int fault = random.nextInt(4);
        if (fault == 0) {
            scene.cut("us");
        } else if (fault == 1) {
            scene.cutOneWay(scene.spec(victim).region, scene.spec(NODES - 1 - victim).region);
        } else {
            scene.nodes.kill(victim);
            down.set(victim);
        }
        load(random.nextInt(6_000));
        scene.heal();
        if (fault == 3) {
            isRestoring = true;
            scene.nodes.replaceDisk(victim, backup);
        }
        if (down.get(victim)) {
            scene.http.launch(victim);
            down.clear();
        }
    }

    private boolean isSettled(StrongRegions strong, String home) {
        return IntStream.range(0, NODES).allMatch(scene.nodes::isReady)
                && IntStream.of(scene.in(home)).allMatch(strong::votes)
                && IntStream.range(0, NODES)
                        .mapToObj(node -> scene.ring(node).regions())
                        .allMatch(regions -> regions.home().name().equals(home)
                                && !regions.homeChange().isPending());
    }

    private void load(int millis) {
        for (int elapsed = 0; elapsed < millis; elapsed += 25) {
            int node = random.nextInt(NODES);
            if (!down.get(node)) {
                add(scene.node(node), random.nextInt(KEYS));
            }
            scene.run(Duration.ofMillis(25));
        }
    }

    private void add(Node node, int counter) {
        long floor = highest[counter];
        attempts[counter]++;
        StrongRequest request = new StrongRequest(
                Key.of("b", "c" + counter).strong(),
                StrongCommands.add(1),
                StrongRequest.Attempt.NO_RETRY,
                2_000,
                "test",
                new Phases());
        node.control()
                .execute(() -> node.coordinator(0).execute(request, result -> {
                    if (result instanceof StrongResult.Applied applied) {
                        long sum = applied.number();
                        if (sum <= floor || sum > attempts[counter] || !sums.add(counter + "=" + sum)) {
                            violations.add("counter " + counter + " returned " + sum + " after " + floor);
                        }
                        highest[counter] = Math.max(highest[counter], sum);
                    }
                }));
    }
}
