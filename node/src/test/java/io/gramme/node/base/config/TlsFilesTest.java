package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.tls.TestAuthority;
import io.gramme.node.base.tls.TestAuthority.Issued;
import io.gramme.node.base.tls.Validity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.KeyPair;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The errors and warnings about a node's configured certificates and keys. */
@Tag("full")
class TlsFilesTest {
    private static final TestAuthority CA = new TestAuthority("ca");
    private static final Issued NODE = CA.server("kv1.example.org", "127.0.0.1", "::1");

    private final Map<String, String> files = new HashMap<>();
    private final Map<String, String> flags = new HashMap<>(Map.of("tls.cert", "node.pem", "tls.key", "node.key"));

    private ConfigResult load() {
        return ConfigLoader.load(new ConfigSources(
                Optional.empty(),
                Map.of(),
                flags,
                path -> {
                    if (!files.containsKey(path)) {
                        throw new NoSuchFileException(path);
                    }
                    if (files.get(path).startsWith("\0")) {
                        throw new IOException("line 1 is not valid UTF-8; save the text as UTF-8");
                    }
                    return files.get(path);
                },
                Optional.of(Instant.now())));
    }

    private List<String> warnings(String certificate, String key) {
        files.putAll(Map.of("node.pem", certificate, "node.key", key));
        ConfigResult result = load();
        assertThat(result).isInstanceOf(Loaded.class);
        return ((Loaded) result).warnings();
    }

    private String error(String certificate, String key) {
        files.putAll(Map.of("node.pem", certificate, "node.key", key));
        return error();
    }

    private String error() {
        ConfigResult result = load();
        assertThat(result).isInstanceOf(Rejected.class);
        return ConfigError.formatAll(((Rejected) result).errors());
    }

    @Test
    void acceptsPkcs8AndLegacyKeyFormats() throws Exception {
        assertThat(warnings(NODE.chain(), NODE.key())).isEmpty();
        for (String algorithm : List.of("EC", "RSA")) {
            KeyPair keys = TestAuthority.generateKeys(algorithm);
            Issued issued = CA.server(keys, "127.0.0.1");
            String legacyKey = algorithm.equals("RSA") ? TestAuthority.pem(keys.getPrivate()) : sec1(keys);
            assertThat(legacyKey).contains(algorithm + " PRIVATE KEY");
            assertThat(issued.key()).contains("BEGIN PRIVATE KEY");
            assertThat(warnings("Bag Attributes\n" + issued.chain().replace("\n", "\r\n"), legacyKey))
                    .isEmpty();
            assertThat(warnings(issued.chain(), issued.key())).isEmpty();
        }
    }

    /** As {@code openssl ecparam -genkey} writes it, after the parameters. */
    private static String sec1(KeyPair keys) throws IOException {
        ECPrivateKey key = new ECPrivateKey(
                256,
                ((java.security.interfaces.ECPrivateKey) keys.getPrivate()).getS(),
                SECObjectIdentifiers.secp256r1);
        return TestAuthority.pem(
                new PemObject("EC PARAMETERS", SECObjectIdentifiers.secp256r1.getEncoded()),
                new PemObject("EC PRIVATE KEY", key.getEncoded()));
    }

    @Test
    void acceptsCertificateAndKeyInOneFile() {
        flags.remove("tls.key");
        files.put("node.pem", NODE.key() + NODE.chain());
        assertThat(load()).isInstanceOf(Loaded.class);
        files.put("node.pem", NODE.chain());
        assertThat(error()).contains("tls.cert").contains("contains no private key; specify the key file in tls.key");
    }

