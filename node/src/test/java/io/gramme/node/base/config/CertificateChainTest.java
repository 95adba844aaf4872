package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.tls.TestAuthority;
import io.gramme.node.base.tls.TestAuthority.Issued;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Errors and warnings cover every certificate in the TLS files, and name the one at fault. */
class CertificateChainTest {
    private static final TestAuthority ROOT = new TestAuthority("root");
    private static final Issued NODE = ROOT.intermediate("issuer").server("127.0.0.1");

    /** From {@code openssl req -x509 -subj /}, like a certificate from cert-manager's SelfSigned issuer. */
    private static final String WITHOUT_ISSUER = """
            -----BEGIN CERTIFICATE-----
            MIIBaTCCAQ+gAwIBAgIUEbRH8lsindptglXH4mNzu+oOfPYwCgYIKoZIzj0EAwIw
            ADAeFw0yNjEyMjYxMjQyMzNaFw0yNzAzMjYxMjQyMzNaMAAwWTATBgcqhkjOPQIB
            BggqhkjOPQMBBwNCAASfpdbpMDR89zFLvykpXsA2CbyTPuQ0YoE1e443lb+4ML3J
            5bwnk3i8mQ/x1et1QOGZekD2IH85moiz112gLEmfo2cwZTAdBgNVHQ4EFgQUJNpF
            sVjzS8Fx8szaTjEGJF9TGGUwHwYDVR0jBBgwFoAUJNpFsVjzS8Fx8szaTjEGJF9T
            GGUwDwYDVR0TAQH/BAUwAwEB/zASBgNVHREBAf8ECDAGhwR/AAABMAoGCCqGSM49
            BAMCA0gAMEUCIB4z98hZEfEFgkTefXTdVcPm6qKs4qkQSAbDPlCWmSioAiEA+b99
            oqJx8MmLYViHKM5uqnGFVX0dyu01oWkje0D7edM=
            -----END CERTIFICATE-----
            """;

    private static ConfigResult load(String chain, String key, String clientCa) {
        Map<String, String> files = Map.of("cert", chain, "key", key, "ca", clientCa);
        Map<String, String> flags =
                Map.of("tls.cert", "cert", "tls.key", "key", "tls.clientCa", clientCa.isEmpty() ? "" : "ca");
        return ConfigLoader.load(
                new ConfigSources(Optional.empty(), Map.of(), flags, files::get, Optional.of(Instant.now())));
    }

    private static List<String> warnings(Issued node, String clientCa) {
        return ((Loaded) load(node.chain(), node.key(), clientCa)).warnings();
    }

    private static String singleWarning(Issued node, String clientCa) {
        List<String> warnings = warnings(node, clientCa);
        assertThat(warnings).hasSize(1);
        return warnings.get(0);
    }

    private static String error(String chain) {
        return ConfigError.formatAll(((Rejected) load(chain, NODE.key(), "")).errors());
    }

    @Test
    void warnsOfAnIssuerOutsideItsValidity() {
        assertThat(singleWarning(ROOT.intermediate("old", -1).server("127.0.0.1"), ""))
                .startsWith("the issuer CN=old in tls.cert expired at");
        assertThat(singleWarning(ROOT.intermediate("ending", 2).server("127.0.0.1"), ""))
                .startsWith("the issuer CN=ending in tls.cert expires at");
        assertThat(singleWarning(ROOT.notYetValid("early").server("127.0.0.1"), ""))
                .startsWith("the issuer CN=early in tls.cert is not valid before");
    }

    @Test
    void warnsOfEachClientCaOutsideItsValidity() {
        assertThat(warnings(NODE, ROOT.certificate())).isEmpty();
        assertThat(singleWarning(
                        NODE, ROOT.certificate() + ROOT.intermediate("old", -1).certificate()))
                .startsWith("the CA CN=old in tls.clientCa expired at");
    }

    @Test
    void refusesACertificateThatIsNotPartOfTheChain() {
        String leaf = TestAuthority.pem(NODE.certificate());
        String issuer = TestAuthority.pem(NODE.issuers().get(0));
        String other = new TestAuthority("other").certificate();
        assertThat(error(leaf + issuer + issuer)).contains("certificate number 3 (CN=issuer) twice");
        assertThat(error(NODE.chain() + ROOT.certificate())).contains("certificate number 4 (CN=root) twice");
        assertThat(error(NODE.chain() + other)).contains("certificate number 4 (CN=other)", "remove it");
        assertThat(error(leaf + ROOT.certificate())).contains("certificate number 2 (CN=root)", "CN=issuer");
    }

    @Test
    void explainsACertificateWithoutAnIssuerName() {
        assertThat(error(WITHOUT_ISSUER)).contains("empty issuer name", "commonName");
    }

    @Test
    void warnsOfAShortRsaKey() throws Exception {
        KeyPairGenerator rsa = KeyPairGenerator.getInstance("RSA");
        rsa.initialize(1024);
        assertThat(singleWarning(ROOT.server(rsa.generateKeyPair(), "127.0.0.1"), ""))
                .contains("1024 bits");
    }
}
