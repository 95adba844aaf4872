package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.WithGramme;
import io.gramme.testkit.load.Responses;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Invalid input must produce a clear error or a closed connection and be counted. It must not cause a stack trace, a
 * crash or data loss.
 */
@WithGramme
class BadInputIT {
    private static final long SEED = Long.getLong("gramme.seed", 4711);
    private static final int ATTACKS = Integer.getInteger("gramme.attacks", 40);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Map<String, String> stored = new TreeMap<>();

    @BeforeEach
    void storeKeys(RealCluster cluster) {
        KvClient kv = new KvClient(cluster, "kept");
        for (int i = 0; i < 20; i++) {
            assertThat(kv.put(cluster.node(1 + i % 3), "k" + i, "v", "", null).status())
                    .isEqualTo(204);
            stored.put("k" + i, "v");
        }
    }

    @AfterEach
    void assertAllNodesRunAndNoDataIsLost(RealCluster cluster) {
        assertThat(cluster.running()).hasSize(3);
        KvClient kv = new KvClient(cluster, "kept");
        for (RealNode node : cluster.nodes()) {
            stored.keySet().forEach(key -> assertThat(kv.values(node, key, "")).contains("v"));
            assertThat(node.lastLines(200)).noneMatch(line -> line.contains("stopping immediately"));
        }
    }

    private static double metricValue(RealCluster cluster, RealNode node, String name) {
        return new Operator(cluster).metric(node, name).orElse(0);
    }

    /** The HTTP library itself responds to the preface of HTTP/2, which is unsupported, with 501. */
    @Test
    void randomBytesAtTheHttpPortsGetAnErrorOrAClosedConnection(RealCluster cluster) throws IOException {
        Random random = new Random(SEED);
        for (RealNode node : cluster.nodes()) {
            for (URI endpoint : new URI[] {node.data(), node.admin()}) {
                for (int i = 0; i < ATTACKS; i++) {
                    String response = send(address(endpoint), bytes(random, i));
                    assertThat(response)
                            .as("seed %d, attack %d at %s", SEED, i, endpoint)
                            .doesNotContain("Exception")
                            .doesNotContain("\tat ")
                            .matches("(?s)|HTTP/1\\.[01] 4\\d\\d .*|HTTP/2\\.0 501 .*");
                }
            }
        }
    }

    @Test
    void randomBytesAtThePeerPortAreCountedAndRejected(RealCluster cluster) throws IOException {
        Random random = new Random(SEED);
        for (RealNode node : cluster.nodes()) {
            double faultsBefore = metricValue(cluster, node, "gramme_peer_faults_total");
            double packetsBefore = metricValue(cluster, node, "gramme_gossip_packets_refused_total");
            InetSocketAddress peer = address(URI.create("tcp://" + node.peer()));
            for (int i = 0; i < ATTACKS; i++) {
                assertThat(send(peer, bytes(random, i))).doesNotContain("Exception");
                sendDatagram(peer, bytes(random, i));
            }
            Await.until("no fault was counted at " + node.name(), TIMEOUT, () -> {
                double faultsNow = metricValue(cluster, node, "gramme_peer_faults_total");
                double packetsNow = metricValue(cluster, node, "gramme_gossip_packets_refused_total");
                return faultsNow > faultsBefore && packetsNow > packetsBefore
                        ? ""
                        : "faults " + faultsBefore + " -> " + faultsNow + ", packets " + packetsBefore + " -> "
                                + packetsNow;
            });
        }
    }

    private static byte[] bytes(Random random, int attack) {
        byte[] noise = new byte[1 + random.nextInt(attack % 8 == 0 ? 65_000 : 400)];
        random.nextBytes(noise);
        String[] prefixes = {"", "GET ", "PUT /v1/kv/a/b HTTP/1.1\r\n", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"};
        byte[] prefix = prefixes[attack % prefixes.length].getBytes(StandardCharsets.US_ASCII);
        byte[] payload = new byte[prefix.length + noise.length];
        System.arraycopy(prefix, 0, payload, 0, prefix.length);
        System.arraycopy(noise, 0, payload, prefix.length, noise.length);
        return payload;
    }

    private static InetSocketAddress address(URI uri) {
        return new InetSocketAddress(uri.getHost(), uri.getPort());
    }

    /** Sends bytes, closes the output and returns all bytes received until the node closes the connection. */
    private static String send(InetSocketAddress destination, byte[] bytes) throws IOException {
        try (Socket socket = new Socket(destination.getAddress(), destination.getPort())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            try {
                socket.getOutputStream().write(bytes);
                socket.shutdownOutput();
                return readAll(socket.getInputStream());
            } catch (SocketException e) {
                return "";
            }
        }
    }

    private static String readAll(InputStream in) throws IOException {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        byte[] buffer = new byte[4096];
        for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
            received.write(buffer, 0, n);
        }
        return received.toString(StandardCharsets.ISO_8859_1);
    }