    @Test
    void reportsTheProblemWithEachFile() throws Exception {
        assertThat(error())
                .contains("tls.cert = \"node.pem\" (flag --tls.cert): cannot be read: node.pem does not exist")
                .contains("tls.key = \"node.key\" (flag --tls.key): cannot be read: node.key does not exist");
        assertThat(error(NODE.chain(), CA.server("127.0.0.1").key())).contains("does not belong to the private key");
        assertThat(error("\0DER", NODE.key())).contains("tls.cert").contains("openssl x509 -inform der");
        assertThat(error(NODE.chain(), "hello")).contains("tls.key").contains("openssl pkey -inform der");
        assertThat(error(NODE.chain(), NODE.chain())).contains("contains no private key, only CERTIFICATE");
        assertThat(error(NODE.key(), NODE.key())).contains("contains no certificate, only PRIVATE KEY");
        String truncated = NODE.chain().substring(0, 300);
        assertThat(error(truncated, NODE.key())).contains("tls.cert").contains("truncated or still being written");
        String encrypted = TestAuthority.pem(new JcaPKCS8Generator(
                NODE.keys().getPrivate(),
                new JceOpenSSLPKCS8EncryptorBuilder(PKCSObjectIdentifiers.pbeWithSHAAnd3_KeyTripleDES_CBC)
                        .setPassword("secret".toCharArray())
                        .build()));
        assertThat(error(NODE.chain(), encrypted)).contains("is encrypted").contains("openssl pkey");
        Issued client = CA.client("app", 30);
        assertThat(error(client.chain(), client.key())).contains("is a client certificate (CN=app)");
        files.putAll(Map.of("node.pem", NODE.chain(), "node.key", NODE.key(), "ca.pem", ""));
        flags.put("tls.clientCa", "ca.pem");
        assertThat(error()).contains("tls.clientCa").contains("is empty");
    }

    @Test
    void reportsAChainInTheWrongOrder() {
        Issued longChain = CA.intermediate("second").intermediate("third").server("127.0.0.1");
        assertThat(warnings(longChain.chain(), longChain.key())).isEmpty();
        String leaf = TestAuthority.pem(longChain.certificate());
        String third = TestAuthority.pem(longChain.issuers().get(0));
        String second = TestAuthority.pem(longChain.issuers().get(1));
        assertThat(error(third + leaf, longChain.key())).contains("wrong order").contains("number 2");
        assertThat(error(leaf + second + third, longChain.key()))
                .contains("wrong order")
                .contains("CN=third");
    }

    @Test
    void warnsOfCertificatesThatClientsReject() {
        flags.put("listen.advertise", "kv1.example.org");
        assertThat(warnings(NODE.chain(), NODE.key())).isEmpty();
        flags.put("listen.advertise", "KV2.example.org");
        assertThat(warnings(NODE.chain(), NODE.key()))
                .singleElement()
                .asString()
                .contains("not valid for KV2.example.org")
                .contains("kv1.example.org, 127.0.0.1");
        Issued wildcard = CA.server("*.example.org");
        assertThat(warnings(wildcard.chain(), wildcard.key())).isEmpty();
        flags.remove("listen.advertise");
        Issued expired = CA.server(-1, "127.0.0.1");
        assertThat(warnings(expired.chain(), expired.key()))
                .singleElement()
                .asString()
                .contains("tls.cert expired at");
        Issued expiring = CA.server(3, "127.0.0.1");
        assertThat(warnings(expiring.chain(), expiring.key()))
                .singleElement()
                .asString()
                .contains("tls.cert expires at");
    }

    /** Certificate authorities that issue for days or hours renew when a third of the validity remains. */
    @Test
    void warnsOfAShortLivedCertificateWhenAQuarterOfItsValidityRemains() {
        Issued shortLived = CA.server(-38, "127.0.0.1");
        Validity validity = Validity.of("tls.cert", shortLived.certificate());
        assertThat(validity.notAfter().getEpochSecond()
                        - validity.warningStart().getEpochSecond())
                .isBetween(43_000L, 43_400L);
    }

    /** The files may not exist, because they belong to another node or have not been created yet. */
    @Test
    void doesNotReadUnusedFiles() {
        flags.put("tls", "off");
        assertThat(load()).isInstanceOf(Loaded.class);
    }

    @Test
    void neverShowsAKey() {
        String key = NODE.key();
        String broken = key.replace(key.substring(60, 64), "!!!!");
        String secret = key.substring(70, 90);
        assertThat(secret.getBytes(StandardCharsets.UTF_8)).hasSize(20);
        assertThat(error(NODE.chain(), broken)).doesNotContain(secret);
    }
}
