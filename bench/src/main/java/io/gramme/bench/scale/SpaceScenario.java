package io.gramme.bench.scale;

import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares the disk space that orders take in Gramme and in Cassandra. */
final class SpaceScenario {
    static final String DEFAULTS = "against=cassandra sizes=270,1000,10000 keys=300000,1000000,30000";

    private static final int VERIFIED_KEYS = 1_000;

    private final BenchmarkRun run;
    private final List<Orders> orderSets = new ArrayList<>();
    private final Map<Orders, Long> cassandraBytes = new HashMap<>();

    private record Orders(String column, OrderGenerator generator, int count) {
        void write(BiFunction<String, byte[], CompletableFuture<?>> put) {
            BulkRunner.fill(count, KeyRange.CONCURRENCY, i -> put.apply(OrderGenerator.key(i), generator.of(i)));
        }
    }

    private SpaceScenario(BenchmarkRun run) {
        this.run = run;
        List<String> sizes = run.options.list("sizes");
        List<String> counts = run.options.list("keys");
        if (sizes.size() != counts.size()) {
            throw new IllegalArgumentException("--keys needs one number for each of the " + sizes.size() + " --sizes");
        }
        for (int i = 0; i < sizes.size(); i++) {
            OrderGenerator generator = new OrderGenerator(positive("sizes", sizes.get(i)));
            orderSets.add(new Orders(sizes.get(i) + " B", generator, positive("keys", counts.get(i))));
        }
    }

    private static int positive(String option, String number) {
        if (!number.matches("[1-9][0-9]{0,7}")) {
            throw new IllegalArgumentException(
                    "--" + option + " takes numbers from 1 to 99999999, not '" + number + "'");
        }
        return Integer.parseInt(number);
    }

    static void run(BenchmarkRun run) throws IOException, InterruptedException, ReflectiveOperationException {
        new SpaceScenario(run).measureDisks();
    }

    private void measureDisks() throws IOException, InterruptedException, ReflectiveOperationException {
        for (Orders orders : orderSets) {
            run.report.add(orders.column, "keys", orders.count);
            long bytes = IntStream.range(0, orders.count)
                    .mapToLong(i -> orders.generator.of(i).length)
                    .sum();
            NodeUsage.requireDiskSpace(4 * bytes);
            reportPerKey(orders, "JSON", bytes);
        }
        if (!run.namesOrNone("against", List.of("cassandra")).isEmpty()) {
            measureCassandra();
        }
        for (BenchmarkRun.Build build : run.builds) {
            for (Orders orders : orderSets) {
                measureGramme(build, orders);
            }
        }
    }

    private void measureCassandra() throws IOException, InterruptedException, ReflectiveOperationException {
        try (ExternalCluster cassandra = ExternalCluster.startCassandra("periodic", "1g")) {
            SizedTable table = cassandra.connect(SizedTable.class, "CassandraSizedTable");
            for (Orders orders : orderSets) {
                table.startTable();
                orders.write(table::put);
                long bytes = table.compact();
                cassandraBytes.put(orders, bytes);
                reportPerKey(orders, "Cassandra", bytes);
            }
        }
    }

    private void measureGramme(BenchmarkRun.Build build, Orders orders) throws IOException {
        String name = run.builds.size() == 1 ? "Gramme" : "Gramme, " + build.name();
        try (OrderNode node = new OrderNode(run, build)) {
            orders.write(node::put);
            node.compact();
            for (int i = 0; i < orders.count; i += Math.max(1, orders.count / VERIFIED_KEYS)) {
                node.verify(OrderGenerator.key(i), orders.generator.of(i)).join();
            }
            long bytes = NodeUsage.diskBytes(node.cluster.first());
            reportPerKey(orders, name, bytes);
            reportPerKey(orders, name + ", log", fileBytes(node, ".seg"));
            reportPerKey(orders, name + ", sorted runs", fileBytes(node, ".run") + fileBytes(node, ".side"));
            run.report.add(orders.column, name + ", Merkle trees, MB", fileBytes(node, "trees") / BenchmarkRun.MB);
            Long baselineBytes = cassandraBytes.get(orders);
            if (baselineBytes != null) {
                run.report.add(orders.column, name + ", ratio to Cassandra", (double) bytes / baselineBytes);
            }
        }
    }

    private static long fileBytes(OrderNode node, String suffix) throws IOException {
        try (Stream<Path> paths = Files.walk(node.cluster.first().dataDirectory())) {
            return paths.filter(path -> path.toString().endsWith(suffix))
                    .mapToLong(path -> path.toFile().length())
                    .sum();
        }
    }

    private void reportPerKey(Orders orders, String name, long bytes) {
        run.report.add(orders.column, name + ", bytes per key", (double) bytes / orders.count);
    }
}
