package io.gramme.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ConfigMapVolumeSourceBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HostAliasBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the chart's pod with {@code podman play kube}, to check that a node serves with its command, user, volumes and
 * read-only root. {@code docker/try-pod} builds the image and runs this test.
 */
@EnabledIfSystemProperty(named = "gramme.image", matches = ".+:.+")
class PodIT {
    private static final String NAME = "shop-gramme";
    private static final String POD = NAME + "-0";

    @TempDir
    Path dir;

    private String podman(String... args) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("podman"));
        command.addAll(List.of(args));
        Path output = dir.resolve("said");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        // Podman's default limits exceed those that it may grant where root is restricted, so set lower ones.
        Path limits = Files.writeString(
                dir.resolve("containers.conf"),
                "[containers]\ndefault_ulimits = [\"nofile=10000:10000\", \"nproc=10000:10000\"]\n"
                        // The default runtime, crun, refuses hosts that mount both versions of cgroups.
                        + "[engine]\nruntime = \"runc\"\n");
        builder.environment().put("CONTAINERS_CONF", limits.toString());
        Process process = builder.start();
        assertThat(process.waitFor(5, TimeUnit.MINUTES)).as(command.toString()).isTrue();
        return process.exitValue() + " " + Files.readString(output);
    }

    /** Rewrites the pod without the features that podman lacks: Secrets, named ports and nested variables. */
    private static String pod() {
        String[] image = System.getProperty("gramme.image").split(":(?=[^:]*$)", 2);
        Chart chart =
                Chart.with(Map.of("replicas", 1, "founders", 1, "image.repository", image[0], "image.tag", image[1]));
        Map<String, String> decodedSecret = new HashMap<>();
        chart.the(Secret.class, NAME)
                .getData()
                .forEach((name, value) ->
                        decodedSecret.put(name, new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8)));
        ConfigMap keys = new ConfigMapBuilder()
                .withNewMetadata()
                .withName("keys")
                .endMetadata()
                .withData(decodedSecret)
                .build();
        PodSpec spec =
                chart.the(StatefulSet.class, NAME).getSpec().getTemplate().getSpec();
        for (Volume volume : spec.getVolumes()) {
            if (volume.getSecret() != null) {
                volume.setConfigMap(new ConfigMapVolumeSourceBuilder()
                        .withName("keys")
                        .withItems(volume.getSecret().getItems())
                        .withOptional(volume.getSecret().getOptional())
                        .build());
                volume.setSecret(null);
            }
        }
        spec.getVolumes()
                .add(new VolumeBuilder()
                        .withName("data")
                        .withNewPersistentVolumeClaim()
                        .withClaimName(POD)
                        .endPersistentVolumeClaim()
                        .build());
        spec.setHostAliases(List.of(new HostAliasBuilder()
                .withIp("127.0.0.1")
                .withHostnames(POD + "." + NAME + "-nodes.stores.svc")
                .build()));
        simplify(spec.getContainers().get(0));
        return String.join(
                "\n---\n",
                Chart.yaml(chart.the(ConfigMap.class, NAME)),
                Chart.yaml(keys),
                Chart.yaml(new PodBuilder()
                        .withNewMetadata()
                        .withName(POD)
                        .endMetadata()
                        .withSpec(spec)
                        .build()));
    }

    private static void simplify(Container node) {
        node.setPorts(List.of());
        node.setStartupProbe(null);
        node.setLivenessProbe(null);
        node.setReadinessProbe(null);
        node.getEnv().stream()
                .filter(variable -> variable.getValue() != null)
                .forEach(variable -> variable.setValue(variable.getValue().replace("$(GRAMME_NODE_NAME)", POD)));
    }

    @AfterEach
    void removePodAndVolume() throws IOException, InterruptedException {
        podman("pod", "rm", "-f", POD);
        podman("volume", "rm", "-f", POD);
    }

    @Test
    void thePodRunsANodeThatServesRequests() throws IOException, InterruptedException {
        Path file = Files.writeString(dir.resolve("pod.yaml"), pod());
        assertThat(podman("play", "kube", "--network", "none", file.toString())).startsWith("0 ");
        String node = POD + "-gramme";

        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        String health = podman("exec", node, "gramme", "health");
        while (!health.startsWith("0 ") && System.nanoTime() < deadlineNanos) {
            health = podman("exec", node, "gramme", "health");
        }
        assertThat(health).startsWith("0 ");
        assertThat(podman("exec", node, "gramme", "put", "cart/alice", "apples"))
                .startsWith("0 ");
        assertThat(podman("exec", node, "gramme", "get", "cart/alice")).isEqualTo("0 apples");
        assertThat(podman("exec", node, "id", "-u")).startsWith("0 10001");
    }
}
