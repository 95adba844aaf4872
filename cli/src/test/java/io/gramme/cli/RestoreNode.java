package io.gramme.cli;

import static io.gramme.cli.WrittenBackup.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.output.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The real node of {@link RestoreIT}, and the commands and requests that prepare and inspect it. */
final class RestoreNode {
    private static RealNodes nodes;

    private RestoreNode() {}

    /** Starts the node with strong keys, and returns the id of its cluster. */
    static String start(Path home) throws IOException {
        nodes = new RealNodes(home);
        succeed("local up --nodes 1 --base-port " + nodes.basePort());
        await().atMost(Duration.ofMinutes(1))
                .until(() -> run("put warm-up/k v --strong").code() == 0);
        return send(0, CliRequest.get("/v1/ring")).path("cluster").asText();
    }

    static void stop() throws IOException {
        nodes.close();
    }

    /** The option that selects the node, after a space. */
    static String endpoint() {
        return " -e 127.0.0.1:" + nodes.basePort();
    }

    /** The options that send every request to the node's admin port, after a space. */
    static String adminPortOnly() {
        return " -e 127.0.0.1:%1$d --admin 127.0.0.1:%1$d".formatted(nodes.basePort() + 1);
    }

    static Result run(String line) {
        return InProcessCli.run(List.of((line + endpoint()).split(" ")));
    }

    static Result succeed(String line) {
        Result result = run(line);
        assertThat(result.code()).as("%s", result).isZero();
        return result;
    }

    static JsonNode send(int portOffset, CliRequest request) {
        URI node = URI.create("http://127.0.0.1:" + (nodes.basePort() + portOffset));
        CliResponse response =
                new NodeHttp(Duration.ofSeconds(30)).send(node, request).orFail();
        return response.body().length == 0 ? Json.object() : response.json();
    }

    static JsonNode operation(String op, String bucket, String key, String members) {
        String json = "[{'op':'" + op + "'," + names(bucket, key) + members + "}]";
        return send(0, CliRequest.json("POST", "/v1/batch", json.replace('\'', '"')))
                .at("/results/0");
    }

    static JsonNode get(String bucket, String key) {
        return operation("get", bucket, key, "");
    }

    static void put(String bucket, String key, String text) {
        assertThat(operation("put", bucket, key, ",'text':'" + text + "'")
                        .path("status")
                        .asInt())
                .isEqualTo(204);
    }

    static List<String> texts(String bucket, String key) {
        return get(bucket, key).findValuesAsText("text");
    }

    /** Runs a command, and acts as the agent once it waits for the backup. */
    static Result runWhileCommitting(WrittenBackup backup, String line, String... events) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] arguments = ShellWords.of(line + backup.options() + endpoint()).toArray(String[]::new);
        CliContext context = new CliContext(new PrintStream(out, true), new PrintStream(err, true));
        CompletableFuture<Integer> code =
                CompletableFuture.supplyAsync(() -> Gramme.configure(Commands.forArguments(context, arguments), context)
                        .execute(arguments));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> code.isDone() || err.toString().contains("waiting until the backup"));
        try {
            backup.commit(
                    send(1, CliRequest.get("/v1/admin/backup")).path("time").asLong(), events);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Result(code.join(), out.toString(), err.toString());
    }
}
