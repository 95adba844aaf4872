package io.gramme.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.CertificateSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node certificate that the chart issues, renews or requests from cert-manager. */
class CertificateIT {
    private static final String NAME = "shop-gramme";
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";
    private static final Map<String, Object> MORE_HOSTS = Map.of(
            "clusterDomain", "example.test",
            "tls.extraHosts[0]", "db.example.org",
            "tls.extraHosts[1]", "192.0.2.7",
            "tls.extraHosts[2]", "2001:db8::7");

    private static Secret installed;

    @TempDir
    Path dir;

    @BeforeAll
    static void install() {
        installed = Chart.with(Map.of()).the(Secret.class, NAME);
    }

    private static X509Certificate certificate(Secret secret, String key) throws GeneralSecurityException {
        byte[] pem = Base64.getDecoder().decode(secret.getData().get(key));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
    }

    private static List<String> hosts(Secret secret) throws GeneralSecurityException {
        return certificate(secret, "tls.crt").getSubjectAlternativeNames().stream()
                .map(name -> name.get(1).toString())
                .toList();
    }

    /** OpenSSL treats a certificate without these properties as self-signed. */
    private static void assertIssuedByCaOf(Secret authority, Secret secret) throws GeneralSecurityException {
        X509Certificate node = certificate(secret, "tls.crt");
        node.verify(certificate(authority, "ca.crt").getPublicKey());
        assertThat(node.getSubjectX500Principal()).isNotEqualTo(node.getIssuerX500Principal());
        assertThat(node.getExtensionValue(AUTHORITY_KEY_ID)).isNotNull();
        assertThat(secret.getData().get("ca.crt")).isEqualTo(authority.getData().get("ca.crt"));
    }

    /** Returns a Secret whose CA has the release's name, as up to chart 0.3.0, and whose node has the given name. */
    private Secret secretWithNodeName(String commonName) throws IOException {
        Files.writeString(dir.resolve("Chart.yaml"), "{apiVersion: v2, name: old, version: 0.3.0}");
        Files.writeString(
                Files.createDirectory(dir.resolve("templates")).resolve("secret.yaml"), """
                {{- $ca := genCA "shop-gramme" 3650 }}
                {{- $node := genSignedCert "%s" (list "127.0.0.1") (list "shop-gramme") 3650 $ca }}
                apiVersion: v1
                kind: Secret
                metadata: {name: shop-gramme}
                data:
                  ca.crt: {{ b64enc $ca.Cert }}
                  ca.key: {{ b64enc $ca.Key }}
                  tls.crt: {{ b64enc $node.Cert }}
                  tls.key: {{ b64enc $node.Key }}
                """.formatted(commonName));
        return Chart.render(dir, "shop", Map.of(), List.of()).the(Secret.class, NAME);
    }

    @Test
    void issuesACertificateThatOpenSslAcceptsForShortAndFullNames() throws GeneralSecurityException {
        assertIssuedByCaOf(installed, installed);
        assertThat(hosts(installed))
                .contains(
                        "shop-gramme.stores.svc",
                        "shop-gramme.stores.svc.cluster.local",
                        "*.shop-gramme-nodes.stores.svc",
                        "*.shop-gramme-nodes.stores.svc.cluster.local");
    }

    @Test
    void renewsTheCertificateOnceWhenTheHostsChange() throws GeneralSecurityException {
        Secret renewed = Chart.with(MORE_HOSTS, installed).the(Secret.class, NAME);

        assertIssuedByCaOf(installed, renewed);
        assertThat(hosts(renewed))
                .contains("shop-gramme.stores.svc.example.test", "db.example.org", "192.0.2.7", "2001:db8:0:0:0:0:0:7");
        assertThat(Chart.with(MORE_HOSTS, renewed).the(Secret.class, NAME).getData())
                .isEqualTo(renewed.getData());
    }

    @Test
    void replacesTheCertificateOfAnOldChart() throws GeneralSecurityException, IOException {
        Secret old = secretWithNodeName(NAME);

        assertIssuedByCaOf(old, Chart.with(Map.of(), old).the(Secret.class, NAME));
    }

    @Test
    void keepsTheOperatorsOwnCertificate() throws IOException {
        Secret customSecret = secretWithNodeName("db.example.org");

        assertThat(Chart.with(MORE_HOSTS, customSecret).the(Secret.class, NAME).getData())
                .containsAllEntriesOf(customSecret.getData());
    }

    @Test
    void issuesANewCertificateIfItWasRemoved() throws GeneralSecurityException {
        Secret withoutCertificate =
                new SecretBuilder(installed).removeFromData("tls.crt").build();

        assertIssuedByCaOf(installed, Chart.with(Map.of(), withoutCertificate).the(Secret.class, NAME));
    }

    @Test
    void keepsTheCaWhileTlsIsDisabled() {
        Secret withoutTls = Chart.with(Map.of("tls.enabled", false), installed).the(Secret.class, NAME);

        assertThat(withoutTls.getData()).isEqualTo(installed.getData());
    }

    @Test
    void rejectsHostsThatItCannotCertify() {
        Secret withoutKey =
                new SecretBuilder(installed).removeFromData("ca.key").build();

        assertThatThrownBy(() -> Chart.with(MORE_HOSTS, withoutKey)).hasMessageContaining("lacks ca.crt or ca.key");
        assertThatThrownBy(() -> Chart.with(Map.of("tls.extraHosts[0]", "db.example.org:7070"), installed))
                .hasMessageContaining("\"db.example.org:7070\", which is neither a DNS name nor an IP address");
    }

    @Test
    void requestsASubjectFromCertManagerForAnyIssuerGroup() {
        Map<String, Object> values = Map.of(
                "tls.certManager.enabled", true,
                "tls.certManager.issuer.name", "shop-ca",
                "tls.certManager.issuer.group", "issuers.example.org",
                "tls.extraHosts[0]", "192.0.2.7");
        CertificateSpec request =
                Chart.with(values).the(Certificate.class, NAME).getSpec();

        assertThat(request.getCommonName()).isIn(request.getDnsNames());
        assertThat(request.getIssuerRef().getGroup()).isEqualTo("issuers.example.org");
        assertThat(request.getDnsNames()).contains("shop-gramme.stores.svc.cluster.local");
        assertThat(request.getIpAddresses()).containsExactly("127.0.0.1", "192.0.2.7");
    }
}
