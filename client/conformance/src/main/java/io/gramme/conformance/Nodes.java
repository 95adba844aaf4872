package io.gramme.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.testkit.RealCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** The data ports of the suite's cluster. Thread-safe. */
final class Nodes {
    static final String TOKEN = "the-token-of-the-conformance-suite";
    /** The only bucket with {@code siblings: merge}. All cases share it. */
    static final String DOCUMENTS = "documents";

    private static final Set<String> CONNECTION_HEADERS =
            Set.of("connection", "content-length", "expect", "host", "keep-alive", "transfer-encoding", "upgrade");
    private static final int MAX_ATTEMPTS = 20;

    private final List<URI> addresses;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    Nodes(List<URI> addresses) {
        this.addresses = addresses;
    }

    static Nodes of(RealCluster cluster) {
        return new Nodes(cluster.nodes().stream().map(node -> node.data()).toList());
    }

    /**
     * Starts three nodes that accept browsers, and whose timeouts are too long for a loaded machine to reach. That
     * includes the failure detector's: while a node is suspected, two owners may accept competing conditional writes.
     */
    static RealCluster startCluster() {
        RealCluster cluster = RealCluster.builder()
                .token(TOKEN)
                .set("timeouts.request", "40s")
                .set("timeouts.replica", "30s")
                .set("gossip.probeInterval", "1m")
                .set("gossip.probeTimeout", "30s")
                .set("listen.allowedOrigins", "[\"*\"]")
                .start();
        cluster.enableDocuments(DOCUMENTS);
        return cluster;
    }

    List<URI> addresses() {
        return addresses;
    }

    /** Sends the request once. The caller closes the body of the response. */
    HttpResponse<InputStream> forward(Request request) throws IOException, InterruptedException {
        URI node = addresses.get(request.node() % addresses.size());
        URI uri = URI.create("http://" + node.getAuthority() + request.target());
        HttpRequest.Builder builder = HttpRequest.newBuilder(uri)
                .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body(), ISO_8859_1));
        request.headers().forEach((name, value) -> {
            if (!CONNECTION_HEADERS.contains(name)) {
                builder.header(name, value);
            }
        });
        return http.send(builder.build(), HttpResponse.BodyHandlers.ofInputStream());
    }

    static Map<String, String> headersOf(HttpResponse<?> response) {
        Map<String, String> headers = new TreeMap<>();
        response.headers().map().forEach((name, values) -> headers.put(name, String.join(", ", values)));
        headers.keySet().removeAll(CONNECTION_HEADERS);
        return headers;
    }

    /** Executes the runner's own request, and returns the headers with {@code status}, {@code body} and {@code json}. */
    JsonNode exchange(String method, String target, Map<String, String> extraHeaders, String body)
            throws InterruptedException {
        Map<String, String> headers = new TreeMap<>(extraHeaders);
        headers.put("authorization", "Bearer " + TOKEN);
        headers.putIfAbsent("accept", "*/*");
        if (!method.equals("GET")) {
            headers.put("idempotency-key", UUID.randomUUID().toString());
        }
        try {
            for (int attempt = 1; ; attempt++) {
                HttpResponse<InputStream> response = forward(new Request(0, method, target, headers, body));
                byte[] bytes = response.body().readAllBytes();
                if (response.statusCode() < 503 || attempt == MAX_ATTEMPTS) {
                    ObjectNode result = Messages.JSON.valueToTree(headersOf(response));
                    if (result.path("content-type").asText().contains("json")) {
                        result.set("json", Messages.JSON.readTree(bytes));
                    }
                    return result.put("status", response.statusCode()).put("body", new String(bytes, ISO_8859_1));
                }
                Thread.sleep(500);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("no response from the node " + addresses.get(0), e);
        }
    }
}
