package io.gramme.examples.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.InvalidRequestException;
import io.gramme.client.ReadOptions;
import io.gramme.client.RegionQuorum;
import io.gramme.client.RegionsReached;
import io.gramme.client.Siblings;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the SDK guide's snippets on regions against two real regions of one node each. */
@Timeout(240)
class RegionsTourIT {
    @AutoClose
    private final RealCluster cluster =
            RealCluster.builder().nodes(2).set("replication.n", "1").create();

    private final RealNode eu = cluster.node(1).set("node.region", "eu");
    private final RealNode us = cluster.node(2).set("node.region", "us");
    private final BlockingQueue<String> alerts = new LinkedBlockingQueue<>();

    @Test
    void theClientFailsOverAndReturnsOnceItsRegionHasTheWrites() throws InterruptedException {
        cluster.startAll();
        cluster.awaitReady();
        refusesMixedEndpoints();
        try (GrammeClient gramme =
                RegionsTour.connect(eu.data().toString(), us.data().toString(), alerts::add)) {
            Bucket<String, String> orders = gramme.bucket("orders", Codec.utf8(), Codec.utf8());
            assertThat(RegionsTour.order(gramme, "1", "book")).isEqualTo(new RegionsReached(2, 2, "eu"));
            Batch batch = gramme.batch();
            CompletableFuture<Siblings<String>> read =
                    batch.get(orders, "1", ReadOptions.defaults().withRegions(RegionQuorum.EACH));
            batch.send().join();
            assertThat(read.join().regions()).isEqualTo(new RegionsReached(2, 2, "eu"));

            eu.kill();
            orders.async().get("1");
            assertThat(alerts.take()).isEqualTo("Gramme now uses us");
            assertThat(orders.get("1").orElseThrow().value()).isEqualTo("book");
            assertThat(orders.put("2", "lamp", Context.none()).regions()).isEqualTo(new RegionsReached(1, 2, "us"));

            eu.start();
            assertThat(alerts.take()).isEqualTo("Gramme now uses eu");
            assertThat(orders.get("2").orElseThrow().regions()).isEqualTo(new RegionsReached(1, 2, "eu"));
        }
    }

    private void refusesMixedEndpoints() {
        try (GrammeClient mixed = GrammeClient.builder()
                .endpoint(eu.data() + "," + us.data())
                .requestTimeout(Duration.ofMinutes(1))
                .build()) {
            // A client detects this only after it has its first ring, which a background request may already have
            // fetched.
            assertThatThrownBy(() -> {
                        mixed.ring();
                        mixed.ring();
                    })
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("several regions");
        }
    }
}
