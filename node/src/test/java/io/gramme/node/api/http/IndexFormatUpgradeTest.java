package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A node writes sorted runs that release 0.5.0 can read until the cluster's feature level rises. */
class IndexFormatUpgradeTest {
    private final SimHttpCluster cluster =
            SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(FeatureLevel.COMPRESSION - 1), 1, Map.of());

    @Test
    void writesTheSmallerFormatOnlyAfterTheUpgradeAndReadsBoth() throws IOException {
        cluster.nodes().stop(0);
        cluster.nodes().setMaxLevel(0, FeatureLevel.SUPPORTED);
        cluster.startNodes(0);
        putAndFlush("old");
        assertThat(runVersions()).containsExactly(2);

        new SimHttpClient(cluster.admin(0)).expect(200, "POST /v1/admin/upgrade");
        putAndFlush("new");
        assertThat(runVersions()).containsExactly(2, 3);

        cluster.nodes().stop(0);
        cluster.startNodes(0);
        assertThat(cluster.data(0).get("/v1/kv/b/old").text()).isEqualTo("old");
        assertThat(cluster.data(0).get("/v1/kv/b/new").text()).isEqualTo("new");
    }

    private void putAndFlush(String name) {
        cluster.data(0).send("PUT", "/v1/kv/b/" + name, name);
        new SimHttpClient(cluster.admin(0)).expect(202, "POST /v1/admin/compact");
        cluster.run(Duration.ofSeconds(5));
    }

    private Set<Integer> runVersions() throws IOException {
        SimFiles disk = cluster.nodes().disk(0);
        Set<Integer> versions = new TreeSet<>();
        for (String group : disk.list("index")) {
            for (String name : disk.list("index/" + group)) {
                if (name.endsWith(".side")) {
                    try (Files.ReadFile file = disk.open("index/" + group + "/" + name)) {
                        ByteBuffer magic = ByteBuffer.allocate(Long.BYTES);
                        file.read(0, magic);
                        versions.add((int) magic.get(Long.BYTES - 1));
                    }
                }
            }
        }
        return versions;
    }
}
