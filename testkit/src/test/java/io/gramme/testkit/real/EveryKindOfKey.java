package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Index;
import io.gramme.client.Item;
import io.gramme.client.Items;
import io.gramme.client.Lease;
import io.gramme.client.Match;
import io.gramme.client.Patch;
import io.gramme.client.Range;
import io.gramme.client.Row;
import io.gramme.client.StrongBucket;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/**
 * The data that a release's data directory holds from 0.5.0 on, beside plain keys: an {@code lww} key, items, documents,
 * strong keys, a lock, a secondary index and the state of backups.
 */
final class EveryKindOfKey {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final RealCluster cluster;
    private final GrammeClient client;

    EveryKindOfKey(RealCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.client();
    }

    void write() {
        bucket("last").put("reading", "old", Context.none());
        bucket("last").put("reading", "new", Context.none());

        room().put("1", "first", Context.none());
        room().delete("2", room().put("2", "gone", Context.none()).context());
        room().put("3", "third", Context.none());

        cluster.enableDocuments("documents");
        byCity().create("/city");
        byCity().awaitReady(PATIENCE);
        patch(
                "moved",
                Patch.set("/city", "Ghent").set("/gone", 1).inc("/views", 2).add("/tags", "old"));
        patch(
                "moved",
                Patch.set("/city", "Liège").unset("/gone").inc("/views", 3).add("/tags", "new"));
        patch("moved", Patch.remove("/tags", "old"));
        patch("stayed", Patch.set("/city", "Ghent"));
        patch("deleted", Patch.set("/city", "Ghent"));
        client.documents("documents", Map.class).delete("deleted");
        client.counters("documents").items("views", Codec.utf8()).add("monday", 7);

        cluster.enableStrongKeys();
        stock().add("apples", 12);
        stock().create("deleted", 1L);
        stock().delete("deleted");
        try (Lease lease = acquireLock()) {
            stock().create("fencing-token", lease.token());
        }

        byte[] location = "{\"location\":\"/mnt/backup\"}".getBytes(StandardCharsets.UTF_8);
        RawRequest start =
                new RawRequest("PUT", "/v1/admin/backup", Map.of("Content-Type", "application/json"), location);
        assertThat(client.exchange(cluster.node(1).admin(), start, PATIENCE)
                        .join()
                        .status())
                .isEqualTo(200);
    }

    /** Reads everything, and then changes the keys whose next state depends on stored metadata. */
    void verify() {
        assertThat(bucket("last").get("reading").orElseThrow().value()).isEqualTo("new");
        assertThat(room().stream(Range.all()).map(Item::value)).containsExactly("first", "third");

        assertThat(bucket("documents").get("moved").orElseThrow().value())
                .isEqualTo("{\"city\":\"Liège\",\"tags\":[\"new\"],\"views\":5}");
        assertThat(bucket("documents").get("deleted")).isEmpty();
        byCity().awaitReady(PATIENCE);
        assertThat(byCity().stream(Match.all()).map(Row::key)).containsExactly("stayed", "moved");
        assertThat(client.counters("documents").items("views", Codec.utf8()).add("monday", 1))
                .isEqualTo(8);

        assertThat(stock().get("deleted")).isEmpty();
        assertThat(stock().add("apples", 1)).isEqualTo(13);
        try (Lease lease = acquireLock()) {
            assertThat(lease.token())
                    .isGreaterThan(stock().get("fencing-token").orElseThrow().value());
        }

        assertThat(cluster.adminJson(cluster.node(1), "/v1/admin/backup")
                        .path("location")
                        .asText())
                .isEqualTo("/mnt/backup");
    }

    private Bucket<String, String> bucket(String name) {
        return client.bucket(name, Codec.utf8(), Codec.utf8());
    }

    private Items<String, String> room() {
        return bucket("golden").items("room", Codec.utf8());
    }

    private Index<String, String> byCity() {
        return bucket("documents").index("by-city");
    }

    private void patch(String key, Patch patch) {
        client.documents("documents", Map.class).patch(key, patch);
    }

    private StrongBucket<String, Long> stock() {
        return client.strongBucket("golden", Codec.utf8(), Codec.decimal());
    }

    private Lease acquireLock() {
        return client.locks("golden").acquire("job", PATIENCE, PATIENCE);
    }
}
