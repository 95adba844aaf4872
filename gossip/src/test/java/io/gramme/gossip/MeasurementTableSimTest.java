package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The targets for detection time and traffic, at 3, 50 and 500 members. The figures are printed as a table; {@code
 * -Dgramme.gossip.seeds=n} runs n seeds, and {@code -Dgramme.gossip.figures=file} writes the table to a file.
 */
@Tag("slow")
class MeasurementTableSimTest {
    private static final int SEEDS = Integer.getInteger("gramme.gossip.seeds", 1);
    private static final int STEADY_MILLIS = 20_000;

    private static final MeasurementTable FAULTS =
            new MeasurementTable("Faults among 500", "scenario", "members", "outcome");

    private record Row(
            int size,
            long joinMillis,
            long suspectedMillis,
            long deadMillis,
            double udpBytesPerSecond,
            double stateBytesPerSecond) {}

    private static List<Row> measure(int size, int seeds) {
        List<Row> rows = new ArrayList<>();
        for (int seed = 1; seed <= seeds; seed++) {
            rows.add(measure(new SimCluster(seed, size).start()));
        }
        return rows;
    }

    private static Row measure(SimCluster cluster) {
        int size = cluster.nodes.size();
        SimNetwork network = cluster.network;
        long udpBytesBefore =
                cluster.nodes.stream().mapToLong(node -> node.udpBytesSent).sum();
        long stateBytesBefore =
                cluster.nodes.stream().mapToLong(node -> node.stateBytesSent).sum();
        network.run(STEADY_MILLIS);
        double perMemberSecond = 1000.0 / STEADY_MILLIS / size;
        double udpBytesPerSecond =
                (cluster.nodes.stream().mapToLong(node -> node.udpBytesSent).sum() - udpBytesBefore) * perMemberSecond;
        double stateBytesPerSecond =
                (cluster.nodes.stream().mapToLong(node -> node.stateBytesSent).sum() - stateBytesBefore)
                        * perMemberSecond;
        SimNode victim = cluster.nodes.get(size - 1);
        victim.kill();
        long killedAtMillis = network.now();
        cluster.runUntil(
                60_000, () -> cluster.running().stream().noneMatch(node -> node.stateOf(victim) == MemberState.ALIVE));
        long suspectedMillis = network.now() - killedAtMillis;
        cluster.runUntil(60_000, () -> cluster.allSee(victim, MemberState.DEAD));
        return new Row(
                size,
                cluster.joinedMillis,
                suspectedMillis,
                network.now() - killedAtMillis,
                udpBytesPerSecond,
                stateBytesPerSecond);
    }

    @Test
    void aDeadMemberOfFiveHundredIsSuspectedInSixSecondsAndDeadInTwentyAtAConstantCost() {
        List<Row> three = measure(3, 5 * SEEDS);
        List<Row> fifty = measure(50, 5 * SEEDS);
        List<Row> fiveHundred = new ArrayList<>();
        for (int seed = 1; seed <= SEEDS; seed++) {
            SimCluster cluster = new SimCluster(seed, 500).start();
            fiveHundred.add(measure(cluster));
            runFaultScenarios(cluster);
        }
        printTable(List.of(three, fifty, fiveHundred));
        FAULTS.print();
        assertThat(three).allSatisfy(row -> {
            assertThat(row.suspectedMillis).isLessThanOrEqualTo(6_000);
            assertThat(row.deadMillis).isLessThanOrEqualTo(10_000);
        });
        assertThat(fiveHundred).allSatisfy(row -> {
            assertThat(row.suspectedMillis).isLessThanOrEqualTo(6_000);
            assertThat(row.deadMillis).isLessThanOrEqualTo(20_000);
        });
        double ratio = mean(fiveHundred.stream().map(Row::udpBytesPerSecond))
                / mean(fifty.stream().map(Row::udpBytesPerSecond));
        assertThat(ratio).isBetween(0.9, 1.1);
    }

    private static void runFaultScenarios(SimCluster cluster) {
        cluster.nodes.get(499).start(cluster.seeds);
        cluster.runUntil(60_000, cluster::isConverged);
        FalsePositives falsePositives = Scenarios.oneSlowMember(cluster, 20_000);
        assertThat(falsePositives.deaths).isZero();
        FAULTS.row(
                "one member stalls 20 s",
                500,
                falsePositives.deaths + " false deaths and " + falsePositives.suspicions
                        + " false suspicions of others; alive everywhere after");
        long restartMillis = Scenarios.massRestart(cluster);
        FAULTS.row(
                "all restart at once (memberlist#311)",
                500,
                "every node sees every new run after " + MeasurementTable.seconds(restartMillis));
    }

    private static void printTable(List<List<Row>> rowsBySize) {
        MeasurementTable table = new MeasurementTable(
                "Detection and traffic",
                "members",
                "runs",
                "all see all after start",
                "suspected everywhere, median / worst",
                "dead everywhere, median / worst",
                "UDP B/s per member",
                "push-pull B/s per member");
        for (List<Row> rows : rowsBySize) {
            table.row(
                    rows.get(0).size,
                    rows.size(),
                    formatMax(rows.stream().map(Row::joinMillis)),
                    formatMedianAndMax(rows.stream().map(Row::suspectedMillis)),
                    formatMedianAndMax(rows.stream().map(Row::deadMillis)),
                    Math.round(mean(rows.stream().map(Row::udpBytesPerSecond))),
                    Math.round(mean(rows.stream().map(Row::stateBytesPerSecond))));
        }
        table.print();
    }

    private static String formatMax(java.util.stream.Stream<Long> millis) {
        return MeasurementTable.seconds(millis.mapToLong(Long::longValue).max().orElseThrow());
    }

    private static String formatMedianAndMax(java.util.stream.Stream<Long> millis) {
        long[] sorted = millis.mapToLong(Long::longValue).sorted().toArray();
        return MeasurementTable.seconds(sorted[sorted.length / 2]) + " / "
                + MeasurementTable.seconds(sorted[sorted.length - 1]);
    }

    private static double mean(java.util.stream.Stream<Double> values) {
        return values.mapToDouble(Double::doubleValue).average().orElseThrow();
    }
}
