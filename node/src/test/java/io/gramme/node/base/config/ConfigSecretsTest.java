package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.config.ConfigSources.TextFile;
import io.gramme.node.base.tls.Credentials;
import io.gramme.node.base.tls.TestAuthority;
import java.nio.file.NoSuchFileException;
import java.security.KeyPair;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A secret in the wrong place is an error, and the error does not repeat the secret. */
@Tag("full")
class ConfigSecretsTest {
    /** An operator's own secret, which has none of the forms that Gramme generates. */
    private static final String SECRET = "Zq7canaryWv93kLmPx21";

    private static final String TOKEN = "gt_canary0123456789ABCDEFGHIJKLMNOPQRSTUVWXY-_";

    private static ConfigSources sources(String yaml, Map<String, String> flags) {
        return new ConfigSources(Optional.of(new TextFile("gramme.yaml", yaml)), Map.of(), flags, path -> {
            throw new NoSuchFileException(path);
        });
    }

    private static String errors(String yaml, Map<String, String> flags) {
        return ConfigError.formatAll(((Rejected) ConfigLoader.load(sources(yaml, flags))).errors());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster: {secretFile: SECRET}",
                "cluster: {previousSecretFile: SECRET}",
                "cluster: {secretFile: Ab3/SECRET+x=}",
                "cluster: {secretFile: my canary is a pass phrase}",
                "cluster: {secretFile: SECRET, secret: SECRET}",
                "cluster: {secret:SECRET}",
                "cluster: {secret=SECRET}",
                "cluster: {secret SECRET}",
                "cluster:\n  name: shop\n    secret:SECRET",
                "cluster:\n  secret: *SECRET",
                "cluster:\n  secret: !SECRET!x",
                "cluster:\n  secret: \"abc\\UcanaryXX\"",
                "auth: {tokensFile: TOKEN}",
                "auth: {tokens: [{TOKEN: admin}]}",
                "auth: {tokens: [{name: a, token:SECRET}]}",
                "auth: {tokens: [{name: a, hash: SECRET, allow: [TOKEN]}]}",
                "traces: {endpoint: \"https://user:SECRET@collector\"}",
                "traces: {endpoint: \"https://user:SECRET/ x@collector\"}",
                "traces: {endpoint: \"https://collector/?key=SECRET\"}"
            })
    void errorsInTheFileOmitTheSecret(String yaml) {
        assertThat(errors(yaml.replace("SECRET", SECRET).replace("TOKEN", TOKEN), Map.of()))
                .contains("gramme.yaml:")
                .doesNotContain("canary");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--cluster.secret|my|canary",
                "--cluster.name|--cluster.secret|SECRET",
                "--cluster.secret SECRET",
                "--cluster.secret:SECRET|--node.name|n1",
                "cluster.secret=SECRET",
                "-cluster.secret|SECRET"
            })
    void errorsOnTheCommandLineOmitTheSecret(String commandLine) {
        ConfigArguments parsed = ConfigArguments.parse(
                List.of(commandLine.replace("SECRET", SECRET).split("\\|", -1)));
        String errors = parsed.errors().isEmpty() ? errors("", parsed.flags()) : ConfigError.formatAll(parsed.errors());
        assertThat(errors).doesNotContain("canary");
    }

    @Test
    void aKeyInPlaceOfItsFileNameIsNeitherReportedNorPrinted() {
        String key = new TestAuthority("ca").server("a").key();
        String keyLine = key.lines().toList().get(2);
        assertThat(errors("", Map.of("tls.cert", "node.pem", "tls.key", key)))
                .contains("tls.key = ***", "the name of a file")
                .doesNotContain(keyLine);
        assertThat(errors("", Map.of("tls.cert", key))).doesNotContain(keyLine);
        Loaded tlsOff = (Loaded) ConfigLoader.load(sources("", Map.of("tls", "off", "tls.cert", "c", "tls.key", key)));
        assertThat(ConfigPrinter.print(tlsOff.settings(), true)).doesNotContain(keyLine);
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "/run/secrets/cluster-secret", "secrets/cluster-secret", "clusterSecret2026.txt"})
    void ordinaryFileNamesAreReported(String name) {
        assertThat(errors("", Map.of("cluster.secretFile", name))).contains(name + " does not exist");
    }

    @Test
    void objectsThatHoldSecretsDoNotPrintThem() {
        KeyPair keys = TestAuthority.generateKeys("RSA");
        Credentials credentials =
                new Credentials(List.of(new TestAuthority("ca").server(keys).certificate()), keys.getPrivate());
        assertThat(credentials).hasToString("Credentials[CN=node]");
        assertThat(List.of(
                                sources(SECRET, Map.of("cluster.secret", SECRET)),
                                new TextFile("gramme.yaml", SECRET),
                                new RawValue(SECRET, "flag"),
                                ConfigArguments.parse(List.of("--cluster.secret", SECRET)))
                        .toString())
                .doesNotContain("canary");
    }
}
