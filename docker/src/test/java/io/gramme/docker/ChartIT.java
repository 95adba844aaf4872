package io.gramme.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.Rule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.base.config.ConfigSources.TextFile;
import io.gramme.node.base.config.GrammeConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The objects that {@code helm install} sends to Kubernetes. */
class ChartIT {
    private static final String NAME = "shop-gramme";
    private static final Map<String, Object> ALL_OPTIONS = Map.of(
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

    static void assertMatchesSchema(Chart chart) {
        assertThat(chart.objects()).isNotEmpty().allSatisfy(object -> {
            assertThat(object).isNotInstanceOf(GenericKubernetesResource.class);
            assertThat(UnknownFields.in(object)).as(object.getKind()).isEmpty();
        });
    }

    private static PodSpec pod(Chart chart) {
        return chart.the(StatefulSet.class, NAME).getSpec().getTemplate().getSpec();
    }

    private static Container node(Chart chart) {
        return pod(chart).getContainers().get(0);
    }

    /** Loads the configuration as a pod does: the node's identity from its environment, and the rest from files. */
    static GrammeConfig loadConfig(Chart chart, int pod) {
        Map<String, String> environment = new HashMap<>();
        for (EnvVar variable : node(chart).getEnv()) {
            String value = variable.getValue() == null ? NAME + "-" + pod : variable.getValue();
            environment.put(variable.getName(), value.replace("$(GRAMME_NODE_NAME)", NAME + "-" + pod));
        }
        Map<String, String> mountedFiles =
                new HashMap<>(chart.the(ConfigMap.class, NAME).getData());
        chart.the(Secret.class, NAME)
                .getData()
                .forEach((file, text) ->
                        mountedFiles.put(file, new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8)));
        return assertThat(ConfigLoader.load(new ConfigSources(
                        Optional.of(new TextFile("gramme.yaml", mountedFiles.get("gramme.yaml"))),
                        environment,
                        Map.of(),
                        path -> mountedFiles.get(path.substring(path.lastIndexOf('/') + 1)),
                        Optional.of(Instant.now()))))
                .isInstanceOfSatisfying(
                        Loaded.class, loaded -> assertThat(loaded.warnings()).isEmpty())
                .extracting(result -> ((Loaded) result).config())
                .actual();
    }

    @Test
    void everyObjectMatchesTheKubernetesSchema() {
        assertMatchesSchema(Chart.with(Map.of()));
        assertMatchesSchema(Chart.with(ALL_OPTIONS));
    }

    @Test
    void detectsAFieldOutsideTheKubernetesSchema() {
        Chart chart = Chart.with(Map.of("tolerations[0].operater", "Exists"));

        assertThat(UnknownFields.in(chart.the(StatefulSet.class, NAME)))
                .containsExactly(".spec.template.spec.tolerations[0].operater");
    }

    @Test
    void usesTheImageOfThisRelease() {
        assertThat(node(Chart.with(Map.of())).getImage()).isEqualTo("gramme:" + System.getProperty("gramme.version"));
    }

    @Test
    @Tag("smoke")
    void passesStrictHelmLint() {
        assertThat(new Helm(Chart.DIRECTORY).lint().strict().call().getMessages())
                .filteredOn(message -> !message.startsWith("[INFO]"))
                .isEmpty();
    }

    @Test
    void nodesAcceptTheSettingsAndTheCertificates() {
        Chart chart = Chart.with(Map.of("settings.limits.maxValue", "4MiB", "replaceAfter", "30m"));
        GrammeConfig thirdPod = loadConfig(chart, 2);

        assertThat(thirdPod.node().name()).isEqualTo(NAME + "-2");
        assertThat(thirdPod.node().replaceAfter()).contains(Duration.ofMinutes(30));
        assertThat(thirdPod.limits().maxValueBytes()).isEqualTo(4 << 20);
        assertThat(thirdPod.cluster().seeds())
                .hasSize(3)
                .anySatisfy(seed -> assertThat(seed.host())
                        .isEqualTo(thirdPod.listen().advertise().orElseThrow()));
    }

    @Test
    void anInitialMemberLooksForItsClusterAtThePodsThatWereAddedLater() {
        GrammeConfig firstPod = loadConfig(Chart.with(Map.of("founders", 1)), 0);
        String advertisedHost = firstPod.listen().advertise().orElseThrow();

        assertThat(firstPod.bootstrap().contacts())
                .extracting(Object::toString)
                .containsExactly(
                        advertisedHost.replace("-0.", "-1.") + ":7072", advertisedHost.replace("-0.", "-2.") + ":7072");
    }

