package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.config.ConfigSources.TextFile;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The loader refuses values with which a node could not start or could not be reached. */
class StartableConfigTest {
    private static ConfigResult load(String yaml) {
        String text = yaml.replace("HASH", "sha256:" + "0".repeat(64));
        return ConfigLoader.load(new ConfigSources(
                Optional.of(new TextFile("gramme.yaml", text)),
                Map.of(),
                Map.of("listen.insecure", "true"),
                path -> ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            listen: {data: '10.0.0.300:7070'} | not a valid host
            listen: {admin: '127.0.0.256:7071'} | not a valid host
            listen: {advertise: 10.0.0} | not a valid host
            listen: {advertise: 10.0.0.1.2} | not a valid host
            listen: {advertise: kv..example.org} | not a valid host
            listen: {advertise: '10.0.0.1:7070'} | not a valid host
            cluster: {seeds: ['[1:2:3]:7072']} | not a valid host
            cluster: {seeds: ['[1::2::3]:7072']} | not a valid host
            listen: {admin: 'LocalHost:7070'} | is the same port as listen.data
            auth: {tokens: [{name: a, hash: 'HASH', allow: []}]} | auth.tokens[0].allow
            auth: {tokens: [{name: a, hash: 'HASH', allow: }]} | auth.tokens[0].allow
            traces: {endpoint: 'http://collector:431800'} | port
            """)
    void refusesAnUnusableValue(String yaml, String message) {
        assertThat(load(yaml))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(ConfigError.formatAll(rejected.errors()))
                                .contains(message));
    }

    @Test
    void limitsNamesToTheLengthThatFitsInGossip() {
        assertThat(load("node: {name: " + "a".repeat(64) + "}")).isInstanceOf(Rejected.class);
        assertThat(load("node: {zone: " + "a".repeat(64) + "}")).isInstanceOf(Rejected.class);
        assertThat(((Loaded) load("node: {name: " + "a".repeat(59) + "}")).warnings())
                .anyMatch(warning -> warning.startsWith("node.name has more than 58"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"255.0.10.1", "gramme_n1_1", "10.example.org.", "::ffff:10.0.0.1", "fe80::1%br-lan"})
    void acceptsAValidAdvertisedHost(String host) {
        assertThat(load("listen: {advertise: '" + host + "'}")).isInstanceOf(Loaded.class);
    }

    @Test
    void warnsOfAWildcardAsTheAdvertisedHost() {
        assertThat(((Loaded) load("listen: {advertise: 0.0.0.0}")).warnings())
                .anyMatch(warning -> warning.startsWith("listen.advertise is 0.0.0.0"));
    }
}
