package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A segment that another program deletes or shortens is noticed and repaired. */
@Tag("full")
class LostSegmentsSimTest {
    private static final int KEYS = 60;

    private SimHttpCluster cluster;

    private void startAndFill(int nodes, boolean packed) {
        cluster = SimHttpCluster.start(
                nodes,
                Map.of("replication.partitions", "8", "storage.segment", "1MiB", "storage.compression", "" + packed));
        for (int key = 0; key < KEYS; key++) {
            assertThat(cluster.data(0)
                            .send("PUT", "/v1/kv/b/k" + key + "?w=" + nodes, value(key))
                            .status())
                    .isEqualTo(204);
        }
        cluster.admin(0).send("POST", "/v1/admin/compact", "{}");
        cluster.run(Duration.ofSeconds(20));
    }

    private static String value(int key) {
        byte[] bytes = new byte[40_000];
        new Random(key).nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private SimFiles disk() {
        return cluster.nodes().disk(0);
    }

    private List<String> segments() {
        return disk().list("log").stream().map(name -> "log/" + name).toList();
    }

    private JsonNode status() {
        return cluster.admin(0).get("/v1/admin/cluster").json();
    }

    private void assertFirstNodeHasAllKeys(int nodes) {
        cluster.await("health", this::status, status -> status.path("healthy").asBoolean());
        IntStream.range(1, nodes).forEach(cluster.nodes()::kill);
        for (int key = 0; key < KEYS; key++) {
            assertThat(cluster.data(0).get("/v1/kv/b/k" + key + "?r=1").text().equals(value(key)))
                    .as("k%d is readable", key)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void oldSegmentsThatAreLostWhileTheNodeIsStoppedAreRepaired(boolean shortened, boolean packed) throws IOException {
        startAndFill(3, packed);
        cluster.nodes().stop(0);
        for (String segment : segments().subList(0, 3)) {
            if (shortened) {
                disk().truncate(segment, disk().size(segment) - 100_000);
            } else {
                disk().delete(segment);
            }
        }

        cluster.startNodes(0);

        assertFirstNodeHasAllKeys(3);
        cluster.nodes().stop(0);
        cluster.startNodes(0, 1, 2);
        assertThat(cluster.admin(0).get("/v1/admin/events").text()).doesNotContain("damaged");
    }

    @Test
    void aSegmentThatIsShortenedWhileTheNodeRunsIsRepaired() throws IOException {
        startAndFill(3, false);

        disk().truncate(segments().get(1), 1_000);
        cluster.run(Duration.ofSeconds(10));

        assertFirstNodeHasAllKeys(3);
    }

    @Test
    void aWriteDoesNotHideThatTheActiveSegmentWasShortened() throws IOException {
        startAndFill(3, false);
        cluster.data(0).send("PUT", "/v1/kv/b/early?w=3", value(0));

        disk().truncate(segments().get(segments().size() - 1), 100);
        cluster.data(0).send("PUT", "/v1/kv/b/late?w=3", value(1));
        cluster.run(Duration.ofSeconds(10));

        assertFirstNodeHasAllKeys(3);
        assertThat(cluster.data(0).get("/v1/kv/b/early?r=1").text()).isEqualTo(value(0));
    }

    @Test
    void anActiveSegmentThatIsReplacedByACopyLosesNoLaterWrite() throws IOException {
        startAndFill(1, false);
        String active = segments().get(segments().size() - 1);
        try (var copy = disk().create("log/copy");
                var original = disk().open(active)) {
            copy.append(original.load(0, (int) original.size()));
        }
        disk().rename("log/copy", active);
        assertThat(cluster.data(0).send("PUT", "/v1/kv/b/late", "x").status()).isEqualTo(204);

        cluster.nodes().stop(0);
        cluster.startNodes(0);

        assertThat(cluster.data(0).get("/v1/kv/b/late").text()).isEqualTo("x");
    }

    @Test
    void theIntactPartOfASegmentThatIsShortenedAndThenDeletedIsSaved() throws IOException {
        startAndFill(1, false);
        String segment = segments().get(0);
        disk().truncate(segment, disk().size(segment) - 100_000);
        cluster.run(Duration.ofSeconds(10));
        disk().delete(segment);

        cluster.nodes().stop(0);
        cluster.startNodes(0);

        assertThat(cluster.data(0).get("/v1/kv/b/k0").text()).isEqualTo(value(0));
    }

    @Test
    void aLogThatTheIndexDoesNotCoverYetIsMissedAfterACleanStop() throws IOException {
        cluster = SimHttpCluster.start(1);
        cluster.data(0).send("PUT", "/v1/kv/b/k", "x");
        cluster.nodes().stop(0);
        for (String segment : segments()) {
            disk().delete(segment);
        }

        cluster.startNodes(0);

        assertThat(cluster.admin(0).get("/v1/admin/events").text()).contains("damage");
    }

    @Test
    void aLoneNodeMayNotStopUntilItHasRoomToCopyADeletedSegment() throws IOException {
        startAndFill(1, false);
        disk().delete(segments().get(0));
        disk().setOtherUsageBytes(disk().space().freeBytes() - (3 << 20));
        cluster.run(Duration.ofSeconds(10));

        assertThat(cluster.admin(0).get("/v1/admin/ok-to-stop").text()).contains("a stop would lose its records");
        cluster.admin(0).send("POST", "/v1/admin/compact", "{}");
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.admin(0).get("/v1/admin/tasks").text()).contains("failed", "a stop would lose its records");

        disk().setOtherUsageBytes(0);
        cluster.await(
                "a yes", () -> cluster.admin(0).get("/v1/admin/ok-to-stop").status(), status -> status == 200);
        cluster.nodes().kill(0);
        cluster.startNodes(0);
        assertFirstNodeHasAllKeys(1);
    }

    @Test
    void aSoleOwnerKeepsItsIntactStrongKeysAndCanGiveUpTheLostKeys() throws IOException {
        startAndFill(1, false);
        cluster.withStrongKeys();
        assertThat(cluster.data(0).send("PUT", "/v1/strong/b/s", "v").status()).isBetween(200, 204);
        cluster.nodes().stop(0);
        disk().delete(segments().get(0));

        cluster.startNodes(0);
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.data(0).get("/v1/strong/b/s").text()).isEqualTo("v");

        cluster.nodes().stop(0);
        deleteIndex(disk());
        cluster.startNodes(0);
        assertThat(cluster.data(0).send("PUT", "/v1/kv/b/k0", "restored").status())
                .isEqualTo(204);
        assertThat(cluster.data(0).get("/v1/kv/b/k" + (KEYS - 1)).status()).isEqualTo(200);
        cluster.await("health", this::status, status -> status.path("healthy").asBoolean());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunningNodeSavesTheRecordsOfDeletedSegments(boolean packed) throws IOException {
        startAndFill(1, packed);

        for (String segment : segments()) {
            disk().delete(segment);
        }
        assertThat(cluster.data(0).send("PUT", "/v1/kv/b/late", "x").status()).isEqualTo(204);
        cluster.run(Duration.ofSeconds(20));

        assertThat(status().path("troubles").findValuesAsText("reason")).containsExactly("segment-deleted");
        cluster.nodes().kill(0);
        cluster.startNodes(0);
        assertFirstNodeHasAllKeys(1);
        assertThat(cluster.data(0).get("/v1/kv/b/late").text()).isEqualTo("x");
    }

    @Test
    void aSoleOwnerReportsItsLostKeysUntilTheFileIsBack() throws IOException {
        startAndFill(1, false);
        cluster.nodes().stop(0);
        String segment = segments().get(0);
        disk().rename(segment, "log/aside");

        cluster.startNodes(0);
        cluster.run(Duration.ofSeconds(10));

        assertThat(status().path("state").asText()).isEqualTo("degraded");
        assertThat(status().toString()).contains("it has no other owner");
        assertThat(cluster.data(0).get("/v1/kv/b/k0").status()).isEqualTo(503);
        cluster.nodes().stop(0);
        disk().rename("log/aside", segment);
        cluster.startNodes(0);
        assertFirstNodeHasAllKeys(1);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aRunningNodeSavesTheRecordsOfReplacedSegments(boolean restarted, boolean packed) throws IOException {
        startAndFill(1, packed);
        if (restarted) {
            cluster.nodes().stop(0);
            cluster.startNodes(0);
        }
        cluster.run(Duration.ofSeconds(20));
        assertThat(status().path("troubles")).isEmpty();
        String segment = segments().get(0);
        try (var other = disk().create("log/other")) {
            other.append(ByteBuffer.allocate((int) disk().size(segment)));
            other.force();
        }
        disk().rename("log/other", segment);
        disk().forceDirectory("log");
        cluster.run(Duration.ofSeconds(20));

        assertThat(status().path("troubles").findValuesAsText("reason")).containsExactly("segment-deleted");
        cluster.nodes().kill(0);
        cluster.startNodes(0);
        assertFirstNodeHasAllKeys(1);
    }

    /** Returns the name that the first segment had. Each node keeps the file as {@code log/aside}. */
    private String loseTheFirstSegmentOnAllNodes() throws IOException {
        startAndFill(3, false);
        List.of(1, 2).forEach(node -> cluster.admin(node).send("POST", "/v1/admin/compact", "{}"));
        cluster.run(Duration.ofSeconds(20));
        String segment = segments().get(0);
        for (int node = 0; node < 3; node++) {
            cluster.nodes().stop(node);
            cluster.nodes().disk(node).rename(segment, "log/aside");
        }
        cluster.startNodes(0, 1, 2);
        cluster.run(Duration.ofSeconds(40));
        assertThat(status().path("troubles").findValuesAsText("reason"))
                .contains("failing-key")
                .doesNotContain("untrusted");
        assertThat(status().path("state").asText()).isEqualTo("degraded");
        assertThat(cluster.data(0).get("/v1/kv/b/k0").status()).isEqualTo(503);
        assertThat(cluster.data(0).get("/v1/kv/b/k" + (KEYS - 1)).status()).isEqualTo(200);
        return segment;
    }

    @Test
    void recordsThatAllOwnersHaveLostAreReportedUntilOneHasItsFileBack() throws IOException {
        String segment = loseTheFirstSegmentOnAllNodes();

        cluster.nodes().stop(2);
        cluster.nodes().disk(2).rename("log/aside", segment);
        cluster.startNodes(2);
        cluster.run(Duration.ofSeconds(40));

        assertFirstNodeHasAllKeys(3);
    }

    @Test
    void recordsThatAllOwnersHaveLostCanBeGivenUp() throws IOException {
        loseTheFirstSegmentOnAllNodes();

        for (int node = 0; node < 3; node++) {
            cluster.nodes().stop(node);
            deleteIndex(cluster.nodes().disk(node));
        }
        cluster.startNodes(0, 1, 2);

        cluster.await("health", this::status, status -> status.path("healthy").asBoolean());
        assertThat(cluster.data(0).send("PUT", "/v1/kv/b/k0", "restored").status())
                .isEqualTo(204);
        assertThat(cluster.data(0).get("/v1/kv/b/k" + (KEYS - 1)).status()).isEqualTo(200);
    }

    /** A shard remembers 10,000 unrepairable records. */
    @Test
    @Tag("slow")
    void ownersThatHaveLostMoreRecordsThanTheyRememberBecomeTrustedAgain() throws IOException {
        cluster = SimHttpCluster.start(
                3,
                Map.of(
                        "replication.partitions",
                        "8",
                        "node.shards",
                        "1",
                        "storage.segment",
                        "1MiB",
                        "storage.compression",
                        "false"));
        for (int key = 0; key < 10_500; key++) {
            cluster.data(0).send("PUT", "/v1/kv/b/small" + key + "?w=3", "x");
        }
        for (int key = 0; key < KEYS; key++) {
            cluster.data(0).send("PUT", "/v1/kv/b/k" + key + "?w=3", value(key));
        }
        List.of(0, 1, 2).forEach(node -> cluster.admin(node).send("POST", "/v1/admin/compact", "{}"));
        cluster.run(Duration.ofSeconds(20));
        for (int node = 0; node < 3; node++) {
            cluster.nodes().stop(node);
            SimFiles disk = cluster.nodes().disk(node);
            for (String segment : disk.list("log").subList(0, 3)) {
                disk.delete("log/" + segment);
            }
        }

        cluster.startNodes(0, 1, 2);
        cluster.run(Duration.ofMinutes(2));

        assertThat(status().path("troubles").findValuesAsText("reason"))
                .contains("failing-key")
                .doesNotContain("untrusted");
    }

    private static void deleteIndex(SimFiles disk) throws IOException {
        for (String group : disk.list("index")) {
            for (String file : disk.list("index/" + group)) {
                disk.delete("index/" + group + "/" + file);
            }
        }
    }
}