    private static void sendDatagram(InetSocketAddress destination, byte[] bytes) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            int length = Math.min(bytes.length, 1400);
            socket.send(new DatagramPacket(bytes, length, destination));
        }
    }

    @Test
    void oversizedOrMalformedRequestsGetAProblemDocument(RealCluster cluster) {
        String keyPath = "/v1/kv/bad/k";
        double requestsBefore = metricValue(cluster, cluster.node(1), "gramme_http_requests_total");
        assertProblem(cluster, put("/v1/kv/bad/" + "k".repeat(1025), Map.of(), "v"), 414, "key-too-long");
        assertProblem(cluster, put("/v1/kv/bad/" + "k".repeat(20_000), Map.of(), "v"), 414, "key-too-long");
        assertProblem(cluster, put(keyPath, Map.of("X-Large", "x".repeat(80_000)), "v"), 431, "headers-too-large");
        assertProblem(cluster, put(keyPath, Map.of(), "v".repeat((1 << 20) + 1)), 413, "");
        assertProblem(cluster, put("/v1/buckets/bad", Map.of("Content-Type", "application/json"), "{\"r\":"), 400, "");
        assertProblem(cluster, put(keyPath + "?w=99", Map.of(), "v"), 400, "invalid-parameter");
        assertProblem(cluster, put(keyPath + "?w=two", Map.of(), "v"), 400, "invalid-parameter");
        assertProblem(cluster, RawRequest.of("TRACE", keyPath, Map.of()), 405, "");
        assertProblem(cluster, RawRequest.of("GET", "/v1/kv/bad/%zz", Map.of()), 400, "");
        assertThat(metricValue(cluster, cluster.node(1), "gramme_http_requests_total"))
                .isGreaterThan(requestsBefore);
        assertThat(new KvClient(cluster, "bad").values(cluster.node(2), "k", ""))
                .isEmpty();
    }

    @Test
    void rejectsForgedContextsAndContextsOfOtherKeys(RealCluster cluster) {
        KvClient kv = new KvClient(cluster, "contexts");
        kv.put(cluster.node(1), "mine", "v", "", KvClient.context(kv.put(cluster.node(1), "mine", "v")));
        String otherKeyContext = KvClient.context(kv.put(cluster.node(2), "other", "v"));
        String validContext = KvClient.context(kv.get(cluster.node(1), "mine", ""));
        for (int i = 0; i < validContext.length(); i += 3) {
            char replacement = validContext.charAt(i) == 'A' ? 'B' : 'A';
            String forged = validContext.substring(0, i) + replacement + validContext.substring(i + 1);
            assertProblem(cluster, putWithContext(forged), 400, "invalid-context");
        }
        assertProblem(cluster, putWithContext(otherKeyContext), 400, "invalid-context");
        assertProblem(cluster, putWithContext("no context"), 400, "invalid-context");
        assertProblem(cluster, putWithContext("A".repeat(6000)), 400, "invalid-context");
        assertThat(kv.values(cluster.node(3), "mine", "")).contains("v").doesNotContain("forged");
    }

    private static RawRequest putWithContext(String context) {
        return put("/v1/kv/contexts/mine", Map.of("Gramme-Context", context), "forged");
    }

    private static RawRequest put(String target, Map<String, String> headers, String body) {
        return new RawRequest("PUT", target, headers, body.getBytes(StandardCharsets.UTF_8));
    }

    private static void assertProblem(RealCluster cluster, RawRequest request, int status, String type) {
        RawAnswer response = cluster.exchange(cluster.node(1), request);
        String text = Responses.text(response);
        String description = request.method() + " "
                + request.target().substring(0, Math.min(60, request.target().length()));
        assertThat(response.status()).as("%s: %s", description, text).isEqualTo(status);
        assertThat(response.header("content-type")).as(description).startsWith("application/problem+json");
        assertThat(Responses.json(response).path("type").asText())
                .as(description)
                .endsWith(type);
        assertThat(text).doesNotContain("Exception").doesNotContain("\\tat ");
    }

    @Test
    void refusesAndCountsAPeerWithAWrongSecret(RealCluster cluster) {
        RealNode wrongSecretNode = cluster.more("stranger").set("cluster.secret", "not the right secret");
        double refusalsBefore = refusalCount(cluster);
        try {
            wrongSecretNode.start();
            Await.until(
                    "no refusal is counted",
                    TIMEOUT,
                    () -> refusalCount(cluster) > refusalsBefore ? "" : "" + refusalsBefore);
            assertThat(cluster.adminJson(cluster.node(1), "/v1/admin/members").toString())
                    .doesNotContain("stranger");
        } finally {
            wrongSecretNode.kill();
        }
    }

    private static double refusalCount(RealCluster cluster) {
        return cluster.nodes().stream()
                .mapToDouble(node -> metricValue(cluster, node, "gramme_peer_hellos_refused_total")
                        + metricValue(cluster, node, "gramme_gossip_packets_refused_total"))
                .sum();
    }
}
