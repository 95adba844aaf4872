package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Index;
import io.gramme.client.Match;
import io.gramme.client.Row;
import io.gramme.client.Sibling;
import io.gramme.client.WriteOptions;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens the data directory that a killed node of each release left behind, and packs it. With {@code -Dgolden.0.3.0=DIRECTORY}, which
 * names the distribution of that release, the test first records the data directory.
 */
class ReleasedDataIT {
    private static final Path RELEASED = Path.of("../build/released");
    private static final int KEYS = 50;
    private static final int ORDERS = 2_000;
    private static final String SETTINGS = "{\"siblings\":\"lww\",\"latency\":\"37ms\"}";
    private static final List<String> RELEASES_WITHOUT_LATENCY = List.of("0.1.0", "0.2.0");
    private static final List<String> RELEASES_WITH_ONLY_PLAIN_KEYS = List.of("0.1.0", "0.2.0", "0.3.0", "0.4.0");

    static Stream<String> releases() throws IOException {
        return Files.readAllLines(RELEASED.resolve("releases.txt")).stream().map(line -> line.split(" ")[0]);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void opensTheDataDirectoryOfARelease(String version) throws IOException {
        Path zip = RELEASED.resolve("data-" + version + ".zip");
        String home = System.getProperty("golden." + version);
        if (home != null) {
            recordDataDirectory(version, Path.of(home), zip);
        }
        try (RealCluster cluster = createCluster()) {
            RealNode node = cluster.node(1);
            unpack(zip, node.dataDirectory());
            assertThat(NodeUsage.hasPackedSegment(node)).isEqualTo(hasLevel6(version));
            node.start();
            cluster.awaitReady();
            verifyPlainKeys(cluster);
            packLog(cluster);
            verifyPlainKeys(cluster);
            String document = get(cluster, "/v1/buckets/last");
            assertThat(document).contains("\"lww\"");
            if (!RELEASES_WITHOUT_LATENCY.contains(version)) {
                assertThat(document).contains("\"37ms\"");
            }
            if (!RELEASES_WITH_ONLY_PLAIN_KEYS.contains(version)) {
                new EveryKindOfKey(cluster).verify();
            }
            if (hasLevel6(version)) {
                verifyOrders(cluster.client());
            }
            if (hasLevel7(version)) {
                verifyPolicies(cluster);
            }
        }
    }

    private static void verifyPlainKeys(RealCluster cluster) {
        Bucket<String, String> bucket = bucket(cluster.client());
        for (int i = 0; i < KEYS; i++) {
            assertThat(bucket.get("k" + i).orElseThrow().value()).isEqualTo("second " + i);
        }
        assertThat(bucket.getAll("conflict").all()).extracting(Sibling::value).containsExactlyInAnyOrder("a", "b");
        assertThat(bucket.get("deleted")).isEmpty();
        assertThat(bucket.get("expires").orElseThrow().expires()).isNotNull();
    }

    private static void packLog(RealCluster cluster) {
        RealNode node = cluster.node(1);
        Operator operator = new Operator(cluster);
        operator.raiseFeatureLevel(node);
        // The store learns of the new level shortly after the response.
        Await.until("the log is not packed", Duration.ofMinutes(1), () -> {
            String result = operator.compact(node);
            return NodeUsage.hasPackedSegment(node) ? "" : result;
        });
    }

    private static boolean hasLevel6(String version) {
        return !RELEASES_WITH_ONLY_PLAIN_KEYS.contains(version) && !version.equals("0.5.0");
    }

    private static boolean hasLevel7(String version) {
        return hasLevel6(version) && !version.equals("0.6.0");
    }

    private static void writePolicies(RealCluster cluster) {
        for (String name : List.of("full", "closed", "dropped")) {
            cluster.client().bucket(name, Codec.utf8(), Codec.utf8()).put("k", name, Context.none());
        }
        configure(cluster, "PATCH", "full", "{\"quota\":1,\"share\":2,\"protected\":true}");
        configure(cluster, "PATCH", "closed", "{\"state\":\"closed\"}");
        configure(cluster, "PATCH", "dropped", "{\"state\":\"closed\"}");
        configure(cluster, "PATCH", "dropped", "{\"state\":\"dropped\"}");
    }

    private static void verifyPolicies(RealCluster cluster) {
        assertThat(get(cluster, "/v1/buckets/full")).contains("\"share\":2", "\"protected\":true");
        Bucket<String, String> full = cluster.client().bucket("full", Codec.utf8(), Codec.utf8());
        assertThatThrownBy(() -> full.put("other", "v", Context.none())).hasMessageContaining("quota");
        assertThat(get(cluster, "/v1/kv/dropped/k")).contains("bucket-dropped");
        assertThat(get(cluster, "/v1/kv/closed/k")).contains("bucket-closed");
        configure(cluster, "PATCH", "closed", "{\"state\":\"open\"}");
        assertThat(get(cluster, "/v1/kv/closed/k")).isEqualTo("closed");
    }

    private static void configure(RealCluster cluster, String method, String bucket, String json) {
        Map<String, String> headers = Map.of("Content-Type", "application/json");
        RawRequest request =
                new RawRequest(method, "/v1/buckets/" + bucket, headers, json.getBytes(StandardCharsets.UTF_8));
        assertThat(cluster.exchange(cluster.node(1), request).status()).isBetween(200, 204);
    }

    private static String get(RealCluster cluster, String path) {
        RawAnswer answer = cluster.exchange(cluster.node(1), RawRequest.of("GET", path, Map.of()));
        return new String(answer.body(), StandardCharsets.UTF_8);
    }

    /** Writes enough for a dictionary, and leaves the last order in the unpacked tail of the log. */
    private static void writeOrders(RealCluster cluster) {
        Bucket<String, String> orders = cluster.client().bucket("orders", Codec.utf8(), Codec.utf8());
        orders.index("by-item").createIgnoringCase("/lines/item");
        orders.index("by-item").awaitReady(Duration.ofMinutes(1));
        for (int i = 0; i < ORDERS; i++) {
            if (i == ORDERS - 1) {
                packLog(cluster);
            }
            orders.put("o" + i, order(i), Context.none());
        }
    }

    private static void verifyOrders(GrammeClient client) {
        Index<String, String> byItem =
                client.bucket("orders", Codec.utf8(), Codec.utf8()).index("by-item");
        byItem.awaitReady(Duration.ofMinutes(1));
        assertThat(byItem.stream(Match.equalTo("PEAR")).map(Row::value))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, ORDERS)
                        .mapToObj(ReleasedDataIT::order)
                        .toList());
    }

    private static String order(int number) {
        return "{\"lines\":[{\"item\":\"Pear\"}],\"note\":\"" + ("order " + number + ";").repeat(100) + "\"}";
    }

    private static RealCluster createCluster() {
        return RealCluster.builder()
                .nodes(1)
                .set("replication.partitions", "16")
                .set("storage.segment", "4MiB")
                .create();
    }

    private static Bucket<String, String> bucket(GrammeClient client) {
        return client.bucket("golden", Codec.utf8(), Codec.utf8());
    }

    private static void recordDataDirectory(String version, Path home, Path zip) throws IOException {
        try (RealCluster cluster = createCluster()) {
            RealNode node = cluster.node(1).release(home).start();
            cluster.awaitReady();
            Bucket<String, String> bucket = bucket(cluster.client());
            for (String round : List.of("first ", "second ")) {
                for (int i = 0; i < KEYS; i++) {
                    Context context = bucket.getAll("k" + i).context();
                    bucket.put("k" + i, round + i, context);
                }
            }
            bucket.put("conflict", "a", Context.none());
            bucket.put("conflict", "b", Context.none());
            bucket.delete(
                    "deleted", bucket.put("deleted", "gone", Context.none()).context());
            bucket.put(
                    "expires", "late", Context.none(), WriteOptions.defaults().withTtl(Duration.ofDays(7_000)));
            configure(cluster, "PUT", "last", SETTINGS);
            if (!RELEASES_WITH_ONLY_PLAIN_KEYS.contains(version)) {
                new EveryKindOfKey(cluster).write();
            }
            if (hasLevel6(version)) {
                writeOrders(cluster);
            }
            if (hasLevel7(version)) {
                writePolicies(cluster);
            }
            node.kill();
            pack(node.dataDirectory(), zip);
        }
    }

    private static void pack(Path directory, Path zip) throws IOException {
        try (OutputStream file = Files.newOutputStream(zip);
                ZipOutputStream out = new ZipOutputStream(file);
                Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.filter(Files::isRegularFile).sorted().toList()) {
                out.putNextEntry(new ZipEntry(directory.relativize(path).toString()));
                Files.copy(path, out);
                out.closeEntry();
            }
        }
    }

    private static void unpack(Path zip, Path directory) throws IOException {
        try (InputStream file = Files.newInputStream(zip);
                ZipInputStream in = new ZipInputStream(file)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path path = directory.resolve(entry.getName());
                Files.createDirectories(path.getParent());
                Files.copy(in, path);
            }
        }
    }
}
