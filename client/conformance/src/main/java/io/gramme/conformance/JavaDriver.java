package io.gramme.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.client.GrammeClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** The driver of the Java SDK. Each call runs on a thread of its own. */
public final class JavaDriver {
    private final Map<String, JavaCalls> clients = new ConcurrentHashMap<>();
    /** For each call in flight, a future that is completed when the runner cancels the call. */
    private final Map<Long, CompletableFuture<Boolean>> cancellations = new ConcurrentHashMap<>();

    private JavaDriver() {}

    /** Returns the command that starts this driver. */
    public static List<String> command(String classPath) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return List.of(
                java,
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-Dslf4j.internal.verbosity=WARN",
                "-cp",
                classPath,
                JavaDriver.class.getName());
    }

    public static void main(String[] args) throws IOException {
        PrintStream output = System.out;
        System.setOut(System.err);
        output.println("{\"name\":\"java\",\"capabilities\":"
                + "[\"cancel\",\"dot-names\",\"unsent\",\"discovery\",\"streams\",\"old-nodes\",\"simple-batches\"]}");
        JavaDriver driver = new JavaDriver();
        ExecutorService threads = Executors.newCachedThreadPool();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            JsonNode call = Messages.decode(line);
            long id = call.path("id").asLong();
            CompletableFuture<Boolean> cancellation = new CompletableFuture<>();
            driver.cancellations.put(id, cancellation);
            threads.execute(() -> {
                ObjectNode response = JavaCalls.respond(() -> driver.execute(call, cancellation));
                driver.cancellations.remove(id);
                output.println(Messages.encode(response.put("id", id)));
            });
        }
        System.exit(0);
    }

    private @Nullable Object execute(JsonNode call, CompletableFuture<Boolean> cancellation) {
        String name = call.path("client").asText();
        switch (call.path("op").asText()) {
            case "open" -> clients.put(name, new JavaCalls(open(call)));
            case "close" -> Objects.requireNonNull(clients.remove(name)).close();
            case "cancel" ->
                cancellations
                        .getOrDefault(call.path("call").asLong(), new CompletableFuture<>())
                        .complete(true);
            default -> {
                return Objects.requireNonNull(clients.get(name)).execute(call, cancellation);
            }
        }
        return null;
    }

    private static GrammeClient open(JsonNode call) {
        GrammeClient.Builder builder = GrammeClient.builder()
                .token(call.path("token").textValue())
                .requestTimeout(Duration.ofMillis(call.path("timeoutMillis").asLong()))
                .attemptTimeout(
                        Duration.ofMillis(call.path("attemptTimeoutMillis").asLong()))
                .zone(call.path("zone").asText())
                .hedging(call.path("hedging").asBoolean());
        call.path("endpoints").forEach(endpoint -> builder.endpoint(endpoint.asText()));
        if (call.has("tokenFile")) {
            builder.tokenFile(Path.of(call.path("tokenFile").asText()));
        }
        if (call.has("ca")) {
            builder.trust(Path.of(call.path("ca").asText()));
        }
        return builder.build();
    }
}
