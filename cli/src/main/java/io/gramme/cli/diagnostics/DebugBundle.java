package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.ConcurrentQueries;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Diagnostics collected concurrently from all nodes. The bundle contains only data that operators may see: none of the
 * queried routes returns values, nodes redact secret settings, and this class replaces the keys of slow requests with
 * numbers.
 *
 * @param parts one part per node, including nodes that did not respond
 */
record DebugBundle(List<Part> parts) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TOTAL_TIMEOUT = Duration.ofMinutes(2);
    private static final String THREADS_ROUTE = "/v1/admin/threads";
    private static final String CONFIG_ROUTE = "/v1/admin/config";
    private static final String LOG_ROUTE = "/v1/admin/log";
    private static final String SLOW_ROUTE = "/v1/admin/slow?limit=1000";

    /** Maps each admin path to its file name in the bundle. */
    private static final Map<String, String> FILE_BY_ROUTE = new LinkedHashMap<>();

    static {
        FILE_BY_ROUTE.put("/version", "version.json");
        FILE_BY_ROUTE.put("/health/ready", "ready.json");
        FILE_BY_ROUTE.put("/v1/admin/cluster", "cluster.json");
        FILE_BY_ROUTE.put("/v1/admin/ring", "ring.json");
        FILE_BY_ROUTE.put(CONFIG_ROUTE, "config.json");
        FILE_BY_ROUTE.put("/v1/admin/events", "events.json");
        FILE_BY_ROUTE.put("/v1/admin/audit?since=7d", "audit.json");
        FILE_BY_ROUTE.put("/v1/admin/hints", "hints.json");
        FILE_BY_ROUTE.put("/v1/admin/repairs", "repairs.json");
        FILE_BY_ROUTE.put("/v1/admin/transfers", "transfers.json");
        FILE_BY_ROUTE.put("/v1/admin/tasks", "tasks.json");
        FILE_BY_ROUTE.put(SLOW_ROUTE, "slow.json");
        FILE_BY_ROUTE.put("/v1/admin/top/buckets", "buckets.json");
        FILE_BY_ROUTE.put("/v1/admin/objectives", "objectives.json");
        FILE_BY_ROUTE.put("/metrics", "metrics.txt");
        FILE_BY_ROUTE.put(LOG_ROUTE, "log.txt");
        FILE_BY_ROUTE.put(THREADS_ROUTE, "threads.txt");
    }

    private static final String README = """
            Diagnostics of a Gramme cluster, with one directory per node.

            version.json    Gramme and Java versions
            ready.json      readiness, and any unmet conditions
            cluster.json    the node's view of members and health, with problems and remedies
            ring.json       the owners of each partition
            config.json     effective settings and their sources; secrets are redacted
            events.json     cluster events that the node observed
            audit.json      the audit log of the last 7 days
            hints.json      pending hints
            repairs.json    anti-entropy progress
            transfers.json  partition transfers
            tasks.json      admin tasks
            slow.json       slowest requests and fsyncs of the last hour; each distinct key is replaced with a number
            buckets.json    the most requested buckets
            objectives.json compliance with the buckets' objectives
            metrics.txt     metrics, in Prometheus format
            log.txt         recent log lines of level info and above
            threads.txt     a thread dump

            If a node did not respond, this-machine/ has the settings (config.txt) and the end of the log (log.txt)
            of each node that is installed on the machine where the bundle was made.

            """;

    /**
     * The files collected from one node.
     *
     * @param files the contents, by file name
     * @param missingFiles the missing files and the reasons; empty if the part is complete
     */
    record Part(String node, Map<String, byte[]> files, String missingFiles) {}

    /**
     * Queries the nodes, and adds the files on this machine unless all of them respond.
     *
     * @param directory a node's directory whose files are added in any case
     * @throws CommandFailure if the access token lacks admin permission, or there is nothing to collect
     */
    static DebugBundle collect(CliContext cli, @Nullable Path directory) {
        List<Path> directories = LocalFiles.directories(directory);
        List<Part> parts = new ArrayList<>();
        try {
            parts.addAll(queryNodes(cli));
        } catch (CommandFailure failure) {
            if (directories.isEmpty() || failure.exitCode() == ExitCodes.AUTH) {
                throw failure;
            }
            parts.add(new Part("cluster", Map.of(), String.valueOf(failure.getMessage())));
        }
        boolean isComplete = parts.stream().allMatch(part -> part.missingFiles().isEmpty());
        if (directory != null || !isComplete) {
            directories.forEach(local -> parts.add(LocalFiles.collect(local)));
        }
        return new DebugBundle(parts);
    }

    private static List<Part> queryNodes(CliContext cli) {
        AdminClient admin = AdminClient.of(cli, cli.http(TIMEOUT), null);
        CliResponse accessProbe = admin.get(THREADS_ROUTE);
        if (accessProbe.status() == 401 || accessProbe.status() == 403) {
            throw accessProbe.failure();
        }
        ClusterStatus cluster = admin.fetchStatus();
        List<Member> members = new ArrayList<>(Member.sortedByName(cluster.members()));
        members.addAll(Member.sortedByName(cluster.unjoined()));
        Map<String, Integer> keyNumbers = new HashMap<>();
        return ConcurrentQueries.queryAll(
                members,
                TOTAL_TIMEOUT,
                member -> collectPart(admin, member, keyNumbers),
                member -> new Part(member.name(), Map.of(), "it took too long"));
    }

    private static Part collectPart(AdminClient admin, Member member, Map<String, Integer> keyNumbers) {
        String name = member.name();
        Map<String, byte[]> files = new LinkedHashMap<>();
        List<String> missing = new ArrayList<>();
        try {
            AdminClient node = admin.connectTo(member);
            for (Map.Entry<String, String> file : FILE_BY_ROUTE.entrySet()) {
                CliResponse response = node.get(file.getKey());
                // Health routes return an error status if the node is not ready or lacks a quorum; keep the body.
                if (response.isSuccess() || file.getKey().startsWith("/health/")) {
                    files.put(file.getValue(), content(file.getKey(), response, keyNumbers));
                } else if (response.status() >= 500 && files.isEmpty()) {
                    throw response.failure();
                } else {
                    missing.add(file.getValue() + " (" + response.status() + ")");
                }
            }
        } catch (CommandFailure failure) {
            missing.add((files.isEmpty() ? "" : "remaining files: ") + failure.getMessage());
        }
        return new Part(name, files, String.join(", ", missing));
    }

    private static byte[] content(String path, CliResponse response, Map<String, Integer> keyNumbers) {
        String text = switch (path) {
            case LOG_ROUTE -> formatLines(response.json().path("lines"), "");
            case THREADS_ROUTE -> formatThreads(response.json().path("threads"));
            case SLOW_ROUTE -> Json.pretty(redactKeys(response.json(), keyNumbers)) + "\n";
            case CONFIG_ROUTE -> Json.pretty(((ObjectNode) response.json()).without("shared")) + "\n";
            case "/metrics" -> new String(response.body(), StandardCharsets.UTF_8);
            default -> Json.pretty(response.json()) + "\n";
        };
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Replaces keys and their sort keys with numbers. A key may be personal data, and a hash could be reversed by
     * guessing. A number still shows that the same key is slow repeatedly, on one node or on several.
     */
    static JsonNode redactKeys(JsonNode slowRequests, Map<String, Integer> keyNumbers) {
        for (JsonNode request : slowRequests.path("requests")) {
            ObjectNode entry = (ObjectNode) request;
            String name = PrintableName.of(entry);
            JsonNode key = entry.remove("key");
            JsonNode keyBase64 = entry.remove("keyBase64");
            entry.remove(List.of("sort", "sortBase64"));
            if (key != null || keyBase64 != null) {
                synchronized (keyNumbers) {
                    int nextNumber = keyNumbers.size() + 1;
                    entry.put("keyNumber", keyNumbers.computeIfAbsent(name, absentKey -> nextNumber));
                }
            }
        }
        return slowRequests;
    }

    private static String formatLines(JsonNode lines, String prefix) {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(prefix).append(line.asText()).append('\n'));
        return text.toString();
    }

    private static String formatThreads(JsonNode threads) {
        StringBuilder text = new StringBuilder();
        for (JsonNode thread : threads) {
            String lock = thread.path("waitsFor").asText();
            text.append(thread.path("name").asText())
                    .append("  ")
                    .append(thread.path("state").asText())
                    .append("  cpu ")
                    .append(thread.path("cpuMillis").asText())
                    .append(" ms")
                    .append(lock.isEmpty() ? "" : "  waits for " + lock)
                    .append('\n')
                    .append(formatLines(thread.path("stack"), "    at "))
                    .append('\n');
        }
        return text.toString();
    }

    /** Writes the bundle to a new file that only its owner can read. */
    void write(Path file) throws IOException {
        PrivateFiles.create(file);
        StringBuilder readme = new StringBuilder(README);
        try (OutputStream out = Files.newOutputStream(file);
                ZipOutputStream zip = new ZipOutputStream(out)) {
            for (Part part : parts) {
                readme.append(part.node()).append(": ");
                readme.append(part.missingFiles().isEmpty() ? "all" : "missing: " + part.missingFiles())
                        .append('\n');
                for (Map.Entry<String, byte[]> entry : part.files().entrySet()) {
                    add(zip, part.node() + "/" + entry.getKey(), entry.getValue());
                }
            }
            add(zip, "README.txt", readme.toString().getBytes(StandardCharsets.UTF_8));
        }
    }

    private static void add(ZipOutputStream zip, String name, byte[] content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(content);
        zip.closeEntry();
    }
}
