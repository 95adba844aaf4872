package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Kills nodes during rebalancing and checks that the plan can be cancelled and does not block later plans. Part of
 * {@code ./chaos/run real}, because it waits for real transfers and takes more than a minute.
 */
@EnabledIfSystemProperty(named = "gramme.strict", matches = "true")
class DeathsInMoveIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    /**
     * Between confirmation and the switch, a partition rejects writes that miss its new owner. The switch waits for
     * failure detection, which takes seconds.
     */
    private static final int MAX_ATTEMPTS = 600;

    @Test
    void cancelsAPlanAfterTargetAndSourceDieAndCompletesAnother() {
        // Throttle the transfers, so that the nodes can be killed before the move ends.
        RealCluster cluster = RealCluster.builder()
                .nodes(3)
                .set("repair.throttle", "256KiB/s")
                .start();
        boolean passed = false;
        try {
            new Scenario(cluster).run();
            passed = true;
        } finally {
            if (!passed) {
                cluster.keep();
            }
            cluster.close();
        }
    }

    private static final class Scenario {
        private final RealCluster cluster;
        private final Operator operator;
        private final RealNode first;
        private final RealNode source;
        private final RealNode target;
        private final RealNode replacement;

        Scenario(RealCluster cluster) {
            this.cluster = cluster;
            this.operator = new Operator(cluster);
            this.first = cluster.node(1);
            this.source = cluster.node(2);
            this.target = cluster.more("n4");
            this.replacement = cluster.more("n5");
        }

        void run() {
            target.start();
            replacement.start();
            KvClient kv = new KvClient(cluster, "deaths-in-move");
            Map<String, String> written = writeLargeValues(kv);
            InsertLoad load = new InsertLoad(kv, "w", 4, MAX_ATTEMPTS);
            long startNanos = System.nanoTime();
            try (load) {
                load.awaitMoreWrites(500);
                operator.awaitJoinable(first, target);
                operator.awaitJoinable(first, replacement);
                joinThenKillTargetAndSource();
                load.awaitMoreWrites(100);
                cancel();
                load.awaitMoreWrites(100);
                operator.stage(first, "leave", Map.of("node", "n4"));
                operator.commit(first, operator.stage(first, "join", Map.of("node", "n5")));
                source.start();
                load.awaitMoreWrites(300);
            }
            operator.awaitSettled(first, List.of(first, source, cluster.node(3), replacement), TIMEOUT);
            written.putAll(load.acknowledged());
            System.out.printf(
                    "failures during a move: %d writes, %d failed attempts, finished after %.1f s%n",
                    written.size(), load.failures().size(), (System.nanoTime() - startNanos) / 1e9);
            assertThat(load.errors())
                    .as(() -> "requests that failed permanently; attempts: " + describeFailedAttempts(load))
                    .isEmpty();
            Await.until("hints are left", TIMEOUT, () -> cluster.hints() == 0 ? "" : cluster.hints() + " hints");
            assertBalanced();
            for (RealNode node : List.of(first, source, cluster.node(3), replacement)) {
                assertThat(kv.findMismatches(node, written, "r=3")).isEmpty();
                assertThat(kv.put(node, "after-" + node.name(), "v", "w=3", null)
                                .status())
                        .as("a write to all owners through %s", node.name())
                        .isEqualTo(204);
            }
        }

        /** With less data, all throttled transfers could end within the first batch of switches. */
        private Map<String, String> writeLargeValues(KvClient kv) {
            Map<String, String> values = new HashMap<>();
            Random random = new Random(1);
            byte[] bytes = new byte[15_000];
            for (int number = 0; number < 400; number++) {
                random.nextBytes(bytes);
                values.put("large-" + number, Base64.getEncoder().encodeToString(bytes));
            }
            values.forEach((key, value) ->
                    assertThat(kv.put(first, key, value, "w=3", null).status()).isEqualTo(204));
            return values;
        }

        /** Describes the attempts of the requests that failed permanently. */
        private static String describeFailedAttempts(InsertLoad load) {
            return load.failures().stream()
                    .filter(failure ->
                            load.errors().stream().anyMatch(error -> error.startsWith(failure.request() + ":")))
                    .map(Object::toString)
                    .collect(Collectors.joining("\n"));
        }

        private void joinThenKillTargetAndSource() {
            operator.commit(first, operator.stage(first, "join", Map.of("node", "n4")));
            int initialMoves = Operator.countMoving(operator.ring(first));
            Await.until("no partition has moved", TIMEOUT, () -> {
                int remainingMoves = Operator.countMoving(operator.ring(first));
                return remainingMoves < initialMoves ? "" : "all " + remainingMoves + " are still moving";
            });
            target.kill();
            int remainingMoves = Operator.countMoving(operator.ring(first));
            assertThat(remainingMoves)
                    .as("partitions that move when the target dies")
                    .isBetween(1, initialMoves - 1);
            source.kill();
            operator.awaitFailureDetected(target, TIMEOUT);
            operator.awaitFailureDetected(source, TIMEOUT);
            assertThat(Operator.countMoving(operator.ring(first)))
                    .as("partitions that wait for the dead nodes")
                    .isPositive();
        }

        private void cancel() {
            operator.cancelMoves(first);
            assertThat(Operator.countMoving(operator.ring(first))).isZero();
        }

        private void assertBalanced() {
            Collection<Integer> partitionCounts = Operator.partitionCounts(operator.ring(first));
            assertThat(partitionCounts).as("nodes with partitions").hasSize(4);
            assertThat(Collections.max(partitionCounts) - Collections.min(partitionCounts))
                    .as("%s", partitionCounts)
                    .isLessThanOrEqualTo(1);
        }
    }
}
