package io.gramme.testkit.real;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.load.Responses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** An operation of openapi.yaml that changes state, with a request built from one of its examples. */
record DocumentedChange(String name, boolean isAdmin, RawRequest request) {
    private static final Set<String> CHANGE_NOTHING =
            Set.of("get", "head", "options", "parameters", "servers", "summary", "description");
    private static final Set<String> ADMIN_TAGS = Set.of("health", "operations");

    /** Marks a value that an earlier example has saved from its response. */
    private static final String VARIABLE = "${";

    /** Reads the document that the cluster serves. Fails if an operation has no example. */
    static List<DocumentedChange> all(RealCluster cluster) {
        String text = Responses.text(cluster.client()
                .exchange(
                        cluster.node(1).admin(), RawRequest.of("GET", "/openapi.yaml", Map.of()), Duration.ofMinutes(1))
                .join());
        Object yaml = new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
        JsonNode document = JsonMapper.builder().build().valueToTree(yaml);
        List<DocumentedChange> changes = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
            for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
                if (!CHANGE_NOTHING.contains(operation.getKey())) {
                    changes.add(of(operation.getKey().toUpperCase(Locale.ROOT), path.getKey(), operation.getValue()));
                }
            }
        }
        return changes;
    }

    /** Prefers an example that succeeds, and among those one that does not depend on an earlier response. */
    private static DocumentedChange of(String method, String path, JsonNode operation) {
        JsonNode example = operation
                .path("x-examples")
                .valueStream()
                .min(Comparator.comparing((JsonNode each) -> each.path("status").asInt() >= 300)
                        .thenComparing(each -> each.toString().contains(VARIABLE)))
                .orElseThrow(() -> new AssertionError(method + " " + path + " has no example"));
        Map<String, String> headers = new HashMap<>();
        example.path("headers").forEachEntry((name, value) -> headers.put(name, value.asText()));
        headers.values().removeIf(value -> value.contains(VARIABLE));
        // Otherwise a batch or a request with an id may be a proxy's copy, whose refusal has an unknown outcome.
        headers.put("Gramme-Repeat", "false");
        String target = example.path("path").asText().replaceAll("\\$\\{\\w+}", "1");
        byte[] body = example.path("body").asText().getBytes(UTF_8);
        boolean isAdmin = operation.path("tags").valueStream().allMatch(tag -> ADMIN_TAGS.contains(tag.asText()));
        return new DocumentedChange(method + " " + path, isAdmin, new RawRequest(method, target, headers, body));
    }

    /** Returns the request's path, without its query. */
    String path() {
        return request.target().replaceFirst("\\?.*", "");
    }
}
