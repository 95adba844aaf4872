package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.testkit.load.CliRunner;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Loads the same orders into new clusters: by an import of JSON lines or CSV, by a restore, and into Cassandra. */
final class BulkScenario {
    private static final List<String> SCENES = List.of("json", "csv", "restore", "cassandra");
    static final String DEFAULTS =
            "scenes=" + String.join(",", SCENES) + " keys=1000000 value-bytes=1000 rounds=3 cqlsh=cqlsh";

    private final BenchmarkRun run;
    private final int keys;
    private final Path directory;
    private final Path json;
    private final Path csv;
    private final List<String> columns = new ArrayList<>();

    private BulkScenario(BenchmarkRun run) throws IOException {
        this.run = run;
        this.keys = run.intOption("keys");
        this.directory = Files.createTempDirectory("bulk");
        this.json = directory.resolve("orders.jsonl");
        this.csv = directory.resolve("orders.csv");
    }

    static void run(BenchmarkRun run) throws Exception {
        List<String> scenes = run.names("scenes", SCENES);
        NodeUsage.requireDiskSpace(8 * run.dataBytes());
        BulkScenario scenario = new BulkScenario(run);
        scenario.writeFiles();
        if (scenes.contains("restore")) {
            scenario.backUp();
        }
        for (int round = 0; round < run.intOption("rounds"); round++) {
            for (String scene : scenes) {
                if (scene.equals("cassandra")) {
                    scenario.copyIntoCassandra();
                    continue;
                }
                for (BenchmarkRun.Build build : run.builds) {
                    scenario.load(build, scene);
                }
            }
        }
    }

    /** The table has a column for each scalar of an order. */
    private void writeFiles() throws IOException {
        OrderGenerator orders = new OrderGenerator(run.intOption("value-bytes"));
        ObjectMapper mapper = new ObjectMapper();
        try (Writer lines = Files.newBufferedWriter(json);
                Writer table = Files.newBufferedWriter(csv)) {
            for (int number = 0; number < keys; number++) {
                String order = new String(orders.of(number), StandardCharsets.UTF_8);
                Map<String, String> cells = new LinkedHashMap<>();
                flatten("", mapper.readTree(order), cells);
                if (number == 0) {
                    columns.addAll(cells.keySet());
                    table.write(String.join(",", columns) + "\n");
                }
                lines.write(order + "\n");
                table.write(String.join(",", cells.values()) + "\n");
            }
        }
    }

    private static void flatten(String path, JsonNode node, Map<String, String> cells) {
        if (node.isValueNode()) {
            cells.put(path.toLowerCase(Locale.ROOT), node.asText());
        }
        node.properties()
                .forEach(member -> flatten(member.getKey() + path.replaceAll("\\D", ""), member.getValue(), cells));
        for (int i = 0; node.isArray() && i < node.size(); i++) {
            flatten(path + i, node.get(i), cells);
        }
    }

    /** The last build takes the backup, because it loads fastest. All builds read the same format. */
    private void backUp() throws IOException {
        try (MeasuredCluster cluster = run.cluster(run.lastBuild(), 3).start();
                BackupAgent agent = new BackupAgent(cluster)) {
            cluster.importFile(json, keys);
            Files.move(agent.copyOnce(), directory.resolve("backup"));
            Files.copy(agent.cli.directory().resolve("backup.key"), directory.resolve("backup.key"));
        }
    }

    private void load(BenchmarkRun.Build build, String scene) throws IOException {
        try (MeasuredCluster cluster = run.cluster(build, 3).start()) {
            long cpuBefore = cluster.cpuNanos();
            long startNanos = System.nanoTime();
            if (scene.equals("restore")) {
                CliRunner cli =
                        new CliRunner(build.home(), directory, cluster.cli().environment());
                BackupAgent.restore(cli, directory.resolve("backup"), "restored", keys);
            } else {
                cluster.importFile(scene.equals("csv") ? csv : json, keys);
            }
            run.report.addPaired(build, scene + ", keys/s", keys / BenchmarkRun.secondsSince(startNanos));
            run.report.addPaired(
                    build,
                    scene + ", CPU time of all nodes per key, us",
                    (cluster.cpuNanos() - cpuBefore) / 1e3 / keys);
        }
    }

    /** With its default of 512 batches in flight, cqlsh overloads a small, cold cluster and gives up. */
    private void copyIntoCassandra() throws IOException, InterruptedException {
        try (ExternalCluster cassandra = ExternalCluster.startCassandra("periodic", "1g")) {
            String table = "CREATE TABLE bulk.orders (" + String.join(" text, ", columns) + " text, PRIMARY KEY (id))";
            cql(
                    cassandra,
                    "CREATE KEYSPACE bulk WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}; "
                            + table);
            long startNanos = System.nanoTime();
            String output = cql(
                    cassandra,
                    "CONSISTENCY QUORUM; COPY bulk.orders (" + String.join(",", columns) + ") FROM '" + csv
                            + "' WITH HEADER = true AND MAXINFLIGHTMESSAGES = 16 AND MAXATTEMPTS = 20 AND ERRFILE = '"
                            + directory.resolve("errors") + "'");
            if (!output.contains(keys + " rows imported") || output.contains("given up")) {
                throw new AssertionError(
                        "COPY FROM is incomplete: " + output.substring(Math.max(0, output.length() - 2_000)));
            }
            run.report.add("Cassandra", "csv, keys/s", keys / BenchmarkRun.secondsSince(startNanos));
        }
    }

    /** Returns the output even after a failure, because cqlsh also reports one for rows that a retry has stored. */
    private String cql(ExternalCluster cassandra, String statements) throws InterruptedException {
        try {
            return NodeUsage.run(
                    run.options.text("cqlsh"),
                    "--request-timeout=60",
                    "-e",
                    statements,
                    "127.0.0.1",
                    Integer.toString(cassandra.port));
        } catch (IOException failure) {
            return String.valueOf(failure.getMessage());
        }
    }
}
