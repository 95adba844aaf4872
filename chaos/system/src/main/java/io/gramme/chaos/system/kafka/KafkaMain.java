package io.gramme.chaos.system.kafka;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.chaos.system.SystemCheck;
import io.gramme.testkit.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The entry point of {@code ./chaos/run kafka}. It runs the connector of the guide in the named scenes, or in all, each
 * with its own cluster and broker. {@code chaos/kafka/launch} provides the plugin and Kafka's jars.
 */
public final class KafkaMain {
    private static final Path GUIDE = Path.of("docs/how-to/connect-to-kafka.md");
    private static final List<Scene> SCENES =
            List.of(new Scene("faults", 3, FaultsScene::check), new Scene("exactly-once", 1, ExactlyOnceScene::check));

    private KafkaMain() {}

    private record Scene(String name, int nodes, Steps steps) {}

    private interface Steps {
        void run(RealCluster cluster, Broker broker, ObjectNode settings) throws Exception;
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit(
                "usage: ./chaos/run kafka [faults] [exactly-once]", () -> select(List.of(arguments)), scenes -> {
                    for (Scene scene : scenes) {
                        run(scene);
                    }
                    return true;
                });
    }

    private static List<Scene> select(List<String> names) {
        return names.isEmpty() ? SCENES : names.stream().map(KafkaMain::scene).toList();
    }

    private static Scene scene(String name) {
        return SCENES.stream()
                .filter(scene -> scene.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no scene named " + name));
    }

    private static void run(Scene scene) throws Exception {
        SystemCheck.log("scene " + scene.name());
        try (RealCluster cluster = RealCluster.start(scene.nodes())) {
            try (Broker broker = new Broker(cluster)) {
                broker.start();
                scene.steps().run(cluster, broker, readGuideSettings(cluster));
            } catch (Exception | AssertionError failure) {
                cluster.keep();
                throw failure;
            }
        }
    }

    /** Returns the guide's first JSON block, with the two changes that the guide requires. */
    private static ObjectNode readGuideSettings(RealCluster cluster) throws IOException {
        String block = Files.readString(GUIDE).split("```json", 3)[1].split("```", 2)[0];
        String endpoints =
                cluster.nodes().stream().map(node -> node.data().getAuthority()).collect(Collectors.joining(","));
        return ((ObjectNode) JsonMapper.builder().build().readTree(block))
                .put("gramme.endpoints", endpoints)
                .put("topic.creation.default.replication.factor", "1");
    }
}
