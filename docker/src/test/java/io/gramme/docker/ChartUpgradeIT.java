package io.gramme.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which upgrades of an installed release restart its pods, and which the chart refuses. */
class ChartUpgradeIT {
    private static final String NAME = "shop-gramme";
    private static final Map<String, Object> NEW_IMAGE = Map.of("image.tag", "next");

    private static StatefulSet statefulSet;
    private static Secret secret;

    @BeforeAll
    static void install() {
        Chart chart = Chart.with(Map.of());
        statefulSet = chart.the(StatefulSet.class, NAME);
        secret = chart.the(Secret.class, NAME);
    }

    /** @param podStates a letter for each pod: R is ready, N is not ready, and M is missing */
    private static StatefulSet upgrade(Map<String, Object> values, String podStates) {
        return render(Chart.DIRECTORY, values, podStates).the(StatefulSet.class, NAME);
    }

    private static Chart render(Path chart, Map<String, Object> values, String podStates) {
        List<HasMetadata> existing = new ArrayList<>(List.of(secret));
        existing.add(new StatefulSetBuilder(statefulSet)
                .withNewStatus()
                .withReadyReplicas(podStates.replaceAll("[^R]", "").length())
                .endStatus()
                .build());
        for (int i = 0; i < podStates.length(); i++) {
            if (podStates.charAt(i) != 'M') {
                existing.add(new PodBuilder()
                        .withNewMetadata()
                        .withName(NAME + "-" + i)
                        .endMetadata()
                        .withNewStatus()
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus(podStates.charAt(i) == 'R' ? "True" : "False")
                        .endCondition()
                        .endStatus()
                        .build());
            }
        }
        return Chart.render(chart, "shop", values, existing);
    }

    private static PodTemplateSpec template(Map<String, Object> values, Secret existing) {
        return Chart.with(values, existing)
                .the(StatefulSet.class, NAME)
                .getSpec()
                .getTemplate();
    }

    private static Secret changed(String key) {
        return new SecretBuilder(secret).addToData(key, "Y2hhbmdlZA==").build();
    }

    @ParameterizedTest
    @CsvSource({"NRR, 0", "RNR, 1", "MRR, 0", "NRN, 0"})
    void refusesToStopAPodWhileAnotherIsDown(String podStates, int downPod) {
        assertThatThrownBy(() -> upgrade(NEW_IMAGE, podStates))
                .hasMessageContaining("pod shop-gramme-" + downPod + " is not ready")
                .hasMessageContaining("--set forceRevision=1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RRR", "RRN", "RNM", "NNN"})
    void allowsAnUpdateThatStartsWithThePodsThatAreDown(String podStates) {
        assertThatCode(() -> upgrade(NEW_IMAGE, podStates)).doesNotThrowAnyException();
    }

    @Test
    void allowsUpgradesThatStopNoPod() {
        assertThat(upgrade(Map.of("replicas", 4), "NRR").getSpec().getReplicas())
                .isEqualTo(4);
        assertThat(upgrade(Map.of("image.tag", "next", "updateStrategy", "OnDelete"), "NRR")
                        .getSpec()
                        .getUpdateStrategy()
                        .getType())
                .isEqualTo("OnDelete");
    }

    @Test
    void asksTheClusterBeforeItStopsReadyPods(@TempDir Path directory) throws IOException {
        // Helm's library does not render hooks, so turn the pod into an ordinary one.
        Path chart = Chart.copyTo(directory);
        Path template = chart.resolve("templates/_update.tpl");
        Files.writeString(template, Files.readString(template).replace("helm.sh/hook", "example.org/hook"));

        Pod hook = render(chart, NEW_IMAGE, "RRR").the(Pod.class, NAME + "-ok-to-stop");

        assertThat(hook.getMetadata().getAnnotations()).containsEntry("example.org/hook", "pre-upgrade");
        assertThat(hook.getSpec().getContainers().get(0).getArgs().get(0))
                .contains("gramme node ok-to-stop --each", "--set forceRevision=2");
        assertThat(render(chart, Map.of("replicas", 4), "RRR").objects())
                .noneMatch(object -> object.getMetadata().getName().endsWith("-ok-to-stop"));
        assertThat(render(chart, Map.of("image.tag", "next", "forceRevision", 1), "RRR")
                        .objects())
                .doesNotContain(hook);
    }

    @Test
    void forcesOnlyTheNamedRevision() {
        assertThatCode(() -> upgrade(Map.of("image.tag", "next", "forceRevision", 1), "NRR"))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> upgrade(Map.of("image.tag", "next", "forceRevision", 2), "NRR"))
                .hasMessageContaining("is not ready");
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "secret.previous", "tokens.yaml"})
    void restartsPodsWhenAKeyThatTheyReadAtStartupChanges(String key) {
        Map<String, Object> customSecretValues = Map.of("secretName", NAME);

        assertThat(template(Map.of(), changed(key)))
                .isNotEqualTo(statefulSet.getSpec().getTemplate());
        assertThat(template(customSecretValues, changed(key))).isNotEqualTo(template(customSecretValues, secret));
    }

    @Test
    void doesNotRestartPodsForScalingOrANewCertificate() {
        assertThat(template(Map.of("replicas", 5, "tls.extraHosts[0]", "db.example.org"), secret))
                .isEqualTo(statefulSet.getSpec().getTemplate());
    }

    /** {@code helm upgrade --reuse-values} renders the new templates with the defaults of the installed chart. */
    @Test
    void rendersTheSameObjectsFromTheValuesOfAnOldChart(@TempDir Path dir) throws IOException {
        Path copy = Chart.copyTo(dir);
        Files.copy(
                Path.of("src/test/resources/values-0.3.0.yaml"),
                copy.resolve("values.yaml"),
                StandardCopyOption.REPLACE_EXISTING);
        Map<String, Object> values = Map.of(
                "serviceMonitor.enabled", true,
                "prometheusRule.enabled", true,
                "tls.certManager.enabled", true,
                "tls.certManager.issuer.name", "shop-ca");

        assertThat(Chart.render(copy, "shop", values, List.of(secret))).isEqualTo(Chart.with(values, secret));
    }
}
