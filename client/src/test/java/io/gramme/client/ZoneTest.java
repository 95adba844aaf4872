package io.gramme.client;

import static io.gramme.client.ScriptedCluster.ok;
import static io.gramme.client.StrongResponses.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The owner on the port 7073 is in the client's zone, and so is a node that owns nothing. */
class ZoneTest {
    private final ScriptedCluster cluster = new ScriptedCluster(builder -> builder.zone("b"));

    /** Returns the port that serves a get. */
    private int get(ScriptedResult... script) {
        cluster.responses.addAll(List.of(script));
        result(cluster, cluster.bucket.async().get("k"));
        var sent = cluster.wire.dataRequests();
        return sent.get(sent.size() - 1).node().getPort();
    }

    @Test
    void prefersTheOwnerInItsZoneWhileThatWorks() {
        get(ok("before the ring is known"));
        get(ok("before the members are confirmed"));
        get(ok("v"));
        for (int i = 0; i < 20; i++) {
            assertThat(get(ok("v"))).isEqualTo(7073);
        }
        assertThat(get(ScriptedResult.refused(), ok("v"))).isEqualTo(7072);
    }

    @Test
    void anOverloadedOwnerLosesItsPreference() {
        get(ok("before the ring is known"));
        get(ok("before the members are confirmed"));
        get(ok("v"));
        assertThat(get(ScriptedCluster.problem(503, "overloaded"), ok("v"))).isEqualTo(7072);
        assertThat(IntStream.range(0, 20).map(i -> get(ok("v")))).contains(7072);
    }

    @Test
    void namesAConfiguredClusterInItsFirstRequest() {
        ScriptedCluster pinned = new ScriptedCluster(builder -> builder.clusterId("Ours"));
        pinned.responses.add(ok("v"));
        result(pinned, pinned.bucket.async().get("k"));
        assertThat(pinned.request(0).headers()).containsEntry("Gramme-Cluster", "ours");
    }
}
