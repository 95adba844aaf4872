package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValueTypesTest {
    /** By the rules of {@code Units}, which has the whole table. */
    @Test
    void parsesQuantitiesInCommonNotations() {
        ValueType<Duration> duration = ValueTypes.duration("1ms", "30d");
        assertThat(duration.parser().apply("1500ms")).isEqualTo(Duration.ofMillis(1_500));
        assertThat(duration.parser().apply("2 h")).isEqualTo(Duration.ofHours(2));
        assertThat(duration.parser().apply("1.5 H")).isEqualTo(Duration.ofMinutes(90));
        ValueType<Long> size = ValueTypes.size("1B", "1TiB");
        for (String text : List.of("64MiB", "64MB", "64 mb", "64M", "67108864", "0.0625 GiB")) {
            assertThat(size.parser().apply(text)).as(text).isEqualTo(64 << 20);
        }
        ValueType<Long> rate = ValueTypes.rate("1B/s", "1TiB/s");
        for (String text : List.of("4MiB/s", "4 MB/s", "4MiB")) {
            assertThat(rate.parser().apply(text)).as(text).isEqualTo(4 << 20);
        }
        for (String text : List.of("90%", "90 %", "90")) {
            assertThat(ValueTypes.percent(1, 99).parser().apply(text)).as(text).isEqualTo(90);
        }
        assertRefuses(duration, "2", "the unit is missing");
        assertRefuses(duration, "2 weeks", "unknown unit \"weeks\"");
        assertRefuses(duration, "-2s", "");
        assertRefuses(ValueTypes.percent(1, 99), "0.9", "");
    }

    @Test
    void keywordsAreCaseInsensitive() {
        assertThat(ValueTypes.choice(GrammeConfig.LogLevel.class, GrammeConfig.LogLevel::text)
                        .parser()
                        .apply("INFO"))
                .isEqualTo(GrammeConfig.LogLevel.INFO);
        assertThat(ValueTypes.keywordOr("majority", ValueTypes.integer(1, 7))
                        .parser()
                        .apply("Majority"))
                .isEmpty();
        assertThat(ValueTypes.bool().parser().apply("Yes")).isTrue();
        assertRefuses(ValueTypes.bool(), "maybe", "");
        assertRefuses(ValueTypes.secret(16), "***", "displayed in place of a secret");
    }

    @Test
    void rangesIncludeBothEnds() {
        for (ValueType<?> type : List.of(ValueTypes.integer(2, 7), ValueTypes.decimal("2", "7"))) {
            type.parser().apply("2");
            type.parser().apply("7");
            assertRefuses(type, "1", "");
            assertRefuses(type, "8", "");
            assertRefuses(type, "", "");
            assertRefuses(type, "0x3", "");
        }
        assertRefuses(ValueTypes.duration("10ms", "1s"), "9ms", "");
        assertRefuses(ValueTypes.duration("10ms", "1s"), "1001ms", "");
        assertRefuses(ValueTypes.size("1B", "1TiB"), "999999999999TiB", "it is too large");
        assertRefuses(ValueTypes.powerOfTwo(1, 4_096), "100", "the nearest are 64 and 128");
    }

    @Test
    void everyDefaultIsInItsRange() {
        for (Setting<?> setting : Schema.ALL) {
            assertThat(setting.type().parser().apply(setting.defaultText()))
                    .as(setting.key())
                    .isNotNull();
        }
    }

    @Test
    void addressesAreReadStrictly() {
        assertThat(Address.parse("[fe80::1%eth0]:7070")).hasToString("[fe80::1%eth0]:7070");
        assertThat(Address.parse("_gramme_n1:7070")).hasToString("_gramme_n1:7070");
        assertThatThrownBy(() -> Address.parse("http://a:1")).hasMessage("write the address without http://");
        for (String invalid :
                List.of("", ":1", "a", "a:", "a:x", "a:70000", "::1:70", "[::1]", "a b:1", "http://a:1")) {
            assertThatThrownBy(() -> Address.parse(invalid)).as(invalid).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void parsesArgumentsAsFlagsAndReportsTheRestAsErrors() {
        ConfigArguments arguments = ConfigArguments.parse(
                List.of("-c", "x.yaml", "--replication.n", "5", "--node.name=a=b", "--insecure", "stray", "--last"));
        assertThat(arguments.file()).contains("x.yaml");
        assertThat(arguments.flags())
                .containsOnlyKeys("replication.n", "node.name", "listen.insecure")
                .containsEntry("node.name", "a=b");
        assertThat(arguments.errors()).extracting(ConfigError::key).containsExactly("stray", "--last");
    }

    private static void assertRefuses(ValueType<?> type, String text, String reason) {
        assertThatThrownBy(() -> type.parser().apply(text))
                .as("\"%s\" as %s", text, type.expected())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }
}
