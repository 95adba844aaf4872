package io.gramme.docker;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The part of the Kubernetes API that Helm queries while it renders the chart. Helm finds it through {@code
 * KUBECONFIG}, which the build sets, so that the tests never query the developer's own cluster.
 */
final class FakeApiServer implements AutoCloseable {
    private static final String CORE_RESOURCES = """
            {"kind": "APIResourceList", "groupVersion": "v1", "resources":
              [{"name": "secrets", "singularName": "secret", "namespaced": true, "kind": "Secret", "verbs": ["get"]},
               {"name": "pods", "singularName": "pod", "namespaced": true, "kind": "Pod", "verbs": ["get"]}]}""";
    private static final String APPS_RESOURCES = """
            {"kind": "APIResourceList", "groupVersion": "apps/v1", "resources": [{"name": "statefulsets",
              "singularName": "statefulset", "namespaced": true, "kind": "StatefulSet", "verbs": ["get"]}]}""";
    private static final String NOT_FOUND = """
            {"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "NotFound", "code": 404}""";

    private final HttpServer server;

    /** @param objects the objects that exist in the namespace {@code stores} */
    FakeApiServer(List<HasMetadata> objects) {
        Map<String, String> documents =
                new HashMap<>(Map.of("/api/v1", CORE_RESOURCES, "/apis/apps/v1", APPS_RESOURCES));
        for (HasMetadata object : objects) {
            String api = object.getApiVersion().equals("v1") ? "/api/" : "/apis/";
            String name = object.getPlural() + "/" + object.getMetadata().getName();
            documents.put(api + object.getApiVersion() + "/namespaces/stores/" + name, Chart.json(object));
        }
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", exchange -> {
                String document = documents.get(exchange.getRequestURI().getPath());
                respond(exchange, document == null ? 404 : 200, document == null ? NOT_FOUND : document);
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the server, which Helm queries as its cluster from then on. */
    void start() {
        server.start();
        try {
            Files.writeString(Path.of(System.getenv("KUBECONFIG")), """
                    {"apiVersion": "v1", "kind": "Config", "current-context": "test",
                     "clusters": [{"name": "test", "cluster": {"server": "http://127.0.0.1:%d"}}],
                     "contexts": [{"name": "test", "context": {"cluster": "test"}}]}
                    """.formatted(
                            server.getAddress().getPort()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
