package io.gramme.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.gramme.node.base.config.GrammeConfig.Permission;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The backup agent's objects in the chart. */
class BackupChartIT {
    private static final String NAME = "shop-gramme";
    private static final String AGENT = "shop-gramme-backup";
    private static final Map<String, Object> S3 = Map.of(
            "backup.enabled", true,
            "backup.location", "s3://acme/prod",
            "backup.keySecret", "backup-key",
            "backup.s3.credentialsSecret", "s3-keys");

    private static Map<String, Object> s3With(Map<String, Object> changes) {
        Map<String, Object> values = new HashMap<>(S3);
        values.putAll(changes);
        return values;
    }

    private static PodTemplateSpec pod(Chart chart) {
        ChartIT.assertMatchesSchema(chart);
        return chart.the(Deployment.class, AGENT).getSpec().getTemplate();
    }

    private static Container agent(Chart chart) {
        return pod(chart).getSpec().getContainers().get(0);
    }

    @Test
    void addsNothingByDefault() {
        Chart chart = Chart.with(Map.of());

        assertThat(chart.objects()).extracting("metadata.name").doesNotContain(AGENT);
        assertThat(chart.the(Secret.class, NAME).getData()).doesNotContainKey("backup.token");
    }

    @Test
    void passesTheStoresSettingsAndTheClustersAddress() {
        Container agent = agent(Chart.with(s3With(Map.of(
                "backup.keep", "30d",
                "backup.s3.endpoint", "https://s3.example.org",
                "backup.s3.region", "north",
                "backup.s3.caSecret", "s3-ca"))));

        assertThat(agent.getArgs())
                .containsExactly(
                        "s3://acme/prod",
                        "--keep=30d",
                        "--key-file=/backup-key/backup.key",
                        "--token-file=/keys/backup.token",
                        "--s3-endpoint=https://s3.example.org",
                        "--s3-region=north");
        assertThat(agent.getEnv())
                .containsExactly(
                        new EnvVar("GRAMME_ENDPOINTS", "https://shop-gramme.stores.svc:7070", null),
                        new EnvVar("GRAMME_CA", "/certificates/ca.crt", null),
                        new EnvVar("AWS_CA_BUNDLE", "/s3-ca/ca.crt", null));
        assertThat(agent.getEnvFrom()).extracting("secretRef.name").containsExactly("s3-keys");
    }

    @Test
    void isConfinedLikeANodeButReceivesNoRequestsAndNoOtherSecrets() {
        Chart chart = Chart.with(S3);
        PodSpec agent = pod(chart).getSpec();
        PodSpec node =
                chart.the(StatefulSet.class, NAME).getSpec().getTemplate().getSpec();
        Map<String, String> selector = chart.the(Service.class, NAME).getSpec().getSelector();

        assertThat(agent.getSecurityContext()).isEqualTo(node.getSecurityContext());
        assertThat(agent(chart).getSecurityContext())
                .isEqualTo(node.getContainers().get(0).getSecurityContext());
        assertThat(pod(chart).getMetadata().getLabels().entrySet().containsAll(selector.entrySet()))
                .isFalse();
        assertThat(agent.getVolumes())
                .filteredOn(volume -> volume.getSecret() != null)
                .flatExtracting(volume -> volume.getSecret().getItems())
                .extracting("key")
                .containsExactly("backup.key", "backup.token", "ca.crt");
    }

    @Test
    void addsOneTokenThatAllowsOnlyBackupsAndKeepsIt() throws Exception {
        Chart enabled = Chart.with(S3, Chart.with(Map.of()).the(Secret.class, NAME));
        Secret secret = enabled.the(Secret.class, NAME);
        byte[] token = Base64.getDecoder().decode(secret.getData().get("backup.token"));
        String hash =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(token));

