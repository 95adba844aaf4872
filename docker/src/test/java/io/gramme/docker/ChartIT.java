package io.gramme.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.Rule;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.base.config.ConfigSources.TextFile;
import io.gramme.node.base.config.GrammeConfig;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@code helm install} gives to Kubernetes. */
class ChartIT {
    private static final String NAME = "shop-gramme";
    private static final Map<String, Object> EVERYTHING = Map.of(
            "serviceMonitor.enabled", true,
            "tls.certManager.enabled", true,
            "tls.certManager.issuer.name", "shop-ca",
            "storage.className", "fast",
            "podAnnotations.team", "carts",
            "image.pullSecrets[0].name", "registry",
            "service.annotations.note", "inside",
            "tolerations[0].operator", "Exists",
            "extraEnv[0].name", "GRAMME_LOG_FORMAT",
            "extraEnv[0].value", "json");

    private static void isKnown(Chart chart) {
        assertThat(chart.objects()).isNotEmpty().allSatisfy(object -> {
            assertThat(object).isNotInstanceOf(GenericKubernetesResource.class);
            assertThat(Unknown.in(object)).as(object.getKind()).isEmpty();
        });
    }

    private static Container node(Chart chart) {
        return chart.the(StatefulSet.class, NAME)
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .get(0);
    }

    /** As a pod finds it: what names the node comes from its environment, the rest from files. */
    private static GrammeConfig settings(Chart chart, int pod) {
        Map<String, String> environment = new HashMap<>();
        for (EnvVar variable : node(chart).getEnv()) {
            String value = variable.getValue() == null ? NAME + "-" + pod : variable.getValue();
            environment.put(variable.getName(), value.replace("$(GRAMME_NODE_NAME)", NAME + "-" + pod));
        }
        Map<String, String> mounted =
                new HashMap<>(chart.the(ConfigMap.class, NAME).getData());
        chart.the(Secret.class, NAME)
                .getData()
                .forEach((file, text) ->
                        mounted.put(file, new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8)));
        return assertThat(ConfigLoader.load(new ConfigSources(
                        Optional.of(new TextFile("gramme.yaml", mounted.get("gramme.yaml"))),
                        environment,
                        Map.of(),
                        path -> mounted.get(path.substring(path.lastIndexOf('/') + 1)),
                        Optional.of(Instant.now()))))
                .isInstanceOfSatisfying(
                        Loaded.class, good -> assertThat(good.warnings()).isEmpty())
                .extracting(good -> ((Loaded) good).config())
                .actual();
    }

    @Test
    void everyObjectIsOneThatKubernetesKnows() {
        isKnown(Chart.with(Map.of()));
        isKnown(Chart.with(EVERYTHING));
    }

    @Test
    void aFieldThatKubernetesDoesNotKnowIsFound() {
        Chart chart = Chart.with(Map.of("tolerations[0].operater", "Exists"));

        assertThat(Unknown.in(chart.the(StatefulSet.class, NAME)))
                .containsExactly(".spec.template.spec.tolerations[0].operater");
    }

    @Test
    void theChartIsOfThisRelease() {
        assertThat(node(Chart.with(Map.of())).getImage()).isEqualTo("gramme:" + System.getProperty("gramme.version"));
    }

    @Test
    void helmHasNothingToSayAgainstIt() {
        assertThat(new Helm(Chart.FOLDER).lint().strict().call().getMessages())
                .filteredOn(message -> !message.startsWith("[INFO]"))
                .isEmpty();
    }

    @Test
    void nodesTakeTheSettingsAndTheCertificates() {
        Chart chart = Chart.with(Map.of("settings.limits.maxValue", "4MiB"));
        GrammeConfig third = settings(chart, 2);

        assertThat(third.node().name()).isEqualTo(NAME + "-2");
        assertThat(third.limits().maxValueBytes()).isEqualTo(4 << 20);
        assertThat(third.cluster().seeds())
                .hasSize(3)
                .anySatisfy(seed -> assertThat(seed.host())
                        .isEqualTo(third.listen().advertise().orElseThrow()));
    }

    @Test
    void behindAMeshNodesSpeakPlainHttp() {
        Chart chart = Chart.with(Map.of("tls.enabled", false));

        assertThat(settings(chart, 0).tls().isOn()).isFalse();
        assertThat(node(chart).getReadinessProbe())
                .extracting(Probe::getHttpGet)
                .extracting("scheme")
                .isEqualTo("HTTP");
    }

    @Test
    void anUpgradeKeepsTheSecret() {
        Secret first = Chart.with(Map.of()).the(Secret.class, NAME);

        assertThat(Chart.with(Map.of(), first).the(Secret.class, NAME).getData())
                .isEqualTo(first.getData());
        assertThat(Chart.with(Map.of()).the(Secret.class, NAME).getData()).isNotEqualTo(first.getData());
    }

    @Test
    void servicesFindThePods() {
        Chart chart = Chart.with(Map.of());
        Map<String, String> labels = chart.the(StatefulSet.class, NAME)
                .getSpec()
                .getTemplate()
                .getMetadata()
                .getLabels();

        assertThat(labels)
                .containsAllEntriesOf(chart.the(Service.class, NAME).getSpec().getSelector())
                .containsAllEntriesOf(
                        chart.the(Service.class, NAME + "-nodes").getSpec().getSelector());
    }

    @Test
    void theOperatorTakesTheAlerts() {
        Chart chart = Chart.with(Map.of("prometheusRule.enabled", true, "prometheusRule.labels.release", "watch"));
        isKnown(chart);
        PrometheusRule rules = chart.the(PrometheusRule.class, NAME);

        assertThat(rules.getMetadata().getLabels()).containsEntry("release", "watch");
        assertThat(rules.getSpec().getGroups().get(1).getRules())
                .extracting(Rule::getAlert)
                .contains("GrammeNodeDead");
    }

    @Test
    void fewerPodsThanFoundersAreRefused() {
        assertThatThrownBy(() -> Chart.with(Map.of("replicas", 1))).hasMessageContaining("founders");
    }
}
