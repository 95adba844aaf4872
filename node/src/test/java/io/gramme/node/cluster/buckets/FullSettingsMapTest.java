package io.gramme.node.cluster.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.base.runtime.DurableCell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A node that has settings for the largest number of buckets. */
class FullSettingsMapTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(1);

    private Response setState(String bucket, String state) {
        return cluster.data(0).send("PATCH", "/v1/buckets/" + bucket, "{\"state\":\"" + state + "\"}");
    }

    private List<String> troubles() {
        return cluster.admin(0).get("/health/cluster").json().findValuesAsText("reason");
    }

    @Test
    void reportsItAndKeepsTheEntriesOfDroppedBuckets() throws IOException {
        SortedMap<BucketName, BucketEntry> entries = new TreeMap<>();
        for (int number = 1; number < BucketCodec.MAX_BUCKETS; number++) {
            entries.put(
                    new BucketName(("b" + number).getBytes(StandardCharsets.UTF_8)),
                    new BucketEntry(1, BucketSettings.NONE, 1, BucketSettings.Siblings.LWW));
        }
        cluster.nodes().stop(0);
        new DurableCell(cluster.nodes().disk(0), "meta", "buckets").write(BucketCodec.encode(entries));
        cluster.startNodes(0);
        assertThat(troubles()).isEmpty();

        assertThat(setState("last", "closed").status()).isEqualTo(201);
        assertThat(setState("last", "dropped").status()).isEqualTo(200);

        assertThat(cluster.data(0).send("DELETE", "/v1/buckets/last", "").status())
                .isEqualTo(410);
        assertThat(cluster.data(0).get("/v1/kv/last/k").status()).isEqualTo(410);
        assertThat(setState("further", "closed").text()).contains("which is the limit");
        assertThat(troubles()).containsExactly("settings-full");
    }
}
