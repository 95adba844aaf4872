package io.gramme.common.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The shared syntax of durations and sizes. */
class UnitsTest {
    @ParameterizedTest
    @CsvSource({
        "500ms,500",
        "500 ms,500",
        "' 500 MS ',500",
        "2s,2000",
        "2 h,7200000",
        "2H,7200000",
        "1.5h,5400000",
        ".5s,500",
        "0.5s,500",
        "5M,300000",
        "5 min,300000",
        "10 minutes,600000",
        "1day,86400000",
        "7d,604800000",
        "0,0",
        "0s,0",
        "1.5ms,1"
    })
    void parsesDurations(String text, long millis) {
        assertThat(Units.parseMillis(text)).isEqualTo(millis);
    }

    @ParameterizedTest
    @CsvSource({
        "64KB,65536",
        "64KiB,65536",
        "64 kb,65536",
        "64k,65536",
        "10 MiB,10485760",
        "1.5GiB,1610612736",
        "1g,1073741824",
        "16TiB,17592186044416",
        "1048576,1048576",
        "100 bytes,100",
        "100B,100",
        "0,0"
    })
    void parsesSizes(String text, long bytes) {
        assertThat(Units.bytes(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"4MiB/s,4194304", "4 mb / S,4194304", "4MB,4194304", "512/s,512"})
    void parsesRates(String text, long bytes) {
        assertThat(Units.parseBytesPerSecond(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"99.9%,99900,99.9%", "99.999 %,99999,99.999%", "90,90000,90%", "100.000%,100000,100%"})
    void parsesAndFormatsPercentages(String text, int thousandths, String formatted) {
        assertThat(Units.parsePercentThousandths(text)).isEqualTo(thousandths);
        assertThat(Units.formatPercent(thousandths)).isEqualTo(formatted);
    }

    @ParameterizedTest
    @ValueSource(strings = {"101%", "99.9999%", "-1%", "99ms", ""})
    void rejectsAnInvalidPercentage(String text) {
        assertThatThrownBy(() -> Units.parsePercentThousandths(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void parsesBooleans() {
        for (String yes : new String[] {"true", "True", "TRUE", "Yes", "yes", "on", "1", " true "}) {
            assertThat(Units.parseBoolean(yes)).as(yes).isTrue();
        }
        for (String no : new String[] {"false", "False", "No", "OFF", "0"}) {
            assertThat(Units.parseBoolean(no)).as(no).isFalse();
        }
        assertThatThrownBy(() -> Units.parseBoolean("maybe")).hasMessage("it is neither true nor false");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "5|the unit is missing",
                "5X|unknown unit \"X\"",
                "5 weeks|unknown unit \"weeks\"",
                "five|expected a number with a unit",
                "''|expected a number with a unit",
                "-5s|expected a number with a unit",
                "1,5h|expected a number with a unit",
                "1h30m|expected a number with a unit",
                "0.1ms|it is less than the smallest unit",
                "999999999999999999d|it is too large"
            })
    void rejectsAnInvalidDurationWithAReason(String text, String reason) {
        assertThatThrownBy(() -> Units.parseMillis(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"4Mbps", "4 MiB/m", "x", "", "10%"})
    void rejectsAnInvalidRate(String text) {
        assertThatThrownBy(() -> Units.parseBytesPerSecond(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void formattedValuesCanBeParsedAgain() {
        assertThat(Units.formatMillis(1_800_000)).isEqualTo("30m");
        assertThat(Units.formatMillis(90_000)).isEqualTo("90s");
        assertThat(Units.formatMillis(1_500)).isEqualTo("1500ms");
        assertThat(Units.formatMillis(0)).isEqualTo("0s");
        assertThat(Units.formatSize(65_536)).isEqualTo("64KiB");
        assertThat(Units.formatSize(1_000)).isEqualTo("1000B");
        Random random = new Random(5);
        for (int i = 0; i < 10_000; i++) {
            long amount = random.nextLong() >>> (1 + random.nextInt(63));
            assertThat(Units.parseMillis(Units.formatMillis(amount))).isEqualTo(amount);
            assertThat(Units.bytes(Units.formatSize(amount))).isEqualTo(amount);
        }
    }
}
