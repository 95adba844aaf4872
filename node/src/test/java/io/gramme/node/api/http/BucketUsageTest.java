package io.gramme.node.api.http;

import static io.gramme.node.api.http.TenantFixture.assertAccepted;
import static io.gramme.node.api.http.TenantFixture.assertOverQuota;
import static io.gramme.node.api.http.TenantFixture.forEachKind;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimNodes;
import io.gramme.node.store.storage.BucketCounts;
import io.gramme.node.store.storage.BucketSize;
import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The counts of the buckets' records, on whole nodes. */
@Tag("full")
class BucketUsageTest {
    private static void change(TenantFixture tenants, int from) {
        forEachKind(kind -> {
            tenants.writeKeys(0, kind, from, from + 8);
            assertAccepted(tenants.overwrite(0, kind, from, 3));
            tenants.delete(0, kind, from + 1);
        });
        tenants.cluster.run(Duration.ofSeconds(1));
    }

    private static void assertRecovers(TenantFixture tenants, int keys) {
        tenants.cluster.startNodes(0);
        tenants.assertCountsAreExact(0);
        forEachKind(kind ->
                assertThat(tenants.usage(0, kind.bucket()).path("keys").asInt()).isEqualTo(keys));
    }

    @Test
    void equalAScanAfterEveryKindOfRecovery() throws IOException {
        TenantFixture tenants = new TenantFixture("eu:1", Map.of("repair.purgeAfter", "1m"));
        SimNodes nodes = tenants.cluster.nodes();
        change(tenants, 0);
        nodes.kill(0);
        assertRecovers(tenants, 7);

        change(tenants, 10);
        nodes.stop(0);
        assertRecovers(tenants, 14);

        change(tenants, 20);
        tenants.cluster.admin(0).send("POST", "/v1/admin/compact", "");
        tenants.cluster.run(Duration.ofMinutes(3));
        assertThat(tenants.usage(0, "plain").path("tombstones").asInt())
                .as("after the purge")
                .isZero();
        tenants.assertCountsAreExact(0);
        nodes.kill(0);
        assertRecovers(tenants, 21);

        change(tenants, 30);
        nodes.stop(0);
        for (int group = 0; group < IndexGroups.COUNT; group++) {
            for (String file : nodes.disk(0).list(IndexGroups.directory(group))) {
                // Half of the groups keep saved counts without their index.
                if (group % 2 == 0 || !file.startsWith("trees")) {
                    nodes.disk(0).delete(IndexGroups.directory(group) + "/" + file);
                }
            }
        }
        assertRecovers(tenants, 28);
    }

    @Test
    void bucketsBeyondTheLimitCountTogetherUntilARecountPrefersThoseWithSettings() {
        TenantFixture tenants = new TenantFixture("eu:1", Map.of());
        Partitions partitions = tenants.regions.ring(0).shape().partitions();
        List<String> puts = IntStream.range(0, BucketCounts.MAX_NAMES + 2)
                .mapToObj(number -> "b" + number)
                .map(bucket -> "{'op':'put','bucket':'" + bucket + "','key':'" + keyInFirstPartition(bucket, partitions)
                        + "','value':1}")
                .toList();
        for (int from = 0; from < puts.size(); from += 1_000) {
            tenants.client(0).batch("", puts.subList(from, Math.min(puts.size(), from + 1_000)));
        }
        String last = "b" + (BucketCounts.MAX_NAMES + 1);
        tenants.set(0, last, "{'quota':1}");

        assertThat(tenants.inspector(0).countedSizes().get("").keys()).isEqualTo(2);
        assertThat(tenants.usage(0, last).path("keys").asInt()).isZero();
        assertThat(tenants.cluster.admin(0).get("/health/cluster").json().findValuesAsText("reason"))
                .containsExactly("too-many-buckets");

        tenants.cluster.nodes().stop(0);
        tenants.cluster.startNodes(0);

        assertThat(tenants.usage(0, last).path("keys").asInt()).isOne();
        assertOverQuota(tenants.client(0).send("PUT /v1/kv/" + last + "/more v"));
        assertThat(tenants.inspector(0).countedSizes().values().stream()
                        .mapToLong(BucketSize::keys)
                        .sum())
                .isEqualTo(puts.size());
    }

    /** The limit applies to each index group. */
    private static int keyInFirstPartition(String bucket, Partitions partitions) {
        return IntStream.iterate(0, key -> key + 1)
                .filter(key -> partitions.of(Key.of(bucket, Integer.toString(key))) == 0)
                .findFirst()
                .orElseThrow();
    }
}
