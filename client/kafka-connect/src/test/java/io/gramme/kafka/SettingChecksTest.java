package io.gramme.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingChecksTest {
    private final Map<String, String> settings = new FakeWorker().settings;
    private final GrammeSourceConnector connector = new GrammeSourceConnector();

    private List<ConfigValue> invalidSettings() {
        return connector.validate(settings).configValues().stream()
                .filter(value -> !value.errorMessages().isEmpty())
                .toList();
    }

    @Test
    void requiresOnlyEndpointsBucketAndTopic() {
        settings.put("tasks.max", "4");
        assertThat(invalidSettings()).isEmpty();

        settings.clear();
        assertThat(invalidSettings())
                .extracting(ConfigValue::name)
                .containsExactly("gramme.bucket", "gramme.endpoints", "gramme.topic");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gramme.endpoints             | ftp://n1     | ftp://n1
            gramme.endpoints             | ''           | use an address such as
            gramme.bucket                | ' '          | non-empty
            gramme.bucket                |              | it is null
            gramme.parts                 | 0            | at least 1
            gramme.parts                 | 65           | no more than 64
            gramme.parts                 | many         | many
            gramme.parts                 |              | it is null
            gramme.from                  | earliest     | must be one of
            gramme.on.cursor.too.old     | skip         | must be one of
            gramme.value.format          | json         | must be one of
            gramme.topic                 | shop/orders  | is not a topic name
            gramme.topic                 | ..           | is not a topic name
            gramme.heartbeat.topic       | shop.orders  | choose another topic
            gramme.heartbeat.interval.ms | 30           | at least 1000
            gramme.tls.ca                | missing.crt  | missing.crt
            gramme.tls.cert              | missing.crt  | missing.crt
            gramme.prefx                 | eu-          | did you mean gramme.prefix?
            """)
    void attributesAProblemToItsSetting(String name, String value, String message) {
        settings.put(name, value);

        assertThat(invalidSettings()).singleElement().satisfies(problem -> {
            assertThat(problem.name()).isEqualTo(name);
            assertThat(problem.errorMessages().toString()).contains(message);
        });
        assertThatThrownBy(() -> connector.start(settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(name, message);
    }

    @Test
    void limitsNamesInBytes() {
        settings.put("gramme.bucket", "é".repeat(64));
        assertThat(invalidSettings()).isEmpty();

        settings.put("gramme.bucket", "é".repeat(65));
        settings.put("gramme.prefix", "p".repeat(1025));
        assertThat(invalidSettings()).extracting(ConfigValue::name).containsExactly("gramme.bucket", "gramme.prefix");
    }

    @Test
    void rejectsAPrivateKeyWithoutACertificate() {
        settings.put("gramme.tls.key", "client.key");

        assertThatThrownBy(() -> connector.start(settings)).hasMessageContaining("gramme.tls.cert: it is missing");
    }

    @Test
    void passesAValidRegionToTheClient() {
        settings.put("gramme.region", "eu");
        assertThat(invalidSettings()).isEmpty();
        assertThat(Settings.of(settings).clientBuilder()).extracting("region").isEqualTo("eu");

        settings.put("gramme.region", "eu,us");
        assertThat(invalidSettings()).extracting(ConfigValue::name).containsExactly("gramme.region");
    }

    @Test
    void neverShowsTheToken() {
        settings.put("gramme.token", "s3cret with spaces");

        assertThat(invalidSettings()).extracting(ConfigValue::name).containsExactly("gramme.token");
        assertThat(connector.validate(settings).configValues().toString()).doesNotContain("s3cret");
    }

    @Test
    void keepsTheSpacesOfAPrefix() {
        settings.put("gramme.prefix", "new ");

        assertThat(Settings.of(settings).prefix()).isEqualTo("new ");
    }

    @Test
    void theGuideDescribesEverySetting() throws IOException {
        String guide = Files.readString(Path.of("../../docs/how-to/connect-to-kafka.md"));

        assertThat(connector.config().names())
                .allSatisfy(name -> assertThat(guide).contains("| `" + name + "` |"));
    }
}
