package io.gramme.chaos.system.storm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.yaml.snakeyaml.Yaml;

/**
 * An operation of the data port, with one media type for its request and one for its response.
 *
 * @param name the operation's id in {@code openapi.yaml}, that of the GET for a HEAD, or the name of a special use
 * @param bodyType the media type of the request, or {@link #NONE}
 * @param responseType the media type of a successful response, or {@link #NONE}
 */
record Route(String name, String method, String template, String bodyType, String responseType) {
    static final String NONE = "";
    static final String ANY = "*/*";
    static final String JSON = "application/json";
    static final String NDJSON = "application/x-ndjson";
    static final String SIBLINGS = "application/vnd.gramme.siblings+json";
    private static final Set<String> ADMIN_TAGS = Set.of("health", "operations");

    /** Every combination in {@code openapi.yaml}, except for the upgrade with which each client stream begins. */
    static final List<Route> DOCUMENTED = parse(specification());

    static JsonNode specification() {
        try (InputStream yaml = Route.class.getResourceAsStream("/io/gramme/node/api/http/openapi.yaml")) {
            return new ObjectMapper().valueToTree(new Yaml().load(Objects.requireNonNull(yaml)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Route> parse(JsonNode api) {
        List<Route> routes = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : api.path("paths").properties()) {
            for (Map.Entry<String, JsonNode> entry : path.getValue().properties()) {
                String method = entry.getKey().toUpperCase(Locale.ROOT);
                JsonNode operation = entry.getValue();
                JsonNode named = method.equals("HEAD") ? path.getValue().path("get") : operation;
                String name = named.path("operationId").asText();
                if (operation.has("responses")
                        && !ADMIN_TAGS.contains(operation.at("/tags/0").asText())
                        && !name.equals("stream")) {
                    for (String body : mediaTypes(api, operation.path("requestBody"))) {
                        responseTypes(api, operation)
                                .forEach(type -> routes.add(new Route(name, method, path.getKey(), body, type)));
                    }
                }
            }
        }
        return List.copyOf(routes);
    }

    private static Set<String> responseTypes(JsonNode api, JsonNode operation) {
        Set<String> types = new LinkedHashSet<>();
        for (Map.Entry<String, JsonNode> response : operation.path("responses").properties()) {
            if (response.getKey().matches("[123]..") && !response.getKey().equals("304")) {
                types.addAll(mediaTypes(api, response.getValue()));
            }
        }
        return types;
    }

    private static List<String> mediaTypes(JsonNode api, JsonNode message) {
        if (message.has("$ref")) {
            return mediaTypes(api, api.at(message.path("$ref").asText().substring(1)));
        }
        List<String> types = new ArrayList<>();
        message.path("content").fieldNames().forEachRemaining(types::add);
        return types.isEmpty() ? List.of(NONE) : types;
    }

    static Route of(String name, String bodyType, String responseType) {
        return DOCUMENTED.stream()
                .filter(route -> route.name.equals(name) && !route.method.equals("HEAD"))
                .filter(route -> route.bodyType.equals(bodyType) && route.responseType.equals(responseType))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a special use of this route, for which the {@link Workload} has a request of its own. */
    Route as(String use) {
        return new Route(use, method, template, bodyType, responseType);
    }

    boolean isFeed() {
        return template.startsWith("/v1/changes");
    }

    boolean isBatch() {
        return template.equals("/v1/batch");
    }

    /** Client streams carry neither feeds nor lists as NDJSON. */
    boolean needsHttp() {
        return isFeed() || (method.equals("GET") && responseType.equals(NDJSON));
    }

    /** Fills in the template's parameters in order, and ignores further segments. */
    String path(Object... segments) {
        return template.replaceAll("\\{\\w+}", "%s").formatted(segments);
    }

    Request request(String target) {
        return request(target, Map.of(NONE, List.of()), response -> {});
    }

    /**
     * Returns a request that asks for this route's response type.
     *
     * @param bodies the body in each media type that the caller can produce
     */
    Request request(String target, Map<String, List<ByteBuffer>> bodies, Consumer<String> onSuccess) {
        List<ByteBuffer> body = bodies.get(bodyType);
        if (body == null) {
            throw new IllegalArgumentException("the storm has no body for " + this + "; add one to Workload");
        }
        Map<String, String> headers = new HashMap<>(Map.of("Accept", responseType));
        headers.put("Content-Type", bodyType.equals(ANY) ? JSON : bodyType);
        headers.values().removeIf(NONE::equals);
        return new Request(method, target, headers, body, onSuccess);
    }

    @Override
    public String toString() {
        String types = (bodyType + ">" + responseType).replace("application/", "");
        return (method.equals("HEAD") ? "head of " : "") + name + "(" + types + ")";
    }
}
