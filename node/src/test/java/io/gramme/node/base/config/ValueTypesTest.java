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
        assertThat(duration.read().apply("1500ms")).isEqualTo(Duration.ofMillis(1_500));
        assertThat(duration.read().apply("2 h")).isEqualTo(Duration.ofHours(2));
        assertThat(duration.read().apply("1.5 H")).isEqualTo(Duration.ofMinutes(90));
        ValueType<Long> size = ValueTypes.size("1B", "1TiB");
        for (String text : List.of("64MiB", "64MB", "64 mb", "64M", "67108864", "0.0625 GiB")) {
            assertThat(size.read().apply(text)).as(text).isEqualTo(64 << 20);
        }
        ValueType<Long> rate = ValueTypes.rate("1B/s", "1TiB/s");
        for (String text : List.of("4MiB/s", "4 MB/s", "4MiB")) {
            assertThat(rate.read().apply(text)).as(text).isEqualTo(4 << 20);
        }
        for (String text : List.of("90%", "90 %", "90")) {
            assertThat(ValueTypes.percent(1, 99).read().apply(text)).as(text).isEqualTo(90);
        }
        refuses(duration, "2", "the unit is missing");
        refuses(duration, "2 weeks", "unknown unit \"weeks\"");
        refuses(duration, "-2s", "");
        refuses(ValueTypes.percent(1, 99), "0.9", "");
    }

    @Test
    void keywordsAreCaseInsensitive() {
        assertThat(ValueTypes.choice(GrammeConfig.LogLevel.class, GrammeConfig.LogLevel::text)
                        .read()
                        .apply("INFO"))
                .isEqualTo(GrammeConfig.LogLevel.INFO);
        assertThat(ValueTypes.or("majority", ValueTypes.integer(1, 7)).read().apply("Majority"))
                .isEmpty();
        assertThat(ValueTypes.bool().read().apply("Yes")).isTrue();
        refuses(ValueTypes.bool(), "maybe", "");
        refuses(ValueTypes.secret(16), "***", "displayed in place of a secret");
    }

    @Test
    void rangesIncludeBothEnds() {
        for (ValueType<?> type : List.of(ValueTypes.integer(2, 7), ValueTypes.decimal("2", "7"))) {
            type.read().apply("2");
            type.read().apply("7");
            refuses(type, "1", "");
            refuses(type, "8", "");
            refuses(type, "", "");
            refuses(type, "0x3", "");
        }
        refuses(ValueTypes.duration("10ms", "1s"), "9ms", "");
        refuses(ValueTypes.duration("10ms", "1s"), "1001ms", "");
        refuses(ValueTypes.size("1B", "1TiB"), "999999999999TiB", "it is too large");
        refuses(ValueTypes.powerOfTwo(1, 4_096), "100", "the nearest are 64 and 128");
    }

    @Test
    void everyDefaultIsInItsRange() {
        for (Setting<?> setting : Schema.ALL) {
            assertThat(setting.type().read().apply(setting.defaultText()))
                    .as(setting.key())
                    .isNotNull();
        }
    }

    @Test
    void addressesAreReadStrictly() {
        assertThat(Address.parse("[fe80::1%eth0]:7070")).hasToString("[fe80::1%eth0]:7070");
        assertThat(Address.parse("_gramme_n1:7070")).hasToString("_gramme_n1:7070");
        assertThatThrownBy(() -> Address.parse("http://a:1")).hasMessage("write the address without http://");
        for (String wrong : List.of("", ":1", "a", "a:", "a:x", "a:70000", "::1:70", "[::1]", "a b:1", "http://a:1")) {
            assertThatThrownBy(() -> Address.parse(wrong)).as(wrong).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void argumentsAreFlagsOrErrors() {
        ConfigArguments arguments = ConfigArguments.parse(
                List.of("-c", "x.yaml", "--replication.n", "5", "--node.name=a=b", "--insecure", "stray", "--last"));
        assertThat(arguments.file()).contains("x.yaml");
        assertThat(arguments.flags())
                .containsOnlyKeys("replication.n", "node.name", "listen.insecure")
                .containsEntry("node.name", "a=b");
        assertThat(arguments.faults()).extracting(Fault::key).containsExactly("stray", "--last");
    }

    private static void refuses(ValueType<?> type, String text, String reason) {
        assertThatThrownBy(() -> type.read().apply(text))
                .as("\"%s\" as %s", text, type.expected())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }
}