        assertThat(ChartIT.loadConfig(enabled, 0).auth().tokens())
                .hasSize(3)
                .last()
                .extracting("permissions")
                .isEqualTo(List.of(Permission.BACKUP));
        assertThat(new String(Base64.getDecoder().decode(secret.getData().get("tokens.yaml")), UTF_8))
                .contains(hash);
        assertThat(Chart.with(S3, secret)).isEqualTo(enabled);
        assertThat(Chart.with(Map.of(), secret).the(StatefulSet.class, NAME))
                .isEqualTo(enabled.the(StatefulSet.class, NAME));
    }

    @Test
    void replacesTheTokenIfItIsRemovedFromTheSecret() {
        Secret secret = new SecretBuilder(Chart.with(S3).the(Secret.class, NAME))
                .removeFromData("backup.token")
                .build();
        Chart rotated = Chart.with(S3, secret);

        assertThat(ChartIT.loadConfig(rotated, 0).auth().tokens()).hasSize(3);
        assertThat(rotated.the(Secret.class, NAME).getData().get("tokens.yaml"))
                .isNotEqualTo(secret.getData().get("tokens.yaml"));
        assertThatThrownBy(() -> Chart.with(s3With(Map.of("secretName", NAME)), secret))
                .hasMessageContaining("needs the key backup.token");
    }

    @Test
    void usesTheRoleOfItsServiceAccount() {
        Chart chart = Chart.with(s3With(Map.of(
                "backup.s3.credentialsSecret", "",
                "backup.s3.awsRoles", true,
                "backup.serviceAccount.annotations.role", "backups")));

        assertThat(agent(chart).getArgs()).contains("--aws-roles");
        assertThat(pod(chart).getSpec().getServiceAccountName()).isEqualTo(AGENT);
        assertThat(chart.the(ServiceAccount.class, AGENT).getMetadata().getAnnotations())
                .containsEntry("role", "backups");
    }

    /** {@code helm upgrade --reuse-values} renders the new templates with the defaults of the installed chart. */
    @Test
    void mountsAVolumeAtADirectoryEvenWithTheValuesOfAnOldChart(@TempDir Path dir) throws IOException {
        Path copy = Chart.copyTo(dir);
        Files.copy(
                Path.of("src/test/resources/values-0.3.0.yaml"),
                copy.resolve("values.yaml"),
                StandardCopyOption.REPLACE_EXISTING);
        Map<String, Object> values = Map.of(
                "tls.enabled", false,
                "backup.enabled", true,
                "backup.location", "/backup",
                "backup.keySecret", "backup-key",
                "backup.volume.persistentVolumeClaim.claimName", "nfs");
        Chart chart = Chart.render(copy, "shop", values, List.of());

        assertThat(agent(chart).getArgs()).startsWith("/backup", "--keep=14d");
        assertThat(agent(chart).getEnv()).extracting("value").containsExactly("http://shop-gramme.stores.svc:7070");
        assertThat(agent(chart).getVolumeMounts())
                .last()
                .extracting("name", "mountPath")
                .containsExactly("backup", "/backup");
        assertThat(pod(chart).getSpec().getVolumes())
                .last()
                .extracting("name", "persistentVolumeClaim.claimName")
                .containsExactly("backup", "nfs");
    }

    @ParameterizedTest
    @CsvSource({
        "backup.location, '', set it to s3://BUCKET/PREFIX",
        "backup.location, gs://acme, set it to s3://BUCKET/PREFIX",
        "backup.location, /backup, set backup.volume",
        "backup.volume.nfs.path, /backup, set backup.volume",
        "backup.keySecret, '', set backup.keySecret",
        "backup.s3.credentialsSecret, '', set exactly one",
        "backup.s3.awsRoles, true, set exactly one"
    })
    void refusesIncompleteOrContradictoryValues(String name, String value, String remedy) {
        assertThatThrownBy(() -> Chart.with(s3With(Map.of(name, value)))).hasMessageContaining(remedy);
    }
}