    @Test
    void nodesUsePlainHttpBehindAMesh() {
        Chart chart = Chart.with(Map.of("tls.enabled", false));

        assertThat(loadConfig(chart, 0).tls().isOn()).isFalse();
        assertThat(node(chart).getReadinessProbe())
                .extracting(Probe::getHttpGet)
                .extracting("scheme")
                .isEqualTo("HTTP");
    }

    @Test
    void anUpgradeKeepsTheSecret() {
        Secret installed = Chart.with(Map.of()).the(Secret.class, NAME);

        assertThat(Chart.with(Map.of(), installed).the(Secret.class, NAME).getData())
                .isEqualTo(installed.getData());
        assertThat(Chart.with(Map.of()).the(Secret.class, NAME).getData()).isNotEqualTo(installed.getData());
    }

    @Test
    void servicesSelectThePods() {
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
    void rendersTheAlertsAsAPrometheusRule() {
        Chart chart = Chart.with(Map.of("prometheusRule.enabled", true, "prometheusRule.labels.release", "watch"));
        assertMatchesSchema(chart);
        PrometheusRule rules = chart.the(PrometheusRule.class, NAME);

        assertThat(rules.getMetadata().getLabels()).containsEntry("release", "watch");
        assertThat(rules.getSpec().getGroups().get(1).getRules())
                .extracting(Rule::getAlert)
                .contains("GrammeNodeDead");
    }

    @Test
    void restrictsEverySelectorOfTheRulesToTheRelease() {
        Chart chart = Chart.with(Map.of("prometheusRule.enabled", true, "serviceMonitor.enabled", true));
        String matchers = "{job=\"shop-gramme-nodes\", namespace=\"stores\"";

        assertThat(expressions(chart))
                .contains("absent(gramme_build_info" + matchers + "})")
                .contains("gramme_storage_full" + matchers + "} == 1")
                .anyMatch(expression -> expression.contains(matchers + ", state=\"degraded\"}"))
                .allSatisfy(expression -> assertThat(expression.replaceAll("[\\w:]+" + Pattern.quote(matchers), ""))
                        .doesNotContainPattern("gramme|\\bup\\b"));
        assertThat(Chart.yaml(chart.the(ServiceMonitor.class, NAME)))
                .contains("__meta_kubernetes_pod_name", "targetLabel: \"instance\"");
    }

    @Test
    void doesNotGuessTheJobWithoutTheServiceMonitor() {
        assertThat(expressions(Chart.with(Map.of("prometheusRule.enabled", true))))
                .contains("gramme_storage_full == 1");
        assertThat(expressions(
                        Chart.with(Map.of("prometheusRule.enabled", true, "prometheusRule.matchers", "job='a'"))))
                .contains("gramme_storage_full{job='a'} == 1");
    }

    private static List<String> expressions(Chart chart) {
        return chart.the(PrometheusRule.class, NAME).getSpec().getGroups().stream()
                .flatMap(group -> group.getRules().stream())
                .map(rule -> rule.getExpr().getStrVal())
                .toList();
    }

    @Test
    void acceptsAnImageDigest() {
        String digest = "sha256:" + "ab".repeat(32);
        Chart digestInTag = Chart.with(Map.of("image.tag", "0.4.1@" + digest));

        assertThat(node(Chart.with(Map.of("image.digest", digest))).getImage()).isEqualTo("gramme@" + digest);
        assertThat(node(digestInTag).getImage()).isEqualTo("gramme:0.4.1@" + digest);
        assertThat(digestInTag.the(StatefulSet.class, NAME).getMetadata().getLabels())
                .containsEntry("app.kubernetes.io/version", "0.4.1");
    }

    @Test
    void shortensNamesToTheLimitsOfKubernetes() {
        Chart chart = Chart.render(Chart.DIRECTORY, "a".repeat(53), Map.of("image.tag", "b".repeat(128)), List.of());

        assertThat(chart.objects()).allSatisfy(object -> {
            assertThat(object.getMetadata().getName())
                    .hasSizeLessThanOrEqualTo(object instanceof StatefulSet ? 52 : 63);
            assertThat(object.getMetadata().getLabels().values()).allMatch(label -> label.length() <= 63);
        });
    }

    @Test
    void annotatesEachServiceSeparately() {
        Chart chart =
                Chart.with(Map.of("service.annotations.note", "clients", "headlessService.annotations.note", "pods"));
        assertMatchesSchema(chart);

        assertThat(List.of(NAME, NAME + "-nodes"))
                .map(name -> chart.the(Service.class, name).getMetadata().getAnnotations())
                .containsExactly(Map.of("note", "clients"), Map.of("note", "pods"));
    }

    @ParameterizedTest
    @CsvSource({"1.27.0, 45", "v1.33.5-eks-113cf36, 45", "v1.34.0-gke.1,", "1.35.0,"})
    void delaysReadinessWhereKubernetesIgnoresMinReadySeconds(String version, Integer delaySeconds) {
        Chart chart = Chart.forKubernetes(version, Map.of("minReadySeconds", 45));
        assertMatchesSchema(chart);

        assertThat(node(chart).getReadinessProbe().getInitialDelaySeconds()).isEqualTo(delaySeconds);
        assertThat(chart.the(StatefulSet.class, NAME).getSpec().getMinReadySeconds())
                .isEqualTo(45);
    }

    @Test
    void overridesProbeFieldsAndAddsVolumes() {
        Chart chart = Chart.with(Map.of(
                "startupProbe.failureThreshold", 900,
                "extraVolumes[0].name", "backups",
                "extraVolumes[0].persistentVolumeClaim.claimName", "backups",
                "extraVolumeMounts[0].name", "backups",
                "extraVolumeMounts[0].mountPath", "/backups"));
        assertMatchesSchema(chart);

        assertThat(node(chart).getStartupProbe().getFailureThreshold()).isEqualTo(900);
        assertThat(node(chart).getStartupProbe().getHttpGet().getPath()).isEqualTo("/health/live");
        assertThat(node(chart).getVolumeMounts()).extracting("mountPath").contains("/backups", "/var/lib/gramme");
        assertThat(pod(chart).getVolumes()).extracting("name").contains("backups", "keys");
    }

    @Test
    void admitsAndSchedulesTheTestPodLikeTheNodes(@TempDir Path dir) throws IOException {
        // Helm's library does not render hooks, so turn the pod into an ordinary one.
        Path copy = Chart.copyTo(dir);
        Path testPodFile = copy.resolve("templates/tests/put-and-get.yaml");
        Files.writeString(testPodFile, Files.readString(testPodFile).replace("helm.sh/hook", "example.org/hook"));
        Map<String, Object> values = Map.of(
                "podSecurityContext.runAsNonRoot", true,
                "image.pullSecrets[0].name", "registry",
                "nodeSelector.pool", "stores",
                "tolerations[0].operator", "Exists");
        Chart chart = Chart.render(copy, "shop", values, List.of());
        assertMatchesSchema(chart);

        assertThat(List.of(pod(chart), chart.the(Pod.class, NAME + "-test").getSpec()))
                .allSatisfy(pod -> {
                    assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
                    assertThat(pod.getSecurityContext().getRunAsUser()).isNull();
                    assertThat(pod.getImagePullSecrets()).hasSize(1);
                    assertThat(pod.getNodeSelector()).containsEntry("pool", "stores");
                    assertThat(pod.getTolerations()).hasSize(1);
                });
    }

    @Test
    void rejectsFewerPodsThanInitialMembers() {
        assertThatThrownBy(() -> Chart.with(Map.of("replicas", 1))).hasMessageContaining("founders");
    }

    @Test
    void aReleaseJoinsAnExistingClusterAsANewRegion() {
        Chart europe = Chart.render(Chart.DIRECTORY, "eu", Map.of("region.name", "eu"), List.of());
        Secret firstSecret = europe.the(Secret.class, "eu-gramme");
        firstSecret.getMetadata().setNamespace("stores");
        Map<String, Object> values = Map.of(
                "region.name", "us",
                "region.domain", "us.example.org",
                "region.join.clusterName", "eu-gramme",
                "region.join.seeds[0]", "eu-gramme-0.eu.example.org:7072",
                "region.join.secretName", "eu-gramme");

        Chart chart = Chart.with(values, firstSecret);

        assertMatchesSchema(chart);
        GrammeConfig node = loadConfig(chart, 2);
        assertThat(node.node().region()).isEqualTo("us");
        assertThat(node.cluster().name()).isEqualTo("eu-gramme");
        assertThat(node.cluster().seeds()).hasToString("[eu-gramme-0.eu.example.org:7072]");
        assertThat(node.bootstrap().contacts().get(0).host()).isEqualTo(NAME + "-0.us.example.org");
        assertThat(node.listen().advertise()).contains(NAME + "-2.us.example.org");
        Map<String, String> secretData = chart.the(Secret.class, NAME).getData();
        for (String key : List.of("secret", "tokens.yaml", "admin.token", "ca.crt")) {
            assertThat(secretData.get(key))
                    .as(key)
                    .isEqualTo(firstSecret.getData().get(key));
        }
        assertThat(secretData.get("tls.crt")).isNotEqualTo(firstSecret.getData().get("tls.crt"));

        assertThatThrownBy(() -> Chart.with(values)).hasMessageContaining("copy it from the first release");
        assertThatThrownBy(() -> Chart.with(Map.of("region.join.clusterName", "eu-gramme")))
                .hasMessageContaining("set all of region.name");
    }
}
