package io.gramme.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** Runs the backup commands against a fake cluster, with saved settings, a store and a key file in one directory. */
final class BackupOperator implements AutoCloseable {
    final FakeCluster cluster = new FakeCluster("ours");
    final Path store;
    final Path key;

    BackupOperator(Path dir) throws IOException {
        System.setProperty("gramme.dir", dir.resolve("cli").toString());
        store = dir.resolve("store");
        key = dir.resolve("backup.key");
    }

    static void assertExit(Result result, int code, String message) {
        assertThat(result.code()).as(result.toString()).isEqualTo(code);
        assertThat(result.out() + result.err()).contains(message);
    }

    Result backup(Object... words) {
        List<String> args = new ArrayList<>(List.of("backup"));
        Stream.of(words).map(Object::toString).forEach(args::add);
        if (!args.contains("-e")) {
            args.addAll(List.of("-e", cluster.node.address()));
        }
        return InProcessCli.run(args);
    }

    Result prepare() {
        return backup("start", store, "--key-file", key, "--no-agent", "--yes");
    }

    void setStatus(String state, Object location, String more) {
        cluster.setStatus("{\"state\":\"%s\",\"location\":\"%s\"%s}".formatted(state, location, more));
    }

    /** Runs the agent with the saved settings until the condition holds, and stops it. */
    Result runAgentUntil(Callable<Boolean> condition) throws Exception {
        FutureTask<Result> agent = new FutureTask<>(() -> backup("run", "-o", "json"));
        Thread thread = new Thread(agent);
        thread.start();
        try {
            await().atMost(Duration.ofMinutes(1)).until(() -> agent.isDone() || condition.call());
        } finally {
            thread.interrupt();
        }
        assertExit(agent.get(), ExitCodes.OK, "\"message\":\"Stopped.\"");
        return agent.get();
    }

    boolean hasCommitted() {
        return cluster.requests("PUT /v1/admin/backup/progress").stream()
                .anyMatch(request -> request.body().contains("\"complete\""));
    }

    JsonNode lastReport() throws IOException {
        List<FakeNode.Request> reports = cluster.requests("PUT /v1/admin/backup/progress");
        return Json.read(
                reports.isEmpty() ? "{}" : reports.get(reports.size() - 1).body());
    }

    void backUpOneKey() throws Exception {
        assertExit(prepare(), ExitCodes.OK, "keep: 14d");
        cluster.setFeed(FakeCluster.value("k", "v"));
        runAgentUntil(this::hasCommitted);
    }

    @Override
    public void close() {
        cluster.close();
        System.clearProperty("gramme.dir");
    }
}
