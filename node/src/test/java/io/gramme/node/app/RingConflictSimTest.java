package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes that cannot reach each other both recover the cluster. */
@Tag("full")
class RingConflictSimTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(5, Map.of("replication.partitions", "8"));
    private final SimNodes nodes = cluster.nodes();

    private int recover(int node, Integer... lost) {
        String names = List.of(lost).stream().map(i -> "\"n" + (i + 1) + "\"").collect(Collectors.joining(","));
        return cluster.admin(node)
                .send("POST", "/v1/admin/recover", "{\"lost\":[" + names + "]}")
                .status();
    }

    private List<String> troubles(int node) {
        return cluster.admin(node)
                .get("/v1/admin/cluster")
                .json()
                .path("troubles")
                .findValuesAsText("reason");
    }

    private Ring ring(int node) {
        return Objects.requireNonNull(nodes.node(node).views(0).current().ring());
    }

    private List<Integer> votersFirst() {
        return IntStream.range(0, 5)
                .boxed()
                .sorted(Comparator.comparing(node -> !ring(node)
                        .voters()
                        .nodes()
                        .contains(nodes.node(node).views(0).current().selfIndex())))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecoveryWithoutLostNodesEndsTheConflictWithTheRingOfItsNode(boolean keepsFifth) {
        List<Integer> order = votersFirst();
        int first = order.get(2);
        int second = order.get(3);
        int fifth = order.get(4);
        assertThat(recover(first)).as("without a conflict").isEqualTo(400);
        List.of(order.get(0), order.get(1), fifth).forEach(nodes::kill);
        nodes.isolate(first);
        cluster.run(Duration.ofMinutes(3));
        assertThat(recover(first, order.get(0), order.get(1))).isEqualTo(200);
        assertThat(recover(second, order.get(0), order.get(1), fifth)).isEqualTo(200);
        nodes.heal();
        cluster.run(Duration.ofMinutes(1));
        assertThat(troubles(first)).contains("ring-conflict");
        assertThat(troubles(second)).contains("ring-conflict");

        assertThat(recover(keepsFifth ? first : second)).isEqualTo(200);
        cluster.run(Duration.ofSeconds(10));
        cluster.startWithoutWaiting(fifth);
        cluster.run(Duration.ofMinutes(1));

        for (int node : List.of(first, second)) {
            assertThat(troubles(node)).doesNotContain("ring-conflict");
            assertThat(ring(node).epoch().term()).isEqualTo(3);
            assertThat(cluster.admin(node)
                            .get("/v1/admin/members")
                            .json()
                            .path("members")
                            .findValuesAsText("state"))
                    .filteredOn("alive"::equals)
                    .hasSize(keepsFifth ? 3 : 2);
        }
    }
}
