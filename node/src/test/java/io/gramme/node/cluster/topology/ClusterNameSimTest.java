package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.ReleasedCodec;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes that are configured with different cluster names. */
class ClusterNameSimTest {
    private static final List<Integer> PORTS = List.of(7072, 7172, 7272);

    private static Spec nodeSpec(String name, int port, String clusterName) {
        return new Spec(name, port, PORTS).with("cluster.name", clusterName);
    }

    private static List<Process> startThreeNodes(SimCluster cluster) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int port : PORTS) {
            nodes.add(cluster.start(nodeSpec("n" + (nodes.size() + 1), port, "shop")));
        }
        cluster.runUntil("all know the ring", () -> nodes.stream().allMatch(node -> node.ring() != null));
        return nodes;
    }

    @Test
    void aNodeWithAnotherClusterNameIsRejectedAndAlarmsNameBoth() throws Exception {
        SimCluster cluster = new SimCluster(81);
        List<Process> nodes = startThreeNodes(cluster);
        Process misnamed = cluster.start(nodeSpec("n4", 7372, "test"));
        cluster.run(Duration.ofSeconds(20));
        assertThat(misnamed.ring()).isNull();
        assertThat(misnamed.alarms()).anyMatch(text -> text.contains("shop") && text.contains("test"));
        assertThat(nodes.get(0).node.membership().members()).hasSize(3);
        assertThat(nodes)
                .anySatisfy(node ->
                        assertThat(node.alarms()).anyMatch(text -> text.contains("shop") && text.contains("test")));

        misnamed.kill();
        Process corrected = cluster.start(misnamed.spec.with("cluster.name", "shop"));
        cluster.runUntil("it joins", () -> corrected.ring() != null);
    }

    @Test
    void seedsWithDifferentClusterNamesFormNoCluster() throws Exception {
        SimCluster cluster = new SimCluster(82);
        Process first = cluster.start(nodeSpec("n1", PORTS.get(0), "shop"));
        Process second = cluster.start(nodeSpec("n2", PORTS.get(1), "shop"));
        Process third = cluster.start(nodeSpec("n3", PORTS.get(2), "test"));
        cluster.run(Duration.ofSeconds(20));
        assertThat(List.of(first, second, third)).allSatisfy(node -> {
            assertThat(node.ring()).isNull();
            assertThat(node.alarms()).anyMatch(text -> text.contains("shop") && text.contains("test"));
        });
    }

    @Test
    void joinsAClusterOfTheFirstReleaseWithoutCheckingNames() throws Exception {
        SimCluster cluster = new SimCluster(84);
        List<Process> nodes = new ArrayList<>();
        for (int port : PORTS) {
            Spec spec = nodeSpec("n" + (nodes.size() + 1), port, "shop");
            spec.codec = ReleasedCodec::new;
            nodes.add(cluster.start(spec));
        }
        cluster.runUntil("all know the ring", () -> nodes.stream().allMatch(node -> node.ring() != null));
        Process fourth = cluster.start(nodeSpec("n4", 7372, "test"));
        cluster.runUntil("it joins", () -> fourth.ring() != null);
    }

    @Test
    void membersKeepServingWithDifferentClusterNames() throws Exception {
        SimCluster cluster = new SimCluster(83);
        List<Process> nodes = startThreeNodes(cluster);
        for (int i = 0; i < 3; i++) {
            Process original = nodes.get(i);
            original.kill();
            Process restarted = cluster.start(original.spec.with("cluster.name", "name" + i));
            cluster.runUntil(
                    "it serves",
                    () -> restarted.node.isReady()
                            && restarted.node.views(0).current().mayCoordinate());
            cluster.run(Duration.ofSeconds(5));
        }
        assertThat(cluster.alive())
                .allSatisfy(node -> assertThat(node.node.membership().members()).hasSize(3));
        Process fourth = cluster.start(nodeSpec("n4", 7372, "name1"));
        cluster.runUntil("the member with the same cluster name admits it", () -> fourth.ring() != null);
    }
}
