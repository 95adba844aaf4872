package io.gramme.cli.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.data.BatchNodes;
import io.gramme.cli.output.Json;
import io.gramme.client.RetryRules;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import picocli.CommandLine;

/**
 * A driver for the conformance cases of cases/members.yaml. A client stands for one long command, such as an import: it
 * fetches the ring once, and then sends its requests to the members in turn, with the CLI's retries. It uses only public
 * types, so {@code java -cp 'dist/target/gramme/lib/*'} can run this file.
 */
public final class CliDriver {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final CliContext cli = new CliContext(System.err, System.err);
    private MemberRoutes members;
    private BatchNodes batches;
    private int turn;

    private CliDriver(JsonNode open) {
        List<String> options = new ArrayList<>();
        open.path("endpoints").forEach(endpoint -> options.add("--endpoints=" + endpoint.asText()));
        for (String name : List.of("token", "ca")) {
            if (open.has(name)) {
                options.add("--" + name + "=" + open.path(name).asText());
            }
        }
        new CommandLine(cli).parseArgs(options.toArray(String[]::new));
    }

    public static void main(String[] args) throws IOException {
        System.out.println("{\"name\":\"cli\",\"capabilities\":[\"discovery\",\"unsent\"]}");
        Map<String, CliDriver> clients = new HashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            JsonNode call = Json.read(line.getBytes(UTF_8));
            CliDriver client = clients.computeIfAbsent(call.path("client").asText(), name -> new CliDriver(call));
            // Several cases run at once, and the retries of one must not delay the others.
            Thread thread = new Thread(() -> client.respond(call));
            thread.setDaemon(true);
            thread.start();
        }
    }

    private synchronized void respond(JsonNode call) {
        ObjectNode response = Json.object().put("id", call.path("id").asLong());
        try {
            response.set("ok", execute(call));
        } catch (CommandFailure failure) {
            String message = String.valueOf(failure.getMessage());
            String type = message.replaceFirst("(?s)(?:.*\\s)?([a-z]+(?:-[a-z]+)+|draining|unauthorized): .*", "$1");
            response.putObject("error")
                    .put("type", type.equals(message) ? "transport" : type)
                    .put("outcome", message.contains("the outcome is unknown") ? "unknown" : "none")
                    .put("message", message);
        }
        System.out.println(Json.compact(response));
    }

    private JsonNode execute(JsonNode call) {
        String op = call.path("op").asText();
        if (op.equals("open") || op.equals("close")) {
            return null;
        } else if (members == null) {
            JsonNode ring = cli.fetch("/v1/ring");
            members = new MemberRoutes(cli.http(TIMEOUT), ring);
            batches = new BatchNodes(cli, ring, TIMEOUT);
        }
        int first = turn++;
        String bucket = call.path("bucket").asText();
        String path = new KeyName(bucket, call.path("key").asText(), null, false).valuePath();
        return switch (op) {
            case "get" -> get(first, path);
            case "put" -> put(first, path, call.path("value").asText());
            case "batch" ->
                readAbsentKey(first, bucket, call.at("/operations/0/key").asText());
            default -> throw new IllegalArgumentException("the driver does not support " + op);
        };
    }

    private JsonNode get(int first, String path) {
        CliResponse response =
                new RetryPolicy().send((number, headers) -> members.send(first + number, CliRequest.get(path)));
        return response.problemType().equals("key-not-found")
                ? null
                : Json.object().textNode(new String(response.orFail().body(), ISO_8859_1));
    }

    private JsonNode put(int first, String path, String value) {
        Map<String, String> id = Map.of("Idempotency-Key", UUID.randomUUID().toString());
        CliRequest put = new CliRequest("PUT", path, id, value.getBytes(ISO_8859_1));
        CliResponse response = new RetryPolicy(RetryRules.forPatch())
                .sendChange(
                        (number, headers) -> members.send(first + number, put.withHeaders(headers)),
                        unsettled -> false,
                        new RetryPolicy.Wording("the write", "not written", "", false));
        return Json.object().put("context", response.orFail().header("Gramme-Context"));
    }

    /** As in a restore, a batch whose operation fails is repeated in the next turn. */
    private JsonNode readAbsentKey(int first, String bucket, String key) {
        ArrayNode operations = Json.array();
        operations.addObject().put("op", "get").put("bucket", bucket).put("key", key);
        ArrayNode results = Json.array();
        for (int number = 0; number < RetryPolicy.MAX_ATTEMPTS && results.isEmpty(); number++) {
            if (batches.send(first + number, operations)
                            .results()
                            .at("/0/status")
                            .asInt()
                    == 404) {
                results.addObject().putObject("ok").putArray("values");
            }
        }
        return results;
    }
}
