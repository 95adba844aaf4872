package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.data.BatchRoutes;
import io.gramme.node.api.http.data.BucketRoutes;
import io.gramme.node.api.http.data.ChangeRoutes;
import io.gramme.node.api.http.data.FindRoutes;
import io.gramme.node.api.http.data.RingRoutes;
import io.gramme.node.api.http.data.SweepRoutes;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Replays every example of openapi.yaml, and checks that it lacks no route, method or status. */
@Tag("full")
class ContractTest {
    private static final Set<String> METHODS = Set.of("get", "head", "put", "post", "delete", "patch");

    private static final Set<String> ADMIN_TAGS = Set.of("health", "operations");

    /** Statuses that need a fault, a token, a dropped bucket or a real connection; see {@link StatusTableTest}. */
    private static final Set<String> TESTED_ELSEWHERE =
            Set.of("401", "403", "405", "408", "410", "414", "428", "429", "431", "503", "504", "507");

    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    private final Map<String, Object> document = load();
    private final Map<String, String> variables = new HashMap<>();

    private static Map<String, Object> load() {
        try (InputStream in = ContractTest.class.getResourceAsStream("openapi.yaml")) {
            String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> map(Object value) {
        return value == null ? Map.of() : (Map<String, Object>) value;
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> list(Object value) {
        return value == null ? List.of() : (List<Map<String, Object>>) value;
    }

    private record Operation(String path, String method, boolean admin, Map<String, Object> body) {
        String name() {
            return method.toUpperCase(Locale.ROOT) + " " + path;
        }
    }

    private List<Operation> operations() {
        List<Operation> all = new ArrayList<>();
        map(document.get("paths")).forEach((path, item) -> {
            map(item).forEach((method, body) -> {
                if (METHODS.contains(method)) {
                    boolean admin = ADMIN_TAGS.containsAll((List<?>) map(body).get("tags"));
                    all.add(new Operation(path, method, admin, map(body)));
                }
            });
        });
        return all;
    }

    @Test
    void everyExampleMatchesTheActualResponse() {
        cluster.withStrongKeys().data(0).send("PUT", "/v1/buckets/posts", "{\"siblings\":\"merge\"}");
        List.of("ann", "bob")
                .forEach(key -> cluster.data(0).send("PUT", "/v1/kv/users/" + key, "{\"city\":\"Ghent\"}"));
        Map<String, Set<String>> coveredStatuses = new TreeMap<>();
        for (Operation operation : operations()) {
            List<Map<String, Object>> examples = list(operation.body.get("x-examples"));
            assertThat(examples).as("examples of %s", operation.name()).isNotEmpty();
            for (Map<String, Object> example : examples) {
                String status = replay(operation, example);
                assertThat(map(operation.body.get("responses")))
                        .as("responses of %s", operation.name())
                        .containsKey(status);
                coveredStatuses
                        .computeIfAbsent(operation.name(), name -> new TreeSet<>())
                        .add(status);
            }
        }
        for (Operation operation : operations()) {
            if (takesTargetNode(operation)) {
                String path = samplePath(operation.path) + "?node=";
                Set<String> covered = coveredStatuses.get(operation.name());
                covered.add(replay(operation, Map.of("path", path, "status", 400, "problem", "invalid-parameter")));
                covered.add(
                        replay(operation, Map.of("path", path + "absent", "status", 404, "problem", "no-such-member")));
                assertThat(map(operation.body.get("responses")))
                        .as(operation.name())
                        .containsKeys("400", "404");
            }
            Set<String> missing =
                    new TreeSet<>(map(operation.body.get("responses")).keySet());
            missing.removeAll(coveredStatuses.get(operation.name()));
            missing.removeAll(TESTED_ELSEWHERE);
            ((List<?>) map(operation.body.get("x-elsewhere")).getOrDefault("statuses", List.of()))
                    .forEach(missing::remove);
            assertThat(missing)
                    .as("documented and without an example: %s", operation.name())
                    .isEmpty();
        }
    }

    private boolean takesTargetNode(Operation operation) {
        Map<String, Object> node = Map.of("$ref", "#/components/parameters/node");
        return list(map(map(document.get("paths")).get(operation.path)).get("parameters"))
                        .contains(node)
                || list(operation.body.get("parameters")).contains(node);
    }

    private String replay(Operation operation, Map<String, Object> example) {
        String path = substitute(example.get("path").toString());
        Map<String, String> headers = new LinkedHashMap<>();
        map(example.get("headers")).forEach((name, value) -> headers.put(name, substitute(value.toString())));
        byte[] body = example.containsKey("repeat")
                ? new byte[(Integer) example.get("repeat")]
                : example.getOrDefault("body", "").toString().getBytes(StandardCharsets.UTF_8);
        Arrays.fill(body, 0, example.containsKey("repeat") ? body.length : 0, (byte) 'x');
        SimHttpCluster.Port port = operation.admin ? cluster.admin(0) : cluster.data(0);
        if (example.containsKey("waits")) {
            awaitState(port, path, example.get("waits").toString());
        }
        Response response = port.request(operation.method.toUpperCase(Locale.ROOT), path, headers, body);
        String description = operation.name() + " " + path + " answers " + response.status() + " " + response.text();
        assertThat(response.status()).as(description).isEqualTo(example.get("status"));
        assertThat(response.header("Gramme-Request-Id")).as(description).isNotEmpty();
        assertThat(response.header("Gramme-Api")).as(description).isEqualTo("1");
        assertThat(response.header("Gramme-Since")).as(description).matches("[0-9]+");
        if (example.containsKey("problem")) {
            assertThat(response.header("Content-Type")).as(description).isEqualTo("application/problem+json");
            assertThat(response.problemType()).as(description).isEqualTo(example.get("problem"));
        }
        if (example.containsKey("type")) {
            assertThat(response.header("Content-Type")).as(description).isEqualTo(example.get("type"));
        }
        if (example.containsKey("contains")) {
            assertThat(response.text())
                    .as(description)
                    .contains(example.get("contains").toString());
        }
        map(example.get("save")).forEach((name, header) -> {
            String value = response.header(header.toString());
            assertThat(value).as("%s of %s", header, description).isNotEmpty();
            variables.put(name, value);
        });
        map(example.get("saveJson")).forEach((name, field) -> {
            String value = response.json().path(field.toString()).asText();
            assertThat(value).as("%s of %s", field, description).isNotEmpty();
            variables.put(name, value);
        });
        return Integer.toString(response.status());
    }

    private void awaitState(SimHttpCluster.Port port, String path, String state) {
        cluster.await(
                path + " is " + state, () -> port.get(path).json().path("state").asText(), state::equals);
    }

    private String substitute(String text) {
        String result = text;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            result = result.replace("${" + variable.getKey() + "}", variable.getValue());
        }
        assertThat(result).doesNotContain("${");
        return result;
    }

    /** In a YAML flow mapping, a comma ends an unquoted text, and the rest becomes a field without a value. */
    @Test
    void noUnquotedCommaSplitsAString() {
        assertThat(fieldsWithoutValue("", document)).isEmpty();
    }

    private static List<String> fieldsWithoutValue(String pointer, Object element) {
        List<String> found = new ArrayList<>();
        if (element instanceof Map<?, ?> map) {
            map.forEach((name, value) -> {
                if (value == null) {
                    found.add(pointer + "/" + name);
                }
                found.addAll(fieldsWithoutValue(pointer + "/" + name, value));
            });
        } else if (element instanceof List<?> items) {
            items.forEach(item -> found.addAll(fieldsWithoutValue(pointer, item)));
        }
        return found;
    }

    private static String samplePath(String template) {
        return template.replaceAll("\\{\\w+}", "x");
    }

    @Test
    void collectionAndFeedRoutesRespondWithOlderMembersBelowLevelFour() {
        SimHttpCluster olderCluster = SimHttpCluster.startAt(new FeatureLevel(3, "0.3.0"), 3, Map.of());
        List<Operation> gated = operations().stream()
                .filter(operation -> operation.path.matches("/v1/(items|count|clear|changes)/.*")
                        && !operation.method.equals("head"))
                .toList();
        assertThat(gated).isNotEmpty();
        for (Operation operation : gated) {
            String path = samplePath(operation.path) + (operation.method.equals("delete") ? "?force=true" : "");
            Map<String, String> type = Map.of("Content-Type", "application/merge-patch+json");
            Response response = olderCluster
                    .data(0)
                    .request(operation.method.toUpperCase(Locale.ROOT), path, type, new byte[] {'{', '}'});
            StatusTableTest.assertProblem(response, 409, "older-members", "none");
            assertThat(map(operation.body.get("responses")))
                    .as(operation.name())
                    .containsKey("409");
        }
    }

    @Test
    void strongRoutesExplainWhyTheyAreNotAvailable() {
        SimHttpCluster olderCluster = SimHttpCluster.startAt(new FeatureLevel(3, "0.3.0"), 3, Map.of());
        List<Operation> gated = operations().stream()
                .filter(operation ->
                        operation.path.matches("/v1/(strong|locks)/.*") && !operation.method.equals("head"))
                .toList();
        assertThat(gated).hasSize(10);
        Map<Object, String> queries = Map.of("add", "?add=1", "renewLock", "?token=1", "releaseLock", "?token=1");
        for (Operation operation : gated) {
            String path = samplePath(operation.path) + queries.getOrDefault(operation.body.get("operationId"), "");
            String method = operation.method.toUpperCase(Locale.ROOT);
            StatusTableTest.assertProblem(olderCluster.data(0).send(method, path, ""), 409, "older-members", "none");
            StatusTableTest.assertProblem(cluster.data(0).send(method, path, ""), 409, "strong-disabled", "none");
            assertThat(map(operation.body.get("responses")))
                    .as(operation.name())
                    .containsKey("409");
        }
    }

    @Test
    void everyRouteThatRefusesADroppedBucketDocumentsIt() {
        SimHttpCluster.Port port = cluster.withStrongKeys().data(0);
        port.send("PUT", "/v1/buckets/x", "{\"siblings\":\"merge\",\"state\":\"closed\"}");
        port.send("PATCH", "/v1/buckets/x", "{\"state\":\"dropped\"}");
        Map<Object, String> queries = Map.of("add", "?add=1", "renewLock", "?token=1", "releaseLock", "?token=1");
        Map<String, Integer> refusing = new TreeMap<>();
        Map<String, Integer> documented = new TreeMap<>();
        for (Operation operation : operations()) {
            if (operation.admin || !operation.path.contains("{bucket}") || operation.method.equals("head")) {
                continue;
            }
            boolean needsForce = operation.name().matches("DELETE /v1/(kv|items)/.*");
            String query = needsForce ? "?force=true" : queries.getOrDefault(operation.body.get("operationId"), "");
            String body = operation.path.contains("indexes") ? "{\"fields\":[\"/a\"]}" : "{}";
            Response response = port.request(
                    operation.method.toUpperCase(Locale.ROOT),
                    samplePath(operation.path) + query,
                    Map.of("Content-Type", "application/merge-patch+json"),
                    (operation.body.containsKey("requestBody") ? body : "").getBytes(StandardCharsets.UTF_8));
            if (response.status() == 410) {
                refusing.put(operation.name(), response.status());
            }
            if (map(operation.body.get("responses")).containsKey("410")) {
                documented.put(operation.name(), response.status());
            }
        }
        assertThat(documented).isNotEmpty().isEqualTo(refusing);
    }

    @Test
    void documentsExactlyTheAllowedMethods() {
        Map<String, Set<String>> documented = new TreeMap<>();
        Map<String, Boolean> adminByPath = new HashMap<>();
        for (Operation operation : operations()) {
            documented
                    .computeIfAbsent(operation.path, path -> new TreeSet<>())
                    .add(operation.method.toUpperCase(Locale.ROOT));
            adminByPath.put(operation.path, operation.admin);
        }
        for (Map.Entry<String, Set<String>> entry : documented.entrySet()) {
            String path = samplePath(entry.getKey());
            SimHttpCluster.Port port = adminByPath.get(entry.getKey()) ? cluster.admin(0) : cluster.data(0);
            Response response = port.request("BREW", path, Map.of(), new byte[0]);
            assertThat(response.status()).as(path).isEqualTo(405);
            Set<String> allowed = new TreeSet<>(List.of(response.header("Allow").split(", ")));
            if (adminByPath.get(entry.getKey())) {
                allowed.remove("HEAD");
            }
            assertThat(entry.getValue()).as(path).isEqualTo(allowed);
        }
    }

    @Test
    void documentsEveryRoute() {
        Set<String> documented = new TreeSet<>();
        operations().forEach(operation -> documented.add(operation.path));
        for (String route : cluster.adminPaths()) {
            String path = route.endsWith("/") ? route.substring(0, route.length() - 1) : route;
            boolean found = documented.stream()
                    .anyMatch(template -> route.endsWith("/") ? template.startsWith(route) : template.equals(path));
            assertThat(found).as("%s in openapi.yaml", route).isTrue();
        }
        assertThat(documented)
                .contains(
                        KvPath.KV_PREFIX + "{bucket}/{key}",
                        KvPath.KV_PREFIX + "{bucket}",
                        KvPath.ITEMS_PREFIX + "{bucket}/{key}/{sort}",
                        KvPath.ITEMS_PREFIX + "{bucket}/{key}",
                        KvPath.STRONG_PREFIX + "{bucket}/{key}",
                        KvPath.STRONG_PREFIX + "{bucket}",
                        KvPath.LOCKS_PREFIX + "{bucket}/{name}",
                        KvPath.LOCKS_PREFIX + "{bucket}",
                        FindRoutes.PATH + "{bucket}/{name}",
                        SweepRoutes.COUNT + "{bucket}",
                        SweepRoutes.COUNT + "{bucket}/{key}",
                        SweepRoutes.CLEAR + "{bucket}",
                        SweepRoutes.CLEAR + "{bucket}/{key}",
                        ChangeRoutes.PATH + "{bucket}",
                        ChangeRoutes.CLUSTER_PATH,
                        RingRoutes.RING,
                        RingRoutes.LOCATE + "{bucket}/{key}",
                        BucketRoutes.PATH,
                        BucketRoutes.PATH + "/{bucket}",
                        BatchRoutes.PATH);
    }
}
